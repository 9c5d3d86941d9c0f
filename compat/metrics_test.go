package compat_test

import (
	"os"
	"regexp"
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

var (
	documentedMetric = regexp.MustCompile("(?m)^- `(\\w+)`\\s+\\((\\w+)([^)]*)\\)")
	documentedLabel  = regexp.MustCompile("`(\\w+)`")
)

// The reference is generated from the source. It therefore includes the metrics that only a running service registers,
// which the services' own tests do not see.
func TestTheDocumentedMetricsAreWhatWasOffered(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	var now []compat.Entry
	for _, m := range documentedMetric.FindAllStringSubmatch(string(page), -1) {
		now = append(now, compat.Entry{Name: m[1], Meaning: m[2]})
		for _, label := range documentedLabel.FindAllStringSubmatch(m[3], -1) {
			now = append(now, compat.Entry{Name: m[1] + "{" + label[1] + "}", Meaning: "label"})
		}
	}
	compat.Check(t, compat.List{File: "documented-metrics.txt", Now: now})
}
