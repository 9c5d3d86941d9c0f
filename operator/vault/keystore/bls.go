package keystore

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
)

// ErrWrongKey means that the secret in a keystore does not match the public key in the same file.
var ErrWrongKey = errors.New("the secret does not belong to the public key in the file")

const (
	publicBytes     = 64 + g2Bytes // A G1 point followed by a G2 point.
	g2Bytes         = 128
	compressedBytes = 32
)

// Cost holds the scrypt parameters that determine how expensive it is to try a password.
type Cost struct{ n, p int }

// Standard is the cost that EIP-2335 and geth use. It takes about one second and 256 MB of memory.
var Standard = Cost{n: 1 << 18, p: 1}

// Light takes milliseconds, and gives no protection against password guessing. Use it only for tests and disposable
// devnets.
var Light = Cost{n: 1 << 8, p: 1}

// file2335 is an EIP-2335 keystore, version 4.
type file2335 struct {
	Crypto      crypto2335 `json:"crypto"`
	Description string     `json:"description,omitempty"`
	PubKey      string     `json:"pubkey"`
	Path        string     `json:"path"`
	UUID        string     `json:"uuid"`
	Version     int        `json:"version"`
	Curve       string     `json:"curve,omitempty"`     // Set by EigenLayer's Cerberus, which uses version 0.
	CurveType   string     `json:"curveType,omitempty"` // Set by EigenLayer's devkit.
}

// curveName returns the curve that another tool wrote into the file, or "" if there is none.
func (f *file2335) curveName() string { return f.Curve + f.CurveType }

// fileEigen is eigensdk-go's BLS keystore. It has geth's crypto field, and the G1 point as text.
type fileEigen struct {
	PubKey string `json:"pubKey"`
	Crypto geth3  `json:"crypto"`
}

// CreateBLS durably writes a new keystore with mode 0600. It returns ErrExists if the file already exists.
func CreateBLS(path string, key *bls.SecretKey, password Password, cost Cost) error {
	content, err := encodeBLS(key, password, cost)
	if err != nil {
		return fmt.Errorf("encrypt key for %s: %w", path, err)
	}
	return createFile(path, content)
}

// LoadBLS decrypts a BLS keystore in the EIP-2335 or eigensdk-go format, and checks that the secret matches the public
// key in the file.
func LoadBLS(path string, password Password) (*bls.SecretKey, error) {
	content, err := readFile(path)
	if err != nil {
		return nil, err
	}
	key, err := decodeBLS(content, password)
	if err != nil {
		return nil, fmt.Errorf("open BLS keystore %s: %w", path, err)
	}
	return key, nil
}

func encodeBLS(key *bls.SecretKey, password Password, cost Cost) ([]byte, error) {
	if password.text == "" {
		return nil, ErrEmptyPassword
	}
	sealed, err := seal(key.Bytes(), password, cost)
	if err != nil {
		return nil, err
	}
	id, err := newUUID()
	if err != nil {
		return nil, err
	}
	return json.MarshalIndent(file2335{
		Crypto:      *sealed,
		Description: "Espresso AVS consensus key (BN254, pubkey is G1 then G2)",
		PubKey:      publicHex(key.Public()),
		UUID:        id,
		Version:     4,
	}, "", "  ")
}

func decodeBLS(content []byte, password Password) (*bls.SecretKey, error) {
	if password.text == "" {
		return nil, ErrEmptyPassword
	}
	var head struct {
		Version int             `json:"version"`
		Curve   string          `json:"curve"`
		PubKey  json.RawMessage `json:"pubKey"` // Also matches "pubkey", because encoding/json ignores case.
	}
	if err := parseJSON(content, &head); err != nil {
		return nil, err
	}
	switch {
	case head.Version == 4 || head.Curve != "":
		return decode2335(content, password)
	case len(head.PubKey) > 0:
		return decodeEigen(content, password)
	default:
		return nil, errors.New("not a BLS keystore: expected the EIP-2335 format (version 4) or the eigensdk-go " +
			"format (with a pubKey field)")
	}
}

