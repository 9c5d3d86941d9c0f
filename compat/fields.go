package compat

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"time"
)

// Fields returns the keys that v has when it is encoded as form, which is "json" or "yaml", with their kinds. The keys
// of a nested object are prefixed with that object's key.
func Fields(name string, v any, form string) []Entry {
	return fields(name, reflect.TypeOf(v), form)
}

func fields(name string, t reflect.Type, form string) (out []Entry) {
	for f := range t.Fields() {
		tag, options, _ := strings.Cut(f.Tag.Get(form), ",")
		inline := options == "inline" || f.Anonymous && tag == ""
		switch {
		case !f.IsExported() && !inline || tag == "-":
			continue
		case inline:
			out = append(out, fields(name, bare(f.Type), form)...)
			continue
		case tag == "" && form == "yaml": // This matches the YAML library.
			tag = strings.ToLower(f.Name)
		case tag == "":
			tag = f.Name
		}
		kind, within := kindOf(f.Type, form)
		out = append(out, Entry{Name: name + " " + tag, Meaning: kind})
		if within != nil {
			out = append(out, fields(name+" "+tag, within, form)...)
		}
	}
	return out
}

// bare returns t without any pointer indirection.
func bare(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// kindOf returns the kind of encoded value for t. If that is or contains an object, it also returns the struct type.
func kindOf(t reflect.Type, form string) (kind string, within reflect.Type) {
	t = bare(t)
	if t == reflect.TypeFor[time.Duration]() && form == "yaml" {
		return "duration", nil
	}
	if kind := written(t); kind != "" {
		return kind, nil
	}
	switch t.Kind() {
	case reflect.Bool:
		return "true or false", nil
	case reflect.String:
		return "text", nil
	case reflect.Float32, reflect.Float64:
		return "number", nil
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return "text", nil // Bytes are encoded as base64.
		}
		kind, within = kindOf(t.Elem(), form)
		return "list of " + kind, within
	case reflect.Map:
		kind, within = kindOf(t.Elem(), form)
		return "map to " + kind, within
	case reflect.Struct:
		return "object", t
	case reflect.Interface:
		return "anything", nil
	default:
		return "integer", nil
	}
}

// written returns the kind of a type that has its own marshaler, based on how it encodes its zero value. It returns ""
// for other types.
func written(t reflect.Type) string {
	if !t.Implements(reflect.TypeFor[json.Marshaler]()) && !t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return ""
	}
	raw, err := json.Marshal(reflect.Zero(t).Interface())
	switch {
	case err != nil || len(raw) == 0 || raw[0] == '"':
		return "text"
	case raw[0] == '{':
		return "object"
	case raw[0] == '[':
		return "list"
	case raw[0] == 't' || raw[0] == 'f':
		return "true or false"
	default:
		return "integer"
	}
}
