// Package compat records the public API of all releases, and checks that it still exists.
//
// The directory offered has one list for each kind of interface: every exported name of every Go package outside
// internal/, the exports of the TypeScript client, contract ABIs, REST routes, commands, configuration keys and
// metrics. Each line holds a name and its type. Tests extract the same entries from the current code. A new name is
// always allowed. If a name was removed or its type changed, the test fails, and the fix is to keep the old name as
// an alias. A struct that could be compared with == must also stay comparable. A constant must keep its value, unless
// changed_test.go gives the reason for the change. `make offered` adds the names of a new release, and never removes a
// line.
//
// The package is for tests only.
package compat

import (
	"bytes"
	"embed"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

//go:embed offered/*.txt
var offered embed.FS

var update = flag.Bool("update", false, "write what the code has into files that tests compare it with")

// Updating reports whether -update was given, in which case tests write their golden files instead of comparing with
// them.
func Updating() bool { return *update }

// Entry is a public name and its type or kind.
type Entry struct {
	Name, Meaning string

	// Also lists older values of Meaning that this entry is compatible with. For example, a required flag may become
	// optional.
	Also []string
	// Advice tells the developer what to do if the entry's type or kind has changed. The default is to keep the old
	// name.
	Advice string
	// Beyond marks an entry that exists but is not part of the public API, and is therefore not recorded.
	Beyond bool
}

// List pairs the public names of earlier releases, which a file in compat/offered records, with those that the current
// code has.
type List struct {
	File string
	// Of selects the recorded names that have this prefix. An empty string selects all of them.
	Of  string
	Now []Entry
	// Rename, if not nil, replaces each old type name that has become an alias with the aliased type's name.
	Rename func(meaning string) string
}

// Check reports an error for each public name of an earlier release that was removed or changed.
func Check(t testing.TB, l List) {
	t.Helper()
	if *update {
		if err := l.add(); err != nil {
			t.Fatal(err)
		}
		return
	}
	for _, message := range l.lost(l.recorded(t)) {
		t.Error(message)
	}
}

// recorded returns the public names that earlier releases had, with their types.
func (l List) recorded(t testing.TB) []Entry {
	t.Helper()
	text, err := offered.ReadFile("offered/" + l.File)
	if err != nil {
		t.Fatal(err)
	}
	old := l.entries(text)
	if len(old) == 0 {
		t.Fatalf("compat/offered/%s has no entries that begin with %q", l.File, l.Of)
	}
	return old
}

// entries parses the lines of a file in compat/offered that belong to this list.
func (l List) entries(text []byte) (out []Entry) {
	for line := range strings.Lines(string(text)) {
		name, meaning, ok := strings.Cut(strings.TrimRight(line, "\n"), ": ")
		if ok && !strings.HasPrefix(line, "#") && strings.HasPrefix(name, l.Of) {
			out = append(out, Entry{Name: name, Meaning: meaning})
		}
	}
	return out
}

// lost returns a message for each entry of old that has been removed or changed.
func (l List) lost(old []Entry) (messages []string) {
	now := map[string]Entry{}
	for _, e := range l.Now {
		now[e.Name] = e
	}
	for _, was := range old {
		meaning := was.Meaning
		if l.Rename != nil {
			meaning = l.Rename(meaning)
		}
		e, ok := now[was.Name]
		switch {
		case !ok:
			messages = append(messages, fmt.Sprintf(
				"%s (%s) was removed from the public API: keep the old name as an alias [compat/offered/%s]", was.Name,
				was.Meaning, l.File))
		case e.Meaning != meaning && !slices.Contains(e.Also, meaning):
			advice := e.Advice
			if advice == "" {
				advice = "keep the old definition, and give the new one a different name"
			}
			messages = append(messages, fmt.Sprintf(
				"%s changed from %q to %q, which breaks the public API: %s [compat/offered/%s]",
				was.Name, was.Meaning, e.Meaning, advice, l.File))
		}
	}
	return messages
}

// add writes the public names that are not recorded yet to the list's file. It never removes a name.
func (l List) add() error {
	root, err := Root()
	if err != nil {
		return err
	}
	file := filepath.Join(root, "compat", "offered", l.File)
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read the recorded API: %w", err)
	}
	var head []byte
	lines := map[string]bool{}
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(line, []byte("#")) {
			head = append(head, line...)
		} else {
			lines[string(line)] = true
		}
	}
	for _, e := range l.Now {
		if !e.Beyond {
			lines[e.Name+": "+e.Meaning+"\n"] = true
		}
	}
	all := strings.Join(slices.Sorted(maps.Keys(lines)), "")
	return os.WriteFile(file, append(head, all...), 0o644)
}

// Root returns the module's root directory, which it finds by searching upward from the working directory.
func Root() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("find the repository: %w", err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
		above := filepath.Dir(dir)
		if above == dir {
			return "", fmt.Errorf("find the repository: no go.mod above the working directory")
		}
		dir = above
	}
}
