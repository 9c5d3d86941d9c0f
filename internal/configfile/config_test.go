package configfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

type example struct {
	Dir   string `yaml:"dir"`
	Level string `yaml:"log_level"`
	Count int    `yaml:"count"`
}

func (e *example) validate() error {
	var f Faults
	f.Check(e.Count > 0, "count: must be positive")
	f.LogLevel(e.Level)
	return f.Err()
}

func load(t *testing.T, text string) (example, string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	e := example{Dir: "data", Level: "info", Count: 1}
	err := Load(path, "config-files/a.yaml", &e, e.validate, &e.Dir)
	return e, filepath.Dir(path), err
}

func TestLoadOverridesTheDefaults(t *testing.T) {
	for text, count := range map[string]int{"": 1, "# nothing\n": 1, "count: 3\n": 3} {
		e, dir, err := load(t, text)
		if err != nil || e.Count != count || e.Level != "info" || e.Dir != filepath.Join(dir, "data") {
			t.Errorf("%q: %+v, %v", text, e, err)
		}
	}
	if e, _, err := load(t, "dir: /elsewhere\n"); err != nil || e.Dir != "/elsewhere" {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestLoadReportsAllErrorsAtOnce(t *testing.T) {
	for text, wants := range map[string][]string{
		"cuont: 3\n":                  {"cuont", "a.yaml"},
		"count: 0\nlog_level: loud\n": {"count: must be positive", `"loud"`, "a.yaml"},
		"log_level: fatal\n":          {`"fatal"`},
		"log_level: ''\n":             {"log_level"},
	} {
		_, _, err := load(t, text)
		for _, want := range wants {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
	if err := Load("absent.yaml", "config-files/a.yaml", new(example), nil); err == nil ||
		!strings.Contains(err.Error(), "config-files/a.yaml") {
		t.Errorf("a missing file: %v", err)
	}
}

func TestFaultsCheckAddresses(t *testing.T) {
	var f Faults
	f.Deployment("d.json")
	f.L1([]string{"http://127.0.0.1:8545", "wss://node.example.org/key"})
	f.Operators([]string{"https://operator.example.org"})
	f.Listen("listen", "127.0.0.1:1", "")
	if err := f.Err(); err != nil {
		t.Fatal(err)
	}
	f.Deployment("")
	f.L1(nil)
	f.L1([]string{"secret-key"})
	f.Operators([]string{"ftp://x", "//x"})
	f.Listen("listen", "8080", "127.0.0.1:1")
	if len(f) != 6 || strings.Contains(f.Err().Error(), "secret-key") {
		t.Fatalf("%d faults: %v", len(f), f.Err())
	}
}
