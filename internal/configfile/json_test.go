package configfile

import (
	"reflect"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/text/encoding/unicode"
)

type embedded struct {
	Name string `json:"name"`
}

type document struct {
	embedded
	Entries []struct {
		Amount uint64          `json:"amount"`
		To     *common.Address `json:"to,omitempty"`
	} `json:"entries"`
}

const sample = `{
  "name": "café",
  "entries": [
    {"amount": 32, "to": "0x00000000000000000000000000000000000000aa"}
  ]
}`

func TestJSONAcceptsOrdinaryEncodings(t *testing.T) {
	var want document
	if err := StrictJSON([]byte(sample), &want); err != nil || want.Name != "café" || want.Entries[0].Amount != 32 ||
		want.Entries[0].To[19] != 0xaa {
		t.Fatalf("%+v, %v", want, err)
	}
	texts := []string{"\ufeff" + sample, strings.ReplaceAll(sample, "\n", "\r\n"),
		strings.ReplaceAll(sample, " ", "\u00a0"), strings.Replace(sample, "32", `"32"`, 1)}
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		for _, bom := range []unicode.BOMPolicy{unicode.UseBOM, unicode.IgnoreBOM} {
			text, _ := unicode.UTF16(order, bom).NewEncoder().String(sample)
			texts = append(texts, text)
		}
	}
	for _, text := range texts {
		var got document
		if err := StrictJSON([]byte(text), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

func TestJSONErrorsNameTheLineAndTheReason(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"32", "32.5", "line 4: entries[0].amount: expected a whole number that is not negative, found 32.5"},
		{"32", `"lots"`, "line 4: entries[0].amount: expected a whole number that is not negative, found text"},
		{"32", "032", "line 4: invalid JSON"},
		{"aa", "a", "line 4: entries[0].to: expected 0x followed by 40 hexadecimal digits"},
		{"aa", "", "line 4: entries[0].to: expected 0x followed by 40 hexadecimal digits"},
		{`"to"`, `"Amount"`, "line 4: entries[0].Amount: the key appears twice"},
		{`"to"`, `"too"`, "line 4: entries[0].too: unknown key; the keys allowed here are amount, to"},
		{"[", "[null,", "line 3: entries[0]: expected keys with values, found null"},
		{`"}`, `"},`, "line 5: invalid JSON: remove the comma before ]"},
		{"[", "[ // first", "line 3: invalid JSON: comments are not allowed"},
		{`"name"`, "“name”", "line 2: invalid JSON: use straight double quotes"},
		{"]\n}", "]\n", "line 5: the file ends in the middle"},
		{"]\n}", "]\n}\n{}", "line 7: more text follows"},
		{"]\n}", "]\n}\n}", "line 7: invalid JSON"},
		{sample, "\n[]", "line 2: expected an object, found a list"},
		{sample, " ", "line 1: the file is empty"},
	} {
		err := StrictJSON([]byte(strings.Replace(sample, c.old, c.new, 1)), new(document))
		if err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s -> %s: got %v, want %q", c.old, c.new, err, c.want)
		}
	}
	if err := JSON([]byte(`{"other": 1}`), new(document)); err != nil {
		t.Errorf("JSON must ignore unknown keys: %v", err)
	}
}

func TestJSONRejectsAWrongChecksumInKeysAndValues(t *testing.T) {
	const meant, typed = "0x2Ae2247310E3d06aAa4a46c9D4Ed9582a890dfC1", "0x2Ae2247310E3d06aAa4a46c9D4Ed9582a890dfC7"
	for _, text := range []string{"{\"a\": \"\\\"\",\n\"b\": [\"ADDRESS\"]}", "{\"a\":\n{\"ADDRESS\": 1}}"} {
		if err := JSON([]byte(strings.Replace(text, "ADDRESS", meant, 1)), new(any)); err != nil {
			t.Error(err)
		}
		err := JSON([]byte(strings.Replace(text, "ADDRESS", typed, 1)), new(any))
		if err == nil || !strings.Contains(err.Error(), "line 2: the address "+typed+" has an invalid checksum") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