func decode2335(content []byte, password Password) (*bls.SecretKey, error) {
	file, err := parse2335(content)
	if err != nil {
		return nil, err
	}
	secret, err := file.Crypto.decrypt(password)
	if err != nil {
		return nil, err
	}
	key, err := newKey(secret)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(publicForms(key.Public()), strings.ToLower(strings.TrimPrefix(file.PubKey, "0x"))) {
		return nil, ErrWrongKey
	}
	return key, nil
}

// parse2335 parses an EIP-2335 keystore, and validates everything that does not need the password.
func parse2335(content []byte) (*file2335, error) {
	file := new(file2335)
	if err := parseJSON(content, file); err != nil {
		return nil, err
	}
	switch public := strings.TrimPrefix(file.PubKey, "0x"); {
	case file.curveName() != "" && file.curveName() != "bn254":
		return nil, fmt.Errorf("the key is for the curve %.20q, but consensus requires bn254", file.curveName())
	case file.curveName() != "" && (isHex(public, compressedBytes) || isHex(public, g2Bytes)):
	case file.Version != 4:
		return nil, fmt.Errorf("keystore version %d, want 4", file.Version)
	case isHex(public, 48):
		return nil, errors.New("this is a beacon chain validator's keystore (BLS12-381): leave it where it is, and " +
			"generate a BN254 key with `espresso keys new`")
	case !isHex(public, publicBytes):
		return nil, fmt.Errorf("pubkey is not %d bytes of hex, G1 and then G2", publicBytes)
	}
	return file, file.Crypto.check()
}

func decodeEigen(content []byte, password Password) (*bls.SecretKey, error) {
	file, err := parseEigen(content)
	if err != nil {
		return nil, err
	}
	secret, err := file.Crypto.decrypt(password)
	if err != nil {
		return nil, err
	}
	key, err := newKey(secret)
	if err != nil {
		return nil, err
	}
	if file.PubKey != printedG1(key.Public()) {
		return nil, ErrWrongKey
	}
	return key, nil
}

func parseEigen(content []byte) (*fileEigen, error) {
	file := new(fileEigen)
	if err := parseJSON(content, file); err != nil {
		return nil, err
	}
	if file.PubKey == "" {
		return nil, errors.New("no pubKey: an Ethereum keystore is not a BLS keystore")
	}
	return file, file.Crypto.check()
}

func newKey(secret []byte) (*bls.SecretKey, error) {
	key, err := bls.SecretKeyFromBytes(secret)
	if err != nil {
		return nil, errors.New("the decrypted secret is not a BN254 key") // The error must not reveal the secret.
	}
	return key, nil
}

func publicHex(p *bls.PublicKey) string {
	g1, g2 := p.G1(), p.G2()
	return hex.EncodeToString(append(g1[:], g2[:]...))
}

// publicForms returns the encodings of a public key that EIP-2335 keystores use: both points (this program), the G2
// point (devkit), and the compressed G1 point (Cerberus).
func publicForms(p *bls.PublicKey) []string {
	g1, g2 := p.G1(), p.G2()
	var point bn254.G1Affine
	point.X.SetBytes(g1[:32])
	point.Y.SetBytes(g1[32:])
	compressed := point.Bytes()
	return []string{publicHex(p), hex.EncodeToString(g2[:]), hex.EncodeToString(compressed[:])}
}

// printedG1 returns the G1 point in the text form that eigensdk-go gets from gnark-crypto.
func printedG1(p *bls.PublicKey) string {
	g1 := p.G1()
	return fmt.Sprintf("E([%s,%s])", new(big.Int).SetBytes(g1[:32]), new(big.Int).SetBytes(g1[32:]))
}

// newUUID returns a random version 4 UUID.
func newUUID() (string, error) {
	var b [16]byte
	if _, err := rand.Read(b[:]); err != nil {
		return "", fmt.Errorf("read randomness: %w", err)
	}
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:]), nil
}
