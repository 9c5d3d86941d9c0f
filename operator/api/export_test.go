package api

import (
	"maps"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

// ServedRoutes returns all routes, in the form "METHOD path".
func ServedRoutes() map[string]bool {
	out := map[string]bool{}
	for _, r := range (&Server{}).routes(prometheus.NewRegistry()) {
		out[r.String()] = true
	}
	return out
}

// DocumentedRoutes returns the routes in an OpenAPI document.
func DocumentedRoutes(doc []byte) (map[string]bool, error) {
	var d struct {
		Paths map[string]map[string]any `yaml:"paths"`
	}
	if err := yaml.Unmarshal(doc, &d); err != nil {
		return nil, err
	}
	out := map[string]bool{}
	for path, methods := range d.Paths {
		for m := range maps.Keys(methods) {
			if m != "parameters" {
				out[strings.ToUpper(m)+" "+path] = true
			}
		}
	}
	return out, nil
}

// ParseTransaction parses the body of a submission.
func ParseTransaction(body []byte) (payload.Transaction, error) { return parseTransaction(body) }

// DocumentedFields returns the properties of every schema in an OpenAPI document, and the documented error reasons.
func DocumentedFields(doc []byte) (fields map[string]map[string]bool, reasons []string, err error) {
	var d struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct {
					Enum []string `yaml:"enum"`
				} `yaml:"properties"`
			} `yaml:"schemas"`
		} `yaml:"components"`
	}
	if err := yaml.Unmarshal(doc, &d); err != nil {
		return nil, nil, err
	}
	fields = map[string]map[string]bool{}
	for name, s := range d.Components.Schemas {
		for p := range s.Properties {
			if fields[name] == nil {
				fields[name] = map[string]bool{}
			}
			fields[name][p] = true
		}
	}
	return fields, d.Components.Schemas["Error"].Properties["reason"].Enum, nil
}
