// Package cli holds what the command lines of all programs of the library share.
//
// That is the exit statuses, the form of error messages, and help that fits 80 columns.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// Exit statuses of every program of the library.
const (
	Done      = 0
	Invalid   = 1 // an input is invalid, or something failed
	Usage     = 2 // the command line is wrong
	NoCluster = 3 // no API server answers
	Changes   = 4 // plan has found changes
)

// Columns is the width of help and text output.
const Columns = 80

// UsageError is a mistake on the command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

// Unwrap returns the mistake itself.
func (e *UsageError) Unwrap() error { return e.Err }

// ExitStatus returns [Usage].
func (*UsageError) ExitStatus() int { return Usage }

// Usagef returns a [*UsageError] with a formatted message.
func Usagef(format string, args ...any) error {
	return &UsageError{Err: fmt.Errorf(format, args...)} //nolint:err113 // for a person, who reads it once
}

// StatusError ends a program with an exit status after it has printed everything; it adds no
// message.
type StatusError int

// Error returns an empty string.
func (StatusError) Error() string { return "" }

// ExitStatus returns the status.
func (s StatusError) ExitStatus() int { return int(s) }

// ErrFormatted matches errors that lay out their own lines. [Execute] indents those of others.
var ErrFormatted = errors.New("formatted error")

// NoArguments refuses arguments with a shorter message than cobra.NoArgs.
func NoArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return Usagef("%s takes no argument, and got %q; see %[1]s --help", cmd.CommandPath(), args[0])
	}
	return nil
}

// AdoptableKindsFlag adds the flag for the kinds whose objects owners may take over by
// themselves.
func AdoptableKindsFlag(cmd *cobra.Command, kinds *[]string) {
	cmd.Flags().StringSliceVar(kinds, "adoptable-kinds", nil, "kinds, separated by commas, whose objects a custom resource may take over with its own annotation; see the guide on ownership")
}

// Execute runs a command line and returns the exit status: that of the first error in the chain
// with a method ExitStatus() int, and [Invalid] for any other error. It prints the error on
// stderr. The commands must not have been executed before.
func Execute(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	root.SilenceErrors, root.SilenceUsage = true, true
	root.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return Usagef("there is no command %q; see %s --help", args[0], cmd.CommandPath())
		}
		return nil
	}
	root.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return Usagef("%w; see %s --help", err, cmd.CommandPath())
	})
	formatHelp(root)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return Done
	}
	if text := err.Error(); text != "" {
		if !errors.Is(err, ErrFormatted) {
			text = strings.ReplaceAll(text, "\n", "\n  ")
		}
		_, _ = fmt.Fprintln(stderr, text) // nobody else could report it
	}
	if exitErr, ok := errors.AsType[interface {
		error
		ExitStatus() int
	}](err); ok {
		return exitErr.ExitStatus()
	}
	return Invalid
}

// Wrap wraps a text at a number of columns. The first line begins with first, the others with
// rest. A word that is too long gets a line of its own.
func Wrap(text, first, rest string, columns int) string {
	var b strings.Builder
	line := first
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0 || line == rest:
			line += word
		case utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > columns:
			b.WriteString(line + "\n")
			line = rest + word
		default:
			line += " " + word
		}
	}
	return b.String() + line + "\n"
}
