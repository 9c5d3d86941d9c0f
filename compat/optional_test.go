package compat_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// unnameable lists the interfaces whose implementations are in internal packages of go-ethereum.
var unnameable = []string{"internal/eth/evmnode.sendAPI", "internal/eth/evmnode.transactionAPI"}

// A released interface cannot get a new method, so newer features are discovered with type assertions. Without a
// compile-time check, a changed signature would still compile, and would turn the feature off.
func TestEveryOptionalInterfaceHasACompileTimeCheck(t *testing.T) {
	for _, message := range uncheckedInterfaces(t, os.DirFS("..")) {
		t.Error(message)
	}
}

func TestUncheckedInterfacesAreReported(t *testing.T) {
	for source, want := range map[string]string{
		"var x, ok = v.(q.Pool)":                             "q.Pool has no compile-time check",
		"var x, ok = v.(q.Pool); var _ q.Pool = pool{}":      "",
		"var x, ok = v.(q.Pool); var x q.Pool = pool{}":      "q.Pool has no compile-time check",
		"func f() { switch v.(type) { case int, q.Pool: } }": "q.Pool has no compile-time check",
		"type local interface{ F() }; var x, ok = v.(local)": "p.local has no compile-time check",
		"var x, ok = v.(interface{ F() })":                   "give the interface a name",
		"var x, ok = v.(q.Item); var y, isError = v.(error)": "",
	} {
		got := strings.Join(uncheckedInterfaces(t, fstest.MapFS{
			"p/p.go": {Data: []byte("package p; import " + strconv.Quote(module+"/q") + "; " + source)},
			"q/q.go": {Data: []byte("package q; type Pool interface{ Lend() }; type Item struct{}")},
		}), "\n")
		if (want == "") != (got == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}

// uncheckedInterfaces returns a message for each assertion of one of the module's interfaces that no declaration
// `var _ I = ...` checks. It only parses the sources, because checking their types would take much longer.
func uncheckedInterfaces(t *testing.T, sources fs.FS) []string {
	t.Helper()
	u := &interfaceUses{files: token.NewFileSet(), declared: map[string]bool{}, checked: map[string]bool{},
		asserted: map[string]token.Pos{}}
	err := fs.WalkDir(sources, ".", func(file string, d fs.DirEntry, err error) error {
		ignored := []string{".git", "bench", "bin", "bindings", "node_modules", "testdata", "testutil"}
		switch {
		case err == nil && d.IsDir() && slices.Contains(ignored, d.Name()):
			return fs.SkipDir
		case err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go"):
			return err
		}
		return u.read(sources, file)
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, at := range u.asserted {
		if u.declared[name] && !u.checked[name] && !slices.Contains(unnameable, name) {
			u.report(at, name+" has no compile-time check: add `var _ I = (*T)(nil)` for each real implementation")
		}
	}
	slices.Sort(u.messages)
	return u.messages
}

// interfaceUses collects types by their package's directory and their name, such as "operator/api.Finder".
type interfaceUses struct {
	files             *token.FileSet
	declared, checked map[string]bool
	asserted          map[string]token.Pos
	messages          []string
}

func (u *interfaceUses) report(at token.Pos, message string) {
	u.messages = append(u.messages, fmt.Sprintf("%s: %s", u.files.Position(at), message))
}

func (u *interfaceUses) read(sources fs.FS, file string) error {
	source, err := fs.ReadFile(sources, file)
	if err != nil {
		return err
	}
	f, err := parser.ParseFile(u.files, file, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	dir := path.Dir(file)
	for n := range ast.Preorder(f) {
		for _, asserted := range assertedTypes(n) {
			u.asserted[typeName(dir, f, asserted)] = asserted.Pos()
			if _, anonymous := asserted.(*ast.InterfaceType); anonymous {
				u.report(asserted.Pos(), "give the interface a name, and add a compile-time check")
			}
		}
		switch n := n.(type) {
		case *ast.TypeSpec:
			if _, ok := n.Type.(*ast.InterfaceType); ok {
				u.declared[typeName(dir, f, n.Name)] = true
			}
		case *ast.ValueSpec:
			// A mock in a package such as apitest is not a real implementation.
			if n.Names[0].Name == "_" && !strings.HasSuffix(dir, "test") {
				u.checked[typeName(dir, f, n.Type)] = true
			}
		}
	}
	return nil
}

// assertedTypes returns the types of a type assertion or a type switch, and nil for other nodes.
func assertedTypes(n ast.Node) (out []ast.Expr) {
	switch n := n.(type) {
	case *ast.TypeAssertExpr:
		if n.Type != nil {
			out = append(out, n.Type)
		}
	case *ast.TypeSwitchStmt:
		for _, clause := range n.Body.List {
			out = append(out, clause.(*ast.CaseClause).List...)
		}
	}
	return out
}

// typeName returns the key of a named type that a file in dir refers to, and "" for other expressions.
func typeName(dir string, f *ast.File, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return dir + "." + e.Name
	case *ast.SelectorExpr:
		for _, i := range f.Imports {
			imported := strings.Trim(i.Path.Value, `"`)
			name := path.Base(imported)
			if i.Name != nil {
				name = i.Name.Name
			}
			if name == e.X.(*ast.Ident).Name {
				return strings.TrimPrefix(imported, module+"/") + "." + e.Sel.Name
			}
		}
	}
	return ""
}
