package keystore

import (
	"crypto/ecdsa"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/bls"
)

// ReadBLSSecret reads an unencrypted BLS secret from a file that only its owner can access. The file holds 32 bytes in
// hex, or the decimal number that eigensdk-go and eigenlayer-cli print.
func ReadBLSSecret(path string) (*bls.SecretKey, error) {
	secret, err := readSecret(path)
	if err != nil {
		return nil, err
	}
	key, err := newKey(secret)
	if err != nil {
		return nil, fmt.Errorf("secret file %s: not a BN254 key", path)
	}
	return key, nil
}

// ReadECDSASecret reads an unencrypted Ethereum key, as 32 bytes in hex, from a file that only its owner can access.
func ReadECDSASecret(path string) (*ecdsa.PrivateKey, error) {
	secret, err := readSecret(path)
	if err != nil {
		return nil, err
	}
	key, err := crypto.ToECDSA(secret)
	if err != nil {
		return nil, fmt.Errorf("secret file %s: not an Ethereum key", path)
	}
	return key, nil
}

func readSecret(path string) ([]byte, error) {
	content, err := readSecretFile(path)
	if err != nil {
		return nil, err
	}
	secret, err := parseSecret(strings.Trim(string(content), " \t\r\n\"'"))
	if err != nil {
		return nil, fmt.Errorf("secret file %s: %w", path, err)
	}
	return secret, nil
}

// parseSecret parses 64 hex digits with an optional 0x prefix. It parses any other input as a decimal number.
func parseSecret(text string) ([]byte, error) {
	bare := strings.TrimPrefix(strings.TrimPrefix(text, "0x"), "0X")
	if isHex(bare, secretBytes) {
		return hex.DecodeString(bare)
	}
	number, ok := new(big.Int).SetString(text, 10)
	if !ok || number.Sign() <= 0 || number.BitLen() > 8*secretBytes {
		return nil, errors.New("want one key: 64 hex digits or a decimal number")
	}
	return number.FillBytes(make([]byte, secretBytes)), nil
}
