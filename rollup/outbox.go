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
	"github.com/espresso-avs/espresso/internal/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// OutboxAddress is where the genesis has the contract through which ether leaves the rollup. Rollup.sol knows it.
var OutboxAddress = derive.Outbox

// outboxCode is what the Outbox's constructor leaves.
func outboxCode() ([]byte, error) {
	code, _, _, err := runtime.Create(common.FromHex(bindings.OutboxMetaData.Bin),
		&runtime.Config{ChainConfig: evmnode.OsakaRules(1)})
	if err != nil {
		return nil, fmt.Errorf("the Outbox's code: %w", err)
	}
	return code, nil
}

// Where the Outbox keeps what its genesis says.
var (
	ethereumSlot = common.BigToHash(big.NewInt(2))
	partnersSlot = common.BigToHash(big.NewInt(3))
)

// outboxStorage tells the Outbox where ether can go.
func (t *Terms) outboxStorage() map[common.Hash]common.Hash {
	word := func(n uint64) common.Hash { return common.BigToHash(new(big.Int).SetUint64(n)) }
	out := map[common.Hash]common.Hash{ethereumSlot: word(t.L1Chain)}
	for _, p := range t.Partners {
		out[crypto.Keccak256Hash(word(p.ChainID).Bytes(), partnersSlot[:])] = common.BytesToHash(p.Contract[:])
	}
	return out
}

// Exit is ether that was sent through the Outbox, with what Rollup.withdraw wants to see.
type Exit struct {
	ID         *big.Int
	To         common.Address // for ether that moved to a partner, the partner's contract
	AmountGwei uint64
	Block      uint64 // with a state root on Ethereum
	Account    [][]byte
	Slot       [][]byte
}

// ProveExit shows that the Outbox holds an exit at a block of the rollup.
func ProveExit(ctx context.Context, node *rpc.Client, id *big.Int, block uint64) (*Exit, error) {
	outbox, err := bindings.NewOutbox(OutboxAddress, ethclient.NewClient(node))
	if err != nil {
		return nil, err
	}
	events, err := outbox.FilterSent(&bind.FilterOpts{End: &block, Context: ctx}, []*big.Int{id}, nil, nil)
	if err != nil {
		return nil, fmt.Errorf("look for exit %s: %w", id, err)
	}
	defer func() { _ = events.Close() }() // it was read
	if !events.Next() {
		at := &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(block)}
		return nil, errors.Join(events.Error(),
			fmt.Errorf("up to block %d: %w", block, explainMissingExit(at, outbox, id)))
	}
	slot := crypto.Keccak256Hash(common.LeftPadBytes(id.Bytes(), 32), make([]byte, 32)) // sent[id]
	proof, err := gethclient.New(node).GetProof(ctx, OutboxAddress, []string{slot.Hex()}, new(big.Int).SetUint64(block))
	if err != nil {
		return nil, fmt.Errorf("prove exit %s at block %d: %w", id, block, err)
	}
	if len(proof.StorageProof) != 1 {
		return nil, fmt.Errorf("prove exit %s at block %d: the node gave %d proofs", id, block, len(proof.StorageProof))
	}
	out := &Exit{ID: id, To: events.Event.To, AmountGwei: events.Event.AmountGwei, Block: block}
	partner, err := outbox.Partners(&bind.CallOpts{Context: ctx}, events.Event.Chain)
	if err != nil {
		return nil, fmt.Errorf("ask the Outbox for the partner %s: %w", events.Event.Chain, err)
	}
	if partner != (common.Address{}) {
		out.To = partner
	}
	if out.Account, err = decodeAll(proof.AccountProof); err == nil {
		out.Slot, err = decodeAll(proof.StorageProof[0].Proof)
	}
	return out, err
}

// explainMissingExit returns the error for an exit whose log was not found. It uses the state of the Outbox to
// distinguish an exit that does not exist from a node that lacks the log.
func explainMissingExit(at *bind.CallOpts, outbox *bindings.Outbox, id *big.Int) error {
	message, err := outbox.Sent(at, id)
	switch {
	case err != nil:
		return fmt.Errorf("read exit %s from the Outbox: %w", id, err)
	case message != [32]byte{}:
		return fmt.Errorf("exit %s exists, but the rollup node did not return its log: use a node that has all logs",
			id)
	}
	return fmt.Errorf("nothing left the rollup as number %s", id)
}

func decodeAll(list []string) ([][]byte, error) {
	out := make([][]byte, len(list))
	for i, text := range list {
		var err error
		if out[i], err = hexutil.Decode(text); err != nil {
			return nil, fmt.Errorf("a node of the proof: %w", err)
		}
	}
	return out, nil
}
