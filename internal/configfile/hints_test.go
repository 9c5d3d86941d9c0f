package configfile

import (
	"strings"
	"testing"
)

func TestLoadAcceptsEditorLineEndingsAndSpaces(t *testing.T) {
	for name, text := range map[string]string{
		"Windows":         "dir: /a\r\ncount: 3\r\n",
		"old Macs":        "dir: /a\rcount: 3\r",
		"no-break spaces": "dir:\u00a0/a\ncount:\u00a03\n",
		"UTF-16 of a Notepad": "\xff\xfed\x00i\x00r\x00:\x00 \x00/\x00a\x00\n\x00" +
			"c\x00o\x00u\x00n\x00t\x00:\x00 \x003\x00",
	} {
		if e, _, err := load(t, text); err != nil || e.Dir != "/a" || e.Count != 3 {
			t.Errorf("%s: %+v, %v", name, e, err)
		}
	}
}

func TestLoadExplainsCommonEditingMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"count: 3\ndir:\n\t- a\n":       "line 3 begins with a tab",
		"dir: caf\xe9\n":                "line 1 is not UTF-8",
		"```yaml\ncount: 3\n```\n":      "line 1 is a Markdown code fence",
		"# \t fine\n\t# fine\ncuont: 3": "cuont",
	} {
		_, _, err := load(t, text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
