package compat_test

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// exports loads packages from the compiler's export data, which is fast and exact, and needs no network.
type exports struct {
	types.Importer
	files map[string]string // The export data files, by import path.
}

// load loads the given packages of the module and their dependencies. It skips packages that do not exist.
func load(t *testing.T, packages ...string) *exports {
	t.Helper()
	args := []string{"list", "-e", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, p := range packages {
		args = append(args, module+"/"+p)
	}
	out, err := exec.CommandContext(t.Context(), "go", args...).Output()
	if err != nil {
		t.Fatalf("compile the packages: %v", err)
	}
	x := &exports{files: map[string]string{}}
	for line := range strings.Lines(string(out)) {
		if path, file, ok := strings.Cut(strings.TrimSpace(line), " "); ok {
			x.files[path] = file
		}
	}
	x.Importer = importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		if x.files[path] == "" {
			return nil, fmt.Errorf("%s is not compiled", path)
		}
		return os.Open(x.files[path])
	})
	return x
}

// get returns a package, or nil if it does not exist.
func (x *exports) get(t *testing.T, path string) *types.Package {
	t.Helper()
	if x.files[module+"/"+path] == "" {
		return nil
	}
	p, err := x.Import(module + "/" + path)
	if err != nil {
		t.Fatal(err)
	}
	return p
}
