package keystore

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"

	"golang.org/x/crypto/scrypt"
)

// ErrPassword means that the keystore's checksum does not match with this password.
var ErrPassword = errors.New("wrong password, or the keystore is damaged")

// kdfParams holds the parameters of scrypt (n, r, p) or PBKDF2 (c, prf). They are bounded, so that a malicious file
// cannot exhaust the machine's memory or CPU.
type kdfParams struct {
	DKLen int    `json:"dklen"`
	N     int    `json:"n,omitempty"`
	R     int    `json:"r,omitempty"`
	P     int    `json:"p,omitempty"`
	C     int    `json:"c,omitempty"`
	PRF   string `json:"prf,omitempty"`
	Salt  string `json:"salt"`
}

const (
	secretBytes         = 32
	maxScryptMemory     = 1 << 30 // In bytes. This is four times what EIP-2335 and geth use.
	maxScryptWork       = 1 << 27 // The limit on n·r·p, well above what EIP-2335 and geth use.
	maxPBKDF2Rounds     = 1 << 24
	freeMemoryThreshold = 1 << 26 // If scrypt used this many bytes, they are returned to the OS immediately.
)

func (k kdfParams) check(function string) error {
	salt, err := hex.DecodeString(k.Salt)
	switch {
	case err != nil || len(salt) < 16 || len(salt) > 64:
		return errors.New("kdf salt is not 16 to 64 bytes of hex")
	case k.DKLen != 32:
		return fmt.Errorf("kdf dklen %d, want 32", k.DKLen)
	}
	switch function {
	case "scrypt":
		return k.checkScrypt()
	case "pbkdf2":
		if k.C < 1 || k.C > maxPBKDF2Rounds || k.PRF != "hmac-sha256" {
			return fmt.Errorf("pbkdf2 with c %d and prf %q is not supported", k.C, k.PRF)
		}
		return nil
	default:
		return fmt.Errorf("kdf %q is not scrypt or pbkdf2", function)
	}
}

func (k kdfParams) checkScrypt() error {
	positive := k.N > 1 && k.N&(k.N-1) == 0 && k.R > 0 && k.P > 0
	small := k.N <= maxScryptMemory && k.R <= 1<<10 && k.P <= 1<<10 // Prevents overflow in the products below.
	if !positive || !small || 128*k.N*k.R > maxScryptMemory || k.N*k.R*k.P > maxScryptWork {
		return fmt.Errorf("scrypt with n %d, r %d, p %d is not valid or takes too much memory", k.N, k.R, k.P)
	}
	return nil
}

// derive derives the encryption key from a password. The parameters must have passed check.
func (k kdfParams) derive(function, password string) ([]byte, error) {
	salt, err := hex.DecodeString(k.Salt)
	if err != nil {
		return nil, fmt.Errorf("kdf salt: %w", err)
	}
	if function == "pbkdf2" {
		return pbkdf2.Key(sha256.New, password, salt, k.C, k.DKLen)
	}
	key, err := scrypt.Key([]byte(password), salt, k.N, k.R, k.P, k.DKLen)
	if 128*k.N*k.R >= freeMemoryThreshold {
		// A node allocates so little that the garbage collector might never release this memory.
		debug.FreeOSMemory()
	}
	return key, err
}

// module is one of the three parts of an EIP-2335 keystore's crypto field.
type module[P any] struct {
	Function string `json:"function"`
	Params   P      `json:"params"`
	Message  string `json:"message"`
}

type cipherParams struct {
	IV string `json:"iv"`
}

type crypto2335 struct {
	KDF      module[kdfParams]    `json:"kdf"`
	Checksum module[struct{}]     `json:"checksum"`
	Cipher   module[cipherParams] `json:"cipher"`
}

func (c *crypto2335) check() error {
	if err := c.KDF.Params.check(c.KDF.Function); err != nil {
		return err
	}
	switch {
	case c.Checksum.Function != "sha256" || !isHex(c.Checksum.Message, sha256.Size):
		return errors.New("checksum is not a sha256")
	case c.Cipher.Function != "aes-128-ctr" || !isHex(c.Cipher.Params.IV, aes.BlockSize):
		return errors.New("cipher is not aes-128-ctr with a 16-byte iv")
	case !isHex(c.Cipher.Message, secretBytes):
		return fmt.Errorf("the encrypted secret is not %d bytes", secretBytes)
	case c.KDF.Message != "":
		return errors.New("the kdf message field must be empty")
	}
	return nil
}

func (c *crypto2335) decrypt(password Password) ([]byte, error) { return password.open(c.unlock) }

func (c *crypto2335) unlock(password string) ([]byte, error) {
	key, err := c.KDF.Params.derive(c.KDF.Function, normalize(password))
	if err != nil {
		return nil, fmt.Errorf("derive key: %w", err)
	}
	sealed, want, iv := unhex(c.Cipher.Message), unhex(c.Checksum.Message), unhex(c.Cipher.Params.IV)
	if subtle.ConstantTimeCompare(checksum(key, sealed), want) != 1 {
		return nil, ErrPassword
	}
	return stream(key, iv, sealed)
}

// seal encrypts a secret with a new random salt and IV.
func seal(secret []byte, password Password, cost Cost) (*crypto2335, error) {
	random := make([]byte, 32+aes.BlockSize)
	if _, err := rand.Read(random); err != nil {
		return nil, fmt.Errorf("read randomness: %w", err)
	}
	c := new(crypto2335)
	c.KDF.Function = "scrypt"
	c.KDF.Params = kdfParams{DKLen: 32, N: cost.n, R: 8, P: cost.p, Salt: hex.EncodeToString(random[:32])}
	key, err := c.KDF.Params.derive(c.KDF.Function, normalize(password.text))
	if err != nil {
		return nil, fmt.Errorf("derive key: %w", err)
	}
	sealed, err := stream(key, random[32:], secret)
	if err != nil {
		return nil, err
	}
	c.Checksum.Function, c.Checksum.Message = "sha256", hex.EncodeToString(checksum(key, sealed))
	c.Cipher.Function, c.Cipher.Message = "aes-128-ctr", hex.EncodeToString(sealed)
	c.Cipher.Params.IV = hex.EncodeToString(random[32:])
	return c, nil
}

func checksum(key, sealed []byte) []byte {
	sum := sha256.Sum256(append(append([]byte{}, key[16:32]...), sealed...))
	return sum[:]
}

// stream applies AES-128-CTR, which both encrypts and decrypts.
func stream(key, iv, in []byte) ([]byte, error) {
	block, err := aes.NewCipher(key[:16])
	if err != nil {
		return nil, fmt.Errorf("create cipher: %w", err)
	}
	out := make([]byte, len(in))
	cipher.NewCTR(block, iv).XORKeyStream(out, in)
	return out, nil
}

func parseJSON(b []byte, v any) error {
	if len(b) > maxFile {
		return fmt.Errorf("the file has %d bytes, but a keystore is smaller than %d", len(b), maxFile)
	}
	if err := json.Unmarshal(b, v); err != nil {
		return errors.New("not a JSON keystore") // The decoder's error could quote secrets from the file.
	}
	return nil
}

func isHex(s string, size int) bool {
	b, err := hex.DecodeString(s)
	return err == nil && len(b) == size
}

// unhex decodes a string that isHex has accepted.
func unhex(s string) []byte {
	b, _ := hex.DecodeString(s)
	return b
}
