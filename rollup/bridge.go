package rollup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"sort"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Bridge tracks ETH and transactions between Ethereum and a rollup. Use its contract bindings to send transactions,
// and its methods to wait for their effects. It works with both the Rollup and the RollupBridge contract.
type Bridge struct {
	Node, L1 *ethclient.Client // L1 may be nil if only the rollup is needed
	Status   *Status           // as of the call to OpenBridge
	Outbox   *bindings.Outbox
	Rollup   *bindings.Rollup // nil without L1; RollupBridge has the same functions for users
}

// A Bridge's polling interval doubles from minBridgePoll to maxBridgePoll.
const (
	minBridgePoll = 20 * time.Millisecond
	maxBridgePoll = 500 * time.Millisecond
)

// OpenBridge reads the rollup's status from its node. It returns an error if l1 is not the rollup's L1.
func OpenBridge(ctx context.Context, node, l1 *ethclient.Client) (*Bridge, error) {
	b := &Bridge{Node: node, L1: l1, Status: &Status{}}
	if err := node.Client().CallContext(ctx, b.Status, "espresso_status"); err != nil {
		return nil, fmt.Errorf("read the rollup node's status: %w", err)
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
		return nil, fmt.Errorf("read Ethereum's chain id: %w", err)
	}
	if !id.IsUint64() || id.Uint64() != b.Status.L1Chain {
		return nil, fmt.Errorf("the rollup's L1 is chain %d, but the endpoint serves chain %s", b.Status.L1Chain, id)
	}
	b.Rollup, err = bindings.NewRollup(b.Status.Contract, l1)
	return b, err
}

// Mined waits until a transaction is in a block. It returns an error if the transaction failed.
func Mined(ctx context.Context, on *ethclient.Client, tx *gethtypes.Transaction) (*gethtypes.Receipt, error) {
	var receipt *gethtypes.Receipt
	if err := until(ctx, func() (bool, error) {
		var missing error
		receipt, missing = on.TransactionReceipt(ctx, tx.Hash())
		return missing == nil, nil // retry any error, because the transaction has been sent
	}); err != nil {
		return nil, fmt.Errorf("transaction %s was sent, but has not been seen in a block: %w", tx.Hash(), err)
	}
	if receipt.Status != gethtypes.ReceiptStatusSuccessful {
		return nil, fmt.Errorf("transaction %s failed in block %s", tx.Hash(), receipt.BlockNumber)
	}
	return receipt, nil
}

