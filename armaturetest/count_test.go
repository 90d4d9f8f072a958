package armaturetest

import (
	"io"
	"strings"
	"testing"
)

func TestAHalfWrittenAuditLineIsReadLater(t *testing.T) {
	log := strings.NewReader("one\ntwo\nthr")
	lines, err := readWholeLines(log)
	rest, _ := io.ReadAll(log)
	if err != nil || lines != "one\ntwo\n" || string(rest) != "thr" {
		t.Errorf("read %q and left %q, %v", lines, rest, err)
	}
}
