package core_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/espresso-avs/espresso/"

// impure lists the standard library packages that do I/O, read the clock or generate randomness.
var impure = []string{
	"os", "net", "syscall", "log", "time", "testing", "unsafe", "plugin", "database", "embed", "runtime/", "expvar",
	"math/rand", "crypto/rand", "io/ioutil", "context",
}

// mathematics lists the third-party packages that core may import.
var mathematics = []string{"github.com/consensys/gnark-crypto/", "github.com/klauspost/reedsolomon",
	"golang.org/x/crypto/"}

// TestCoreIsPure enforces the layering in docs/internals/architecture.md. Packages in core do not use goroutines,
// clocks, sockets, disks, loggers, L1 or global randomness, and only import other core packages and mathematical
// libraries. The same inputs must give the same outputs on every machine.
func TestCoreIsPure(t *testing.T) {
	files := 0
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		files++
		for _, fault := range violations(t, path, nil) {
			t.Error(fault)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if files < 20 {
		t.Fatalf("only %d files seen", files)
	}
}

// The test violates each purity rule once.
func TestPurityCheckDetectsViolations(t *testing.T) {
	for name, src := range map[string]string{
		"clock":     `package p; import "time"; var x = time.Now()`,
		"disk":      `package p; import "os"; var x = os.Args`,
		"socket":    `package p; import "net/http"; var x = http.Get`,
		"chance":    `package p; import "math/rand/v2"; var x = rand.Int()`,
		"goroutine": `package p; func f() { go f() }`,
		"shell":     `package p; import "github.com/espresso-avs/espresso/operator"; var x = operator.X`,
		"module":    `package p; import "github.com/rs/zerolog"; var x = zerolog.X`,
	} {
		if len(violations(t, name+".go", src)) == 0 {
			t.Errorf("%s was not seen", name)
		}
	}
}

func violations(t *testing.T, path string, src any) (out []string) {
	t.Helper()
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, path, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	seeded := strings.HasPrefix(filepath.ToSlash(path), "sim/") // The simulator may use a seeded random source.
	for _, i := range f.Imports {
		p, err := strconv.Unquote(i.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		if !allowed(p) && !(seeded && p == "math/rand/v2") {
			out = append(out, path+" imports "+p)
		}
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			out = append(out, path+" starts a goroutine at "+fset.Position(n.Pos()).String())
		case *ast.SelectorExpr:
			if id, ok := n.X.(*ast.Ident); ok && id.Name == "rand" &&
				!slices.Contains([]string{"New", "NewPCG", "NewChaCha8", "Rand", "Source"}, n.Sel.Name) {
				out = append(out, path+" draws from the global source: rand."+n.Sel.Name)
			}
		}
		return true
	})
	return out
}

func allowed(path string) bool {
	if strings.HasPrefix(path, module) {
		return strings.HasPrefix(path, module+"core/")
	}
	if strings.Contains(strings.SplitN(path, "/", 2)[0], ".") {
		return slices.ContainsFunc(mathematics, func(m string) bool { return strings.HasPrefix(path, m) })
	}
	return !slices.ContainsFunc(impure, func(i string) bool {
		return path == strings.TrimSuffix(i, "/") && !strings.HasSuffix(i, "/") ||
			strings.HasPrefix(path, strings.TrimSuffix(i, "/")+"/")
	})
}
