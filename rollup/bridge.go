package rollup

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"sort"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/ethlogs"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Bridge follows ether and transactions between Ethereum and a rollup. Its contracts send, its methods wait.
type Bridge struct {
	Node, L1 *ethclient.Client // L1 is nil for who stays on the rollup
	Status   *Status           // when it was opened
	Outbox   *bindings.Outbox
	Rollup   *bindings.Rollup // nil without L1
}

// A Bridge waits from firstPause, twice as long each time, up to lastPause before it looks again.
const (
	firstPause = 20 * time.Millisecond
	lastPause  = 500 * time.Millisecond
)

// OpenBridge asks the rollup's node where the rollup stands.
func OpenBridge(ctx context.Context, node, l1 *ethclient.Client) (*Bridge, error) {
	b := &Bridge{Node: node, L1: l1, Status: &Status{}}
	if err := node.Client().CallContext(ctx, b.Status, "espresso_status"); err != nil {
		return nil, fmt.Errorf("ask the rollup's node: %w", err)
	}
	var err error
	if b.Outbox, err = bindings.NewOutbox(OutboxAddress, node); err != nil || l1 == nil {
		return b, err
	}
	if b.Status.Contract == (common.Address{}) {
		return nil, errors.New("this rollup has no contract on Ethereum")
	}
	id, err := l1.ChainID(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask Ethereum: %w", err)
	}
	if !id.IsUint64() || id.Uint64() != b.Status.L1Chain {
		return nil, fmt.Errorf("the rollup stands on chain %d, the endpoint is of chain %s", b.Status.L1Chain, id)
	}
	b.Rollup, err = bindings.NewRollup(b.Status.Contract, l1)
	return b, err
}

// Mined waits until a transaction stands in a block, and refuses one that failed there.
func Mined(ctx context.Context, on *ethclient.Client, tx *gethtypes.Transaction) (*gethtypes.Receipt, error) {
	var receipt *gethtypes.Receipt
	if err := until(ctx, func() (bool, error) {
		var missing error
		receipt, missing = on.TransactionReceipt(ctx, tx.Hash())
		return missing == nil, nil // also when nobody answers: it was sent
	}); err != nil {
		return nil, fmt.Errorf("transaction %s was sent and not seen in a block: %w", tx.Hash(), err)
	}
	if receipt.Status != gethtypes.ReceiptStatusSuccessful {
		return nil, fmt.Errorf("transaction %s failed in block %s", tx.Hash(), receipt.BlockNumber)
	}
	return receipt, nil
}

