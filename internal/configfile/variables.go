package configfile

import (
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/xrash/smetrics"
	"gopkg.in/yaml.v3"
)

// NoFile takes the place of a path if a service is configured with environment variables only. It is worded so that
// messages can print it like a path.
const NoFile = "the environment variables"

// services are the programs whose keys can be set with environment variables. Each is named like its example file.
var services = []string{
	"aggregator", "altda", "builder", "cocoa", "node", "operator", "preconfer", "rollup", "signer", "slasher",
}

// Variable returns the environment variable that overrides a key, such as ESPRESSO_OPERATOR_P2P_SOCKET for p2p.socket
// in config-files/operator.yaml. It returns "" if the example file does not belong to a service.
func Variable(example, key string) string {
	service := strings.TrimSuffix(path.Base(example), ".yaml")
	if !slices.Contains(services, service) {
		return ""
	}
	return strings.ToUpper("espresso_" + service + "_" + strings.ReplaceAll(key, ".", "_"))
}

// HasVariables reports whether the environment has a setting for the service of the example file.
func HasVariables(example string) bool { return len(variablesOf(example)) > 0 }

// UnsetVariables removes the settings of all services, except for those named in keep, from the environment of this
// process. A program that reads several files of one kind calls it, because a variable would apply to all of them.
func UnsetVariables(keep ...string) (err error) {
	for _, service := range services {
		if slices.Contains(keep, service) {
			continue
		}
		for name := range variablesOf(service) {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	return err
}

// serviceLink matches the NAME=VALUE entries that Kubernetes adds to a pod for each Service in its namespace. They have
// our prefix if the Service has a name such as espresso-operator or espresso-operator-p2p.
var serviceLink = regexp.MustCompile(
	`^\w+_(SERVICE_(HOST|PORT\w*)=|PORT=(tcp|udp|sctp)://|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=)`)

// variablesOf returns the service's variables by name. An empty variable counts as not set, because that is how Docker
// Compose passes on a variable that is not set.
func variablesOf(example string) map[string]string {
	prefix, values := Variable(example, ""), map[string]string{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		value = strings.TrimSpace(value)
		if prefix != "" && strings.HasPrefix(name, prefix) && value != "" && !serviceLink.MatchString(entry) {
			values[name] = value
		}
	}
	return values
}

// setting is a key that has a value instead of nested keys.
type setting struct {
	key string // for example "p2p.socket"
	t   reflect.Type
}

// settingsOf returns the settings of a type that is stored under key.
func settingsOf(t reflect.Type, key string) (settings []setting) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || isText(t) {
		return []setting{{key, t}}
	}
	for name, field := range fieldsOf(t, "yaml") {
		settings = append(settings, settingsOf(field.Type, joinKeys(key, name))...)
	}
	return settings
}

// applyVariables stores the service's variables in out, and records their names in origins. It reports every invalid
// value. A misspelled variable is only a warning if there is a file, because it may belong to the user's own scripts.
func applyVariables(example string, out any, origins map[string]string, hasFile bool) error {
	values, known := variablesOf(example), map[string]setting{}
	if len(values) == 0 {
		return nil
	}
	for _, s := range settingsOf(reflect.TypeOf(out), "") {
		known[Variable(example, s.key)] = s
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if s, ok := known[name]; ok {
			origins[s.key] = name
			errs = append(errs, s.store(name, values[name], out))
			continue
		}
		similar := strings.Join(similarVariables(name, Variable(example, ""), known), " or ")
		switch {
		case similar == "":
		case hasFile:
			warnOnce(fmt.Sprintf("environment variable %s is not a setting, and is ignored; did you mean %s?", name,
				similar))
		default:
			errs = append(errs, fmt.Errorf("environment variable %s: no such setting in "+
				"docs/reference/configuration.md; did you mean %s?", name, similar))
		}
	}
	return errors.Join(errs...)
}

// warned holds the warnings that were printed, because a command may read its configuration several times.
var warned sync.Map

// warnOnce prints to stderr, because the logger depends on the configuration that is being read.
func warnOnce(text string) {
	if _, repeated := warned.LoadOrStore(text, true); !repeated {
		_, _ = fmt.Fprintln(log.Writer(), "warning:", text) // In a service, this writer never blocks.
	}
}

// similarVariables returns the known variables that are closest to name. It returns none if no name is close, as for
// ESPRESSO_OPERATOR_IMAGE.
func similarVariables(name, prefix string, known map[string]setting) (similar []string) {
	typed := strings.ToUpper(strings.TrimPrefix(name, prefix))
	best := len(typed) / 3
	for _, candidate := range slices.Sorted(maps.Keys(known)) {
		distance := smetrics.WagnerFischer(typed, strings.TrimPrefix(candidate, prefix), 1, 1, 1)
		if strings.HasSuffix(candidate, "_"+typed) { // The name only lacks its section.
			distance = min(distance, 1)
		}
		if distance < best {
			best, similar = distance, nil
		}
		if distance == best {
			similar = append(similar, candidate)
		}
	}
	return similar
}

// store checks the text of a variable like a value in a file, and replaces the setting's value in out.
func (s setting) store(variable, text string, out any) error {
	value, err := nodeOf(text, s.t)
	if err != nil {
		return fmt.Errorf("environment variable %s: %w", variable, err)
	}
	c := newYAMLChecker()
	c.variable = variable
	if c.check(value, s.t, s.key); len(c.errs) > 0 {
		return errors.Join(c.errs...)
	}
	// The null value empties a map, whose entries would otherwise be merged.
	return errors.Join(s.document(&yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}).Decode(out),
		s.document(value).Decode(out))
}

// document returns a YAML document that contains only this setting.
func (s setting) document(value *yaml.Node) *yaml.Node {
	for _, name := range slices.Backward(strings.Split(s.key, ".")) {
		value = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{{Kind: yaml.ScalarNode, Value: name}, value}}
	}
	return value
}

// nodeOf converts the text of a variable to YAML. Text is taken literally, and a list is split at its commas. A list or
// a map can also be written as YAML in brackets or braces.
func nodeOf(text string, t reflect.Type) (*yaml.Node, error) {
	isList := t.Kind() == reflect.Slice && !isText(t)
	switch {
	case text[0] == '"' || text[0] == '\'': // `docker run --env-file` does not remove quotes.
		return nil, errors.New("the value starts with a quotation mark; remove the quotes")
	case t.Kind() == reflect.Map || isList && (text[0] == '[' || t.Elem().Kind() == reflect.Struct):
		// The library's error may quote the value.
		if root, _ := onlyDocument([]byte(text)); root != nil && root.Kind != yaml.ScalarNode {
			return root, nil
		}
		return nil, errors.New("expected YAML on one line, such as [a, b], {key: value} or [{key: value}]")
	case isList:
		list := &yaml.Node{Kind: yaml.SequenceNode}
		for item := range strings.SplitSeq(text, ",") {
			if item = strings.TrimSpace(item); item == "" {
				return nil, errors.New("the list has an empty entry; remove the extra comma")
			}
			list.Content = append(list.Content, scalarOf(item, t.Elem()))
		}
		return list, nil
	}
	return scalarOf(text, t), nil
}

func scalarOf(text string, t reflect.Type) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Value: text}
	if t.Kind() == reflect.String || isNull(n) {
		n.Tag = "!!str"
	}
	return n
}
