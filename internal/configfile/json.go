package configfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// JSON decodes a JSON file that people may have edited. It accepts a byte order mark, UTF-16 and whole numbers in
// quotes. It rejects duplicate keys and addresses with a wrong checksum, and ignores unknown keys. Each error starts
// with a line number.
func JSON(raw []byte, out any) error {
	v, err := ParseJSON(raw)
	if err != nil {
		return err
	}
	return v.Decode(out)
}

// StrictJSON is like JSON for a JSON-RPC request. It rejects unknown keys. Like Ethereum's clients, it ignores the case
// of addresses.
func StrictJSON(raw []byte, out any) error {
	v, err := onlyValue(splitValues(jsonText(raw)))
	if err != nil {
		return err
	}
	return v.decode(reflect.ValueOf(out).Elem(), true)
}

// JSONValue is a syntactically valid JSON value and its position in a file.
type JSONValue struct {
	file       []byte // the entire file, in UTF-8
	start, end int
	path       string // for example "rewards[2].amount"
}

// ParseJSON is like ParseJSONSequence for a file that contains exactly one JSON value.
func ParseJSON(raw []byte) (JSONValue, error) { return onlyValue(ParseJSONSequence(raw)) }

func onlyValue(values []JSONValue, err error) (JSONValue, error) {
	if err != nil {
		return JSONValue{}, err
	}
	if len(values) > 1 {
		return JSONValue{}, values[1].Errorf("more text follows after the end of the JSON value")
	}
	return values[0], nil
}

// ParseJSONSequence checks the encoding, the syntax and the address checksums of a file that contains one or more JSON
// values, such as a file with one object on each line.
func ParseJSONSequence(raw []byte) ([]JSONValue, error) {
	file := jsonText(raw)
	values, err := splitValues(file)
	if err != nil {
		return nil, err
	}
	return values, checkChecksums(file)
}

// checkChecksums checks every key and every value that has the form of an address.
func checkChecksums(file []byte) error {
	const longest = len("0x") + 40
	at := JSONValue{file: file}
	for text := range bytes.SplitSeq(file, []byte(`"`)) {
		if len(text) <= longest {
			if err := parse.Checksum(string(text)); err != nil {
				return at.Errorf("%w", err)
			}
		}
		at.start += len(text) + 1
	}
	return nil
}

func splitValues(file []byte) ([]JSONValue, error) {
	d := json.NewDecoder(bytes.NewReader(file))
	var values []JSONValue
	for {
		v, err := JSONValue{file: file}.next(d, "")
		switch {
		case err == nil:
			values = append(values, v)
		case !errors.Is(err, io.EOF):
			return nil, syntaxError(file, int(d.InputOffset()))
		case len(values) == 0:
			return nil, errors.New("line 1: the file is empty")
		default:
			return values, nil
		}
	}
}

// jsonText converts a file to UTF-8. JSON starts with an ASCII character, so a zero among the first two bytes
// identifies UTF-16 even without a byte order mark.
func jsonText(raw []byte) []byte {
	if len(raw) >= 2 && (raw[0] == 0) != (raw[1] == 0) {
		order := unicode.LittleEndian
		if raw[0] == 0 {
			order = unicode.BigEndian
		}
		if text, err := unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder().Bytes(raw); err == nil {
			raw = text
		}
	}
	return withPlainSpaces(Text(raw))
}

