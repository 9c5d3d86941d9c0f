package configfile

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
)

type settings struct {
	example `yaml:",inline"`
	Keep    struct {
		Blocks     uint64   `yaml:"blocks"`
		Namespaces []uint32 `yaml:"namespaces"`
	} `yaml:"keep"`
	Rate    float64        `yaml:"rate"`
	Poll    time.Duration  `yaml:"poll"`
	Archive bool           `yaml:"archive"`
	URLs    []string       `yaml:"urls"`
	Admin   common.Address `yaml:"admin"`
}

func readSettings(t *testing.T, text string) (s settings, err error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return s, Read(path, "", &s)
}

func TestReadRejectsValuesThatYAMLWouldMisread(t *testing.T) {
	for text, want := range map[string]string{
		"keep: {blocks: 100.000}":          "line 2: keep.blocks: 100.000 is ambiguous",
		"keep: {blocks: 100.800}":          "line 2: keep.blocks: 100.800 is ambiguous",
		"keep: {blocks: 0.5}":              "line 2: keep.blocks: expected a whole number that is not negative, found",
		"keep: {blocks: -1.0}":             "line 2: keep.blocks: expected a whole number",
		"keep:\n  blocks: 100,000":         "line 3: keep.blocks: expected a whole number",
		"keep: {namespaces: [042]}":        "line 2: keep.namespaces: 042 is ambiguous",
		"keep: {namespaces: [1,000]}":      "line 2: keep.namespaces: 000 is ambiguous",
		"keep: {namespaces: [4294967296]}": "expected a whole number from 0 to 4294967295",
		"keep: {namespaces: [~]}":          "line 2: keep.namespaces: the list has an empty entry",
		"keep: {blocks:5}":                 "line 2: keep.blocks: put a space after the colon",
		"keep: {<<: {blocks: 0.5}}":        "line 2: keep.blocks: expected a whole number",
		"rate: &a 0.5\ncount: *a":          "line 2: count: expected a whole number",
		"keep: &a {<<: *a}":                "contains itself",
		"---\nkeep: {blocks: 1}":           "line 2: --- starts a second YAML document",
		"count: 9007199254740993.0":        "line 2: count: expected a whole number",
		`count: "3"`:                       "line 2: count: expected a whole number; remove the quotes",
		"count: 1\ncount: 2":               "line 3: count: the key is already defined on line 2",
		"cuont: 1":                         "line 2: cuont: unknown key; the keys allowed here are admin, archive",
		"rate: 1.000":                      "line 2: rate: 1.000 is ambiguous",
		"rate: .nan":                       "line 2: rate: expected a number",
		"poll: 30":                         "line 2: poll: expected a duration with a unit",
		"poll: 2.000ms":                    "line 2: poll: 2.000ms is ambiguous",
		"archive: 1":                       "line 2: archive: expected true or false",
		"admin: 0x12":                      "line 2: admin: expected 0x followed by 40 hexadecimal digits",
		"urls: https://a/secret":           "line 2: urls: expected a list",
		"urls: ['https://secret/${KEY}']":  "line 2: urls: environment variables are not expanded",
		"count: https://a/secret":          "line 2: count: expected a whole number",
		"dir: ~/data":                      "line 2: dir: ~ is not expanded",
		"dir: “data”":                      "line 2: dir: the value is in typographic quotes",
		"dir: !env DIR":                    "line 2: dir: YAML tags are not supported",
		"dir: [a]":                         "line 2: dir: expected text",
	} {
		_, err := readSettings(t, "log_level: info\n"+text+"\n")
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "a.yaml") ||
			strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestReadAcceptsUnambiguousSpellings(t *testing.T) {
	for text, plain := range map[string]string{
		"count: 1_000":                "count: 1000",
		"count: 1.048576e+06":         "count: 1048576", // Helm writes large numbers like this
		"count: 100.0":                "count: 100",
		"count: 0x2a":                 "count: 42",
		"rate: 0.250":                 "rate: 0.25",
		"archive: yes":                "archive: true",
		"---\ncount: 1\n---\n# end\n": "count: 1",
		"---\n---\ncount: 1\n...\n":   "count: 1",
		"poll: 1d12h":                 "poll: 36h",
		"keep:\ncount: 1":             "count: 1",
		"keep: {<<: [{blocks: 2}]}":   "keep: {blocks: 2}",
		"urls:\n- # old\n- a":         "urls: [a]",
	} {
		got, err := readSettings(t, text)
		want, _ := readSettings(t, plain)
		if err != nil || !reflect.DeepEqual(got, want) || reflect.DeepEqual(got, settings{}) {
			t.Errorf("%q: got %+v, %v, want %+v", text, got, err, want)
		}
	}
}

func TestLoadAddsLineNumbersToValidationErrors(t *testing.T) {
	_, _, err := load(t, "dir: a\ncount: 0\n")
	if err == nil || !strings.Contains(err.Error(), "count: must be positive (line 2)") {
		t.Fatal(err)
	}
}

func TestL1RejectsTwoURLsInOneEntry(t *testing.T) {
	var f Faults
	f.L1([]string{"https://a/key https://b/key", "https://a/key,https://b/key"})
	if len(f) != 2 {
		t.Fatal(f.Err())
	}
}
