package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("testsum", flag.ContinueOnError)
	flags.SetOutput(stderr)
	skips := flags.String("skips", "", "file with the skips that are allowed: package TestName # reason")
	slowest := flags.Int("slowest", 0, "list as many of the slowest tests")
	jobs := flags.Int("jobs", 1, "run as many commands at once")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if *jobs < 1 {
		fmt.Fprintln(stderr, "testsum: set -jobs to 1 or more")
		return 2
	}
	allowed, err := readSkips(*skips)
	if err != nil {
		fmt.Fprintln(stderr, "testsum:", err)
		return 2
	}

	s := newSummary(stdout, allowed)
	if flags.NArg() == 0 {
		s.read(stdin)
	}
	s.runCommands(ctx, flags.Args(), *jobs, stderr)
	s.printSlowest(*slowest)
	return s.close()
}

// runCommands starts commands in their order, so many at once, and waits for all. Each is reported
// in one piece: as it runs if there is one job, else when it has ended.
func (s *summary) runCommands(ctx context.Context, lines []string, jobs int, stderr io.Writer) {
	var all sync.WaitGroup
	var reporting sync.Mutex
	slots := make(chan struct{}, jobs)
	for _, line := range lines {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			c := startCommand(ctx, line)
			if jobs > 1 {
				c.bufferOutput()
			}
			reporting.Lock()
			defer reporting.Unlock()
			s.reportCommand(c, stderr)
		})
	}
	all.Wait()
}

// command is a started command. Its other fields are complete when stdout has ended.
type command struct {
	line   string
	stdout io.Reader
	stderr bytes.Buffer
	err    error
	wall   time.Duration
}

func startCommand(ctx context.Context, line string) *command {
	r, w := io.Pipe()
	c := &command{line: line, stdout: r}
	go func() {
		cmd, start := exec.CommandContext(ctx, "sh", "-c", line), time.Now()
		cmd.Stdout, cmd.Stderr = w, &c.stderr
		c.err = cmd.Run()
		c.wall = time.Since(start)
		_ = w.Close() // never fails
	}()
	return c
}

// bufferOutput waits for the end of the command.
func (c *command) bufferOutput() {
	text, _ := io.ReadAll(c.stdout) // the pipe ends without an error
	c.stdout = bytes.NewReader(text)
}

func (s *summary) reportCommand(c *command, stderr io.Writer) {
	fmt.Fprintln(s.out, "$", c.line)
	before := s.failed
	s.read(c.stdout)
	fmt.Fprint(stderr, &c.stderr)
	if c.err != nil && s.failed == before {
		s.fail(fmt.Sprintf("%v, and no test is named: %s", c.err, c.line))
	}
	fmt.Fprintf(s.out, "took  %.1fs\n", c.wall.Seconds())
}
