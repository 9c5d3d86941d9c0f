package compat_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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
`

// What a source offers, and what its aliases stand for.
func offers(t *testing.T, source string) (entries []compat.Entry, rename func(string) string) {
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
	return a.entries, func(meaning string) string { return renamed(aliases, meaning) }
}

// Better names come beside the old ones, additions are free, and everything else is named.
func TestOnlyWhatBreaksProgramsIsAFault(t *testing.T) {
	old, _ := offers(t, released)
	for change, c := range map[string]struct {
		from, to string
		want     string // empty: no fault
	}{
		"an alias for a better name": {"type Store struct { Path string }\nfunc (Store)",
			"type Store = Shelf\ntype Shelf struct { Path string; Size int }\nfunc (Shelf)", ""},
		"a function in a variable": {"func Open(path string) (*Store, error) { return nil, nil }",
			"var Open = func(string) (*Store, error) { return nil, nil }", ""},
		"new names":                    {"const Full", "func (Store) Put() {}\nfunc New() {}\nconst Full", ""},
		"another limit":                {"= 5", "= 6", ""},
		"a removed function":           {"func Open", "func open", "p.Open (func"},
		"a removed method":             {") Get(", ") get(", "p.Store.Get (method"},
		"a removed constant":           {"Limit", "limit", "p.Limit (const uint64) is gone"},
		"a removed variable":           {"Default", "fallback", "p.Default (var p.Store) is gone"},
		"a removed promoted field":     {"Retries int", "", "p.Client.Retries (field int) is gone"},
		"a removed interface method":   {"Ask() Store", "", "p.Source.Ask (method"},
		"a type that is gone":          {"Store", "Shelf", "p.Store (type struct) is gone"},
		"a field that is gone":         {"Path string", "", "p.Store.Path (field string) is gone"},
		"another type of a field":      {"Path string", "Path []string", `was "field string" and is "field []string"`},
		"a method of the pointer only": {"(Store) Get", "(*Store) Get", "p.Store.Get was"},
		"one more parameter":           {"path string", "path string, size int", "p.Open was"},
		"another value":                {`"full"`, `"busy"`, "p.Full was"},
		"a method for users to write":  {"Ask() Store", "Ask() Store; Tell()", "p.Source, which users implement was"},
	} {
		now, rename := offers(t, strings.ReplaceAll(released, c.from, c.to))
		lost := strings.Join(compat.List{File: "p.txt", Now: now, Rename: rename}.Lost(old), "\n")
		if (c.want == "") != (lost == "") || !strings.Contains(lost, c.want) {
			t.Errorf("%s: %q, want %q", change, lost, c.want)
		}
	}
}
