package configfile

import (
	"encoding"
	"fmt"
	"maps"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// fieldsOf returns the fields of a struct by their lowercase keys. The format is "json" or "yaml". The fields of
// embedded and inline structs are included.
func fieldsOf(t reflect.Type, format string) map[string]reflect.StructField {
	fields := map[string]reflect.StructField{}
	for i := range t.NumField() {
		field := t.Field(i)
		key, options, _ := strings.Cut(field.Tag.Get(format), ",")
		inline := options == "inline" || format == "json" && field.Anonymous && key == ""
		switch {
		case inline && field.Type.Kind() == reflect.Struct:
			for key, inner := range fieldsOf(field.Type, format) {
				if _, shadowed := fields[key]; !shadowed {
					inner.Index = append([]int{i}, inner.Index...)
					fields[key] = inner
				}
			}
		case key == "-" || !field.IsExported():
		case key == "":
			fields[strings.ToLower(field.Name)] = field
		default:
			fields[strings.ToLower(key)] = field
		}
	}
	return fields
}

func unknownKey(fields map[string]reflect.StructField) error {
	return fmt.Errorf("unknown key; the keys allowed here are %s",
		strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
}

func joinKeys(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

func errorAt(line int, path string, reason error) error {
	if path == "" {
		return fmt.Errorf("line %d: %w", line, reason)
	}
	return fmt.Errorf("line %d: %s: %w", line, path, reason)
}

// isText reports whether the type parses itself from a string.
func isText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

const anyText = "text in a valid format"

// expected describes the values of a type for a reader who does not know Go.
func expected(t reflect.Type) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	zero := reflect.Zero(t)
	switch {
	case t == reflect.TypeFor[time.Duration]():
		return parse.DurationForm
	case t.ConvertibleTo(reflect.TypeFor[big.Int]()):
		return "a whole number"
	case t.Kind() == reflect.Array && t.Elem().Kind() == reflect.Uint8:
		return fmt.Sprintf("0x followed by %d hexadecimal digits", 2*t.Len())
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		if isText(t) {
			return "0x followed by hexadecimal digits"
		}
		return "text in base64"
	case zero.CanUint() && t.Bits() < 64:
		return fmt.Sprintf("a whole number from 0 to %d", uint64(math.MaxUint64)>>(64-t.Bits()))
	case zero.CanUint():
		return "a whole number that is not negative"
	case zero.CanInt():
		return "a whole number"
	case zero.CanFloat():
		return "a number"
	case isText(t):
		return anyText
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.String:
		return "text"
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Array:
		return "a list"
	}
	return "keys with values"
}
