package compat_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// document is the part of docs/openapi.yaml that clients rely on. The tests in operator/api check that the file matches
// the code.
type document struct {
	Paths      map[string]map[string]operation `yaml:"paths"`
	Components struct {
		Schemas map[string]schema `yaml:"schemas"`
	} `yaml:"components"`
}

type operation struct {
	Parameters []struct {
		Name     string `yaml:"name"`
		In       string `yaml:"in"`
		Required bool   `yaml:"required"`
		Schema   schema `yaml:"schema"`
	} `yaml:"parameters"`
	Body      content            `yaml:"requestBody"`
	Responses map[string]content `yaml:"responses"`
}

type content struct {
	Content map[string]struct {
		Schema schema `yaml:"schema"`
	} `yaml:"content"`
}

type schema struct {
	Ref        string            `yaml:"$ref"`
	Type       any               `yaml:"type"` // one name, or a list of names
	Items      *schema           `yaml:"items"`
	OneOf      []schema          `yaml:"oneOf"` // The first one is the usual or the released response.
	Required   []string          `yaml:"required"`
	Properties map[string]schema `yaml:"properties"`
}

func (s schema) String() string {
	switch {
	case s.Ref != "":
		return s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]
	case s.Items != nil:
		return "list of " + s.Items.String()
	case s.Type == nil:
		return ""
	default:
		return fmt.Sprint(s.Type)
	}
}

// alwaysNullable lists the fields that all releases could return as null, although the document did not allow that.
var alwaysNullable = []string{
	"Decryption delay_millis", "Decryption key_height", "NamespaceData proof", "StreamedNamespace proof",
	"TransactionState block_height", "Upgrade release", "V1Certificate BN254", "V1Fields next_stake_table_hash",
	"V1LeafData qc", "V1Namespace proof", "V1SyncStatus pruned_height", "V1Transaction proof", "V1Window next",
	"V1Window prev",
}

// first returns the first of a schema's alternatives or types, or the schema itself if it has only one.
func (s schema) first() schema {
	if types, ok := s.Type.([]any); ok {
		s.Type = types[0]
	}
	if len(s.OneOf) > 0 {
		return s.OneOf[0]
	}
	return s
}

// Clients of an operator, an aggregator, a builder or a relay must keep working.
func TestTheRESTInterfacesAreWhatWasOffered(t *testing.T) {
	raw, err := os.ReadFile("../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var d document
	if err := yaml.Unmarshal(raw, &d); err != nil {
		t.Fatal(err)
	}
	now := slices.Concat(d.routes(), d.fields(), compat.Fields("aggregator GET /stats", aggregator.Stats{}, "json"))
	// servers maps each package that registers routes to the service that serves them.
	servers := map[string]string{
		"aggregator": "aggregator", "internal/health": "aggregator", "operator/builders": "builder",
		"operator/cocoa": "relay",
	}
	x := load(t, slices.Collect(maps.Keys(servers))...)
	for path, program := range servers {
		now = append(now, served(t, x, program, path)...)
	}
	for name, v := range map[string]any{
		"builder Ask": builders.Ask{}, "builder Offer": builders.Offer{}, "builder Claim": builders.Claim{},
		"builder Transaction": builders.Transaction{}, "builder Bundle": builders.Bundle{},
		"builder Named":   builders.Submitted{},
		"builder Refusal": builders.Refusal{}, "relay Refusal": wire.Refusal{},
		"relay Challenge": wire.Challenge{}, "relay Login": wire.Login{}, "relay Session": wire.Session{},
	} {
		now = append(now, compat.Fields(name, v, "json")...)
	}
	compat.Check(t, compat.List{File: "rest.txt", Now: now})
}

func (d *document) routes() (out []compat.Entry) {
	for path, methods := range d.Paths {
		for method, o := range methods {
			route := "operator " + strings.ToUpper(method) + " " + path
			out = append(out, compat.Entry{Name: route, Meaning: o.String()})
			for _, p := range o.Parameters {
				name, kind := route+" "+p.In+" "+p.Name, p.Schema.String()
				if p.Required {
					out = append(out, compat.Entry{Name: name, Meaning: kind + ", needed"})
				} else {
					out = append(out, compat.Entry{Name: name, Meaning: kind, Also: []string{kind + ", needed"}})
				}
			}
		}
	}
	return out
}

// String describes a route's parameters and responses.
func (o operation) String() string {
	var out []string
	for _, c := range o.Body.Content {
		out = append(out, "takes "+c.Schema.String())
	}
	for kind, c := range o.Responses["200"].Content {
		if strings.HasSuffix(kind, "ndjson") {
			out = append(out, "streams "+c.Schema.first().String())
		} else {
			out = append(out, "answers "+c.Schema.first().String())
		}
	}
	if len(out) == 0 {
		return "answers by status"
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

func (d *document) fields() (out []compat.Entry) {
	for name, s := range d.Components.Schemas {
		if len(s.Properties) == 0 {
			out = append(out, compat.Entry{Name: "operator " + name, Meaning: s.String()})
		}
		for field, f := range s.Properties {
			if slices.Contains(alwaysNullable, name+" "+field) {
				f = f.first()
			}
			e := compat.Entry{Name: "operator " + name + " " + field, Meaning: f.String()}
			if slices.Contains(s.Required, field) {
				e.Also = []string{e.Meaning + ", or absent"}
			} else {
				e.Meaning += ", or absent"
			}
			out = append(out, e)
		}
	}
	return out
}

// served returns the routes that a package's source registers on its http.ServeMux.
func served(t *testing.T, x *exports, program, path string) (out []compat.Entry) {
	t.Helper()
	sources, err := filepath.Glob(filepath.Join("..", path, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	sources = slices.DeleteFunc(sources, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
	for _, route := range patterns(t, x, path, sources) {
		out = append(out, compat.Entry{Name: program + " " + route, Meaning: "served"})
	}
	if len(out) == 0 {
		t.Fatalf("%s serves nothing", path)
	}
	return out
}
