package logging_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
)

var allLevels = []string{"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"}

const (
	oddLogger = `é$=:"<&>\#`
	eventText = " \"q\" \\ <&> ]]> é\nsecond line"
)

// library is a program that logs with a real library, configured by the files in its directory.
type library struct {
	framework logging.Framework
	levels    []string // at which it can log
	pattern   string
	command   []string
}

func TestLog4j(t *testing.T) {
	command := javaCommand(t, debianJars("log4j-1.2"), "log4j", "org.apache.log4j.Logger", "getLogger")
	library{logging.Log4j, allLevels[:6], "%m%n", command}.check(t)
}

func TestLog4j2(t *testing.T) {
	jars := debianJars("log4j-api", "log4j-core", "jackson-core", "jackson-databind", "jackson-annotations", "jackson-dataformat-xml", "stax2-api", "woodstox-core")
	library{logging.Log4j2, allLevels[:6], "%m%n", javaCommand(t, jars, "log4j2", "org.apache.logging.log4j.LogManager", "getLogger")}.check(t)
}

func TestLogback(t *testing.T) {
	command := javaCommand(t, debianJars("slf4j-api", "logback-core", "logback-classic"), "logback", "org.slf4j.LoggerFactory", "getLogger")
	library{logging.Logback, allLevels[:5], "%msg%n", command}.check(t)
}

func TestAirlift(t *testing.T) {
	command := javaCommand(t, []string{os.Getenv("ARMATURE_TRINO") + "/opt/trino-server/lib/*"}, "airlift", "io.airlift.log.Logger", "get")
	command = slices.Insert(command, 1, "-Dconfig=config.properties", "-Dlog.levels-file=log.properties", "-Dfile.encoding=UTF-8")
	library{logging.Airlift, allLevels[1:5], "", command}.check(t)
}

func TestPython(t *testing.T) {
	script, _ := filepath.Abs("testdata/log.py")
	library{logging.Python, allLevels[1:6], "%(message)s", []string{"python3", "-Xutf8", script}}.check(t)
}

func debianJars(names ...string) (jars []string) {
	for _, name := range names {
		jars = append(jars, "/usr/share/java/"+name+".jar")
	}
	return jars
}

func javaCommand(t *testing.T, jars []string, args ...string) []string {
	t.Helper()
	for _, jar := range jars {
		if found, _ := filepath.Glob(jar); found == nil {
			t.Skip("needs " + jar)
		}
	}
	source, _ := filepath.Abs("testdata/Log.java")
	return append([]string{"java", "-XX:TieredStopAtLevel=1", "-cp", ".:" + strings.Join(jars, ":"), source}, args...)
}

func (l library) check(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath(l.command[0]); err != nil {
		t.Skip(err)
	}
	l.checkLevels(t)
	l.checkRotation(t)
}

func (l library) checkLevels(t *testing.T) {
	t.Helper()
	const prefix = `é<&"> `
	s := resolve(t, l.framework, "loggers: {ROOT: {level: WARN}, '"+oddLogger+"': {level: INFO}}")
	if l.pattern != "" {
		s.Console, s.File, s.Pattern = logging.Info, logging.Debug, prefix+l.pattern
	}
	names, levelOf := []string{"other", oddLogger}, map[string]string{"other": "WARN", oddLogger: "INFO"}
	for _, level := range allLevels {
		s.Loggers = append(s.Loggers, logging.Logger{Name: "a." + level, Level: logging.Level(level)})
		names, levelOf["a."+level+".child"] = append(names, "a."+level+".child"), level
	}
	console, path := l.run(t, s, names)
	if l.pattern != "" && !strings.HasPrefix(console, prefix+"event:other:WARN") {
		t.Errorf("the console does not begin with the pattern:\n%s", console)
	}
	for _, log := range []struct {
		name, text string
		threshold  logging.Level
	}{{"console", console, s.Console}, {"file", readMessages(t, path), s.File}} {
		var want []string
		for _, name := range names {
			for _, level := range l.levels {
				if l.passes(level, levelOf[name]) && l.passes(level, string(log.threshold)) {
					want = append(want, "event:"+name+":"+level+eventText)
				}
			}
		}
		if got := regexp.MustCompile(`event:.*\n.*`).FindAllString(log.text, -1); !slices.Equal(got, want) {
			t.Errorf("the %s has\n%q, want\n%q", log.name, got, want)
		}
	}
}

// passes is the model. Without the level FATAL, that threshold lets errors pass.
func (l library) passes(level, threshold string) bool {
	if threshold == "FATAL" {
		threshold = l.levels[len(l.levels)-1]
	}
	return slices.Index(allLevels, level) >= slices.Index(allLevels, threshold)
}

func (l library) checkRotation(t *testing.T) {
	t.Helper()
	console, path := l.run(t, resolve(t, l.framework, "{console: {level: NONE}, file: {maxSize: 1Ki, maxBackups: 2}}"), []string{"flood"})
	if strings.Contains(console, "event:") {
		t.Errorf("the console is off, and has %.200s", console)
	}
	backups, _ := filepath.Glob(path + "?*")
	if n := len(backups); n != 2 && (l.framework != logging.Airlift || n < 2 || n > 4) { // Airlift bounds the sum, and its file is a link
		t.Errorf("the backups are %v", backups)
	}
}

// run returns the output of the program, and the path of its log file.
func (l library) run(t *testing.T, s logging.Settings, loggers []string) (console, path string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), l.command[0], slices.Concat(l.command[1:], []string{strings.Join(l.levels, ",")})...)
	cmd.Dir, cmd.Stdin = t.ArtifactDir(), strings.NewReader(strings.Join(loggers, "\n"))
	s.Path = filepath.Join(cmd.Dir, filepath.Base(logging.Producer{Container: loggers[0], Framework: l.framework}.Path()))
	own, _ := s.Render()
	for _, file := range []configfile.File{own, {Path: "config.properties", Values: s.AirliftProperties()}} {
		text, _, err := configfile.Render(file)
		if err := errors.Join(err, os.WriteFile(filepath.Join(cmd.Dir, file.Path), []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out), s.Path
}

// readMessages decodes a log file strictly.
func readMessages(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	decode := xml.NewDecoder(bytes.NewReader(raw)).Decode
	if strings.HasSuffix(path, ".json") {
		decode = json.NewDecoder(bytes.NewReader(raw)).Decode
	}
	var messages []string
	for err == nil {
		var event struct {
			Message string `json:"message" xml:"message"`
			Log4j2  string `json:"-"       xml:"Message"`
		}
		err = decode(&event)
		messages = append(messages, cmp.Or(event.Message, event.Log4j2))
	}
	if !errors.Is(err, io.EOF) {
		t.Fatalf("%v\n%.1000s", err, raw)
	}
	return strings.Join(messages, "\n")
}
