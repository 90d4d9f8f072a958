package terdut

import (
	"strings"
	"sync"

	"github.com/go-logr/logr/funcr"
	ctrl "sigs.k8s.io/controller-runtime"
)

// ReadLog returns what all operators of the process have logged.
var ReadLog = captureLog()

func captureLog() func() string {
	var mu sync.Mutex
	var log strings.Builder
	ctrl.SetLogger(funcr.New(func(_, line string) {
		mu.Lock()
		defer mu.Unlock()
		log.WriteString(line + "\n")
	}, funcr.Options{Verbosity: 1}))
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		return log.String()
	}
}
