package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// historyBlocks is how far back an operator's events are read. It is 30 days on mainnet, which is longer than any
	// of EigenLayer's delays.
	historyBlocks = 216_000
	symbolBytes   = 20
)

// KeptRewards is the largest number of rewards that a History retains.
const KeptRewards = 64

// Reward is a payment that the AVS submitted to EigenLayer for an operator and its delegators.
type Reward struct {
	Token           types.Address
	Symbol          string   // The token's symbol, or empty if it has none.
	Decimals        uint8    // The token's decimals, or 0 if it does not report them.
	Amount          *big.Int // In the token's smallest unit.
	Start, Duration uint32   // The reward period, in seconds.
	L1Block         uint64
}

// History holds the facts about an operator that are only available from logs. It covers a range of finalized blocks,
// which Advance and Extend grow. It is not safe for concurrent use.
type History struct {
	From    uint64   // The first L1 block that was read.
	Rewards []Reward // The most recent rewards, newest first.

	chain     *chain.Chain
	d         *deployment.Deployment
	operator  common.Address
	head      types.L1Ref // The last L1 block that was read.
	leftAt    uint64      // Block in which the operator last left an operator set, or 0 if not in the range.
	delayFrom uint64      // Block at which the operator's latest allocation delay takes effect.
}

// NewHistory returns an empty History for an operator.
func NewHistory(c *chain.Chain, d *deployment.Deployment, operator types.Address) *History {
	return &History{chain: c, d: d, operator: common.Address(operator)}
}

// Advance adds the operator's events up to a newer block, with at most one log request. If the gap is too large for one
// request, it discards the history and starts again at that block.
func (h *History) Advance(ctx context.Context, head types.L1Ref) error {
	if head.Number <= h.head.Number {
		return nil
	}
	next, from := *h, h.head.Number+1
	if h.head.Number == 0 || head.Number-h.head.Number > logRange {
		next, from = *NewHistory(h.chain, h.d, types.Address(h.operator)), head.Number
		next.From = from
	}
	next.head = head
	if err := next.read(ctx, from, head.Number); err != nil {
		return err
	}
	*h = next
	return nil
}

// Complete reports whether the history reaches back far enough, which is 30 days or to the deployment.
func (h *History) Complete() bool { return h.From <= h.oldest() }

func (h *History) oldest() uint64 {
	return max(h.d.DeployedAtBlock, h.head.Number-min(h.head.Number, historyBlocks))
}

// Extend adds the operator's events from older blocks, with at most one log request.
func (h *History) Extend(ctx context.Context) error {
	if h.Complete() {
		return nil
	}
	next := *h
	next.From = max(h.oldest(), h.From-min(h.From, logRange))
	if err := next.read(ctx, next.From, h.From-1); err != nil {
		return err
	}
	*h = next
	return nil
}

// read adds the events in a range of blocks. Callers use it on a copy, so that a failure leaves the History unchanged.
func (h *History) read(ctx context.Context, from, to uint64) error {
	left, err1 := eventID(bindings.EspressoAVSMetaData, "OperatorLeft")
	delay, err2 := eventID(AllocationManager.AllocationManagerMetaData, "AllocationDelaySet")
	reward, err3 := eventID(RewardsCoordinator.RewardsCoordinatorMetaData,
		"OperatorDirectedOperatorSetRewardsSubmissionCreated")
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	found, err := h.chain.Logs(ctx, geth.FilterQuery{
		Addresses: []common.Address{h.d.EspressoAVS, h.d.AllocationManager, h.d.RewardsCoordinator},
		Topics:    [][]common.Hash{{left, delay, reward}},
		FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
	})
	if err != nil {
		return fmt.Errorf("read logs from block %d: %w", from, err)
	}
	h.Rewards = slices.Clone(h.Rewards)
	for _, l := range found {
		switch l.Address {
		case h.d.EspressoAVS:
			if slices.Equal(l.Topics, []common.Hash{left, common.BytesToHash(h.operator[:])}) {
				h.leftAt = max(h.leftAt, l.BlockNumber)
			}
		case h.d.AllocationManager:
			err = h.noteDelay(l)
		case h.d.RewardsCoordinator:
			err = h.noteReward(ctx, l)
		}
		if err != nil {
			return fmt.Errorf("read a log of block %d: %w", l.BlockNumber, err)
		}
	}
	slices.SortStableFunc(h.Rewards, func(a, b Reward) int { return cmp.Compare(b.L1Block, a.L1Block) })
	h.Rewards = h.Rewards[:min(KeptRewards, len(h.Rewards))]
	return nil
}

func (h *History) noteDelay(l gethtypes.Log) error {
	decoder, err := AllocationManager.NewAllocationManagerFilterer(l.Address, nil)
	if err != nil {
		return err
	}
	e, err := decoder.ParseAllocationDelaySet(l)
	if err == nil && e.Operator == h.operator {
		h.delayFrom = max(h.delayFrom, uint64(e.EffectBlock))
	}
	return err
}

func (h *History) noteReward(ctx context.Context, l gethtypes.Log) error {
	decoder, err := RewardsCoordinator.NewRewardsCoordinatorFilterer(l.Address, nil)
	if err != nil {
		return err
	}
	e, err := decoder.ParseOperatorDirectedOperatorSetRewardsSubmissionCreated(l)
	if err != nil || e.OperatorSet.Avs != h.d.EspressoAVS {
		return err
	}
	paid := e.OperatorDirectedRewardsSubmission
	for _, part := range paid.OperatorRewards {
		if part.Operator != h.operator {
			continue
		}
		r := Reward{Token: types.Address(paid.Token), Amount: part.Amount, Start: paid.StartTimestamp,
			Duration: paid.Duration, L1Block: l.BlockNumber}
		if r.Symbol, r.Decimals, err = h.tokenUnit(ctx, r.Token); err != nil {
			return err
		}
		h.Rewards = append(h.Rewards, r)
	}
	return nil
}

// tokenUnit returns a token's symbol and decimals. ERC-20 makes both functions optional. The symbol is omitted if the
// decimals are unknown, because the amount would otherwise look far too large.
func (h *History) tokenUnit(ctx context.Context, token types.Address) (symbol string, decimals uint8, err error) {
	if i := slices.IndexFunc(h.Rewards, func(r Reward) bool { return r.Token == token }); i >= 0 {
		return h.Rewards[i].Symbol, h.Rewards[i].Decimals, nil
	}
	erc20, err := bindings.NewDevTokenCaller(common.Address(token), h.chain.At(h.head))
	if err != nil {
		return "", 0, err
	}
	if decimals, err = erc20.Decimals(options(ctx)); err == nil {
		symbol, err = erc20.Symbol(options(ctx))
	}
	if errors.Is(err, chain.ErrUnavailable) {
		return "", 0, err
	}
	return symbol[:min(symbolBytes, len(symbol))], decimals, ctx.Err()
}
