package configfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// withPlainSpaces replaces the non-breaking spaces that word processors and web pages insert with ordinary spaces.
func withPlainSpaces(text []byte) []byte {
	if !utf8.Valid(text) || !bytes.Contains(text, []byte("\u00a0")) {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\u00a0"), []byte(" "))
}

// syntaxHint explains a common editing mistake in a file that failed to parse, because the YAML library's errors do not
// name these mistakes. It returns "" if it finds none.
func syntaxHint(text []byte) string {
	for i, line := range bytes.Split(text, []byte("\n")) {
		content := bytes.TrimLeft(line, " \t")
		indent := line[:len(line)-len(content)]
		switch {
		case !utf8.Valid(line):
			return fmt.Sprintf("\n  line %d is not UTF-8: save the file with that encoding", i+1)
		case bytes.ContainsRune(indent, '\t') && len(content) > 0 && content[0] != '#':
			return fmt.Sprintf("\n  line %d begins with a tab: indent YAML with spaces", i+1)
		case bytes.HasPrefix(content, []byte("```")):
			return fmt.Sprintf("\n  line %d is a Markdown code fence: remove it", i+1)
		}
	}
	return ""
}
