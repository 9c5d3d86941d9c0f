package monitoring_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	named  = regexp.MustCompile(`\b(consensus|eigen|espresso|libp2p)_[a-z0-9_]+`)
	quoted = regexp.MustCompile(`"((?:consensus|eigen|espresso|libp2p)_[a-z0-9_]+)"`)
)

// An alert on a metric that no service exports would never fire.
func TestMonitoringNamesMetricsThatExist(t *testing.T) {
	exist := map[string]bool{}
	offered, err := os.ReadFile("../../compat/offered/metrics.txt") // This includes names built at run time.
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range named.FindAllString(string(offered), -1) {
		exist[name] = true
	}
	if err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, m := range quoted.FindAllSubmatch(source, -1) {
			exist[string(m[1])] = true
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, file := range []string{"alerts.yml", "dashboard.json"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range named.FindAllString(string(text), -1) {
			if found++; !exist[name] && !exist[strings.TrimSuffix(name, "_bucket")] {
				t.Errorf("%s names %s, which no program has", file, name)
			}
		}
	}
	if found < 20 {
		t.Fatalf("only %d names", found)
	}
}
