package vault

import "fmt"

// ShareDecrypter is implemented by signers that support encrypted transactions.
type ShareDecrypter interface {
	// DecryptShare is bls.SecretKey.DecryptShare with the signer's key.
	DecryptShare(public [64]byte, encrypted [128]byte) ([128]byte, error)
}

var _ ShareDecrypter = (*Vault)(nil)

// DecryptShare decrypts one of the operator's secret shares of an epoch's decryption key. Nothing is recorded, because
// the result is not a signature and cannot be slashed. It fails if the share was not dealt to this key, or if signing
// has stopped.
func (v *Vault) DecryptShare(public [64]byte, encrypted [128]byte) ([128]byte, error) {
	v.mu.Lock()
	stopped := v.stopped
	v.mu.Unlock()
	if stopped != nil {
		return [128]byte{}, fmt.Errorf("decrypt a secret share: %w", stopped)
	}
	return v.key.DecryptShare(public, encrypted)
}
