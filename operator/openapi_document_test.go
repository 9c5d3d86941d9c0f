package operator

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"gopkg.in/yaml.v3"
)

// openAPI validates responses against docs/openapi.yaml, and records which parts of the file they have covered.
type openAPI struct {
	t        *testing.T
	root     map[string]any
	routes   []apiRoute
	compiler *jsonschema.Compiler
	// seen holds "ROUTE STATUS" for each valid response, and the location of each schema that has matched a null.
	seen     map[string]bool
	reported map[string]bool
}

// apiRoute is an operation of the document.
type apiRoute struct {
	method, path string
	Parameters   []struct {
		Name, In string
		Schema   struct {
			Ref string `yaml:"$ref"`
		}
	}
	Responses map[string]apiResponse
}

func (r apiRoute) String() string { return strings.ToUpper(r.method) + " " + r.path }

type apiResponse struct {
	Ref     string `yaml:"$ref"`
	Content map[string]any
}

const openAPIURL = "file:///openapi.yaml"

func loadOpenAPI(t *testing.T) *openAPI {
	d := &openAPI{t: t, compiler: jsonschema.NewCompiler(), seen: map[string]bool{}, reported: map[string]bool{}}
	text, err := os.ReadFile("../docs/openapi.yaml")
	d.must(err)
	var file struct {
		Paths map[string]map[string]apiRoute
	}
	d.must(yaml.Unmarshal(text, &file))
	d.must(yaml.Unmarshal(text, &d.root))
	for _, path := range slices.Sorted(maps.Keys(file.Paths)) {
		for method, route := range file.Paths[path] {
			route.method, route.path = method, path
			d.routes = append(d.routes, route)
		}
	}
	d.compiler.DefaultDraft(jsonschema.Draft2020)
	d.compiler.AssertFormat()
	d.compiler.AssertContent()
	d.must(d.compiler.AddResource(openAPIURL, d.root))
	return d
}

func (d *openAPI) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// jsonPointer appends keys to a JSON pointer.
func jsonPointer(base string, keys ...string) string {
	for _, key := range keys {
		base += "/" + strings.ReplaceAll(key, "/", "~1")
	}
	return base
}

// at returns the object at a JSON pointer of the form #/a/b.
func (d *openAPI) at(pointer string) map[string]any {
	object := d.root
	for key := range strings.SplitSeq(strings.TrimPrefix(pointer, "#/"), "/") {
		object, _ = object[strings.ReplaceAll(key, "~1", "/")].(map[string]any)
	}
	return object
}

// apiExchange is a response of a node.
type apiExchange struct {
	route       apiRoute
	url         string
	status      int
	contentType string
	bodies      [][]byte // the body, or each line of a stream
	starting    bool     // The node has not started.
}

// check reports the first invalid response of each route and status.
func (d *openAPI) check(x apiExchange) {
	key := fmt.Sprint(x.route, " ", x.status)
	switch err := d.validate(x); {
	case err == nil:
		// A stream without a line and a node that has not started show nothing about the route.
		d.seen[key] = d.seen[key] || !x.starting && len(x.bodies) > 0
	case !d.reported[key]:
		d.reported[key] = true
		d.t.Errorf("%s (%s): %v", key, x.url, err)
	}
}

func (d *openAPI) validate(x apiExchange) error {
	status := fmt.Sprint(x.status)
	if _, listed := x.route.Responses[status]; !listed && x.starting && x.status == 503 {
		status = "default"
	}
	response, listed := x.route.Responses[status]
	if !listed {
		return fmt.Errorf("the status is not documented: %.300s", x.bodies)
	}
	pointer := response.Ref
	if pointer == "" {
		pointer = jsonPointer("#/paths", x.route.path, x.route.method, "responses", status)
	}
	if d.at(pointer)["content"] == nil {
		if x.contentType != "" && !x.starting {
			return fmt.Errorf("no body is documented: %.300s", x.bodies)
		}
		return nil
	}
	pointer = jsonPointer(pointer, "content", x.contentType, "schema")
	if d.at(pointer) == nil {
		return fmt.Errorf("the content type %q is not documented", x.contentType)
	}
	if !strings.HasSuffix(x.contentType, "json") {
		return nil
	}
	schema, err := d.compiler.Compile(openAPIURL + pointer)
	d.must(err)
	for _, body := range x.bodies {
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
		if err == nil {
			err = schema.Validate(value)
		}
		if err != nil {
			return err
		}
		d.recordNulls(schema, value)
	}
	return nil
}

// recordNulls records the properties of a schema that are null in a valid value.
func (d *openAPI) recordNulls(schema *jsonschema.Schema, value any) {
	if value == nil {
		_, pointer, _ := strings.Cut(schema.Location, "#")
		d.seen["#"+pointer] = true
		return
	}
	for _, other := range slices.Concat(schema.OneOf, schema.AnyOf, []*jsonschema.Schema{schema.Ref}) {
		if other != nil {
			d.recordNulls(other, value)
		}
	}
	switch value := value.(type) {
	case map[string]any:
		for name, property := range schema.Properties {
			if field, present := value[name]; present {
				d.recordNulls(property, field)
			}
		}
	case []any:
		for i := 0; schema.Items2020 != nil && i < len(value); i++ {
			d.recordNulls(schema.Items2020, value[i])
		}
	}
}

// checkCoverage fails unless every route has returned its statuses 200, 400 and 429, some route has returned each
// other status, and every field that can be null has been null. TestOpenAPIHasEveryRoute checks that the document has
// the same routes as the server.
func (d *openAPI) checkCoverage() {
	kinds := map[string]bool{}
	for _, route := range d.routes {
		for status, response := range route.Responses {
			seen := d.seen[fmt.Sprint(route, " ", status)]
			if !seen && slices.Contains([]string{"200", "400", "429"}, status) {
				d.t.Errorf("%s has not returned a valid %s", route, status)
			}
			if status != "default" {
				kind := fmt.Sprint(status, " ", response.Ref)
				kinds[kind] = kinds[kind] || seen
			}
		}
	}
	for kind, seen := range kinds {
		if !seen {
			d.t.Errorf("no route has returned a valid %s", kind)
		}
	}
	for name := range d.at("#/components/schemas") {
		properties := jsonPointer("#/components/schemas", name, "properties")
		for field, schema := range d.at(properties) {
			schema := schema.(map[string]any)
			nullable := strings.Contains(fmt.Sprint(schema["type"], schema["oneOf"]), "null")
			if nullable && !d.seen[jsonPointer(properties, field)] {
				d.t.Errorf("%s.%s has not been null", name, field)
			}
		}
	}
}
