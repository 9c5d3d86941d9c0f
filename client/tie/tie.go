// Package tie builds tied transactions: transactions on partner rollups that either all succeed or have no effect.
//
// Only rollups that sell sequencing rights enforce a tie (docs/markets/preconfer.md). Any other chain executes a tied
// transaction like an ordinary one.
package tie

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"
)

// Address marks a tied transaction. It appears in the access list, with the Hash of the tie as its only storage key.
var Address = common.HexToAddress("0x4500000000000000000000000000000000000002")

// Leg is one of the transactions of a tie, before it is signed.
type Leg struct {
	From common.Address
	Tx   gethtypes.DynamicFeeTx
}

// Hash identifies a tie. It is the Keccak hash of an RLP list with one list for each leg: chain id, sender, nonce, gas
// limit, recipient, value and data. The fees are not part of it. It returns an error if a number is negative.
func Hash(legs ...Leg) (common.Hash, error) {
	var list [][]any
	for _, l := range legs {
		var to []byte
		if l.Tx.To != nil {
			to = l.Tx.To[:]
		}
		list = append(list, []any{l.Tx.ChainID, l.From, l.Tx.Nonce, l.Tx.Gas, to, l.Tx.Value, l.Tx.Data})
	}
	raw, err := rlp.EncodeToBytes(list)
	if err != nil {
		return common.Hash{}, fmt.Errorf("hash a tie: %w", err)
	}
	return crypto.Keccak256Hash(raw), nil
}

// Build returns the unsigned transactions of a tie. Each sender signs its own, and anyone then passes all of them, in
// this order, to espresso_sendTiedTransactions. Each gas limit must include 4,300 gas for the access list entry.
func Build(legs ...Leg) ([]*gethtypes.Transaction, error) {
	if len(legs) < 2 {
		return nil, errors.New("a tie needs at least two transactions")
	}
	var chains []*big.Int
	for i, l := range legs {
		id := l.Tx.ChainID
		if id == nil || slices.ContainsFunc(chains, func(other *big.Int) bool { return other.Cmp(id) == 0 }) {
			return nil, fmt.Errorf("transaction %d of the tie needs a chain id that no other one has", i+1)
		}
		chains = append(chains, id)
	}
	hash, err := Hash(legs...)
	if err != nil {
		return nil, err
	}
	var out []*gethtypes.Transaction
	for _, l := range legs {
		entry := gethtypes.AccessTuple{Address: Address, StorageKeys: []common.Hash{hash}}
		l.Tx.AccessList = append(gethtypes.AccessList{entry}, l.Tx.AccessList...)
		out = append(out, gethtypes.NewTx(&l.Tx))
	}
	return out, nil
}

// Of returns the storage keys of the first entry for Address in a transaction's access list, and whether there is one.
func Of(tx *gethtypes.Transaction) (keys []common.Hash, tied bool) {
	for _, entry := range tx.AccessList() {
		if entry.Address == Address {
			return entry.StorageKeys, true
		}
	}
	return nil, false
}
