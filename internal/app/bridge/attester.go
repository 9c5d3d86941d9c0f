package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/rollup"
)

const (
	// The attester polls twice per attestation interval, but the time between two polls stays within these limits.
	minPoll, maxPoll = 250 * time.Millisecond, 30 * time.Second
	// roundTimeout ends a polling round in which a request hangs. The next round completes a transaction that is in
	// flight.
	roundTimeout = 5 * time.Minute
)

// AttesterConfig configures the attester service.
type AttesterConfig struct {
	// Node must be a rollup node that the attester runs itself.
	Node *ethclient.Client
	L1   *ethclient.Client
	// CheckL1 is optional. The attester sends nothing while it returns an error, because L1 is then behind.
	CheckL1 func(context.Context) error
	// Signer pays for the attestations.
	Signer poster.Signer
	// Operator is the operator in whose name the attestations are made. The default is Signer's own address.
	Operator common.Address
	// Every is the interval between attestations, in the rollup's time. It is rounded down to whole seconds, but is at
	// least one second.
	Every time.Duration
	// Dir stores the transaction journal and the attestation history. If it is empty, both are kept in memory.
	Dir string
	// MaxFee is the highest fee cap in wei per gas. It may be nil.
	MaxFee *big.Int
	Log    zerolog.Logger
	// Now is optional, and replaces time.Now.
	Now func() time.Time
}

// Attester attests to a rollup's state roots. Independent attesters agree on the blocks through three rules:
//
//  1. Attest to the last block before each multiple of the interval, by the blocks' own timestamps.
//  2. If the node has finalized nothing for two intervals, attest to its newest finalized block. Otherwise, the last
//     withdrawals before a halt would never be covered.
//  3. Join a block that another attester has chosen, if the node has the same root. This covers attesters with a
//     different interval or an older release. Each attester is joined at most once per interval, which limits the gas
//     that it can make the others spend.
type Attester struct {
	cfg     AttesterConfig
	account txplan.Account
	metrics *metrics
	problem atomic.Pointer[error] // the result of the last round

	// Only the goroutine that calls Run uses the following fields.
	attestor  *attestor // nil until both chains have responded
	rollup    rollupID  // the rollup of attestor
	appointed bool      // the operator has been an attester of that rollup
	seen      *observer
	finality  *health.Progress
	boundary  uint64
	scheduled *gethtypes.Header // the last block before boundary
	joined    map[common.Address]time.Time
	watch     watchState
}

// NewAttester returns the service. It does not access the disk or the network.
func NewAttester(cfg AttesterConfig) *Attester {
	if cfg.Operator == (common.Address{}) {
		cfg.Operator = cfg.Signer.Address
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Every = max(cfg.Every.Truncate(time.Second), time.Second)
	sender := poster.NewSender(cfg.L1, cfg.Signer, poster.SenderConfig{
		Dir:    cfg.Dir,
		Action: "attester service",
		MaxFee: cfg.MaxFee,
		Note:   func(message string) { cfg.Log.Info().Msg(message) },
	})
	a := &Attester{
		cfg:      cfg,
		account:  txplan.Account{Chain: cfg.L1, Address: cfg.Signer.Address, Sender: sender},
		metrics:  newMetrics(),
		finality: health.NewProgress(cfg.Now),
		joined:   map[common.Address]time.Time{},
	}
	a.problem.Store(&errStarting)
	return a
}

// RunAttester creates the service and runs it until ctx ends. It always returns nil.
func RunAttester(ctx context.Context, cfg AttesterConfig) error {
	NewAttester(cfg).Run(ctx)
	return nil
}

// Run attests until ctx ends. It logs errors, reports them through Health, and retries.
func (a *Attester) Run(ctx context.Context) {
	for {
		a.poll(ctx)
		if clock.Sleep(ctx, min(max(a.cfg.Every/2, minPoll), maxPoll)) != nil {
			return
		}
	}
}

// Health returns the problems that the last round found, or nil. It is safe for concurrent use.
func (a *Attester) Health() error { return *a.problem.Load() }

// poll runs one round and records its result.
func (a *Attester) poll(ctx context.Context) {
	roundCtx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	err := a.round(roundCtx)
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		a.metrics.failures.Inc()
	}
	previous := *a.problem.Swap(&err)
	switch {
	case err != nil && (previous == nil || previous.Error() != err.Error()):
		a.cfg.Log.Error().Err(err).Msg("attester is unhealthy; retrying")
	case err == nil && previous != nil:
		a.cfg.Log.Info().Msg("attester is healthy")
	}
}

func (a *Attester) round(ctx context.Context) error {
	if err := a.connect(ctx); err != nil {
		return err
	}
	if a.cfg.CheckL1 != nil {
		if err := a.cfg.CheckL1(ctx); err != nil {
			return fmt.Errorf("waiting for Ethereum: %w", err)
		}
	}
	// If the contract's events cannot be read, the round continues. They are only needed to attest to the blocks that
	// other attesters have chosen (rule 3 in the description of Attester).
	eventsErr := a.seen.update(ctx)
	member, contractErr := a.watchContract(ctx)
	final, err := a.finalized(ctx)
	if err != nil {
		return errors.Join(eventsErr, contractErr, err)
	}
	rootsErr := a.watchRoots(ctx, final.Number.Uint64())
	if member {
		a.appointed = true
		err = a.attestIfDue(ctx, final)
	}
	return errors.Join(eventsErr, contractErr, rootsErr, a.checkFinality(), err)
}

