package logging

import (
	"cmp"
	"fmt"
	"html"
	"strings"

	"github.com/armature-go/armature/cluster/configfile"
)

// Framework is a logging library.
type Framework string

// The libraries that [Settings.Render] configures.
const (
	Log4j   Framework = "log4j"   // log4j.properties; also for reload4j
	Log4j2  Framework = "log4j2"  // log4j2.properties; its log file needs jackson-dataformat-xml
	Logback Framework = "logback" // logback.xml
	Python  Framework = "python"  // log_config.py, with the dictionary LOGGING for dictConfig
	Airlift Framework = "airlift" // log.properties; see also [Settings.AirliftProperties]
)

var frameworks = map[Framework]struct {
	configFile, suffix, pattern string
	levels                      map[Level]Level // those that the library names differently
	render                      func(Settings) configfile.File
}{
	Log4j:   {"log4j.properties", ".log4j.xml", log4jPattern, nil, renderLog4j},
	Log4j2:  {"log4j2.properties", ".log4j2.xml", log4jPattern, nil, renderLog4j2},
	Logback: {"logback.xml", ".log4j.xml", "%d{yyyy-MM-dd HH:mm:ss} %-5level %logger{36} - %msg%n", map[Level]Level{Fatal: Error}, renderLogback},
	Python: {
		"log_config.py", ".py.json", "%(asctime)s [%(levelname)s] %(name)s: %(message)s",
		map[Level]Level{Trace: Debug, Warn: "WARNING", Fatal: "CRITICAL", Off: "CRITICAL + 1"},
		renderPython,
	},
	Airlift: {"log.properties", ".airlift.json", "", map[Level]Level{Fatal: Error}, renderAirlift},
}

const log4jPattern = "%d{yyyy-MM-dd HH:mm:ss} %-5p %c{1}:%L - %m%n"

// Render returns the configuration file of the framework, and false if there is no framework.
func (s Settings) Render() (configfile.File, bool) {
	f, known := frameworks[s.Framework]
	if !known {
		return configfile.File{}, false
	}
	translate := func(l Level) Level { return cmp.Or(f.levels[l], l) }
	native := s
	native.Root, native.Console, native.File, native.Loggers = translate(s.Root), translate(s.Console), translate(s.File), nil
	for _, l := range s.Loggers {
		native.Loggers = append(native.Loggers, Logger{l.Name, translate(l.Level)})
	}
	file := f.render(native)
	file.Path = s.ConfigFile
	return file, true
}

// properties is a file that Java reads as ISO-8859-1.
type properties map[string]any

func (p properties) add(prefix string, values properties) {
	for key, value := range values {
		p[prefix+key] = value
	}
}

func (p properties) toFile() configfile.File {
	return configfile.File{Values: p, Format: configfile.Properties{ASCII: true}}
}

func renderLog4j(s Settings) configfile.File {
	p, root := properties{}, string(s.Root)+", CONSOLE"
	p.add("log4j.appender.CONSOLE", properties{
		"": "org.apache.log4j.ConsoleAppender", ".Threshold": string(s.Console), ".Encoding": "UTF-8",
		".layout": "org.apache.log4j.PatternLayout", ".layout.ConversionPattern": s.Pattern,
	})
	if s.Path != "" {
		root += ", FILE"
		p.add("log4j.appender.FILE", properties{
			"": "org.apache.log4j.RollingFileAppender", ".Threshold": string(s.File), ".Encoding": "UTF-8",
			".layout": "org.apache.log4j.xml.XMLLayout", ".File": s.Path, ".MaxFileSize": s.MaxBytes, ".MaxBackupIndex": s.MaxBackups,
		})
	}
	p["log4j.rootLogger"] = root
	for _, l := range s.Loggers {
		p["log4j.logger."+l.Name] = string(l.Level)
	}
	return p.toFile()
}

