package remote

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/operator/vault"
)

// sealedShare is a secret share that is encrypted to the signer's key, and the public point that it must match.
type sealedShare struct {
	public    [64]byte
	encrypted [128]byte
}

var _ vault.ShareDecrypter = (*Client)(nil)

// DecryptShare calls Vault.DecryptShare on the signer. It fails if the signer runs a release that does not support
// encrypted transactions.
func (c *Client) DecryptShare(public [64]byte, encrypted [128]byte) ([128]byte, error) {
	c.exchange.Lock()
	defer c.exchange.Unlock()
	p, err := c.roundTrip(&request{kind: requestDecrypt, sealed: sealedShare{public, encrypted}})
	if err == nil && p.share == nil {
		err = errors.New("the response has no secret share")
	}
	if err != nil {
		c.disconnect() // The signer closes the connection after it rejects this request.
		return [128]byte{}, fmt.Errorf("decrypt on remote signer: %w", err)
	}
	return *p.share, nil
}

func (s *Server) decryptShare(sealed *sealedShare) (*[128]byte, error) {
	decrypter, ok := s.cfg.Authority.(vault.ShareDecrypter)
	if !ok {
		return nil, errors.New("this signer does not support encrypted transactions")
	}
	share, err := decrypter.DecryptShare(sealed.public, sealed.encrypted)
	return &share, err
}
