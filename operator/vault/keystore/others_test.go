package keystore

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// saved writes a file with exactly the given mode, regardless of the umask.
func saved(t *testing.T, content []byte, mode os.FileMode) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := errors.Join(os.WriteFile(path, content, 0o600), os.Chmod(path, mode)); err != nil {
		t.Fatal(err)
	}
	return path
}

// wide encodes text as UTF-16, as Notepad and PowerShell do.
func wide(text string) (out []byte) {
	for _, u := range utf16.Encode([]rune(byteOrderMark + text)) {
		out = append(out, byte(u), byte(u>>8))
	}
	return out
}

// Other tools also write EIP-2335 keystores, but name the curve and encode the public key differently.
func TestLoadBLSOpensKeystoresOfOtherTools(t *testing.T) {
	key, pw := testKey(t), password(t, "correct horse")
	own, err := encodeBLS(key, pw, Light)
	if err != nil {
		t.Fatal(err)
	}
	forms := publicForms(key.Public())
	for name, c := range map[string]struct {
		version      int
		curve, value string
		public       string
		fault        string
	}{
		"devkit":        {4, "curveType", "bn254", forms[1], ""},
		"Cerberus":      {0, "curve", "bn254", forms[2], ""},
		"another curve": {4, "curveType", "bls12-381", forms[1], "bls12-381"},
		"another key":   {0, "curve", "bn254", strings.Repeat("ab", compressedBytes), ErrWrongKey.Error()},
	} {
		var file map[string]any
		if err := json.Unmarshal(own, &file); err != nil {
			t.Fatal(err)
		}
		file["version"], file[c.curve], file["pubkey"] = c.version, c.value, c.public
		text, err := json.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		path := saved(t, text, 0o600)
		got, err := LoadBLS(path, pw)
		if c.fault != "" {
			if err == nil || !strings.Contains(err.Error(), c.fault) {
				t.Errorf("%s: %v, want %q", name, err, c.fault)
			}
			continue
		}
		if err != nil || string(got.Bytes()) != string(key.Bytes()) {
			t.Errorf("%s: another key, %v", name, err)
		}
		if info, err := Inspect(path); err != nil || info.Kind != BLS {
			t.Errorf("%s: inspected as %+v, %v", name, info, err)
		}
	}
}

// Keystores and password files must still open with byte-order marks, in UTF-16 and on read-only mounts.
func TestKeystoreAcceptsWindowsAndContainerFiles(t *testing.T) {
	key, pw := testKey(t), password(t, "correct horse")
	own, err := encodeBLS(key, pw, Light)
	if err != nil {
		t.Fatal(err)
	}
	for name, path := range map[string]string{
		"read-only for the group": saved(t, own, 0o440), "read-only for all": saved(t, own, 0o444), "marked": saved(t,
			append([]byte(byteOrderMark), own...), 0o600),
		"wide": saved(t, wide(string(own)), 0o600),
	} {
		if _, err := LoadBLS(path, pw); err != nil {
			t.Errorf("keystore, %s: %v", name, err)
		}
	}
	for name, content := range map[string][]byte{
		"marked": []byte(byteOrderMark +
			"correct horse\r\n"), "wide": wide("correct horse\r\n"), "plain": []byte("correct horse"),
	} {
		if p, err := ReadPasswordFile(saved(t, content, 0o600)); err != nil || p.text != "correct horse" {
			t.Errorf("password, %s: %q, %v", name, p.text, err)
		}
	}
	digits := "0X" + strings.ToUpper(strings.Repeat("07", 32))
	for name, content := range map[string][]byte{
		"marked": []byte(byteOrderMark + digits + "\r\n"), "wide": wide(digits), "quoted": []byte(`"` + digits +
			"\"\n"),
	} {
		if got, err := ReadBLSSecret(saved(t, content, 0o600)); err != nil ||
			string(got.Bytes()) != string(key.Bytes()) {
			t.Errorf("secret, %s: %v", name, err)
		}
	}
	if _, err := ReadBLSSecret(saved(t, []byte(digits), 0o444)); err == nil {
		t.Error("a plain secret that everybody can read was taken")
	}
}

// The first release treated the byte-order mark of a password file as part of the password.
func TestLoadBLSAcceptsLegacyPasswordWithBOM(t *testing.T) {
	old, err := encodeBLS(testKey(t), Password{text: byteOrderMark + "correct horse"}, Light)
	if err != nil {
		t.Fatal(err)
	}
	pw, err := ReadPasswordFile(saved(t, []byte(byteOrderMark+"correct horse\r\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := decodeBLS(old, pw); err != nil {
		t.Error(err)
	}
	for _, text := range []string{" correct horse", `"correct horse"`} {
		if _, err := decodeBLS(old, password(t, text)); !errors.Is(err, ErrPassword) ||
			!strings.Contains(err.Error(), "counts as part of it") {
			t.Errorf("%q: %v", text, err)
		}
	}
}
