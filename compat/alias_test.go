package compat_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

const released = `package p
type Store struct { Path string }
func (Store) Get(int) error { return nil }
type Source interface { Ask() Store }
func Open(path string) (*Store, error) { return nil, nil }
const Full = "full"
const Limit uint64 = 5
var Default Store
type options struct { Retries int }
type Client struct { options }
type Batch struct { Items []int; Limits struct { Bytes int } }
`

// parse returns the exported API of a source file, and a function that resolves its type aliases.
func parse(t *testing.T, source string) (_ *api, rename func(string) string) {
	t.Helper()
	files := token.NewFileSet()
	f, err := parser.ParseFile(files, "p.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	p, err := new(types.Config).Check(module+"/p", files, []*ast.File{f}, nil)
	if err != nil {
		t.Fatal(err)
	}
	a, aliases := new(api), map[string]string{}
	a.pkg(p)
	addAliases(aliases, p)
	return a, func(meaning string) string { return renamed(aliases, meaning) }
}

// Additions, and renames that keep an alias, are allowed. Every other change must be reported.
func TestCheckReportsOnlyBreakingChanges(t *testing.T) {
	before, _ := parse(t, released)
	old := slices.DeleteFunc(before.entries, func(e compat.Entry) bool { return e.Beyond })
	for change, c := range map[string]struct {
		from, to string
		want     string // An empty string means that the change is compatible.
	}{
		"an alias for a better name": {"type Store struct { Path string }\nfunc (Store)",
			"type Store = Shelf\ntype Shelf struct { Path string; Size int }\nfunc (Shelf)", ""},
		"a function in a variable": {"func Open(path string) (*Store, error) { return nil, nil }",
			"var Open = func(string) (*Store, error) { return nil, nil }", ""},
		"new names":                    {"const Full", "func (Store) Put() {}\nfunc New() {}\nconst Full", ""},
		"a limit of the same type":     {"= 5", "= 6", ""},
		"a removed function":           {"func Open", "func open", "p.Open (func"},
		"a removed method":             {") Get(", ") get(", "p.Store.Get (method"},
		"a removed constant":           {"Limit", "limit", "p.Limit (const uint64) was removed"},
		"a removed variable":           {"Default", "fallback", "p.Default (var p.Store) was removed"},
		"a removed promoted field":     {"Retries int", "", "p.Client.Retries (field int) was removed"},
		"a removed interface method":   {"Ask() Store", "", "p.Source.Ask (method"},
		"a type that is gone":          {"Store", "Shelf", "p.Store (type struct) was removed"},
		"a field that is gone":         {"Path string", "", "p.Store.Path (field string) was removed"},
		"another type of a field":      {"Path string", "Path []string", `from "field string" to "field []string"`},
		"a method of the pointer only": {"(Store) Get", "(*Store) Get", "p.Store.Get changed"},
		"one more parameter":           {"path string", "path string, size int", "p.Open changed"},
		"another value":                {`"full"`, `"busy"`, "p.Full changed"},
		"a method for users to write": {"Ask() Store", "Ask() Store; Tell()",
			"p.Source, which users implement changed"},
		"a slice in a comparable struct": {"Path string", "Path string; Tags []string",
			`p.Store, as an operand of == changed from "comparable" to "not comparable"`},
		"a function in an unexported part": {"Retries int", "Retries int; now func()", "p.Client, as an operand of =="},
		"a map in an anonymous struct":     {"Bytes int", "Bytes int; Of map[int]int", "p.Batch.Limits, as an operand"},
		"a slice behind a pointer":         {"Path string", "Path string; Tags *[]string", ""},
		"a second slice":                   {"Items []int", "Items, More []int", ""},
	} {
		now, rename := parse(t, strings.ReplaceAll(released, c.from, c.to))
		lost := strings.Join(compat.List{File: "p.txt", Now: now.entries, Rename: rename}.Lost(old), "\n")
		if (c.want == "") != (lost == "") || !strings.Contains(lost, c.want) {
			t.Errorf("%s: %q, want %q", change, lost, c.want)
		}
	}
}
