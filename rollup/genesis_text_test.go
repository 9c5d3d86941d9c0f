package rollup

import (
	"encoding/json"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestParseGenesisHandlesEncodingsAndReportsLines(t *testing.T) {
	want := newTestGenesis(t)
	raw, err := json.MarshalIndent(want, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	text := string(raw)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	for _, file := range []string{"\ufeff" + text, utf16} {
		got, err := ParseGenesis([]byte(file))
		if err != nil || got.Ethereum.ToBlock().Hash() != want.Ethereum.ToBlock().Hash() {
			t.Errorf("%.20q: %v", file, err)
		}
	}
	for _, c := range []struct{ old, new, want string }{
		{`"homesteadBlock": 0`, `"homesteadBlock": null`, "homesteadBlock not enabled"},
		{`"alloc":`, `"alloc"`, "line 2: invalid JSON"},
		{`"namespace": 5`, `"namespace": 5.5`, "espresso.namespace: expected a whole number"},
		{`"extraData": "0x`, `"extraData": "`, "extraData: expected 0x followed by hexadecimal digits"},
		{`"osakaTime": 0`, `"osakaTime": -1`, "config.osakaTime: expected a whole number"},
	} {
		if _, err := ParseGenesis([]byte(strings.Replace(text, c.old, c.new, 1))); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.new, err, c.want)
		}
	}
}
