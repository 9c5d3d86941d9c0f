package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

// devnetEvents returns the events of `espresso devnet --json` and their fields. It finds them in the source, as calls
// of the form emit("name", map[string]any{"field": ...}, ...).
func devnetEvents(t *testing.T) (out []compat.Entry) {
	t.Helper()
	sources, err := filepath.Glob(filepath.Join("..", "..", "internal", "app", "devnet", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), source, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 2 && isEmit(call.Fun) {
				out = append(out, event(call.Args[0], call.Args[1])...)
			}
			return true
		})
	}
	return out
}

func isEmit(f ast.Expr) bool {
	s, ok := f.(*ast.SelectorExpr)
	return ok && s.Sel.Name == "emit"
}

func event(name, fields ast.Expr) []compat.Entry {
	event := "espresso devnet tells " + literal(name)
	out := []compat.Entry{{Name: event, Meaning: "event"}}
	if all, ok := fields.(*ast.CompositeLit); ok {
		for _, e := range all.Elts {
			if pair, ok := e.(*ast.KeyValueExpr); ok {
				out = append(out, compat.Entry{Name: event + " " + literal(pair.Key), Meaning: "field"})
			}
		}
	}
	return out
}

func literal(e ast.Expr) string {
	if l, ok := e.(*ast.BasicLit); ok {
		return strings.Trim(l.Value, `"`)
	}
	return "?"
}
