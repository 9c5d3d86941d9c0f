package main

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/testutil/doccheck"
)

// sampleKey is a key in a sample configuration file.
type sampleKey struct {
	path, value, comment string
}

// keyLine matches a key, also if it is commented out or starts a list item.
var keyLine = regexp.MustCompile(`^( *)(# )?( *(?:- )?)([a-z][a-z0-9_]*):(?: +([^#]*?))?(?: +# (.*))?$`)

// sampleKeys returns the known keys of a sample in order, each with the comment above it or on its line. A key without
// a comment shares the comment of the key on the previous line.
func sampleKeys(sample string, known map[string]string) (keys []sampleKey) {
	var parents []string
	var indents []int
	comment, commentUsed := "", false
	for line := range strings.SplitSeq(sample, "\n") {
		if m := keyLine.FindStringSubmatch(line); m != nil {
			indent, depth := len(m[1])+len(m[3]), len(indents)
			for depth > 0 && indents[depth-1] >= indent {
				depth--
			}
			if names := append(slices.Clone(parents[:depth]), m[4]); known[strings.Join(names, ".")] != "" {
				parents, indents, commentUsed = names, append(indents[:depth], indent), true
				if m[6] != "" {
					comment = m[6]
				}
				keys = append(keys, sampleKey{strings.Join(names, "."), m[5], comment})
				continue
			}
		}
		text, isComment := strings.CutPrefix(strings.TrimSpace(line), "#")
		if commentUsed && isComment || line == "" {
			comment, commentUsed = "", false
		}
		if isComment && !strings.HasPrefix(text, "   - ") {
			comment += text
		}
	}
	return keys
}

// hasVariable reports whether a key has a value of its own, and is not part of a list's entries.
func hasVariable(key string, types map[string]string) bool {
	for list, kind := range types {
		if kind == "list of object" && strings.HasPrefix(key, list+".") {
			return false
		}
	}
	return types[key] != "object"
}

func configSection(t *testing.T, file string, config any) string {
	sample, err := os.ReadFile("../../config-files/" + file)
	if err != nil {
		t.Fatal(err)
	}
	types := map[string]string{}
	for _, field := range compat.Fields("", config, "yaml") {
		if path := strings.Join(strings.Fields(strings.ReplaceAll(field.Name, "[]", "")), "."); types[path] == "" {
			types[path] = field.Meaning
		}
	}
	delete(types, "")
	all := maps.Clone(types)
	section := fmt.Sprintf("\n## %[1]s\n\nSample: [config-files/%[1]s](../../config-files/%[1]s)\n\n", file)
	previous := sampleKey{}
	for _, key := range sampleKeys(string(sample), types) {
		kind, pending := types[key.path]
		if !pending {
			continue
		}
		delete(types, key.path)
		text := key.comment
		switch {
		case text == "" && kind == "object":
			continue
		case text == "":
			t.Errorf("%s: %s has no comment", file, key.path)
		case text == previous.comment:
			text = "See `" + previous.path + "`."
		default:
			previous = key
		}
		if key.value != "" {
			kind += ", sample `" + key.value + "`"
		}
		if name := configfile.Variable(file, key.path); name != "" && hasVariable(key.path, all) {
			kind += ", variable `" + name + "`"
		}
		section += doccheck.ListItem(fmt.Sprintf("`%s` (%s): %s", key.path, kind, text))
	}
	if len(types) > 0 {
		t.Errorf("config-files/%s does not describe %q", file, slices.Sorted(maps.Keys(types)))
	}
	return section
}

func TestConfigurationReferenceIsCurrent(t *testing.T) {
	page := doccheck.Generated + "# Configuration keys\n\nRelative paths are relative to the configuration file. " +
		"An unknown key is an error. An\n[environment variable](../running/flags.md#environment-variables) overrides " +
		"the key in a service's file.\n"
	files := configTypes()
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if strings.HasSuffix(file, ".yaml") {
			page += configSection(t, file, files[file])
		}
	}
	doccheck.Compare(t, "../../docs/reference/configuration.md", page)
}
