package ethereumtest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// command is a line for bash.
type command string

// with returns the command with a value for a flag. It replaces the page's example value if there is one.
func (c command) with(flag, value string) command {
	words := strings.Fields(string(c))
	if i := slices.Index(words, flag); i >= 0 {
		words[i+1] = value
	} else {
		words = append(words, flag, value)
	}
	return command(strings.Join(words, " "))
}

// without returns the command without a flag that has no value.
func (c command) without(flag string) command {
	return command(strings.Replace(string(c), " "+flag, "", 1))
}

// page holds the commands of a page of the manual that the test has not used yet.
type page struct {
	t        *testing.T
	name     string
	commands []command
}

var commandLine = regexp.MustCompile(`(?m)^ *espresso (?:operator|marketplace) .*$`)

func readPage(t *testing.T, name string, headings ...string) *page {
	raw, err := os.ReadFile(filepath.Join("../../../docs", name))
	must(t, err)
	p, text := &page{t: t, name: name}, string(raw)
	if len(headings) > 0 { // Only the sections under these headings are read, in this order.
		text = ""
		for _, heading := range headings {
			_, section, _ := strings.Cut(string(raw), " "+heading+"\n")
			section, _, _ = strings.Cut(section, "\n#")
			text += section + "\n"
		}
	}
	for _, line := range commandLine.FindAllString(strings.ReplaceAll(text, "\\\n", ""), -1) {
		p.commands = append(p.commands, command(strings.Join(strings.Fields(line), " ")))
	}
	return p
}

// next removes and returns the first command that starts with "espresso" and the given words.
func (p *page) next(words string) command {
	p.t.Helper()
	for i, c := range p.commands {
		if strings.HasPrefix(string(c)+" ", "espresso "+words+" ") {
			p.commands = slices.Delete(p.commands, i, i+1)
			return c
		}
	}
	p.t.Fatalf("%s has no further command `espresso %s`", p.name, words)
	return ""
}

// requireAllUsed fails if the page has a command that the test does not run.
func (p *page) requireAllUsed() {
	for _, c := range p.commands {
		p.t.Errorf("the test does not run this command of %s: %s", p.name, c)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