// rollupID identifies the rollup that a node serves.
type rollupID struct {
	chain, l1Chain uint64
	contract       common.Address
}

func idOf(s *rollup.Status) rollupID { return rollupID{s.ChainID, s.L1Chain, s.Contract} }

// connect opens the contract of the node's rollup. Every round checks that the node still serves that rollup, because
// a root of a different one must never reach the contract.
func (a *Attester) connect(ctx context.Context) error {
	if a.attestor != nil {
		b, err := rollup.OpenBridge(ctx, a.cfg.Node, nil)
		if err != nil || idOf(b.Status) == a.rollup {
			return err
		}
		if a.appointed {
			return fmt.Errorf("%w: it has chain id %d and the contract %s", errOtherRollup, b.Status.ChainID,
				b.Status.Contract)
		}
	}
	b, err := rollup.OpenBridge(ctx, a.cfg.Node, a.cfg.L1)
	if err != nil {
		return err
	}
	contract, err := OpenContractOf(ctx, b)
	if err != nil {
		return err
	}
	a.rollup, a.watch = idOf(b.Status), watchState{}
	a.seen = newObserver(contract, b.Status.L1Start)
	a.attestor, err = newAttestor(ctx, a.cfg.Node, contract, a.cfg.Operator, a.cfg.Dir)
	return err
}

// finalized returns the node's newest finalized block, or the genesis if there is none yet.
func (a *Attester) finalized(ctx context.Context) (*gethtypes.Header, error) {
	final, err := a.cfg.Node.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if rejected := rpc.Error(nil); errors.As(err, &rejected) && strings.Contains(err.Error(), "not found") {
		return a.attestor.header(ctx, 0)
	} else if err != nil {
		return nil, fmt.Errorf("read the finalized block from the rollup node: %w", err)
	}
	a.finality.Set(final.Number.Uint64())
	a.metrics.finalized.Set(float64(final.Number.Uint64()))
	return final, nil
}

// attestIfDue attests to the blocks that the three rules in the description of Attester select.
func (a *Attester) attestIfDue(ctx context.Context, final *gethtypes.Header) error {
	if err := a.account.Sender.Settle(ctx); err != nil {
		return fmt.Errorf("complete earlier transactions: %w", err)
	}
	if err := a.attestor.checkHistory(ctx, final.Number.Uint64()); err != nil {
		a.scheduled = nil // the cached block may be from a chain that the node no longer follows
		return err
	}
	block, err := a.scheduledBlock(ctx, final)
	if err != nil {
		return err
	}
	needed, err := a.attestor.isNeeded(ctx, a.seen, block)
	if err == nil && needed {
		err = a.attest(ctx, block)
	}
	if err != nil {
		return err
	}
	block, other, err := a.attestor.blockToJoin(ctx, a.seen, final.Number.Uint64(), func(other common.Address) bool {
		return a.cfg.Now().Sub(a.joined[other]) >= a.cfg.Every
	})
	if err != nil || block == nil {
		return err
	}
	if err := a.attest(ctx, block); err != nil {
		return err
	}
	a.joined[other] = a.cfg.Now()
	return nil
}

// scheduledBlock returns the rollup block to attest to: the last one whose timestamp is before the latest multiple of
// the attestation interval, or final if the node has finalized nothing for two intervals. These are rules 1 and 2 in
// the description of Attester.
func (a *Attester) scheduledBlock(ctx context.Context, final *gethtypes.Header) (*gethtypes.Header, error) {
	if a.finality.Idle() >= 2*a.cfg.Every {
		return final, nil
	}
	boundary := final.Time - final.Time%uint64(a.cfg.Every/time.Second)
	if a.scheduled == nil || boundary != a.boundary {
		block, err := a.attestor.lastBlockBefore(ctx, boundary, final)
		if err != nil {
			return nil, err
		}
		a.boundary, a.scheduled = boundary, block
	}
	return a.attestor.header(ctx, a.scheduled.Number.Uint64())
}

func (a *Attester) attest(ctx context.Context, block *gethtypes.Header) error {
	call, err := a.account.Simulate(ctx, a.attestor.encode(ctx, block))
	var receipt *gethtypes.Receipt
	if err == nil {
		call.GasLimit = withNewSlots(attestationSlots)(call.Gas)
		receipt, err = a.account.Send(ctx, call, nil)
	}
	switch {
	case revert.Is(err, "Settled"): // the other attesters have already made the root irreversible
		return nil
	case err != nil:
		return fmt.Errorf("attest to block %d: %w", block.Number, err)
	}
	a.metrics.attestations.Inc()
	a.metrics.attested.Set(float64(block.Number.Uint64()))
	a.cfg.Log.Info().Uint64("block", block.Number.Uint64()).Stringer("root", block.Root).
		Stringer("tx", receipt.TxHash).Msg("attested to a state root")
	return nil
}
