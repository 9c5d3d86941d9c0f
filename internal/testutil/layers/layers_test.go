// Package layers_test checks the layer rules of docs/internals/architecture.md. Unlike the linter, it also follows
// indirect imports.
package layers_test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	module = "github.com/espresso-avs/espresso/"
	root   = "../../.."

	services    = "operator|node|rollup|aggregator|slashing"
	testSupport = "internal/testutil|compat|.*/[a-z0-9]+test"
)

// rule forbids the packages in from, other than those in except, to depend on the packages in to. Each of the three is
// a regular expression for a folder, and includes its subfolders. Test files may import anything.
type rule struct{ from, except, to, reason string }

var rules = []rule{
	{from: "core", to: "avs|client|contracts|internal|" + services, reason: "core is the lowest layer"},
	{from: "avs|client|contracts|internal", except: "internal/app|internal/testutil", to: services + "|core/hotshot",
		reason: "the lower layers must not depend on services or on consensus"},
	{from: "operator|node|client|avs/deployment", to: "avs/poster|avs/enroll|avs/signer",
		reason: "nodes and clients send no Ethereum transactions"},
	{from: "operator", to: "node|rollup|aggregator|slashing/slasher", reason: "services are independent"},
	{from: "node", to: "rollup|aggregator|slashing/slasher", reason: "services are independent"},
	{from: "rollup", to: "operator|node|aggregator|slashing", reason: "services are independent"},
	{from: "aggregator", to: "operator|node|rollup|slashing/slasher", reason: "services are independent"},
	{from: "slashing", to: "operator|node|rollup|aggregator", reason: "services are independent"},
	{from: "slashing/evidence", to: "avs", reason: "evidence is verified without I/O"},
	{from: services + "|client", to: "avs/devl1", reason: "only the devnet and tests run their own Ethereum"},
	{from: ".*", except: "cmd|internal/app", to: "internal/app", reason: "only commands start applications"},
	{from: ".*", except: testSupport, to: testSupport, reason: "production code must not use test support"},
}

func TestPackagesObeyTheLayerRules(t *testing.T) {
	imports := readImports(t)
	packages := slices.Collect(maps.Keys(imports))
	for _, r := range rules {
		if !slices.ContainsFunc(packages, within(r.from)) || !slices.ContainsFunc(packages, within(r.to)) {
			t.Errorf("the rule %+v matches no package", r)
		}
		for _, chain := range r.violations(imports) {
			t.Errorf("%s, but %s", chain, r.reason)
		}
	}
}

func TestRuleReportsAnIndirectImport(t *testing.T) {
	imports := map[string][]string{"a/x": {"b"}, "a/exempt": {"c"}, "ab": {"c"}, "b": {"cd", "c/y"}}
	got := rule{from: "a", except: "a/exempt", to: "c"}.violations(imports)
	if want := []string{"a/x imports b imports c/y"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRootInternalHasFewFolders(t *testing.T) {
	const limit = 15
	folders, err := os.ReadDir(root + "/internal")
	if err != nil {
		t.Fatal(err)
	}
	if len(folders) > limit {
		t.Errorf("internal has %d folders, want at most %d; move a package to the service that owns it",
			len(folders), limit)
	}
}

func within(folders string) func(pkg string) bool {
	return regexp.MustCompile("^(" + folders + ")(/|$)").MatchString
}

// violations returns the shortest forbidden chain of imports for each package that has one.
func (r rule) violations(imports map[string][]string) (found []string) {
	applies, exempt, forbidden := within(r.from), within(r.except), within(r.to)
	for _, start := range slices.Sorted(maps.Keys(imports)) {
		if !applies(start) || exempt(start) {
			continue
		}
		chains := map[string]string{start: start}
		for queue := []string{start}; len(queue) > 0; queue = queue[1:] {
			if forbidden(queue[0]) {
				found = append(found, chains[queue[0]])
				break
			}
			for _, next := range imports[queue[0]] {
				if chains[next] == "" {
					chains[next], queue = chains[queue[0]]+" imports "+next, append(queue, next)
				}
			}
		}
	}
	return found
}

// readImports returns the packages of this module that each package imports on any platform. It reads the files itself,
// because a cached result of `go test` would not notice changes to files that only `go list` has read.
func readImports(t *testing.T) map[string][]string {
	t.Helper()
	imports := map[string][]string{}
	skipped := within(`bin|dist|\..+|(.*/)?(testdata|node_modules)`)
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && skipped(name) {
			return fs.SkipDir
		}
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path.Join(root, name), nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		own := imports[path.Dir(name)]
		for _, spec := range file.Imports {
			if pkg, ok := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module); ok {
				own = append(own, pkg)
			}
		}
		imports[path.Dir(name)] = own
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports
}
