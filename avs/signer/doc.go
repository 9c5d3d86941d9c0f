// Package signer signs Ethereum transactions with a local key, AWS KMS, Web3Signer or an Ethereum node that holds
// accounts. The first two use eigensdk-go's signers.
//
// The response of a remote signer is rejected unless it is the requested transaction, signed by the expected account.
// cmd/espresso uses this package for every command that sends transactions. Keystores are opened by
// operator/vault/keystore.
package signer

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
)

// Func signs a transaction for one account.
type Func func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error)

// check verifies that signed is the requested transaction, signed by account for the given chain.
func check(requested, signed *types.Transaction, chainID *big.Int, account common.Address) error {
	rules := types.LatestSignerForChainID(chainID)
	from, err := types.Sender(rules, signed)
	switch {
	case err != nil:
		return fmt.Errorf("the signer's response is not signed for chain %v (check the signer's chain ID): %w",
			chainID, err)
	case rules.Hash(signed) != rules.Hash(requested):
		return fmt.Errorf("the signer signed a different transaction than requested: check that it is configured for "+
			"chain %v and supports EIP-1559 transactions", chainID)
	case from != account:
		return fmt.Errorf("the signer signed as %s instead of %s", from, account)
	}
	return nil
}
