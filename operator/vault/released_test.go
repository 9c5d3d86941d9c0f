package vault

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// released is the directory with files written by the first release. Its README explains how they were generated.
var released = filepath.Join("testdata", "cafb310")

// releasedRanks maps each fixture directory to the latest epoch, era and view in which the key has signed.
var releasedRanks = map[string]types.Rank{
	"steady":   {Era: 4, View: 22},
	"given-up": {Era: 4, View: types.ViewEra},
	"fallback": {Era: 5, View: 2},
}

// secret copies a file with owner-only permissions, which a git checkout does not preserve.
func secret(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	private := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := os.WriteFile(private, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return private
}

func releasedKey(t *testing.T, moment string) (*bls.SecretKey, types.Domain) {
	t.Helper()
	password, err := keystore.ReadPasswordFile(secret(t, filepath.Join(released, moment, "bls.password")))
	if err != nil {
		t.Fatal(err)
	}
	key, err := keystore.LoadBLS(secret(t, filepath.Join(released, moment, "bls.json")), password)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(released, "deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	var d struct {
		ChainID uint64        `json:"chain_id"`
		AVS     types.Address `json:"espresso_avs"`
	}
	if err := json.Unmarshal(text, &d); err != nil {
		t.Fatal(err)
	}
	return key, types.Domain{ChainID: d.ChainID, AVS: d.AVS}
}

// A vault written by an earlier release must resume where it stopped, and its export must be byte-for-byte unchanged.
func TestReleasedVaultsOpen(t *testing.T) {
	for _, moment := range []string{"given-up", "fallback"} {
		key, domain := releasedKey(t, moment)
		packed, err := os.Open(filepath.Join(released, moment, "record.gz"))
		if err != nil {
			t.Fatal(err)
		}
		defer packed.Close()
		r, err := gzip.NewReader(packed)
		if err != nil {
			t.Fatal(err)
		}
		record, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, fileName), record, 0o600); err != nil {
			t.Fatal(err)
		}
		v, err := Open(dir, key, domain)
		if err != nil {
			t.Fatalf("%s: %v", moment, err)
		}
		sameAsReleased(t, v, moment, domain)
	}
}

// After importing a complete export from an earlier release, the key must be able to sign immediately.
func TestReleasedExportsImport(t *testing.T) {
	for moment := range releasedRanks {
		key, domain := releasedKey(t, moment)
		text, err := os.ReadFile(filepath.Join(released, moment, "protection.json"))
		if err != nil {
			t.Fatal(err)
		}
		in, _, err := DecodeInterchange(text, key.Public(), domain)
		if err != nil || !in.Whole() {
			t.Fatalf("%s: whole %v, %v", moment, in.Whole(), err)
		}
		dir := t.TempDir()
		v, err := OpenForMaintenance(dir, key, domain)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := v.Import(in, true); err != nil {
			t.Fatal(err)
		}
		sameAsReleased(t, v, moment, domain)
	}
}

func sameAsReleased(t *testing.T, v *Vault, moment string, domain types.Domain) {
	t.Helper()
	defer v.Close()
	if top, _ := v.Protection().Top(); top != releasedRanks[moment] {
		t.Errorf("%s: armed above %s, want %s", moment, top, releasedRanks[moment])
	}
	data, err := v.Export()
	if err != nil {
		t.Fatal(err)
	}
	text, err := EncodeInterchange(data, domain)
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile(filepath.Join(released, moment, "protection.json"))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(text, want) {
		t.Errorf("%s: the export changed:\n%s", moment, text)
	}
}

// LoadECDSA also checks that the key matches the address in the file.
func TestReleasedEthereumKeystoreOpens(t *testing.T) {
	password, err := keystore.ReadPasswordFile(secret(t, filepath.Join(released, "ethereum.password")))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := keystore.LoadECDSA(secret(t, filepath.Join(released, "ethereum.json")), password); err != nil {
		t.Error(err)
	}
}
