package logging_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
)

func Example() {
	producer := logging.Producer{Container: "broker", Framework: logging.Log4j, Pattern: "%p %m%n"}
	settings, _ := producer.Resolve(v1alpha1.ContainerLogging{Loggers: map[string]v1alpha1.LogLevel{"kafka.log": {Level: new("NONE")}}})
	file, _ := settings.Render()
	text, _, _ := configfile.Render(file)
	fmt.Print(text)
	// Output:
	// log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender
	// log4j.appender.CONSOLE.Encoding=UTF-8
	// log4j.appender.CONSOLE.Threshold=TRACE
	// log4j.appender.CONSOLE.layout=org.apache.log4j.PatternLayout
	// log4j.appender.CONSOLE.layout.ConversionPattern=%p %m%n
	// log4j.logger.kafka.log=OFF
	// log4j.rootLogger=INFO, CONSOLE
}

func parse[V any](t *testing.T, text string) (value V) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func resolve(t *testing.T, framework logging.Framework, user string) logging.Settings {
	t.Helper()
	s, problem := logging.Producer{Container: "app", Framework: framework}.Resolve(parse[v1alpha1.ContainerLogging](t, user))
	if problem != nil {
		t.Fatal(problem)
	}
	return s
}

func TestResolveRefuses(t *testing.T) {
	for user, want := range map[string]string{
		`loggers: {ROOT: {level: LOUD}}`:   `[loggers ROOT level] "LOUD" is not a level`,
		`loggers: {root: {level: INFO}}`:   "write ROOT",
		`loggers: {"${x}": {level: INFO}}`: "name is not valid",
		`loggers: {"a\nb": {level: INFO}}`: "name is not valid",
		`loggers: {"": {level: INFO}}`:     "name is not valid",
		`file: {maxSize: 5m}`:              "[file maxSize]",
		`file: {maxSize: "1e999999999"}`:   "[file maxSize]",
		`file: {maxBackups: 0}`:            "[file maxBackups]",
		`file: {maxBackups: 21}`:           "[file maxBackups]",
		`console: {pattern: "a\n"}`:        "write one line",
		`console: {pattern: a}`:            "fixed layout",
		`console: {level: WARN}`:           "[console level] the product can only",
		`file: {level: WARN}`:              "[file level] the product can only",
	} {
		_, problem := logging.Producer{Framework: logging.Airlift}.Resolve(parse[v1alpha1.ContainerLogging](t, user))
		if problem == nil || !strings.Contains(fmt.Sprintln(problem.Path, problem.Problem), want) {
			t.Errorf("%s: got %v, want %q", user, problem, want)
		}
	}
}

func TestValidate(t *testing.T) {
	for producers, want := range map[string]string{
		`{container: a, framework: log4j, logDir: Main}, {container: a, logFile: a.stderr.log}`: "<nil>",
		`{container: a, framework: log4j}, {container: a, framework: logback}`:                  "another producer writes /kubedoop/log/a/a.log4j.xml",

		`{container: a, framework: zap}`:                       `no framework "zap"`,
		`{container: a}`:                                       "a suffix that Vector reads",
		`{container: a, logFile: ../a.py.json}`:                "a plain name",
		`{container: a, framework: log4j, logFile: a.py.json}`: "ends in .log4j.xml",
		`{container: a, framework: log4j, logDir: a/b}`:        "DNS labels",
	} {
		if err := logging.Validate(parse[[]logging.Producer](t, "["+producers+"]")); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", producers, err, want)
		}
	}
}
