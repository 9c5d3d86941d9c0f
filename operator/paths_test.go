package operator

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A configuration from the first release must find its slashing protection database. A configuration with a new path
// must be rejected while the database is still at the old one.
func TestLoadConfigFindsExistingSafetyRecord(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const common = "deployment: d\nl1_rpc: [http://127.0.0.1:1]\ndata_dir: data\n"
	old := write("old.yaml", common+"key: {keystore: k, password_file: p}\n")
	apart := write("new.yaml", common+"evidence_file: evidence\nkey: {keystore: k, password_file: p, vault: vault}\n")
	if c, err := LoadConfig(apart); err != nil || c.Key.Vault != filepath.Join(dir, "vault") ||
		c.evidence() != filepath.Join(dir, "evidence") {
		t.Errorf("a new node: %+v, %v", c.Key, err)
	}
	write("data/vault/record", "")
	write("data/evidence", "")
	c, err := LoadConfig(old)
	if err != nil || c.Key.Vault != filepath.Join(dir, "data", "vault") ||
		c.evidence() != filepath.Join(dir, "data", "evidence") {
		t.Errorf("an old node: %+v, %v", c.Key, err)
	}
	_, err = LoadConfig(apart)
	for _, want := range []string{"key.vault is set to", "evidence_file is set to", filepath.Join("data", "vault")} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the record was left behind: %v, want %q", err, want)
		}
	}
	refusal := c.withRemovalAdvice(errors.New("damaged")).Error()
	for _, want := range []string{filepath.Join(dir, "data", "store") + ", which is then fetched again",
		"Never remove " + c.Key.Vault, c.evidence()} {
		if !strings.Contains(refusal, want) {
			t.Errorf("%q lacks %q", refusal, want)
		}
	}
}
