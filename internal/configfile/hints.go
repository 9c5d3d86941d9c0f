package configfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// withPlainSpaces turns the spaces that word processors and web pages put between words into those that YAML knows.
func withPlainSpaces(text []byte) []byte {
	if !utf8.Valid(text) || !bytes.Contains(text, []byte("\u00a0")) {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\u00a0"), []byte(" "))
}

// habit says which habit of editors is behind a file that YAML cannot read: its own words name none of them. It is
// empty where there is none.
func habit(text []byte) string {
	for i, line := range bytes.Split(text, []byte("\n")) {
		content := bytes.TrimLeft(line, " \t")
		indent := line[:len(line)-len(content)]
		switch {
		case !utf8.Valid(line):
			return fmt.Sprintf("\n  line %d is not UTF-8: save the file with that encoding", i+1)
		case bytes.ContainsRune(indent, '\t') && len(content) > 0 && content[0] != '#':
			return fmt.Sprintf("\n  line %d begins with a tab: YAML wants spaces", i+1)
		case bytes.HasPrefix(content, []byte("```")):
			return fmt.Sprintf("\n  line %d is a mark of the page that this was copied from: remove it", i+1)
		}
	}
	return ""
}
