package layers_test

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// A second sequence of charge, limits and refund would sooner or later miss a limit that the first one has. Only the
// packages below operator can import a reservation's Claim.
func TestOneFunctionChargesAndRefundsReservations(t *testing.T) {
	for _, method := range []string{"Charge", "Refund"} {
		got, want := usesOf(t, "operator", method), []string{"operator/internal/admission.admit"}
		if !slices.Equal(got, want) {
			t.Errorf("Claim.%s is used by %q, want %q", method, got, want)
		}
	}
}

// usesOf returns the package and the function for each use of a method's name below a folder, except in tests.
func usesOf(t *testing.T, folder, method string) (uses []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(root), folder, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path.Join(root, name))
		if err != nil || !bytes.Contains(source, []byte(method)) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, decl := range file.Decls {
			user := path.Dir(name)
			if f, ok := decl.(*ast.FuncDecl); ok {
				user += "." + f.Name.Name
			}
			for node := range ast.Preorder(decl) {
				if s, ok := node.(*ast.SelectorExpr); ok && s.Sel.Name == method {
					uses = append(uses, user)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return uses
}
