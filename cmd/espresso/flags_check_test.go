package main

import (
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// mistyped differs from checksummed in its last character.
const checksummed, mistyped = "0x2Ae2247310E3d06aAa4a46c9D4Ed9582a890dfC1", "0x2Ae2247310E3d06aAa4a46c9D4Ed9582a890dfC7"

// flagTrial parses one flag of a command in the real tree, without running the command.
type flagTrial struct {
	*testing.T
	app     *cli.App
	command string
	flag    cli.Flag
	value   any // What the command would have read.
}

func (f *flagTrial) run(text string) string {
	names := f.flag.Names()
	words := append(strings.Fields("espresso "+f.command), "--"+names[len(names)-1]+"="+text)
	if err := f.app.RunContext(f.Context(), words); err != nil {
		return err.Error()
	}
	return ""
}

func (f *flagTrial) rejects(text, reason string) {
	if got := f.run(text); !strings.Contains(got, reason) {
		f.Errorf("%s --%s=%s: got the error %q, want %q", f.command, f.flag.Names()[0], text, got, reason)
	}
}

// reads ignores other errors, because the command line lacks the other flags.
func (f *flagTrial) reads(text string, want any) {
	f.value = nil
	got, name := f.run(text), f.flag.Names()[0]
	if list, ok := f.value.(cli.StringSlice); ok {
		f.value = strings.Join(list.Value(), ",")
	}
	if f.value != want || strings.Contains(got, "--"+name+":") {
		f.Errorf("%s --%s=%s: got %v and the error %q, want %v", f.command, name, text, f.value, got, want)
	}
}

// looksTyped matches the usage of a flag that probably takes an address, a path or a socket.
var looksTyped = regexp.MustCompile(`(?i)\b(address|file|directory|dir|path|host:port)\b`)

func (f *flagTrial) check(home string) {
	doc := f.flag.(cli.DocGenerationFlag)
	_, isDuration := f.flag.(*durationFlag)
	switch kind, name := valueName(doc), f.flag.Names()[0]; {
	case isDuration:
		f.reads("7d", 7*24*time.Hour)
		f.rejects("7", "a duration with a unit")
	case takesIntegers(f.flag):
		f.rejects("0100", "leading zero")
		f.rejects("ten", "not a valid number")
		if got := f.run("0x10"); strings.Contains(got, "--"+name+":") {
			f.Errorf("%s: %s", f.command, got)
		}
	case kind == "ADDRESS":
		f.rejects(mistyped, "checksum")
		f.reads(checksummed, checksummed)
		f.reads(strings.ToLower(mistyped), strings.ToLower(mistyped))
	case kind == "ADDRESS=ETH":
		f.rejects(mistyped+"=1", "checksum")
	case kind == "DURATION":
		f.reads("7d", "7d")
		f.rejects("7", "a duration with a unit")
	case kind == "RIGHT":
		f.rejects(mistyped+":0x12345678", "checksum")
	case kind == "FILE", kind == "DIR", kind == "PATH", kind == "PROGRAM":
		f.reads("~/x", filepath.Join(home, "x"))
	case kind == "HOST:PORT":
		f.rejects("300.0.0.1:9470", "not a valid IP address")
		f.rejects("127.0.0:9470", "not a valid IP address")
		f.reads("localhost:9470", "localhost:9470")
	case strings.HasSuffix(name, "uri"):
		f.rejects("metadata.json", "not a valid URL")
	case !slices.Contains([]string{"bool", "float64", "string", "strings"}, kindOfFlag(f.flag)):
		f.Errorf("%s --%s: checkInput does not know the type %T", f.command, name, f.flag)
	case kind != "" && kind != "URL" && looksTyped.MatchString(doc.GetUsage()):
		f.Errorf("%s --%s: use a placeholder that textCheckOf knows, and not %s", f.command, name, kind)
	}
}

func TestEveryFlagIsCheckedByItsKind(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	f := &flagTrial{T: t, app: newApp()}
	f.app.Writer, f.app.ErrWriter = io.Discard, io.Discard
	walkCommands("", f.app.Commands, func(_ string, c *cli.Command) {
		c.Action = func(*cli.Context) error { return nil }
		for _, flag := range c.Flags {
			reflect.ValueOf(flag).Elem().FieldByName("Required").SetBool(false)
		}
	})
	walkCommands("", f.app.Commands, func(name string, c *cli.Command) {
		c.After = func(c *cli.Context) error {
			f.value = c.Value(f.flag.Names()[0])
			return nil
		}
		for _, flag := range c.Flags {
			f.command, f.flag = name, flag
			f.check(home)
		}
		c.After = nil
	})
}

func TestRejectedFlagIsReportedAsJSONWithExitCode1(t *testing.T) {
	out, code := runLine(t, "operator rewards claim --json --recipient "+mistyped)
	if got := decode[failure](t, out).Error; code != exitRejected || !strings.Contains(got.Message, "checksum") {
		t.Errorf("exit code %d: %s", code, out)
	}
}

// documentWith returns a YAML document that sets one key, which is given as a list of names. kinds holds the kind of
// each key by its names.
func documentWith(names []string, text string, kinds map[string]string) string {
	for i, name := range slices.Backward(names) {
		if kinds[strings.Join(names[:i+1], " ")] == "list of object" {
			text = "[" + text + "]"
		}
		text = "{" + name + ": " + text + "}"
	}
	return text
}

// The test does not need to know which keys take an address, because the checksum is checked in all text.
func TestEveryConfigurationKeyIsCheckedByItsKind(t *testing.T) {
	trials := map[string]struct{ good, bad, reason string }{
		"text":            {checksummed, mistyped, "checksum"},
		"list of text":    {"[" + checksummed + "]", "[" + mistyped + "]", "checksum"},
		"integer":         {"100", "0100", "leading zero"},
		"list of integer": {"[100]", "[0100]", "leading zero"},
		"duration":        {"7d", "7", "with a unit"},
	}
	path := filepath.Join(t.TempDir(), "a.yaml")
	for file, config := range configTypes() {
		kinds := map[string]string{}
		for _, field := range compat.Fields("", config, "yaml") {
			kinds[strings.TrimSpace(field.Name)] = field.Meaning
		}
		read := func(key, text string) error {
			if err := os.WriteFile(path, []byte(documentWith(strings.Fields(key), text, kinds)), 0o600); err != nil {
				t.Fatal(err)
			}
			defer os.Remove(path)
			return configfile.Read(path, file, reflect.New(reflect.TypeOf(config)).Interface())
		}
		for key, kind := range kinds {
			trial, ok := trials[kind]
			if !ok || !strings.HasSuffix(file, ".yaml") {
				continue
			}
			if err := read(key, trial.good); err != nil {
				t.Errorf("%s: %v", file, err)
			}
			if err := read(key, trial.bad); err == nil || !strings.Contains(err.Error(), trial.reason) {
				t.Errorf("%s: %s: got %v, want %q", file, key, err, trial.reason)
			}
		}
	}
}
