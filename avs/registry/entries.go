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

// Entry is what the inbox of a Rollup contract was given: a deposit, or a transaction that nobody can leave out.
type Entry struct {
	Number      uint64
	L1          types.L1Ref
	To          common.Address
	AmountGwei  uint64
	Transaction []byte
}

// Entries are those in a range of L1 blocks up to a finalized one, by number.
func Entries(ctx context.Context, c *chain.Chain, contract common.Address, from uint64,
	to types.L1Ref) ([]Entry, error) {
	id, err := eventID(bindings.RollupMetaData, "Entry")
	if err != nil {
		return nil, err
	}
	filterer, err := bindings.NewRollupFilterer(contract, nil) // it only decodes
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c, contract, from, to.Number, id)
	if err != nil {
		return nil, fmt.Errorf("events Entry of the rollup: %w", err)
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

// EntriesHash is the running hash over all entries, which the contract has at a finalized block.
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

// entryWords is how Inbox.sol encodes an entry for its running hash.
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

// HashAfter is the contract's running hash behind this entry, given the one before it.
func (e *Entry) HashAfter(before common.Hash) (common.Hash, error) {
	pointBytes, err := entryWords()
	if err != nil {
		return common.Hash{}, err
	}
	raw, err := pointBytes.Pack(before, e.Number, new(big.Int).SetUint64(e.L1.Number), e.To, e.AmountGwei,
		crypto.Keccak256Hash(e.Transaction))
	return crypto.Keccak256Hash(raw), err
}
