package compat_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

// constantChange allows a constant that a release had with the value from to have the value to. The values are written
// as in offered/constants.txt.
type constantChange struct{ name, from, to, reason string }

// higher is a value of constantChange.to that allows an integer to exceed all its released values.
const higher = "higher"

// Programs size their buffers and set their timeouts with these constants, so a value must not change by accident.
func TestConstantsHaveTheValueThatWasOffered(t *testing.T) {
	a, _ := publicAPI(t)
	list := compat.List{File: "constants.txt", Now: append(a.values, typeScriptConstants(t)...)}
	if !compat.Updating() {
		for _, c := range allowChanges(list.Now, list.Recorded(t), changedConstants) {
			t.Errorf("the entry %+v of changedConstants has no reason, or does not describe a change", c)
		}
	}
	compat.Check(t, list)
}

// allowChanges makes the entries of now compatible with the released values that the changes name. It returns the
// changes that are invalid.
func allowChanges(now, released []compat.Entry, changes []constantChange) (invalid []constantChange) {
	for i := range now {
		now[i].Advice = "restore the value, or add the change and its reason to compat/changed_test.go"
	}
	for _, c := range changes {
		i, used := slices.IndexFunc(now, func(e compat.Entry) bool { return e.Name == c.name }), false
		for _, old := range released {
			if i >= 0 && old.Name == c.name && c.allows(old.Meaning, now[i].Meaning) {
				now[i].Also, used = append(now[i].Also, old.Meaning), true
			}
		}
		if !used || c.reason == "" {
			invalid = append(invalid, c)
		}
	}
	return invalid
}

func (c constantChange) allows(from, to string) bool {
	if c.to != higher {
		return from == c.from && to == c.to
	}
	old, oldErr := strconv.ParseInt(from, 10, 64)
	now, err := strconv.ParseInt(to, 10, 64)
	return oldErr == nil && err == nil && now >= old
}

// typeScriptConstants returns the expression that defines each public constant of the TypeScript client.
func typeScriptConstants(t *testing.T) (out []compat.Entry) {
	t.Helper()
	public, definition := typeScriptList(t).Now, regexp.MustCompile(`(?m)^export const (\w+)[^=]*= (.+);`)
	files, _ := filepath.Glob("../client/typescript/src/*.ts") // The pattern is valid.
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range definition.FindAllStringSubmatch(string(source), -1) {
			if slices.ContainsFunc(public, func(e compat.Entry) bool { return e.Name == m[1] }) {
				out = append(out, compat.Entry{Name: "client/typescript." + m[1], Meaning: m[2]})
			}
		}
	}
	return out
}

func TestCheckReportsConstantsThatChangeWithoutAnEntry(t *testing.T) {
	exact, growing := constantChange{"p.Limit", "5", "6", "why"}, constantChange{"p.Limit", "", higher, "why"}
	old, _ := parse(t, released)
	for name, c := range map[string]struct {
		value         string
		changes       []constantChange
		lost, invalid int
	}{
		"the same value":              {"2 + 3", nil, 0, 0},
		"no entry":                    {"6", nil, 1, 0},
		"an entry":                    {"6", []constantChange{exact}, 0, 0},
		"an entry for another value":  {"7", []constantChange{exact}, 1, 1},
		"an entry without its change": {"5", []constantChange{exact}, 0, 1},
		"an entry without a reason":   {"6", []constantChange{{"p.Limit", "5", "6", ""}}, 0, 1},
		"an entry for another name":   {"6", []constantChange{{"p.Size", "5", "6", "why"}}, 1, 1},
		"a version that grows":        {"10", []constantChange{growing}, 0, 0},
		"a version that stays":        {"5", []constantChange{growing}, 0, 0},
		"a version that falls":        {"4", []constantChange{growing}, 1, 1},
	} {
		now, _ := parse(t, strings.Replace(released, "= 5", "= "+c.value, 1))
		invalid := allowChanges(now.values, old.values, c.changes)
		if lost := (compat.List{Now: now.values}).Lost(old.values); len(lost) != c.lost || len(invalid) != c.invalid {
			t.Errorf("%s: got the errors %q and the invalid entries %v", name, lost, invalid)
		}
	}
}
