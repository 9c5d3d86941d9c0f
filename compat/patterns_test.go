package compat_test

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// patterns returns the constant "METHOD /path" patterns that the sources pass to Handle and HandleFunc.
func patterns(t *testing.T, x *exports, path string, sources []string) (out []string) {
	t.Helper()
	files := token.NewFileSet()
	var parsed []*ast.File
	for _, source := range sources {
		f, err := parser.ParseFile(files, source, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, f)
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	// Type errors are ignored, because files for other platforms redeclare names. The compiler reports real errors.
	config := types.Config{Importer: x, Error: func(error) {}}
	_, _ = config.Check(path, files, parsed, info)
	for _, f := range parsed {
		ast.Inspect(f, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) != 2 {
				return true
			}
			method, ok := call.Fun.(*ast.SelectorExpr)
			if !ok || !strings.HasPrefix(method.Sel.Name, "Handle") {
				return true
			}
			v := info.Types[call.Args[0]].Value
			if v != nil && v.Kind() == constant.String && strings.Contains(constant.StringVal(v), " /") {
				out = append(out, constant.StringVal(v))
			}
			return true
		})
	}
	return out
}