// until looks again and again until it is told true or an error.
func until(ctx context.Context, look func() (bool, error)) error {
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		done, err := look()
		if done || err != nil {
			return err
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// Entered waits until the rollup has done what a transaction on Ethereum put into the inbox, and gives the block.
func (b *Bridge) Entered(ctx context.Context, receipt *gethtypes.Receipt) (block uint64, err error) {
	var entry *bindings.RollupEntry
	for _, log := range receipt.Logs {
		if entry, err = b.Rollup.ParseEntry(*log); err == nil {
			break
		}
	}
	if entry == nil {
		return 0, fmt.Errorf("transaction %s put nothing into the inbox", receipt.TxHash)
	}
	var head *gethtypes.Header
	if err := until(ctx, func() (bool, error) {
		if head, err = b.Node.HeaderByNumber(ctx, nil); err != nil {
			return false, err
		}
		at, err := derive.CursorOf(head)
		return at.Entry > entry.Number, err
	}); err != nil {
		return 0, fmt.Errorf("entry %d of the inbox waits for the rollup: %w", entry.Number, err)
	}
	first := sort.Search(int(head.Number.Uint64()), func(n int) bool {
		header, broken := b.Node.HeaderByNumber(ctx, big.NewInt(int64(n)))
		if broken != nil {
			err = broken
			return false
		}
		at, broken := derive.CursorOf(header)
		return broken != nil || at.Entry > entry.Number
	})
	return uint64(first), err
}

// Left is what a transaction sent through the Outbox.
func (b *Bridge) Left(receipt *gethtypes.Receipt) (*bindings.OutboxSent, error) {
	for _, log := range receipt.Logs {
		if sent, err := b.Outbox.ParseSent(*log); err == nil {
			return sent, nil
		}
	}
	return nil, fmt.Errorf("transaction %s sent nothing out of the rollup", receipt.TxHash)
}

// LeftIn finds the block in which ether left the rollup under a number.
func (b *Bridge) LeftIn(ctx context.Context, id *big.Int) (uint64, error) {
	events, err := b.Outbox.FilterSent(&bind.FilterOpts{Context: ctx}, []*big.Int{id}, nil, nil)
	if err != nil {
		return 0, fmt.Errorf("look for number %s: %w", id, err)
	}
	defer func() { _ = events.Close() }() // it was read
	if !events.Next() {
		return 0, errors.Join(events.Error(), explainMissingExit(&bind.CallOpts{Context: ctx}, b.Outbox, id))
	}
	return events.Event.Raw.BlockNumber, nil
}

// Final waits until the rollup's blocks up to a number are final on Ethereum, and gives the last one that is.
func (b *Bridge) Final(ctx context.Context, number uint64) (final *gethtypes.Header, err error) {
	return final, until(ctx, func() (bool, error) {
		final, err = b.Node.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
		var unknown rpc.Error
		if errors.As(err, &unknown) { // nothing is final yet
			return false, nil
		}
		return err == nil && final.Number.Uint64() >= number, err
	})
}

// Accepted waits until Ethereum accepts a state root at or after a block, and returns the first one that counts. It
// returns an error if there is none in the logs that the provider has, and the provider lacks older logs.
func (b *Bridge) Accepted(ctx context.Context, block uint64) (number, exitsFrom uint64, err error) {
	from := b.Status.L1Start
	if header, err := b.Node.HeaderByNumber(ctx, new(big.Int).SetUint64(block)); err == nil {
		if at, err := derive.CursorOf(header); err == nil {
			from = at.L1 // this L1 block existed before the rollup block did
		}
	}
	checked := false
	err = until(ctx, func() (bool, error) {
		head, err := b.L1.BlockNumber(ctx)
		if err != nil || head < from {
			return false, err
		}
		accepted, _, unread := ethlogs.Newest(ctx, from, head, func(from, to uint64) ([]uint64, error) {
			return b.acceptedIn(ctx, from, to, !checked)
		})
		for _, n := range accepted {
			if n < block {
				continue
			}
			root, err := b.Rollup.Roots(&bind.CallOpts{Context: ctx}, n)
			if err != nil {
				return false, err
			}
			if root.StateRoot != ([32]byte{}) {
				number, exitsFrom = n, root.ExitsFrom.Uint64()
				return true, nil
			}
		}
		if unread != nil {
			return false, fmt.Errorf("look for state roots on Ethereum: %w; use an endpoint that has these logs, or "+
				"try again after the next root is accepted", unread)
		}
		from, checked = max(from, head-min(head, reorgDepth)), true
		return false, nil
	})
	return number, exitsFrom, err
}

// reorgDepth is how many of the newest L1 blocks Accepted reads again, because they may not be final.
const reorgDepth = 96

// acceptedIn returns the rollup blocks whose state roots were accepted in a range of L1 blocks. If check is set, it
// verifies that the provider has not pruned the range.
func (b *Bridge) acceptedIn(ctx context.Context, from, to uint64, check bool) (numbers []uint64, err error) {
	events, err := b.Rollup.FilterRootAccepted(&bind.FilterOpts{Start: from, End: &to, Context: ctx}, nil)
	if err != nil {
		return nil, ethlogs.Unreadable(from, to, err)
	}
	for events.Next() {
		numbers = append(numbers, events.Event.Number)
	}
	if err = errors.Join(events.Error(), events.Close()); err == nil && check {
		_, err = ethlogs.Check(ctx, b.L1, from, to, nil)
	}
	if err != nil {
		return nil, ethlogs.Unreadable(from, to, err)
	}
	return numbers, nil
}

// Reached waits for a block of Ethereum.
func (b *Bridge) Reached(ctx context.Context, l1Block uint64) error {
	return until(ctx, func() (bool, error) {
		head, err := b.L1.BlockNumber(ctx)
		return head >= l1Block, err
	})
}
