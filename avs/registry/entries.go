package registry

import (
	"context"
	"fmt"
	"math/big"
	"sync"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Entry is an item in a Rollup contract's inbox. It is either a deposit or a forced transaction, which the rollup must
// include.
type Entry struct {
	Number      uint64
	L1          types.L1Ref
	To          common.Address
	AmountGwei  uint64
	Transaction []byte
}

// Entries returns the inbox entries in a range of L1 blocks up to a finalized one, in order.
func Entries(ctx context.Context, c *chain.Chain, contract common.Address, from uint64,
	to types.L1Ref) ([]Entry, error) {
	id, err := eventID(bindings.RollupMetaData, "Entry")
	if err != nil {
		return nil, err
	}
	filterer, err := bindings.NewRollupFilterer(contract, nil) // It only decodes logs, so it needs no client.
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c, contract, from, to.Number, id)
	if err != nil {
		return nil, fmt.Errorf("read the rollup's Entry events: %w", err)
	}
	out := make([]Entry, len(raw))
	for i, l := range raw {
		e, err := filterer.ParseEntry(l)
		if err != nil {
			return nil, fmt.Errorf("decode Entry in block %d: %w", l.BlockNumber, err)
		}
		out[i] = Entry{Number: e.Number, L1: types.L1Ref{Number: l.BlockNumber, Hash: types.Hash(l.BlockHash)},
			To: e.To, AmountGwei: e.AmountGwei, Transaction: e.Transaction}
	}
	return out, nil
}

// EntriesHash returns the Rollup contract's running hash over all deposits and forced transactions in its inbox, as of
// a finalized block.
func EntriesHash(ctx context.Context, c *chain.Chain, contract common.Address, at types.L1Ref) (common.Hash, error) {
	caller, err := bindings.NewRollupCaller(contract, c.At(at))
	if err != nil {
		return common.Hash{}, err
	}
	hash, err := caller.EntriesHash(options(ctx))
	if err != nil {
		return common.Hash{}, fmt.Errorf("read the inbox of the rollup at %s: %w", contract, err)
	}
	return hash, nil
}

// entryWords returns the ABI types with which Inbox.sol encodes a deposit or forced transaction for its running hash.
var entryWords = sync.OnceValues(func() (out abi.Arguments, err error) {
	for _, name := range [...]string{"bytes32", "uint64", "uint256", "address", "uint64", "bytes32"} {
		t, err := abi.NewType(name, "", nil)
		if err != nil {
			return nil, err
		}
		out = append(out, abi.Argument{Type: t})
	}
	return out, nil
})

// HashAfter returns the running hash of the Rollup contract's inbox after this deposit or forced transaction, given the
// hash before it.
func (e *Entry) HashAfter(before common.Hash) (common.Hash, error) {
	pointBytes, err := entryWords()
	if err != nil {
		return common.Hash{}, err
	}
	raw, err := pointBytes.Pack(before, e.Number, new(big.Int).SetUint64(e.L1.Number), e.To, e.AmountGwei,
		crypto.Keccak256Hash(e.Transaction))
	return crypto.Keccak256Hash(raw), err
}
