// Package signer signs Ethereum transactions: with the key of a keystore, or with one that never comes to this machine,
// in AWS KMS, a web3signer, or an Ethereum node that holds accounts. The first two are eigensdk-go's signers.
//
// A signer that answers with another transaction than it was asked for, or another account's signature, is refused.
// cmd/espresso puts it behind every command that sends; a keystore is opened by operator/vault/keystore.
package signer

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
)

// Func signs for one account.
type Func func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error)

// check compares what came back with what was asked for.
func check(asked, signed *types.Transaction, chainID *big.Int, account common.Address) error {
	rules := types.LatestSignerForChainID(chainID)
	from, err := types.Sender(rules, signed)
	switch {
	case err != nil:
		return fmt.Errorf("the signer's answer is not signed for chain %v (is the signer set up for another one?): %w",
			chainID, err)
	case rules.Hash(signed) != rules.Hash(asked):
		return fmt.Errorf("the signer signed another transaction than it was asked for: is it set up for chain %v, "+
			"and does it know transactions of EIP-1559?", chainID)
	case from != account:
		return fmt.Errorf("the signer signed as %s, and %s was asked for", from, account)
	}
	return nil
}
