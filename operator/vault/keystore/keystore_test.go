package keystore

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	eigen "github.com/Layr-Labs/eigensdk-go/crypto/bls"
	geth "github.com/ethereum/go-ethereum/accounts/keystore"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func testKey(t testing.TB) *bls.SecretKey {
	t.Helper()
	key, err := bls.SecretKeyFromBytes(bytes.Repeat([]byte{7}, 32))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func password(t testing.TB, text string) Password {
	t.Helper()
	p, err := NewPassword(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestBLSKeystoreRoundTrip(t *testing.T) {
	path, key, pw := filepath.Join(t.TempDir(), "keys", "bls.json"), testKey(t), password(t, "correct horse")
	if err := CreateBLS(path, key, pw, Light); err != nil {
		t.Fatal(err)
	}
	got, err := LoadBLS(path, pw)
	if err != nil || !bytes.Equal(got.Bytes(), key.Bytes()) {
		t.Fatalf("another key came back: %v", err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("mode %v, want 0600 (%v)", info.Mode(), err)
	}
	info, err := Inspect(path)
	if err != nil || info.Kind != BLS || info.Format != "eip-2335" || info.Public != "0x"+publicHex(key.Public()) {
		t.Fatalf("inspect: %+v, %v", info, err)
	}
	if left, _ := os.ReadDir(filepath.Dir(path)); len(left) != 1 {
		t.Fatalf("temporary files remain: %v", left)
	}
}

func TestECDSAKeystoreRoundTrip(t *testing.T) {
	path, pw := filepath.Join(t.TempDir(), "eth.json"), password(t, "correct horse")
	key, err := crypto.ToECDSA(bytes.Repeat([]byte{9}, 32))
	if err != nil {
		t.Fatal(err)
	}
	if err := CreateECDSA(path, key, pw, Light); err != nil {
		t.Fatal(err)
	}
	got, err := LoadECDSA(path, pw)
	if err != nil || !got.Equal(key) {
		t.Fatalf("another key came back: %v", err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if opened, err := geth.DecryptKey(content, pw.text); err != nil || !opened.PrivateKey.Equal(key) {
		t.Fatalf("geth does not open it: %v", err)
	}
	info, err := Inspect(path)
	if err != nil || info.Kind != ECDSA || !strings.EqualFold(info.Public,
		crypto.PubkeyToAddress(key.PublicKey).Hex()) {
		t.Fatalf("inspect: %+v, %v", info, err)
	}
}

// These are the test vectors of EIP-2335. They cover scrypt, PBKDF2 and a password that needs NFKD.
func TestEIP2335Vectors(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	const secret = "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"
	const salt = "d4e56740f876aef8c010b86a40d5f56745a118d0906a34e69aec8c0db1cb8fa3"
	for name, c := range map[string]crypto2335{
		"scrypt": {
			KDF: module[kdfParams]{Function: "scrypt",
				Params: kdfParams{DKLen: 32, N: 262144, R: 8, P: 1, Salt: salt}},
			Checksum: module[struct{}]{Function: "sha256",
				Message: "d2217fe5f3e9a1e34581ef8a78f7c9928e436d36dacc5e846690a5581e8ea484"},
			Cipher: module[cipherParams]{Function: "aes-128-ctr",
				Params:  cipherParams{"264daa3f303d7259501c93d997d84fe6"},
				Message: "06ae90d55fe0a6e9c5c3bc5b170827b2e5cce3929ed3f116c2811e6366dfe20f"},
		},
		"pbkdf2": {
			KDF: module[kdfParams]{Function: "pbkdf2",
				Params: kdfParams{DKLen: 32, C: 262144, PRF: "hmac-sha256", Salt: salt}},
			Checksum: module[struct{}]{Function: "sha256",
				Message: "8a9f5d9912ed7e75ea794bc5a89bca5f193721d30868ade6f73043c6ea6febf1"},
			Cipher: module[cipherParams]{Function: "aes-128-ctr",
				Params:  cipherParams{"264daa3f303d7259501c93d997d84fe6"},
				Message: "cee03fde2af33149775b7223e7845e4fb2c8ae1792e5f99fe9ecf474cc8c16ad"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if err := c.check(); err != nil {
				t.Fatal(err)
			}
			got, err := c.decrypt(password(t, "𝔱𝔢𝔰𝔱𝔭𝔞𝔰𝔰𝔴𝔬𝔯𝔡🔑"))
			if err != nil || hex.EncodeToString(got) != secret {
				t.Fatalf("got %x, %v", got, err)
			}
		})
	}
}

// A file that eigensdk-go can open must yield the same key here. It must be rejected if its public key is different.
func TestEigenKeystoreIsRead(t *testing.T) {
	path, pw, key := filepath.Join(t.TempDir(), "eigen.json"), password(t, "correct horse"), testKey(t)
	pair, err := eigen.NewKeyPairFromString("0x" + hex.EncodeToString(key.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	// Encrypt the key as eigensdk-go's SaveToFile does, but with cheaper scrypt parameters.
	sealed, err := geth.EncryptDataV3(key.Bytes(), []byte(pw.text), Light.n, Light.p)
	if err != nil {
		t.Fatal(err)
	}
	content, err := json.Marshal(map[string]any{"pubKey": pair.PubKey.String(), "crypto": sealed})
	if err != nil {
		t.Fatal(err)
	}
	if err := createFile(path, content); err != nil {
		t.Fatal(err)
	}
	if theirs, err := eigen.ReadPrivateKeyFromFile(path, pw.text); err != nil || !theirs.PrivKey.Equal(pair.PrivKey) {
		t.Fatalf("eigensdk-go does not open it: %v", err)
	}
	got, err := LoadBLS(path, pw)
	if err != nil || !bytes.Equal(got.Bytes(), key.Bytes()) {
		t.Fatalf("another key came back: %v", err)
	}
	if info, err := Inspect(path); err != nil || info.Kind != BLS || info.Format != "eigensdk" {
		t.Fatalf("inspect: %+v, %v", info, err)
	}
	if _, err := decodeECDSA(content, pw); err == nil {
		t.Fatal("a BLS keystore was taken for an Ethereum key")
	}
	forged := strings.Replace(string(content), "E([", "E([1", 1)
	if _, err := decodeBLS([]byte(forged), pw); !errors.Is(err, ErrWrongKey) {
		t.Fatalf("forged public key: %v", err)
	}
}

func TestLoadBLSExplainsInvalidKeystores(t *testing.T) {
	pw, key := password(t, "correct horse"), testKey(t)
	good, err := encodeBLS(key, pw, Light)
	if err != nil {
		t.Fatal(err)
	}
	edit := func(old, new string) []byte { return []byte(strings.Replace(string(good), old, new, 1)) }
	public := publicHex(key.Public())
	for name, c := range map[string]struct {
		content []byte
		want    string
	}{
		"empty":              {nil, "not a JSON keystore"},
		"garbage":            {[]byte("\x00\xff{"), "not a JSON keystore"},
		"oversized":          {bytes.Repeat([]byte(" "), maxFile+1), "smaller than"},
		"neither format":     {[]byte(`{}`), "expected the EIP-2335"},
		"validator keystore": {edit(public, strings.Repeat("ab", 48)), "beacon chain validator"},
		"another public key": {edit(public, strings.Repeat("ab", publicBytes)), ErrWrongKey.Error()},
		"memory bomb":        {edit(`"n": 256`, `"n": 1073741824`), "too much memory"},
		"overflowing bomb":   {edit(`"r": 8`, `"r": 72057594037927936`), "too much memory"},
		"n not a power":      {edit(`"n": 256`, `"n": 255`), "not valid"},
		"unknown kdf":        {edit(`"scrypt"`, `"argon2"`), "not scrypt or pbkdf2"},
		"unknown cipher":     {edit(`"aes-128-ctr"`, `"aes-128-cbc"`), "aes-128-ctr"},
		"short salt":         {edit(`"salt": "`, `"salt": "zz`), "salt"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := decodeBLS(c.content, pw)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got %v, want %q", err, c.want)
			}
			if strings.Contains(err.Error(), hex.EncodeToString(key.Bytes())) ||
				strings.Contains(err.Error(), pw.text) {
				t.Fatal("the error tells a secret")
			}
		})
	}
	if _, err := decodeBLS(good, password(t, "wrong horse")); !errors.Is(err, ErrPassword) {
		t.Fatalf("wrong password: %v", err)
	}
}

func TestLoadBLSRejectsEthereumKeystore(t *testing.T) {
	path, pw := filepath.Join(t.TempDir(), "eth.json"), password(t, "correct horse")
	key, err := crypto.ToECDSA(bytes.Repeat([]byte{9}, 32))
	if err != nil {
		t.Fatal(err)
	}
	if err := CreateECDSA(path, key, pw, Light); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadBLS(path, pw); err == nil {
		t.Fatal("an Ethereum key was opened as a BLS key")
	}
	if _, err := LoadECDSA(path, password(t, "wrong horse")); !errors.Is(err, ErrPassword) {
		t.Fatalf("wrong password: %v", err)
	}
}

// A JSON field name with the wrong capitalization matches our struct fields, but not go-ethereum's map, where it would
// cause a panic.
func TestLoadECDSAHandlesFieldNameCase(t *testing.T) {
	path, pw := filepath.Join(t.TempDir(), "eth.json"), password(t, "correct horse")
	key, err := crypto.ToECDSA(bytes.Repeat([]byte{9}, 32))
	if err != nil {
		t.Fatal(err)
	}
	if err := CreateECDSA(path, key, pw, Light); err != nil {
		t.Fatal(err)
	}
	folded := bytes.Replace(read(t, path), []byte(`"n":`), []byte(`"N":`), 1)
	if _, err := decodeECDSA(folded, pw); err != nil {
		t.Fatal(err)
	}
	if _, err := decodeECDSA(bytes.Replace(folded, []byte(`"N":`), []byte(`"m":`), 1), pw); err == nil {
		t.Fatal("a keystore without n was opened")
	}
}

func TestCreateBLSNeverOverwrites(t *testing.T) {
	path, pw := filepath.Join(t.TempDir(), "bls.json"), password(t, "correct horse")
	var wg sync.WaitGroup
	results := make([]error, 8)
	for i := range results {
		wg.Go(func() { results[i] = CreateBLS(path, testKey(t), pw, Light) })
	}
	wg.Wait()
	won := 0
	for _, err := range results {
		if err == nil {
			won++
		} else if !errors.Is(err, ErrExists) {
			t.Fatal(err)
		}
	}
	if won != 1 {
		t.Fatalf("%d writers won, want 1", won)
	}
}

func TestLoadBLSRejectsFileReadableByOthers(t *testing.T) {
	path, pw := filepath.Join(t.TempDir(), "bls.json"), password(t, "correct horse")
	if err := CreateBLS(path, testKey(t), pw, Light); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadBLS(path, pw); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Fatalf("got %v", err)
	}
	if _, err := LoadBLS(path+".missing", pw); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("missing file: %v", err)
	}
}

func TestReadPasswordFileParsesFirstLine(t *testing.T) {
	dir := t.TempDir()
	for name, c := range map[string]struct{ content, want, fault string }{
		"line":           {"correct horse\n", "correct horse", ""},
		"windows line":   {"correct horse\r\nmore", "correct horse", ""},
		"no line break":  {" spaces count ", " spaces count ", ""},
		"empty":          {"", "", "password is empty"},
		"only a break":   {"\nsecond line", "", "password is empty"},
		"only controls":  {"\x01\x02\n", "", "password is empty"},
		"too long":       {strings.Repeat("x", maxPassword+1), "", "limit"},
		"not text":       {"\xff\xfe\n", "", "UTF-8"},
		"unicode stays ": {"pässwörd\n", "pässwörd", ""},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(dir, strings.ReplaceAll(name, " ", "-"))
			if err := os.WriteFile(path, []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
			p, err := ReadPasswordFile(path)
			if c.fault == "" && (err != nil || p.text != c.want) {
				t.Fatalf("got %q, %v", p.text, err)
			}
			if c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
				t.Fatalf("got %v, want %q", err, c.fault)
			}
		})
	}
	shown := fmt.Sprintf("%v %+v %#v %s", password(t, "tell me"), password(t, "tell me"), password(t, "tell me"),
		password(t, "tell me"))
	if strings.Contains(shown, "tell me") {
		t.Fatalf("printed %s", shown)
	}
	if err := CreateBLS(filepath.Join(dir, "zero"), testKey(t), Password{}, Light); !errors.Is(err, ErrEmptyPassword) {
		t.Fatalf("zero password: %v", err)
	}
}

func TestPromptReadsOneLineOfAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if _, err := w.WriteString("first\nsecond\n"); err != nil {
		t.Fatal(err)
	}
	var shown bytes.Buffer
	for _, want := range []string{"first", "second"} {
		p, err := Prompt(t.Context(), r, &shown, "password", true)
		if err != nil || p.text != want {
			t.Fatalf("got %q, %v", p.text, err)
		}
	}
	if shown.Len() != 0 {
		t.Fatalf("a pipe needs no prompt, got %q", shown.String())
	}
	w.Close()
	if _, err := Prompt(t.Context(), r, &shown, "password", false); !errors.Is(err, ErrEmptyPassword) {
		t.Fatalf("closed pipe: %v", err)
	}
}

func FuzzDecodeKeystore(f *testing.F) {
	pw, key := password(f, "correct horse"), testKey(f)
	good, err := encodeBLS(key, pw, Light)
	if err != nil {
		f.Fatal(err)
	}
	eth, err := crypto.ToECDSA(bytes.Repeat([]byte{9}, 32))
	if err != nil {
		f.Fatal(err)
	}
	v3, err := geth.EncryptDataV3(key.Bytes(), []byte(pw.text), 256, 1)
	if err != nil {
		f.Fatal(err)
	}
	eigenFile, err := json.Marshal(map[string]any{"pubKey": printedG1(key.Public()), "crypto": v3})
	if err != nil {
		f.Fatal(err)
	}
	ethFile, err := geth.EncryptKey(&geth.Key{Address: crypto.PubkeyToAddress(eth.PublicKey), PrivateKey: eth}, pw.text,
		256, 1)
	if err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{good, eigenFile, ethFile, []byte(`{"version":4}`),
		[]byte(`{"version":3,"crypto":{"kdf":"scrypt"}}`)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		_, err := inspect(content)
		if err != nil || expensive(content) {
			return
		}
		if got, err := decodeBLS(content, pw); err == nil && !bytes.Equal(got.Bytes(), key.Bytes()) {
			t.Fatal("a key that nobody encrypted")
		}
		if got, err := decodeECDSA(content, pw); err == nil && !got.Equal(eth) {
			t.Fatal("a key that nobody encrypted")
		}
	})
}

