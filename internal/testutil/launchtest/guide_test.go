package launchtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// step is one `sh` block of the guide.
type step struct {
	heading  string
	commands string
	output   string   // the `text` block that follows the commands
	notes    []string // the <!-- test: ... --> comments before the commands
}

var guidePart = regexp.MustCompile("(?ms)^###? ([^\n]+)$|^<!-- test: ([^\n]+) -->$|^```(sh|text)\n(.*?)^```$")

func readGuide(t *testing.T, name string) []step {
	t.Helper()
	return readGuideIn(t, "../../..", name)
}

// readGuideIn reads a guide from a checkout of this repository.
func readGuideIn(t *testing.T, repository, name string) (steps []step) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(repository, "docs", name))
	if err != nil {
		t.Fatal(err)
	}
	var next step
	for _, part := range guidePart.FindAllStringSubmatch(string(raw), -1) {
		heading, note, language, content := part[1], part[2], part[3], part[4]
		switch {
		case heading != "":
			next.heading = heading
		case note != "":
			next.notes = append(next.notes, note)
		case language == "sh":
			next.commands = content
			steps, next = append(steps, next), step{heading: next.heading}
		default:
			steps[len(steps)-1].output += content
		}
	}
	return steps
}

// missingLine returns the first line of want that is not in got, or "" if got has all of them in order. In want, "…"
// stands for any text. The amount of space between words does not matter.
func missingLine(got, want string) string {
	normalize := func(line string) string { return strings.Join(strings.Fields(line), " ") }
	lines := strings.Split(got, "\n")
	for line := range strings.Lines(want) {
		if line = normalize(line); line == "" || line == "…" {
			continue
		}
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + "$")
		for len(lines) > 0 && !pattern.MatchString(normalize(lines[0])) {
			lines = lines[1:]
		}
		if len(lines) == 0 {
			return line
		}
		lines = lines[1:]
	}
	return ""
}

func TestMissingLineComparesLinesInOrder(t *testing.T) {
	const got = "a 1\nb   2\nc 3\n"
	for want, missing := range map[string]string{"a …\n…\nc 3": "", "b 2": "", "c 3\na 1": "a 1", "a": "a",
		"a 1\na 1": "a 1"} {
		if line := missingLine(got, want); line != missing {
			t.Errorf("want %q: %q is missing, expected %q", want, line, missing)
		}
	}
}

func TestGuideDoesNotUseTheDevnet(t *testing.T) {
	steps := readGuide(t, "admin/launch.md")
	if len(steps) == 0 {
		t.Fatal("the guide has no commands")
	}
	for _, s := range steps {
		if strings.Contains(s.commands, "devnet") {
			t.Errorf("%s uses the devnet:\n%s", s.heading, s.commands)
		}
	}
}