// syntaxError describes the syntax error in the value that starts at the offset.
func syntaxError(file []byte, offset int) error {
	err := json.NewDecoder(bytes.NewReader(file[offset:])).Decode(new(json.RawMessage))
	var syntax *json.SyntaxError
	if !errors.As(err, &syntax) {
		end := JSONValue{file: file, start: len(bytes.TrimSpace(file))}
		return end.Errorf("the file ends in the middle of a JSON value; check that it is complete")
	}
	at := JSONValue{file: file, start: offset + int(syntax.Offset) - 1}
	r, size := utf8.DecodeRune(file[at.start:])
	reason := syntax.Error()
	switch {
	case r == 0 || r == utf8.RuneError && size == 1:
		reason = "the file is not in UTF-8 or UTF-16; save it as UTF-8"
	case r == '/' || r == '#':
		reason = "comments are not allowed"
	case strings.ContainsRune("'‘’“”„", r):
		reason = fmt.Sprintf(`use straight double quotes (") instead of %c`, r)
	case r == '`':
		reason = "remove the Markdown code fence"
	case (r == '}' || r == ']') && bytes.HasSuffix(bytes.TrimSpace(file[:at.start]), []byte(",")):
		reason = fmt.Sprintf("remove the comma before %c", r)
	case r >= utf8.RuneSelf:
		reason = fmt.Sprintf("unexpected character %q (%U)", r, r)
	}
	return at.Errorf("invalid JSON: %s", reason)
}

// next returns the next value of a decoder that started reading at v.
func (v JSONValue) next(d *json.Decoder, path string) (JSONValue, error) {
	var raw json.RawMessage
	if err := d.Decode(&raw); err != nil {
		return JSONValue{}, err
	}
	end := v.start + int(d.InputOffset())
	return JSONValue{file: v.file, start: end - len(raw), end: end, path: path}, nil
}

func (v JSONValue) raw() []byte { return v.file[v.start:v.end] }

// IsObject reports whether the value is an object.
func (v JSONValue) IsObject() bool { return v.file[v.start] == '{' }

// IsList reports whether the value is an array.
func (v JSONValue) IsList() bool { return v.file[v.start] == '[' }

func (v JSONValue) isNull() bool { return v.file[v.start] == 'n' }

// Errorf returns an error that starts with the value's line number and key.
func (v JSONValue) Errorf(format string, args ...any) error {
	before := v.file[:v.start]
	line := 1 + max(bytes.Count(before, []byte("\n")), bytes.Count(before, []byte("\r")))
	return errorAt(line, v.path, fmt.Errorf(format, args...))
}

// Items returns the elements of an array. It returns an error if the value is not an array.
func (v JSONValue) Items() ([]JSONValue, error) {
	if !v.IsList() {
		return nil, v.Errorf("expected a list, found %s", v.describe())
	}
	d := json.NewDecoder(bytes.NewReader(v.raw()))
	_, err := d.Token()
	var items []JSONValue
	for err == nil && d.More() {
		var item JSONValue
		item, err = v.next(d, fmt.Sprintf("%s[%d]", v.path, len(items)))
		items = append(items, item)
	}
	return items, err
}

// Member returns the value of a key, and reports whether v is an object with that key.
func (v JSONValue) Member(key string) (JSONValue, bool) {
	members, _ := v.members() // a value that is not an object has no members
	for _, m := range members {
		if strings.EqualFold(m.key, key) {
			return m.value, true
		}
	}
	return JSONValue{}, false
}

type jsonMember struct {
	key   string
	value JSONValue
}

func (v JSONValue) members() ([]jsonMember, error) {
	if !v.IsObject() {
		return nil, v.Errorf("expected an object, found %s", v.describe())
	}
	d := json.NewDecoder(bytes.NewReader(v.raw()))
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	var members []jsonMember
	for d.More() {
		token, err := d.Token()
		if err != nil {
			return nil, err
		}
		key, _ := token.(string) // the syntax is valid, so the token is a key
		value, err := v.next(d, joinKeys(v.path, key))
		if err != nil {
			return nil, err
		}
		members = append(members, jsonMember{key, value})
	}
	return members, nil
}

// describe names the value for an error message. It never includes a string's content, which may be a secret.
func (v JSONValue) describe() string {
	switch {
	case v.IsObject():
		return "an object"
	case v.IsList():
		return "a list"
	case v.file[v.start] == '"':
		return "text"
	}
	return fmt.Sprintf("%.40s", v.raw())
}
