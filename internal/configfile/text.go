package configfile

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text converts the content of a text file to UTF-8 according to its byte-order mark, and removes the mark. It returns
// b unchanged if the content is not valid in that encoding.
func Text(b []byte) []byte {
	out, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), b)
	if err != nil || bytes.ContainsRune(out, utf8.RuneError) {
		return b
	}
	return out
}
