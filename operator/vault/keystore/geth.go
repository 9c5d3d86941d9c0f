package keystore

import (
	"crypto/aes"
	"errors"
	"fmt"

	geth "github.com/ethereum/go-ethereum/accounts/keystore"
)

// geth3 is the crypto field of a geth version 3 keystore, which eigensdk-go also uses for BLS keys. It must pass check
// before go-ethereum decrypts it, because go-ethereum panics on a missing or misspelled parameter.
type geth3 struct {
	Cipher       string       `json:"cipher"`
	CipherText   string       `json:"ciphertext"`
	CipherParams cipherParams `json:"cipherparams"`
	KDF          string       `json:"kdf"`
	KDFParams    kdfParams    `json:"kdfparams"`
	MAC          string       `json:"mac"`
}

func (g *geth3) check() error {
	switch {
	case g.Cipher != "aes-128-ctr" || !isHex(g.CipherParams.IV, aes.BlockSize):
		return errors.New("cipher is not aes-128-ctr with a 16-byte iv")
	case !isHex(g.CipherText, secretBytes) || !isHex(g.MAC, 32):
		return fmt.Errorf("the encrypted secret or its mac is not %d bytes", secretBytes)
	}
	return g.KDFParams.check(g.KDF)
}

// decrypt returns the secret of a keystore that has passed check. Unlike EIP-2335, geth does not normalize the
// password.
func (g *geth3) decrypt(password Password) ([]byte, error) { return password.open(g.unlock) }

func (g *geth3) unlock(password string) ([]byte, error) {
	sealed := geth.CryptoJSON{Cipher: g.Cipher, CipherText: g.CipherText, KDF: g.KDF, MAC: g.MAC,
		KDFParams: map[string]any{
			"dklen": g.KDFParams.DKLen, "n": g.KDFParams.N, "r": g.KDFParams.R, "p": g.KDFParams.P,
			"c": g.KDFParams.C, "prf": g.KDFParams.PRF, "salt": g.KDFParams.Salt,
		}}
	sealed.CipherParams.IV = g.CipherParams.IV
	secret, err := geth.DecryptDataV3(sealed, password)
	if errors.Is(err, geth.ErrDecrypt) {
		return nil, ErrPassword
	}
	if err != nil {
		return nil, fmt.Errorf("decrypt: %w", err)
	}
	return secret, nil
}
