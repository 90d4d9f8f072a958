package valid_test

import (
	"fmt"
	"testing"

	"github.com/armature-go/armature/internal/valid"
)

// There are more names than slots, so valid and invalid ones meet in each.
func TestAnswersDoNotDependOnEarlierOnes(t *testing.T) {
	for i := range 4000 {
		good, dotted := fmt.Sprint("name-", i%2000), fmt.Sprint("name.", i%2000)
		for range 2 {
			if !valid.DNSLabel(good) || !valid.DNSSubdomain(dotted) || valid.DNSLabel(dotted) || valid.DNSLabel("") {
				t.Fatalf("a wrong answer about %s or %s", good, dotted)
			}
		}
	}
}