// expensive reports whether a keystore has costly KDF parameters, so that the fuzzer can skip it.
func expensive(content []byte) bool {
	var a file2335
	var b fileGeth
	_, _ = json.Unmarshal(content, &a), json.Unmarshal(content, &b)
	for _, k := range []kdfParams{a.Crypto.KDF.Params, b.Crypto.KDFParams} {
		if k.N*k.R*k.P > 1<<14 || k.C > 1<<10 {
			return true
		}
	}
	return false
}

func read(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestReadSecretParsesHexAndDecimal(t *testing.T) {
	dir, key := t.TempDir(), testKey(t)
	for name, c := range map[string]struct{ content, fault string }{
		"hex":       {hex.EncodeToString(key.Bytes()) + "\n", ""},
		"0x":        {"0x" + hex.EncodeToString(key.Bytes()), ""},
		"decimal":   {"3178606371220444580254889784552217078325058402586211561867463090413301597959", ""},
		"two keys":  {hex.EncodeToString(key.Bytes()) + " " + hex.EncodeToString(key.Bytes()), "one key"},
		"zero":      {strings.Repeat("0", 64), "not a BN254 key"},
		"too large": {strings.Repeat("f", 64), "not a BN254 key"},
		"empty":     {"", "one key"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(dir, strings.ReplaceAll(name, " ", "-"))
			if err := os.WriteFile(path, []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := ReadBLSSecret(path)
			if c.fault == "" && (err != nil || !bytes.Equal(got.Bytes(), key.Bytes())) {
				t.Fatalf("another key: %v", err)
			}
			if c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
				t.Fatalf("got %v, want %q", err, c.fault)
			}
			if err != nil && len(c.content) > 0 && strings.Contains(err.Error(), strings.TrimSpace(c.content)) {
				t.Fatal("the error tells the secret")
			}
		})
	}
}