// until polls a condition until it returns true or an error.
func until(ctx context.Context, condition func() (bool, error)) error {
	for retry := backoff.New(minBridgePoll, maxBridgePoll); ; {
		done, err := condition()
		if done || err != nil {
			return err
		}
		if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

// Entered waits until the rollup has processed the deposit or forced transaction that an L1 transaction added to the
// bridge contract's inbox, and returns the rollup block that did so.
func (b *Bridge) Entered(ctx context.Context, receipt *gethtypes.Receipt) (block uint64, err error) {
	var entry *bindings.RollupEntry
	for _, log := range receipt.Logs {
		if entry, err = b.Rollup.ParseEntry(*log); err == nil {
			break
		}
	}
	if entry == nil {
		return 0, fmt.Errorf("transaction %s created no inbox entry", receipt.TxHash)
	}
	var head *gethtypes.Header
	if err := until(ctx, func() (bool, error) {
		if head, err = b.Node.HeaderByNumber(ctx, nil); err != nil {
			return false, err
		}
		at, err := derive.CursorOf(head)
		return at.Entry > entry.Number, err
	}); err != nil {
		return 0, fmt.Errorf("wait for the rollup to process inbox entry %d: %w", entry.Number, err)
	}
	first := sort.Search(int(head.Number.Uint64()), func(n int) bool {
		header, failed := b.Node.HeaderByNumber(ctx, big.NewInt(int64(n)))
		if failed != nil {
			err = failed
			return false
		}
		at, failed := derive.CursorOf(header)
		return failed != nil || at.Entry > entry.Number
	})
	return uint64(first), err
}

// Left returns the exit (a transfer of ETH out of the rollup) that a rollup transaction made through the Outbox
// contract.
func (b *Bridge) Left(receipt *gethtypes.Receipt) (*bindings.OutboxSent, error) {
	for _, log := range receipt.Logs {
		if sent, err := b.Outbox.ParseSent(*log); err == nil {
			return sent, nil
		}
	}
	return nil, fmt.Errorf("transaction %s sent no ETH through the Outbox", receipt.TxHash)
}

// LeftIn returns the rollup block that contains the exit (a transfer of ETH out of the rollup) with this id.
func (b *Bridge) LeftIn(ctx context.Context, id *big.Int) (uint64, error) {
	head, err := b.Node.BlockNumber(ctx)
	if err != nil {
		return 0, fmt.Errorf("read the rollup's newest block: %w", err)
	}
	sent, err := findExit(ctx, b.Outbox, id, head)
	if err != nil {
		return 0, err
	}
	return sent.Raw.BlockNumber, nil
}

// Final waits until the rollup's blocks up to a number are final on Ethereum, and returns the newest finalized block.
func (b *Bridge) Final(ctx context.Context, number uint64) (final *gethtypes.Header, err error) {
	err = until(ctx, func() (bool, error) {
		final, err = b.Node.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
		var unknown rpc.Error
		if errors.As(err, &unknown) { // nothing is final yet
			return false, nil
		}
		return err == nil && final.Number.Uint64() >= number, err
	})
	return final, err
}

// Accepted waits until the bridge contract accepts a state root at or after a rollup block. Withdrawals can use a root
// once a waiting period, the exit delay, has ended. Accepted returns the newest such root whose delay has ended,
// because a node may lack older states, or else the one whose delay ends first. It returns an error if there is none in
// the logs that the provider has, and the provider lacks older logs.
func (b *Bridge) Accepted(ctx context.Context, block uint64) (number, exitsFrom uint64, err error) {
	from := b.Status.L1Start
	if header, err := b.Node.HeaderByNumber(ctx, new(big.Int).SetUint64(block)); err == nil {
		if at, err := derive.CursorOf(header); err == nil {
			// The root cannot have been accepted before this L1 block, which existed before the rollup block did.
			from = at.L1
		}
	}
	checked := false
	err = until(ctx, func() (bool, error) {
		head, err := b.L1.BlockNumber(ctx)
		if err != nil || head < from {
			return false, err
		}
		accepted, _, unread := ethlogs.Newest(ctx, from, head, func(from, to uint64) ([]acceptedRoot, error) {
			return b.acceptedIn(ctx, from, to, !checked)
		})
		if unread != nil {
			accepted = append(accepted, b.latestRoot(ctx))
		}
		for _, candidate := range byPreference(accepted, block, head) {
			root, err := b.Rollup.Roots(&bind.CallOpts{Context: ctx}, candidate.number)
			if err != nil {
				return false, err
			}
			if root.StateRoot != ([32]byte{}) {
				number, exitsFrom = candidate.number, root.ExitsFrom.Uint64()
				return true, nil
			}
		}
		if unread != nil {
			return false, fmt.Errorf("search for state roots on Ethereum: %w; use an endpoint that has these logs, or "+
				"try again after the next root is accepted", unread)
		}
		from, checked = max(from, head-min(head, reorgDepth)), true
		return false, nil
	})
	return number, exitsFrom, err
}

// acceptedRoot is a rollup block whose state root the bridge contract accepted. The contract may have dropped the root
// since, because attesters can retract their attestations.
type acceptedRoot struct{ number, exitsFrom uint64 }

// byPreference returns the roots at or after a rollup block, in the order in which Accepted tries them.
func byPreference(roots []acceptedRoot, block, l1Head uint64) []acceptedRoot {
	roots = slices.DeleteFunc(roots, func(r acceptedRoot) bool { return r.number < block })
	slices.SortFunc(roots, func(x, y acceptedRoot) int {
		return cmp.Or(cmp.Compare(max(x.exitsFrom, l1Head), max(y.exitsFrom, l1Head)), cmp.Compare(y.number, x.number))
	})
	return roots
}

// latestRoot returns the newest state root that the bridge contract has accepted, without reading logs. It returns the
// zero value if the call fails, as it does for the older contract, which is named Rollup.
func (b *Bridge) latestRoot(ctx context.Context) acceptedRoot {
	contract, err := bindings.NewRollupBridge(b.Status.Contract, b.L1)
	if err != nil {
		return acceptedRoot{}
	}
	root, err := contract.LatestRoot(&bind.CallOpts{Context: ctx})
	if err != nil {
		return acceptedRoot{}
	}
	return acceptedRoot{number: root.Number, exitsFrom: root.ExitsFrom.Uint64()}
}

// reorgDepth is how many of the newest L1 blocks Accepted reads again, because they may not be final.
const reorgDepth = 96

// acceptedIn returns the state roots that were accepted in a range of L1 blocks. If check is set, it
// verifies that the provider has not pruned the range.
func (b *Bridge) acceptedIn(ctx context.Context, from, to uint64, check bool) (roots []acceptedRoot, err error) {
	events, err := b.Rollup.FilterRootAccepted(&bind.FilterOpts{Start: from, End: &to, Context: ctx}, nil)
	if err != nil {
		return nil, ethlogs.Unreadable(from, to, err)
	}
	for events.Next() {
		roots = append(roots, acceptedRoot{number: events.Event.Number, exitsFrom: events.Event.ExitsFrom.Uint64()})
	}
	if err = errors.Join(events.Error(), events.Close()); err == nil && check {
		_, err = ethlogs.Check(ctx, b.L1, from, to, nil)
	}
	if err != nil {
		return nil, ethlogs.Unreadable(from, to, err)
	}
	return roots, nil
}

// Reached waits until Ethereum has a block with this number.
func (b *Bridge) Reached(ctx context.Context, l1Block uint64) error {
	return until(ctx, func() (bool, error) {
		head, err := b.L1.BlockNumber(ctx)
		return head >= l1Block, err
	})
}
