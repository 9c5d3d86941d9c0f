package rollup

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/vm/runtime"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/ethclient/gethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// OutboxAddress is the address of the genesis contract through which ETH leaves the rollup. It is also a constant in
// the rollup's contract on Ethereum.
var OutboxAddress = derive.Outbox

// outboxCode returns the Outbox's runtime code.
func outboxCode() ([]byte, error) {
	code, _, _, err := runtime.Create(common.FromHex(bindings.OutboxMetaData.Bin),
		&runtime.Config{ChainConfig: evmnode.OsakaRules(1)})
	if err != nil {
		return nil, fmt.Errorf("run the Outbox's constructor: %w", err)
	}
	return code, nil
}

// The Outbox's storage slots that the genesis sets.
var (
	ethereumSlot = common.BigToHash(big.NewInt(2))
	partnersSlot = common.BigToHash(big.NewInt(3))
)

// outboxStorage returns the Outbox's initial storage, which lists the chains to which ETH can be sent.
func (t *Terms) outboxStorage() map[common.Hash]common.Hash {
	word := func(n uint64) common.Hash { return common.BigToHash(new(big.Int).SetUint64(n)) }
	out := map[common.Hash]common.Hash{ethereumSlot: word(t.L1Chain)}
	for _, p := range t.Partners {
		out[crypto.Keccak256Hash(word(p.ChainID).Bytes(), partnersSlot[:])] = common.BytesToHash(p.Contract[:])
	}
	return out
}

// Exit is ETH that was sent out of the rollup through its Outbox contract, with the proof that the bridge contract's
// withdraw function requires.
type Exit struct {
	ID         *big.Int
	To         common.Address // the recipient, or the bridge contract of the rollup that the ETH moved to
	AmountGwei uint64
	Block      uint64 // the rollup block whose state root the proof refers to
	Account    [][]byte
	Slot       [][]byte
}

// ProveExit returns the proof that the Outbox contract has recorded an exit (a transfer of ETH out of the rollup) as of
// a rollup block.
func ProveExit(ctx context.Context, node *rpc.Client, id *big.Int, block uint64) (*Exit, error) {
	outbox, err := bindings.NewOutbox(OutboxAddress, ethclient.NewClient(node))
	if err != nil {
		return nil, err
	}
	sent, err := findExit(ctx, outbox, id, block)
	if err != nil {
		return nil, fmt.Errorf("up to block %d: %w", block, err)
	}
	slot := crypto.Keccak256Hash(common.LeftPadBytes(id.Bytes(), 32), make([]byte, 32)) // the storage slot of sent[id]
	proof, err := gethclient.New(node).GetProof(ctx, OutboxAddress, []string{slot.Hex()}, new(big.Int).SetUint64(block))
	if err != nil {
		return nil, fmt.Errorf("prove exit %s at block %d: %w", id, block, err)
	}
	if len(proof.StorageProof) != 1 {
		return nil, fmt.Errorf("prove exit %s at block %d: the node returned %d proofs", id, block,
			len(proof.StorageProof))
	}
	out := &Exit{ID: id, To: sent.To, AmountGwei: sent.AmountGwei, Block: block}
	partner, err := outbox.Partners(&bind.CallOpts{Context: ctx}, sent.Chain)
	if err != nil {
		return nil, fmt.Errorf("read the partner %s from the Outbox: %w", sent.Chain, err)
	}
	if partner != (common.Address{}) {
		out.To = partner
	}
	if out.Account, err = decodeAll(proof.AccountProof); err == nil {
		out.Slot, err = decodeAll(proof.StorageProof[0].Proof)
	}
	return out, err
}

// findExit returns the log of a transfer out of the rollup, in the blocks up to last. It searches the newest blocks
// first, and uses smaller ranges if the node rejects a query.
func findExit(ctx context.Context, outbox *bindings.Outbox, id *big.Int, last uint64) (*bindings.OutboxSent, error) {
	const minSpan = 64
	for end, span := last+1, last+1; end > 0; {
		from, to := end-min(span, end), end-1
		blocks := &bind.FilterOpts{Start: from, End: &to, Context: ctx}
		events, err := outbox.FilterSent(blocks, []*big.Int{id}, nil, nil)
		if err != nil && span > minSpan && ctx.Err() == nil {
			span /= 2
			continue
		}
		found := err == nil && events.Next()
		if err == nil {
			err = errors.Join(events.Error(), events.Close())
		}
		if err != nil {
			return nil, fmt.Errorf("search for exit %s: %w", id, err)
		}
		if found {
			return events.Event, nil
		}
		end = from
	}
	return nil, explainMissingExit(&bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(last)}, outbox, id)
}

// explainMissingExit returns the error for a transfer out of the rollup whose log was not found. It uses the state of
// the Outbox contract to distinguish a transfer that does not exist from a node that lacks the log.
func explainMissingExit(at *bind.CallOpts, outbox *bindings.Outbox, id *big.Int) error {
	message, err := outbox.Sent(at, id)
	switch {
	case err != nil:
		return fmt.Errorf("read exit %s from the Outbox: %w", id, err)
	case message != [32]byte{}:
		return fmt.Errorf("exit %s exists, but the rollup node did not return its log: use a node that has all logs",
			id)
	}
	return fmt.Errorf("there is no withdrawal with id %s", id)
}

func decodeAll(list []string) ([][]byte, error) {
	out := make([][]byte, len(list))
	for i, text := range list {
		var err error
		if out[i], err = hexutil.Decode(text); err != nil {
			return nil, fmt.Errorf("decode a node of the proof: %w", err)
		}
	}
	return out, nil
}
