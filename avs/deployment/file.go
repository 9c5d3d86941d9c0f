package deployment

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// maxFile is the maximum size that Decode accepts. A deployment file has about 1.5 kB.
const maxFile = 1 << 20

// Load reads and validates a deployment file.
func Load(path string) (*Deployment, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the deployment file (config-files/deployments has one per chain): %w", err)
	}
	d, err := Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("read the deployment file %s: %w", path, err)
	}
	if err := d.Validate(); err != nil {
		return nil, fmt.Errorf("deployment file %s:\n%w", path, err)
	}
	return d, nil
}

// Decode parses a deployment file. Its errors name the line.
//
// A key that this release does not know is accepted, because a later release may add contracts. Encode writes it back.
// However, an unknown key is an error if it resembles a known key that is absent, because then it is a misspelling.
func Decode(raw []byte) (*Deployment, error) {
	if len(raw) > maxFile {
		return nil, fmt.Errorf("the file has %d bytes, which is too large for a deployment", len(raw))
	}
	file, err := configfile.ParseJSON(raw)
	if err != nil {
		return nil, err
	}
	d := new(Deployment)
	if err := file.Decode(d); err != nil {
		return nil, err
	}
	var unknown map[string]json.RawMessage
	if err := file.Decode(&unknown); err != nil {
		return nil, err
	}
	var absent []string
	d.eachField(func(name string, _ any) {
		before := len(unknown)
		maps.DeleteFunc(unknown, func(key string, _ json.RawMessage) bool { return strings.EqualFold(key, name) })
		if len(unknown) == before {
			absent = append(absent, name)
		}
	})
	for _, key := range slices.Sorted(maps.Keys(unknown)) {
		if i := slices.IndexFunc(absent, func(known string) bool { return resembles(key, known) }); i >= 0 {
			value, _ := file.Member(key)
			return nil, value.Errorf("unknown key; did you mean %q?", absent[i])
		}
	}
	if len(unknown) > 0 {
		d.unknown = unknown
	}
	return d, nil
}

// resembles reports whether the JSON key is probably a misspelling of the key known. That is the case if they differ by
// at most two letters, apart from case and separators, or if key is the first or last word of known.
func resembles(key, known string) bool {
	plain := strings.NewReplacer("_", "", "-", "", " ", "")
	key = strings.ToLower(key)
	return strings.HasPrefix(known, key+"_") || strings.HasSuffix(known, "_"+key) ||
		withinEdits(plain.Replace(key), plain.Replace(known), 2)
}

// withinEdits reports whether at most n insertions, deletions and substitutions turn a into b.
func withinEdits(a, b string, n int) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if a == "" || b == "" {
		return len(a)+len(b) <= n
	}
	return n > 0 && (withinEdits(a[1:], b, n-1) || withinEdits(a, b[1:], n-1) || withinEdits(a[1:], b[1:], n-1))
}

// Encode returns the content of the deployment file, including the unknown keys that Decode read.
func (d *Deployment) Encode() ([]byte, error) {
	raw, err := json.Marshal(d)
	if err != nil {
		return nil, fmt.Errorf("encode the deployment: %w", err)
	}
	if len(d.unknown) > 0 {
		more, err := json.Marshal(d.unknown)
		if err != nil {
			return nil, fmt.Errorf("encode the deployment: %w", err)
		}
		raw = slices.Concat(raw[:len(raw)-1], []byte(","), more[1:])
	}
	var out bytes.Buffer
	if err := json.Indent(&out, append(raw, '\n'), "", "  "); err != nil {
		return nil, fmt.Errorf("encode the deployment: %w", err)
	}
	return out.Bytes(), nil
}

// Save writes the deployment file atomically.
func (d *Deployment) Save(path string) error {
	raw, err := d.Encode()
	if err != nil {
		return err
	}
	if err := writeFile(path, raw); err != nil {
		return fmt.Errorf("save the deployment: %w", err)
	}
	return nil
}

// writeFile atomically writes a file, and creates its directory if necessary.
func writeFile(path string, content []byte) error {
	if err := atomicfile.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, content, 0o644)
}