func renderLog4j2(s Settings) configfile.File {
	p := properties{"rootLogger.level": string(s.Root)}
	p.add("rootLogger.appenderRef.stdout.", properties{"ref": "STDOUT", "level": string(s.Console)})
	p.add("appender.stdout.", properties{"type": "Console", "name": "STDOUT", "layout.type": "PatternLayout", "layout.pattern": s.Pattern, "layout.charset": "UTF-8"})
	if s.Path != "" {
		p.add("rootLogger.appenderRef.file.", properties{"ref": "FILE", "level": string(s.File)})
		p.add("appender.file.", properties{
			"type": "RollingFile", "name": "FILE", "fileName": s.Path, "filePattern": s.Path + ".%i",
			"layout.type": "XMLLayout", "layout.stacktraceAsString": true,
			"policy.type": "SizeBasedTriggeringPolicy", "policy.size": s.MaxBytes, "strategy.type": "DefaultRolloverStrategy", "strategy.max": s.MaxBackups,
		})
	}
	for i, l := range s.Loggers {
		p.add(fmt.Sprintf("logger.%d.", i), properties{"name": l.Name, "level": string(l.Level)})
	}
	return p.toFile()
}

const (
	logbackConsole = `  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>%s</level></filter>
    <encoder><charset>UTF-8</charset><pattern>%s</pattern></encoder>
  </appender>
`
	logbackFile = `  <appender name="FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>%s</level></filter>
    <file>%s</file>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <charset>UTF-8</charset><layout class="ch.qos.logback.classic.log4j.XMLLayout"/>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>%[2]s.%%i</fileNamePattern><maxIndex>%d</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy"><maxFileSize>%d</maxFileSize></triggeringPolicy>
  </appender>
`
)

func renderLogback(s Settings) configfile.File {
	var out strings.Builder
	appenders := `<appender-ref ref="STDOUT"/>`
	fmt.Fprintf(&out, "<configuration>\n"+logbackConsole, s.Console, html.EscapeString(s.Pattern))
	if s.Path != "" {
		appenders += `<appender-ref ref="FILE"/>`
		fmt.Fprintf(&out, logbackFile, s.File, html.EscapeString(s.Path), s.MaxBackups, s.MaxBytes)
	}
	for _, l := range s.Loggers {
		fmt.Fprintf(&out, "  <logger name=\"%s\" level=%q/>\n", html.EscapeString(l.Name), l.Level)
	}
	fmt.Fprintf(&out, "  <root level=%q>%s</root>\n</configuration>\n", s.Root, appenders)
	return configfile.File{Text: out.String(), Format: configfile.Lines{}}
}

// Go's quoted strings are also Python's.
const (
	pythonConsole = `import json
import logging
import time

LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"standard": {"format": %+q}},
    "handlers": {"console": {"class": "logging.StreamHandler", "formatter": "standard", "level": logging.%s}},
    "root": {"handlers": ["console"], "level": logging.%s},
    "loggers": {},
}
`
	pythonFile = `

class JSONFormatter(logging.Formatter):
    converter = time.gmtime

    def format(self, record):
        return json.dumps({"asctime": self.formatTime(record), "name": record.name, "levelname": record.levelname, "message": super().format(record)})


LOGGING["formatters"]["json"] = {"()": JSONFormatter}
LOGGING["handlers"]["file"] = {
    "class": "logging.handlers.RotatingFileHandler", "formatter": "json", "level": logging.%s,
    "filename": %+q, "maxBytes": %d, "backupCount": %d,
}
LOGGING["root"]["handlers"].append("file")
`
)

func renderPython(s Settings) configfile.File {
	var out strings.Builder
	fmt.Fprintf(&out, pythonConsole, s.Pattern, s.Console, s.Root)
	for _, l := range s.Loggers {
		fmt.Fprintf(&out, `LOGGING["loggers"][%+q] = {"level": logging.%s}`+"\n", l.Name, l.Level)
	}
	if s.Path != "" {
		fmt.Fprintf(&out, pythonFile, s.File, s.Path, s.MaxBytes, s.MaxBackups)
	}
	return configfile.File{Text: out.String(), Format: configfile.Lines{}}
}

func renderAirlift(s Settings) configfile.File {
	p := properties{"": string(s.Root)}
	for _, l := range s.Loggers {
		p[l.Name] = string(l.Level)
	}
	return p.toFile()
}

// AirliftProperties returns what belongs in config.properties, since Airlift's own file has only levels.
func (s Settings) AirliftProperties() map[string]any {
	p := properties{}
	if s.Console == Off {
		p["log.enable-console"] = false
	}
	if s.Path != "" && s.File != Off {
		p.add("log.", properties{"path": s.Path, "format": "json", "compression": "none", "max-size": fmt.Sprint(s.MaxBytes, "B"), "max-total-size": fmt.Sprint(s.totalBytes(), "B")})
	}
	return p
}
