package scaffold

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/tools/txtar"
)

// generatedPaths are those that the go commands of [project.install] write.
var generatedPaths = []string{"go.mod", "go.sum", "api", "bin", "chart", "crd", "testdata"}

// progressInterval is the longest time without output.
const progressInterval = 20 * time.Second

// install writes files and generates what follows from them. If that fails, it undoes both.
func (p *project) install(ctx context.Context, files []txtar.File, progress io.Writer) error {
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("there is no go command on the PATH; install Go 1.26 or newer from https://go.dev/dl")
	}
	var paths []string
	for _, f := range files {
		paths = append(paths, f.Name)
	}
	before, err := takeSnapshot(p.dir, append(paths, generatedPaths...))
	if err != nil {
		return err
	}
	if err = p.writeAndGenerate(ctx, files, progress); err == nil {
		return nil
	}
	if restoreErr := before.restore(); restoreErr != nil {
		return fmt.Errorf("%w; undoing the changes in %s: %w", err, p.dir, restoreErr)
	}
	return fmt.Errorf("%w; nothing has changed", err)
}

func (p *project) writeAndGenerate(ctx context.Context, files []txtar.File, progress io.Writer) error {
	for _, f := range files {
		if err := writeFile(filepath.Join(p.dir, f.Name), f.Data, 0o644); err != nil {
			return err
		}
	}
	steps := []struct{ title, args string }{
		{"resolving modules", "mod tidy"},
		{"generating deep copies, CRDs, the program and its chart", "generate ."},
		{"writing the golden file", "test -vet=off . -run=^Test" + p.Kind + "Components$ -update"},
	}
	for i, step := range steps {
		fmt.Fprintf(progress, "[%d/%d] %s\n", i+1, len(steps), step.title)
		if err := runGo(ctx, p.dir, step.args, progress); err != nil {
			return err
		}
	}
	return nil
}

// runGo runs the go command, and shows its output only if it fails.
func runGo(ctx context.Context, dir, args string, progress io.Writer) error {
	var output strings.Builder
	cmd := exec.CommandContext(ctx, "go", strings.Fields(args)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &output, &output
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "GOOS=", "GOARCH=") // the programs that it builds have to run here
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // no generator may write after the undo
	ended := make(chan error, 1)
	go func() { ended <- cmd.Run() }()
	for elapsed := progressInterval; ; elapsed += progressInterval {
		select {
		case <-time.After(progressInterval):
			fmt.Fprintf(progress, "      %s so far; this takes minutes while Go's caches are empty\n", elapsed)
		case err := <-ended:
			if ctx.Err() != nil {
				return errors.New("interrupted")
			}
			if err != nil {
				fmt.Fprint(progress, &output)
				return fmt.Errorf("go %s ended with %w for the reason above", args, err)
			}
			return nil
		}
	}
}

func writeFile(path string, data []byte, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, data, mode)
}
