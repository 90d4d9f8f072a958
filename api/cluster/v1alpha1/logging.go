package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

// Logging says what containers log, and where to.
type Logging struct {
	// Settings by the name of the container.
	Containers map[string]ContainerLogging `json:"containers,omitempty" merge:"deep"`

	// Whether containers also log to files, which a Vector sidecar sends to the aggregator.
	EnableVectorAgent *bool `json:"enableVectorAgent,omitempty"`
}

// ContainerLogging has the log settings of one container.
type ContainerLogging struct {
	// Levels by logger. ROOT is the root logger, by default at INFO.
	Loggers map[string]LogLevel `json:"loggers,omitempty" merge:"deep"`

	Console *ConsoleLogging `json:"console,omitempty" merge:"deep"`
	File    *FileLogging    `json:"file,omitempty" merge:"deep"`
	Custom  *CustomLogging  `json:"custom,omitempty" merge:"atomic"`
}

// LogLevel is a threshold.
type LogLevel struct {
	// NONE is the same as OFF, which needs quotes in YAML.
	// +kubebuilder:validation:Enum=TRACE;DEBUG;INFO;WARN;ERROR;FATAL;OFF;NONE
	Level *string `json:"level,omitempty"`
}

// ConsoleLogging describes what kubectl logs shows.
type ConsoleLogging struct {
	LogLevel `json:",inline"`

	// Layout of a line, in the syntax of the product's logging library.
	Pattern *string `json:"pattern,omitempty"`
}

// FileLogging describes the log file, which exists only with the Vector agent.
type FileLogging struct {
	LogLevel `json:",inline"`

	// Size at which the file is rotated, from 1Ki to 1Gi; 5Mi by default.
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// Number of rotated files to keep, from 1 to 20; 1 by default.
	MaxBackups *int32 `json:"maxBackups,omitempty"`
}

// CustomLogging replaces the generated configuration file of the logging library.
type CustomLogging struct {
	// Name of a ConfigMap that has the file under its name, such as logback.xml.
	ConfigMap string `json:"configMap"`
}
