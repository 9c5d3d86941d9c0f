package configfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	"gopkg.in/yaml.v3"
)

// decodeYAML decodes a file into out, and returns the line number of each key. The YAML library truncates fractions,
// reads 042 as octal and ignores a second document, so every value is checked against its field first.
func decodeYAML(text []byte, out any) (lines map[string]int, err error) {
	root, err := onlyDocument(text)
	if root == nil {
		return nil, err
	}
	c := newYAMLChecker()
	c.check(root, reflect.TypeOf(out), "")
	if len(c.errs) > 0 {
		return nil, errors.Join(c.errs...)
	}
	return c.lines, root.Decode(out)
}

// onlyDocument returns the root of the file's only non-empty document, or nil if the file is empty.
func onlyDocument(text []byte) (root *yaml.Node, err error) {
	d := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		err := d.Decode(&document)
		switch {
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, err
		case isNull(document.Content[0]):
		case root != nil:
			return nil, fmt.Errorf("line %d: --- starts a second YAML document; remove this line", document.Line)
		default:
			root = document.Content[0]
		}
	}
}

func isNull(n *yaml.Node) bool { return n.ShortTag() == "!!null" }

// yamlChecker compares a document with the type that it will be decoded into, and collects all errors.
type yamlChecker struct {
	errs    []error
	lines   map[string]int
	visited map[yamlVisit]bool // an alias may refer to a node many times, or to its own parent
	// variable is the environment variable that holds the document. It is empty for a file.
	variable string
}

func newYAMLChecker() *yamlChecker {
	return &yamlChecker{lines: map[string]int{}, visited: map[yamlVisit]bool{}}
}

type yamlVisit struct {
	node *yaml.Node
	as   reflect.Type
}

func (c *yamlChecker) fail(n *yaml.Node, path string, reason error) {
	if c.variable != "" {
		c.errs = append(c.errs, fmt.Errorf("environment variable %s: %w", c.variable, reason))
		return
	}
	c.errs = append(c.errs, errorAt(n.Line, path, reason))
}

func (c *yamlChecker) check(n *yaml.Node, t reflect.Type, path string) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if isNull(n) || c.visited[yamlVisit{n, t}] { // a key without a value keeps its default
		return
	}
	c.visited[yamlVisit{n, t}] = true
	isStruct, isSlice := t.Kind() == reflect.Struct && !isText(t), t.Kind() == reflect.Slice && !isText(t)
	switch {
	case !strings.HasPrefix(n.ShortTag(), "!!"):
		c.fail(n, path, errors.New("YAML tags are not supported; put a value that starts with ! in quotes"))
	case isStruct && n.Kind == yaml.MappingNode:
		c.checkMapping(n, t, path)
	case isSlice && n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			if isNull(item) && t.Elem().Kind() != reflect.String {
				c.fail(item, path, errors.New("the list has an empty entry; fill it in or remove it"))
			}
			c.check(item, t.Elem(), path)
		}
	case isSlice:
		c.fail(n, path, errors.New("expected a list; write [a, b], or start each entry on its own line with \"- \""))
	case isStruct:
		c.fail(n, path, errors.New(`expected lines of the form "key: value", with a space after the colon`))
	case n.Kind == yaml.ScalarNode:
		if err := checkScalar(n, t); err != nil {
			c.fail(n, path, err)
		}
	case n.Decode(reflect.New(t).Interface()) != nil:
		c.fail(n, path, fmt.Errorf("expected %s, found a list or nested keys", expected(t)))
	}
}

func (c *yamlChecker) checkMapping(n *yaml.Node, t reflect.Type, path string) {
	fields, seen := fieldsOf(t, "yaml"), map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		field, known := fields[key.Value]
		at := joinKeys(path, key.Value)
		switch {
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			c.check(value, reflect.SliceOf(t), path)
		case key.ShortTag() == "!!merge":
			c.check(value, t, path)
		case strings.Contains(key.Value, ":"): // the rest is a value, which may be a secret
			name, _, _ := strings.Cut(key.Value, ":")
			c.fail(key, joinKeys(path, name), errors.New("put a space after the colon"))
		case !known:
			c.fail(key, at, unknownKey(fields))
		case seen[key.Value] != 0:
			c.fail(key, at, fmt.Errorf("the key is already defined on line %d", seen[key.Value]))
		default:
			seen[key.Value], c.lines[at] = key.Line, key.Line
			c.check(value, field.Type, at)
		}
	}
}
