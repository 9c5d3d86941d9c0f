package configfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"regexp"
	"strings"
)

// Decode stores the value in out, which must be a pointer. See JSON for what it accepts.
func (v JSONValue) Decode(out any) error { return v.decode(reflect.ValueOf(out).Elem(), false) }

// decode walks structs and slices itself, because encoding/json does not report the position of most errors.
func (v JSONValue) decode(out reflect.Value, strict bool) error {
	_, custom := out.Addr().Interface().(json.Unmarshaler)
	switch {
	case custom || isText(out.Type()) || v.isNull():
		return v.decodeLeaf(out)
	case out.Kind() == reflect.Pointer:
		if out.IsNil() {
			out.Set(reflect.New(out.Type().Elem()))
		}
		return v.decode(out.Elem(), strict)
	case out.Kind() == reflect.Struct:
		return v.decodeStruct(out, strict)
	case out.Kind() == reflect.Slice && out.Type().Elem().Kind() != reflect.Uint8:
		return v.decodeSlice(out, strict)
	}
	return v.decodeLeaf(out)
}

func (v JSONValue) decodeStruct(out reflect.Value, strict bool) error {
	members, err := v.members()
	if err != nil {
		return err
	}
	fields, seen := fieldsOf(out.Type(), "json"), map[string]bool{}
	for _, m := range members {
		key := strings.ToLower(m.key) // encoding/json also ignores case
		if seen[key] {
			return m.value.Errorf("the key appears twice; remove one of them")
		}
		seen[key] = true
		if field, known := fields[key]; known {
			if err := m.value.decode(out.FieldByIndex(field.Index), strict); err != nil {
				return err
			}
		} else if strict {
			return m.value.Errorf("%w", unknownKey(fields))
		}
	}
	return nil
}

func (v JSONValue) decodeSlice(out reflect.Value, strict bool) error {
	items, err := v.Items()
	if err != nil {
		return err
	}
	out.Set(reflect.MakeSlice(out.Type(), len(items), len(items)))
	for i, item := range items {
		if item.isNull() {
			return item.Errorf("expected %s, found null", expected(out.Type().Elem()))
		}
		if err := item.decode(out.Index(i), strict); err != nil {
			return err
		}
	}
	return nil
}

var quotedInteger = regexp.MustCompile(`^"-?(0|[1-9][0-9]*)"$`)

func (v JSONValue) decodeLeaf(out reflect.Value) error {
	raw, target := v.raw(), out.Addr().Interface()
	err := json.Unmarshal(raw, target)
	if err != nil && (out.CanInt() || out.CanUint()) && quotedInteger.Match(raw) {
		err = json.Unmarshal(bytes.Trim(raw, `"`), target)
	}
	if err == nil {
		return nil
	}
	var mismatch *json.UnmarshalTypeError
	if !errors.As(err, &mismatch) {
		if want := expected(out.Type()); isText(out.Type()) && want != anyText {
			return v.Errorf("expected %s", want)
		}
		return v.Errorf("%w", err)
	}
	// A type with its own UnmarshalJSON reports the path of the field that failed.
	for key := range strings.SplitSeq(mismatch.Field, ".") {
		if member, ok := v.Member(key); ok {
			v = member
		}
	}
	if strings.Contains(mismatch.Value, "hex") { // go-ethereum puts the reason there
		return v.Errorf("expected %s, found %s", expected(mismatch.Type), mismatch.Value)
	}
	return v.Errorf("expected %s, found %s", expected(mismatch.Type), v.describe())
}
