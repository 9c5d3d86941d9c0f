package configfile

import "reflect"

// DecodeStrict is like Decode, but also rejects unknown keys.
func (v JSONValue) DecodeStrict(out any) error { return v.decode(reflect.ValueOf(out).Elem(), true) }
