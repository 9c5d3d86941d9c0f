package doccheck_test

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

// packageName matches a path in the repository, and the "/…" that includes its subfolders.
var packageName = regexp.MustCompile("`((?:avs|client|core|internal|node|operator|rollup|slashing)/[a-z0-9/]*?)(/…)?`")

func TestArchitectureNamesExactlyTheExistingPackages(t *testing.T) {
	const name = "docs/internals/architecture.md"
	page := read(t, name)
	for _, match := range packageName.FindAllStringSubmatch(page, -1) {
		if _, err := fs.Stat(repository, match[1]); err != nil {
			t.Errorf("%s names %s, which does not exist", name, match[1])
		}
	}
	checked := map[string]bool{}
	for _, file := range filesWith(t, ".go") {
		dir := path.Dir(file)
		if checked[dir] || strings.HasSuffix(dir, "test") || strings.Contains(dir, "/testdata") {
			continue
		}
		checked[dir] = true
		listed := strings.Contains(page, "`"+dir+"`")
		for parent := dir; parent != "." && !listed; parent = path.Dir(parent) {
			listed = strings.Contains(page, "`"+parent+"/…`")
		}
		if !listed {
			t.Errorf("%s needs a row for the package %s", name, dir)
		}
	}
}
