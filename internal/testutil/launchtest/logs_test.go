//go:build unix

package launchtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// showLogs prints the end of each program's log if the test failed.
func showLogs(t *testing.T, dir string) {
	if !t.Failed() {
		return
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		t.Logf("%s:\n%s", filepath.Base(file), text[max(0, len(text)-6000):])
	}
}

var problemLine = regexp.MustCompile(`"level":"(warn|error|fatal)"|^(espresso|error|panic|fatal error):`)

// lastProblems returns the last warning or error of each log in dir. Services report a lasting problem only once, so
// the end of a log may not show it.
func lastProblems(dir string) string {
	var out strings.Builder
	files, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		for _, line := range slices.Backward(strings.Split(string(text), "\n")) {
			if problemLine.MatchString(line) {
				fmt.Fprintf(&out, "%s: %s\n", filepath.Base(file), line)
				break
			}
		}
	}
	return out.String()
}

func lastLines(text string, count int) string {
	lines := strings.Split(text, "\n")
	return strings.Join(lines[max(0, len(lines)-count):], "\n")
}

func TestLastProblemsFindsAWarningBeforeLaterProgress(t *testing.T) {
	const warning, progress = `{"level":"warn","message":"cannot submit"}` + "\n", `{"level":"info"}` + "\n"
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "stuck.log"), []byte(warning+strings.Repeat(progress, 1000)), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "working.log"), []byte(progress), 0o600))
	if got, want := lastProblems(dir), "stuck.log: "+warning; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
