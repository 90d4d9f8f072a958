package main

import (
	"os"
	"os/exec"
	"testing"
)

// runMain makes the test binary act as the operator.
const runMain = "TERDUT_TEST_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(runMain) != "" {
		main()
	}
	os.Exit(m.Run())
}

func TestChartIsUpToDate(t *testing.T) {
	t.Setenv(runMain, "1")
	dir := t.TempDir()
	if out, err := exec.Command(os.Args[0], "chart", "--to", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := exec.Command("diff", "-ru", "../../../charts/terdut-operator", dir).CombinedOutput(); err != nil {
		t.Errorf("%v; run make generate\n%s", err, out)
	}
}
