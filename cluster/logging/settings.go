package logging

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/merge"
)

// Level is a threshold. A library that does not have a level gets the nearest one.
type Level string

// The levels, from the one that lets everything pass.
const (
	Trace Level = "TRACE"
	Debug Level = "DEBUG"
	Info  Level = "INFO"
	Warn  Level = "WARN"
	Error Level = "ERROR"
	Fatal Level = "FATAL"
	Off   Level = "OFF"
)

var levels = map[string]Level{"TRACE": Trace, "DEBUG": Debug, "INFO": Info, "WARN": Warn, "ERROR": Error, "FATAL": Fatal, "OFF": Off, "NONE": Off}

// Settings says what a producer logs, in terms that all libraries share. An event has to pass the
// level of its logger, and then the threshold of the console or the file.
type Settings struct {
	Framework  Framework
	ConfigFile string

	Root          Level
	Loggers       []Logger // sorted by name
	Console, File Level
	Pattern       string // of the console

	Path       string // of the log file; empty means that there is none
	MaxBytes   int64  // of one file
	MaxBackups int32
}

// Logger is a named logger and its level, which the loggers below it inherit.
type Logger struct {
	Name  string
	Level Level
}

func (s Settings) totalBytes() int64 { return s.MaxBytes * int64(s.MaxBackups+1) }

const (
	rootLogger = "ROOT"
	maxBackups = 20 // Logback keeps no more
)

// loggerSyntax has no braces, because the Java libraries would expand ${name}.
var loggerSyntax = regexp.MustCompile(`^[^\pC\pZ{}]+$`)

// Resolve lays a user's settings over the defaults. The result has no Path: set it to
// [Producer.Path] if the log volume is mounted. A refusal has the path of the first bad field.
func (p Producer) Resolve(user v1alpha1.ContainerLogging) (Settings, *merge.Error) {
	var r resolver
	f, console, file := frameworks[p.Framework], ptr.Deref(user.Console, v1alpha1.ConsoleLogging{}), ptr.Deref(user.File, v1alpha1.FileLogging{})
	s := Settings{
		Framework: p.Framework, ConfigFile: cmp.Or(p.ConfigFile, f.configFile), Pattern: cmp.Or(ptr.Deref(console.Pattern, ""), p.Pattern, f.pattern),
		Root: cmp.Or(r.parseLevel(user.Loggers[rootLogger], "loggers", rootLogger), Info), Loggers: r.parseLoggers(user.Loggers),
		Console: cmp.Or(r.parseLevel(console.LogLevel, "console"), Trace), File: cmp.Or(r.parseLevel(file.LogLevel, "file"), Trace),
		MaxBytes: 5 << 20, MaxBackups: ptr.Deref(file.MaxBackups, 1),
	}
	if file.MaxSize != nil {
		if size := file.MaxSize.AsApproximateFloat64(); size >= 1<<10 && size <= 1<<30 {
			s.MaxBytes = file.MaxSize.Value()
		} else {
			r.refuse("the size is out of range; use one from 1Ki to 1Gi", "file", "maxSize")
		}
	}
	if s.MaxBackups < 1 || s.MaxBackups > maxBackups {
		r.refuse(fmt.Sprintf("the number is out of range; use one from 1 to %d", maxBackups), "file", "maxBackups")
	}
	if strings.ContainsFunc(s.Pattern, func(c rune) bool { return c != '\t' && !unicode.IsGraphic(c) }) {
		r.refuse("it has a line break or a control character; write one line", "console", "pattern")
	}
	if p.Framework == Airlift {
		r.checkAirlift(s)
	}
	return s, r.first
}

// resolver keeps the first problem.
type resolver struct{ first *merge.Error }

func (r *resolver) refuse(problem string, path ...string) {
	r.first = cmp.Or(r.first, &merge.Error{Path: slices.Clone(path), Problem: problem})
}

// parseLevel returns the empty level if none is set.
func (r *resolver) parseLevel(l v1alpha1.LogLevel, path ...string) Level {
	name := ptr.Deref(l.Level, "")
	if name != "" && levels[name] == "" {
		r.refuse(fmt.Sprintf("%.40q is not a level; use TRACE, DEBUG, INFO, WARN, ERROR, FATAL or NONE", name), append(path, "level")...)
	}
	return levels[name]
}

func (r *resolver) parseLoggers(user map[string]v1alpha1.LogLevel) []Logger {
	var loggers []Logger
	for _, name := range slices.Sorted(maps.Keys(user)) {
		switch level := r.parseLevel(user[name], "loggers", name); {
		case level == "" || name == rootLogger:
		case strings.EqualFold(name, rootLogger):
			r.refuse("only some libraries take this name for the root logger; write ROOT", "loggers", name)
		case !loggerSyntax.MatchString(name):
			r.refuse("the name is not valid; use one without spaces, braces and control characters", "loggers", name)
		default:
			loggers = append(loggers, Logger{name, level})
		}
	}
	return loggers
}

// checkAirlift refuses the settings that Airlift does not have.
func (r *resolver) checkAirlift(s Settings) {
	const noThreshold = "the product can only turn this log on or off; use TRACE or NONE, and set the levels of loggers"
	switch {
	case s.Console != Trace && s.Console != Off:
		r.refuse(noThreshold, "console", "level")
	case s.File != Trace && s.File != Off:
		r.refuse(noThreshold, "file", "level")
	case s.Pattern != "":
		r.refuse("the product has a fixed layout; leave it out", "console", "pattern")
	}
}
