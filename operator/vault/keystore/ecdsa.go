package keystore

import (
	"crypto/ecdsa"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	geth "github.com/ethereum/go-ethereum/accounts/keystore"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/google/uuid"

	"github.com/espresso-avs/espresso/core/types"
)

// fileGeth is geth's keystore, version 3.
type fileGeth struct {
	Address string `json:"address"`
	Crypto  geth3  `json:"crypto"`
	ID      string `json:"id"`
	Version int    `json:"version"`
}

// CreateECDSA durably writes an Ethereum key as a new geth keystore with mode 0600. It returns ErrExists if the file
// already exists.
func CreateECDSA(path string, key *ecdsa.PrivateKey, password Password, cost Cost) error {
	if password.text == "" {
		return ErrEmptyPassword
	}
	id, err := uuid.NewRandom()
	if err != nil {
		return fmt.Errorf("read randomness: %w", err)
	}
	content, err := geth.EncryptKey(&geth.Key{Id: id, Address: crypto.PubkeyToAddress(key.PublicKey), PrivateKey: key},
		password.text, cost.n, cost.p)
	if err != nil {
		return fmt.Errorf("encrypt key for %s: %w", path, err)
	}
	return createFile(path, content)
}

// LoadECDSA decrypts an Ethereum keystore in the format that geth, clef, cast and eigenlayer-cli write.
func LoadECDSA(path string, password Password) (*ecdsa.PrivateKey, error) {
	content, err := readFile(path)
	if err != nil {
		return nil, err
	}
	key, err := decodeECDSA(content, password)
	if err != nil {
		return nil, fmt.Errorf("open Ethereum keystore %s: %w", path, err)
	}
	return key, nil
}

func decodeECDSA(content []byte, password Password) (*ecdsa.PrivateKey, error) {
	if password.text == "" {
		return nil, ErrEmptyPassword
	}
	file, err := parseGeth(content)
	if err != nil {
		return nil, err
	}
	secret, err := file.Crypto.decrypt(password)
	if err != nil {
		return nil, err
	}
	key, err := crypto.ToECDSA(secret)
	if err != nil {
		return nil, errors.New("the decrypted secret is not an Ethereum key")
	}
	if file.Address != "" && file.address() != types.Address(crypto.PubkeyToAddress(key.PublicKey)) {
		return nil, ErrWrongKey
	}
	return key, nil
}

// parseGeth parses a geth keystore, and validates everything that does not need the password.
func parseGeth(content []byte) (*fileGeth, error) {
	file := new(fileGeth)
	if err := parseJSON(content, file); err != nil {
		return nil, err
	}
	switch {
	case file.Version != 3:
		return nil, fmt.Errorf("not a geth keystore: version %d, want 3", file.Version)
	case file.Address != "" && !isHex(strings.TrimPrefix(file.Address, "0x"), 20): // cast omits the address.
		return nil, errors.New("address is not 20 bytes of hex")
	}
	return file, file.Crypto.check()
}

func (f *fileGeth) address() (a types.Address) {
	copy(a[:], unhex(strings.TrimPrefix(f.Address, "0x")))
	return a
}

// Kind is the type of key that a keystore holds.
type Kind string

// These are the two types of key that an operator has.
const (
	BLS   Kind = "bls"
	ECDSA Kind = "ecdsa"
)

// Info is the part of a keystore that can be read without its password.
type Info struct {
	Path   string `json:"path"`
	Kind   Kind   `json:"kind"`
	Format string `json:"format"`
	Public string `json:"public"` // The Ethereum address, or the BLS public key as written in the file.
}

// Inspect reads the public part of a keystore. It cannot check that the public key matches the secret, because that
// requires the password.
func Inspect(path string) (Info, error) {
	content, err := readFile(path)
	if err != nil {
		return Info{}, err
	}
	info, err := inspect(content)
	if err != nil {
		return Info{}, fmt.Errorf("read keystore %s: %w", path, err)
	}
	info.Path = path
	return info, nil
}

func inspect(content []byte) (Info, error) {
	var head struct {
		Version int             `json:"version"`
		Curve   string          `json:"curve"`
		PubKey  json.RawMessage `json:"pubKey"`
	}
	if err := parseJSON(content, &head); err != nil {
		return Info{}, err
	}
	switch {
	case head.Version == 4 || head.Curve != "":
		f, err := parse2335(content)
		if err != nil {
			return Info{}, err
		}
		return Info{Kind: BLS, Format: "eip-2335", Public: "0x" + strings.ToLower(strings.TrimPrefix(f.PubKey,
			"0x"))}, nil
	case len(head.PubKey) > 0:
		f, err := parseEigen(content)
		if err != nil {
			return Info{}, err
		}
		return Info{Kind: BLS, Format: "eigensdk", Public: f.PubKey}, nil
	default:
		f, err := parseGeth(content)
		if err != nil {
			return Info{}, err
		}
		return Info{Kind: ECDSA, Format: "geth-v3", Public: f.address().String()}, nil
	}
}
