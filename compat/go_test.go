package compat_test

import (
	"go/build"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

const bindings = "contracts/bindings."

// Programs that compiled against an earlier release must compile against this one.
func TestTheGoAPIIsWhatWasOffered(t *testing.T) {
	for _, list := range goLists(t) {
		compat.Check(t, list)
	}
}

// Every public name of earlier releases is removed in turn from the current API, and the compatibility check must
// report each removal.
func TestCheckReportsEveryRemovedName(t *testing.T) {
	for _, list := range append(goLists(t), typeScriptList(t)) {
		now := map[string][]compat.Entry{}
		for _, e := range list.Now {
			now[e.Name] = append(now[e.Name], e)
		}
		for _, old := range list.Recorded(t) {
			if list.Now = now[old.Name]; len(list.Lost([]compat.Entry{old})) != 0 {
				continue // This name is already missing or changed, which the tests that call Check report.
			}
			list.Now = nil
			if lost := list.Lost([]compat.Entry{old}); len(lost) != 1 || !strings.HasPrefix(lost[0], old.Name) {
				t.Errorf("removing %s is reported as %q", old.Name, lost)
			}
		}
	}
}

// publicAPI returns the exported names of all public packages, and the aliased type of each alias.
func publicAPI(t *testing.T) (*api, map[string]string) {
	t.Helper()
	packages := publicPackages(t)
	x := load(t, packages...)
	a, aliases := new(api), map[string]string{}
	for _, path := range packages {
		p := x.get(t, path)
		if p == nil {
			t.Fatalf("package %s does not compile", path)
		}
		a.pkg(p)
		addAliases(aliases, p)
	}
	return a, aliases
}

// goLists returns the exported names of all public packages. The generated bindings have a list of their own.
func goLists(t *testing.T) []compat.List {
	t.Helper()
	a, aliases := publicAPI(t)
	var rest, generated []compat.Entry
	for _, e := range a.entries {
		if strings.HasPrefix(e.Name, bindings) {
			generated = append(generated, e)
		} else {
			rest = append(rest, e)
		}
	}
	rename := func(meaning string) string { return renamed(aliases, meaning) }
	return []compat.List{
		{File: "go.txt", Now: rest, Rename: rename},
		{File: "bindings.txt", Now: generated, Rename: rename},
	}
}

// publicPackages returns the packages that another module can import. It reads all source directories in this
// process, including the internal ones, so that a change to any of them invalidates the cached test result.
func publicPackages(t *testing.T) (packages []string) {
	t.Helper()
	err := filepath.WalkDir("..", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() || dir == ".." {
			return err
		}
		modules, _ := filepath.Glob(filepath.Join(dir, "go.mod"))
		if name := d.Name(); name[0] == '.' || name == "testdata" || name == "node_modules" || len(modules) > 0 {
			return fs.SkipDir
		}
		path := strings.TrimPrefix(filepath.ToSlash(dir), "../")
		if slices.Contains(strings.Split(path, "/"), "internal") {
			return nil
		}
		// The error is ignored. ImportDir returns one for a directory without Go files, and the compiler reports all
		// other errors.
		if p, _ := build.ImportDir(dir, 0); len(p.GoFiles) > 0 && !p.IsCommand() {
			packages = append(packages, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return packages
}

// addAliases records the aliased type of each alias in p.
func addAliases(aliases map[string]string, p *types.Package) {
	for _, name := range p.Scope().Names() {
		if o, ok := p.Scope().Lookup(name).(*types.TypeName); ok && o.IsAlias() && o.Exported() {
			aliases[place(p)+"."+name] = text(o.Type())
		}
	}
}

// qualified matches a type name with its package path.
var qualified = regexp.MustCompile(`[A-Za-z][\w./-]*\.[A-Z]\w*`)

func renamed(aliases map[string]string, meaning string) string {
	return qualified.ReplaceAllStringFunc(meaning, func(name string) string {
		if now, ok := aliases[name]; ok {
			return now
		}
		return name
	})
}
