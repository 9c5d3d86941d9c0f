// Package typescript_test generates the TypeScript client's types and test vectors, and runs its tests.
package typescript_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

var update = flag.Bool("update", false, "write src/types.ts and testdata/vectors.json")

// The client's types must match docs/openapi.yaml. With -update, this test regenerates them.
func TestTypesFollowTheDocument(t *testing.T) {
	raw, err := os.ReadFile("../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Components struct {
			Schemas yaml.Node `yaml:"schemas"`
		} `yaml:"components"`
	}
	if err := yaml.Unmarshal(raw, &doc); err != nil {
		t.Fatal(err)
	}
	out := bytes.NewBufferString("// Made from docs/openapi.yaml by `go test ./client/typescript -update`.\n" +
		"import type { Integer } from \"./bytes.js\";\n")
	schemas := doc.Components.Schemas.Content
	for i := 0; i < len(schemas); i += 2 {
		if name := schemas[i].Value; !strings.HasPrefix(name, "V1") { // the /v1 schemas are for Espresso's SDKs
			fmt.Fprintf(out, "\nexport type %s = %s;\n", name, asReleased(t, name, typeOf(schemas[i+1], "")))
		}
	}
	compare(t, "src/types.ts", out.Bytes())
}

// releasedWithoutNull lists the fields that can be null, but whose released types do not include null. Adding it would
// stop existing programs from compiling.
var releasedWithoutNull = map[string][]string{
	"Decryption":        {"key_height", "delay_millis"},
	"NamespaceData":     {"proof"},
	"StreamedNamespace": {"proof"},
	"TransactionState":  {"block_height"},
	"Upgrade":           {"release"},
}

// asReleased replaces the type null with a comment, in the fields of releasedWithoutNull.
func asReleased(t *testing.T, name, definition string) string {
	for _, field := range releasedWithoutNull[name] {
		nullable := regexp.MustCompile(`(?sm)^(  ` + field + `: .*?) \| null;$`)
		if !nullable.MatchString(definition) {
			t.Errorf("%s.%s cannot be null", name, field)
		}
		definition = nullable.ReplaceAllString(definition,
			"  /** Can be null, which the type omits for compatibility. */\n$1;")
	}
	return definition
}

// typeOf returns the TypeScript type for a schema.
func typeOf(schema *yaml.Node, indent string) string {
	if ref := field(schema, "$ref"); ref != nil {
		return ref.Value[strings.LastIndex(ref.Value, "/")+1:]
	}
	if one := field(schema, "oneOf"); one != nil {
		var all []string
		for _, s := range one.Content {
			all = append(all, typeOf(s, indent))
		}
		return strings.Join(all, " | ")
	}
	kind := field(schema, "type")
	if kind == nil {
		return "unknown"
	}
	if kind.Kind == yaml.SequenceNode { // A list of types, such as [string, 'null'].
		var union []string
		for _, one := range kind.Content {
			union = append(union, singleType(one.Value, schema, indent))
		}
		return strings.Join(union, " | ")
	}
	return singleType(kind.Value, schema, indent)
}

// singleType returns the TypeScript type for one of a schema's types.
func singleType(kind string, schema *yaml.Node, indent string) string {
	switch kind {
	case "integer":
		return "Integer"
	case "array":
		if items := field(schema, "items"); items != nil {
			return "Array<" + typeOf(items, indent) + ">"
		}
		return "unknown[]"
	case "object":
		return objectOf(schema, indent)
	default: // string, number, boolean, null
		return kind
	}
}

func objectOf(schema *yaml.Node, indent string) string {
	properties := field(schema, "properties")
	if properties == nil {
		return "Record<string, unknown>"
	}
	required := map[string]bool{}
	if list := field(schema, "required"); list != nil {
		for _, name := range list.Content {
			required[name.Value] = true
		}
	}
	out := "{\n"
	for i := 0; i < len(properties.Content); i += 2 {
		name, mark := properties.Content[i].Value, "?"
		if required[name] {
			mark = ""
		}
		out += fmt.Sprintf("%s  %s%s: %s;\n", indent, name, mark, typeOf(properties.Content[i+1], indent+"  "))
	}
	return out + indent + "}"
}

// field returns the value of a key in a YAML mapping.
func field(m *yaml.Node, key string) *yaml.Node {
	for i := 0; m.Kind == yaml.MappingNode && i < len(m.Content); i += 2 {
		if m.Content[i].Value == key {
			return m.Content[i+1]
		}
	}
	return nil
}

// compare checks that a committed file has the generated content. With -update, it writes the file.
func compare(t *testing.T, file string, want []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is not what the code makes now: go test ./client/typescript -update (%v)", file, err)
	}
}
