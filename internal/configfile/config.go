// Package configfile reads the files that people edit: the YAML configuration of every program, and JSON input files.
// A value is either read as its author meant it, or rejected with the line number and the reason.
//
// A YAML file is read over the program's defaults. An unknown key is an error, relative paths are relative to the file,
// and all errors are reported at once. The package knows no program's keys. Each program has its own struct, and
// validates it with Faults. Environment variables override the keys of a service's file (see Variable).
package configfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Load reads a file over the defaults in out, and then the environment variables of the service that the example file
// belongs to. It makes the paths relative to the file, and calls validate. It adds the line number or the variable to
// each validation error that starts with a key. If path is NoFile, it only reads the variables.
func Load(path, example string, out any, validate func() error, paths ...*string) error {
	source, origins := path, map[string]string{}
	if path == NoFile {
		source = "from " + NoFile
		for _, s := range settingsOf(reflect.TypeOf(out), "") {
			origins[s.key] = Variable(example, s.key)
		}
	} else if err := read(path, example, out, origins); err != nil {
		return err
	}
	if err := applyVariables(example, out, origins, path != NoFile); err != nil {
		return err
	}
	Beside(path, paths...)
	if err := validate(); err != nil {
		return fmt.Errorf("configuration %s:\n%w", source, locatedError{err, origins})
	}
	return nil
}

// Read decodes a YAML file into out, without the environment variables. It rejects unknown keys and ambiguous values.
// An empty file changes nothing. If the file is missing, the error refers the user to the example file.
func Read(path, example string, out any) error { return read(path, example, out, map[string]string{}) }

// read is like Read, and records the line of each key in origins.
func read(path, example string, out any, origins map[string]string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read the configuration (%s is a commented example): %w", example, err)
	}
	text := Text(raw)
	lines, err := decodeYAML(withPlainSpaces(text), out)
	if err != nil {
		return fmt.Errorf("configuration %s: %w%s", path, err, syntaxHint(text))
	}
	for key, line := range lines {
		origins[key] = fmt.Sprint("line ", line)
	}
	return nil
}

// locatedError adds the line or the variable of a key to validation errors of the form "key: reason".
type locatedError struct {
	err     error
	origins map[string]string
}

func (e locatedError) Unwrap() error { return e.err }

func (e locatedError) Error() string {
	messages := strings.Split(e.err.Error(), "\n")
	for i, message := range messages {
		key, _, _ := strings.Cut(strings.TrimSpace(message), ":")
		if origin := e.origins[key]; origin != "" {
			messages[i] = fmt.Sprintf("%s (%s)", message, origin)
		}
	}
	return strings.Join(messages, "\n")
}

// Beside resolves each relative path against the directory of file. It leaves empty and absolute paths unchanged.
func Beside(file string, paths ...*string) {
	for _, p := range paths {
		if *p != "" && !filepath.IsAbs(*p) {
			*p = filepath.Join(filepath.Dir(file), *p)
		}
	}
}

// Faults collects validation errors, so that they can all be reported at once.
type Faults []error

// Check adds an error unless ok is true. The message should start with the key and describe a valid value.
func (f *Faults) Check(ok bool, format string, args ...any) {
	if !ok {
		*f = append(*f, fmt.Errorf("  "+format, args...))
	}
}

// Err returns the collected errors, one per line, or nil if there are none.
func (f *Faults) Err() error { return errors.Join(*f...) }

// Deployment checks that the deployment key is set.
func (f *Faults) Deployment(path string) {
	f.Check(path != "", "deployment: must be the file with the contract addresses; see config-files/deployments")
}

// L1 checks that l1_rpc has at least one entry, and that each entry is a valid URL.
func (f *Faults) L1(urls []string) {
	f.Check(len(urls) > 0,
		"l1_rpc: at least one Ethereum JSON-RPC URL is required, preferably two from independent providers")
	for i, u := range urls {
		// The message omits the URL, because it may contain an API key.
		f.Check(isURL(u, "http", "https", "ws", "wss"), "l1_rpc: entry %d is not an http(s) or ws(s) URL", i+1)
	}
}

// Operators checks that each entry of operators is an HTTP or HTTPS URL.
func (f *Faults) Operators(urls []string) {
	for i, u := range urls {
		f.Check(isURL(u, "http", "https"), "operators: entry %d is not an http(s) URL", i+1)
	}
}

func isURL(text string, schemes ...string) bool {
	_, err := httpx.Parse(text, schemes...)
	return err == nil && text == strings.TrimSpace(text)
}

// Listen checks that the value of key has the form host:port. The error message suggests example.
func (f *Faults) Listen(key, address, example string) {
	f.Check(parse.HostPort(address) == nil, "%s: must be host:port, for example %s", key, example)
}

// LogLevel checks that log_level is a known level.
func (f *Faults) LogLevel(level string) {
	parsed, err := zerolog.ParseLevel(level)
	f.Check(err == nil && parsed <= zerolog.ErrorLevel, "log_level: %q is not one of trace, debug, info, warn, error",
		level)
}
