package signer

import (
	"context"
	"crypto/ecdsa"
	"math/big"

	"github.com/Layr-Labs/eigensdk-go/signerv2"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
)

// Key returns the address and the signing function of a private key.
func Key(key *ecdsa.PrivateKey) (common.Address, Func) {
	account := crypto.PubkeyToAddress(key.PublicKey)
	return account, func(_ context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		sign, err := signerv2.PrivateKeySignerFn(key, chainID)
		if err != nil {
			return nil, err
		}
		return sign(account, tx)
	}
}
