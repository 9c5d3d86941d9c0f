package compat

import (
	"regexp"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// description extracts the name and the variable labels from the string form of a metric's descriptor.
var description = regexp.MustCompile(`^Desc\{fqName: "([^"]*)".* variableLabels: \{([^}]*)\}\}$`)

// Metrics returns an entry for each metric in a service's registry, and for each of its labels.
func Metrics(program string, registry *prometheus.Registry) (out []Entry) {
	all := make(chan *prometheus.Desc)
	go func() {
		defer close(all)
		registry.Describe(all)
	}()
	for d := range all {
		m := description.FindStringSubmatch(d.String())
		if m == nil {
			continue
		}
		out = append(out, Entry{Name: program + " " + m[1], Meaning: "metric"})
		for label := range strings.SplitSeq(m[2], ",") {
			if label != "" {
				out = append(out, Entry{Name: program + " " + m[1] + "{" + label + "}", Meaning: "label"})
			}
		}
	}
	return out
}
