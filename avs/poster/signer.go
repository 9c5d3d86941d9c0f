package poster

import (
	"context"
	"crypto/ecdsa"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
)

// Signer signs transactions for an Ethereum account. The key can be in a file, in hardware or in a remote service.
//
// File is the path of the key file, if there is one. A Poster locks that file, so that only one process on the machine
// assigns the account's nonces, even if other processes use different journals.
type Signer struct {
	Address common.Address
	File    string
	Sign    func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error)
}

// FromKey returns a Signer for a private key in memory.
func FromKey(key *ecdsa.PrivateKey) Signer {
	return Signer{
		Address: crypto.PubkeyToAddress(key.PublicKey),
		Sign: func(_ context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
			return types.SignTx(tx, types.LatestSignerForChainID(chainID), key)
		},
	}
}
