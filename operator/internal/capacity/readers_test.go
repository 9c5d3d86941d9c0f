package capacity

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// A package that read the speed would need its own assumption for an unknown one, and its own share of the link.
func TestOnlyP2PAndCapacityReadTheSpeed(t *testing.T) {
	files, checked := token.NewFileSet(), 0
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "p2p" || d.Name() == "capacity"):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		checked++
		ast.Inspect(file, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok && selects(call.Fun, "SpeedFunc") {
				return false // It only hands a deprecated setting to this package.
			}
			if selects(node, "Uplink") || selects(node, "Carried") {
				t.Errorf("%v reads the speed of the uplink; use a Budget", files.Position(node.Pos()))
			}
			return true
		})
		return nil
	})
	if err != nil || checked < 100 {
		t.Fatalf("checked %d files: %v", checked, err)
	}
}

func selects(node ast.Node, name string) bool {
	selector, ok := node.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == name
}
