// Package tablecheck compares certified stake tables with the stake on EigenLayer. A quorum can certify any table, and
// the light client cannot detect that, so the aggregator and the slasher do (docs/services/checkpoints.md).
//
// A table is only false if a quorum of the Ethereum endpoints has returned a different one for every L1 block at which
// honest operators could have read it. If that cannot be established, the table is unchecked.
package tablecheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// Result is the outcome of a comparison.
type Result string

// The possible results. Only Unchecked can still change.
const (
	True      Result = "true"
	False     Result = "false"
	Unchecked Result = "unchecked"
)

// ErrFalse means that a quorum has certified a stake table that EigenLayer did not have.
var ErrFalse = errors.New("false stake table")

// Table is a stake table that a quorum has certified.
type Table struct {
	Epoch      types.Epoch `json:"epoch"`
	Commitment types.Hash  `json:"commitment"` // Zero keeps the previous table, and is always true.
	L1Block    uint64      `json:"l1_block"`
	// Exact means that honest operators only certify the table of L1Block. Otherwise, it may also be from a later
	// block, as in a fallback era (Rule R13) or a resume. That is harmless, because the table then expires earlier.
	Exact bool `json:"exact"`
	// Fallback means that an epoch root of a fallback era names the table, so a resume has not renewed it.
	Fallback bool `json:"fallback,omitempty"`
}

// OfRoot returns the table that a final block names. Its commitment is zero unless the block is an epoch root.
func OfRoot(root *types.Words) Table {
	return Table{
		Epoch:      root.Slot.Epoch + 2,
		Commitment: root.Header.NextTable,
		L1Block:    root.Header.L1.Number,
		Exact:      root.Slot.Era.Steady(),
		Fallback:   !root.Slot.Era.Steady(),
	}
}

// OfResume returns the two tables of a resume statement, which only has the L1 block of the older one.
func OfResume(r types.Resume) []Table {
	return []Table{
		{Epoch: r.Epoch, Commitment: r.Table, L1Block: r.L1.Number},
		{Epoch: r.Epoch + 1, Commitment: r.NextTable, L1Block: r.L1.Number},
	}
}

func (t Table) falseError() error {
	return fmt.Errorf("%w: the certified table %s of epoch %d differs from EigenLayer's at L1 block %d; notify the "+
		"AVS admin, and see EspressoFalseStakeTable in docs/running/troubleshooting.md",
		ErrFalse, t.Commitment, t.Epoch, t.L1Block)
}

// Config holds the settings and dependencies of a Checker.
type Config struct {
	Chain      *chain.Chain
	Deployment *deploy.Deployment
	Start      *registry.Start
	Nodes      []*operatorapi.Node // They provide the epoch roots that have not been posted.
	// LightClient is the contract whose tables are compared. Zero selects the network's current one on Ethereum.
	LightClient common.Address
	SecondChain bind.ContractCaller // The chain of LightClient, or nil for Ethereum.
	File        string              // Stores the results, because the L1 state behind them is soon pruned.
	Interval    time.Duration       // The time between two polls of Run.
	MaxWait     time.Duration       // How long Check and Reject wait for a comparison.
	Now         func() time.Time
	Log         zerolog.Logger
}

// Checker compares stake tables with EigenLayer, and stores the results. It is safe for concurrent use, except that
// only one goroutine may call Run or Poll.
type Checker struct {
	nodes   *failover.Group[*operatorapi.Node]
	cfg     Config
	genesis types.Hash // The commitment to the first stake table.
	reader  *registry.Reader
	reading chan struct{} // A lock for reader. Unlike the reader's own, waiting for it can be canceled.
	follow  position
	failing atomic.Bool // Whether the last poll failed, so that a new table may have been missed.

	mu      sync.Mutex // Guards records and their fields.
	records []*record  // In the order in which the tables were first seen.
}

// New returns a Checker and loads its file. It makes no network requests.
func New(cfg Config) (*Checker, error) {
	first, err := cfg.Start.Committee(0)
	if err != nil {
		return nil, err
	}
	records, err := load(cfg.File)
	if err != nil {
		return nil, err
	}
	for _, r := range records {
		r.comparison = comparison{seenAt: cfg.Now(), next: r.L1Block}
	}
	return &Checker{
		cfg:     cfg,
		genesis: first.Commitment(),
		reader:  registry.NewReader(cfg.Chain, cfg.Deployment),
		reading: make(chan struct{}, 1),
		records: records,
		nodes:   failover.Of(failover.Options{Timeout: attemptTimeout, Skip: failover.DefaultSkip}, cfg.Nodes, nil),
	}, nil
}

// Check returns the result for a table whose certificate the caller has verified. The first call for a table waits for
// the comparison, for at most Config.MaxWait. Later calls return immediately, and Run continues the comparison.
func (c *Checker) Check(ctx context.Context, t Table) Result {
	if t.Commitment.IsZero() {
		return True
	}
	r := c.add(t, 0)
	c.mu.Lock()
	first := !r.awaited
	r.awaited = true
	c.mu.Unlock()
	if first {
		c.attempt(ctx, r, c.cfg.MaxWait)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return r.Result
}

// Reject returns an error that wraps ErrFalse if Check finds one of the tables to be false. A nil Checker rejects none.
func (c *Checker) Reject(ctx context.Context, tables ...Table) error {
	for _, t := range tables {
		if c != nil && c.Check(ctx, t) == False {
			return t.falseError()
		}
	}
	return nil
}

// Health returns an error that wraps ErrFalse if a false table has been found. A nil Checker is healthy.
func (c *Checker) Health() error {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.records, isFalse); i >= 0 {
		return c.records[i].falseError()
	}
	return nil
}

// attempt continues the comparison of an unchecked table, and stores and logs its result.
func (c *Checker) attempt(ctx context.Context, r *record, timeout time.Duration) {
	c.mu.Lock()
	result, work := c.inferResult(r), r.comparison
	c.mu.Unlock()
	var err error
	if result == Unchecked {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		result, err = c.compare(limited, r.Table, &work)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.Result != Unchecked {
		return
	}
	log := c.cfg.Log.With().Uint64("epoch", uint64(r.Epoch)).Uint64("l1_block", r.L1Block).Logger()
	advanced := work.next > r.next
	switch r.Result, r.comparison = result, work; result {
	case Unchecked:
		first, now := r.retryAt.IsZero(), c.cfg.Now()
		if r.retryAt = now; !advanced {
			r.retryAt = now.Add(now.Sub(r.seenAt) / 4) // Back off, because pruned state does not return.
		}
		if !first || ctx.Err() != nil {
			return
		}
		log.Warn().Err(err).Msg("stake table is unchecked, because it could not be compared with EigenLayer")
	case False:
		log.Error().Err(r.falseError()).Msg("a quorum has certified a false stake table")
	case True:
		log.Info().Msg("stake table matches EigenLayer")
	}
	if err := save(c.cfg.File, c.retained()); err != nil {
		log.Error().Err(err).Msg("failed to save the result of a stake table check; a restart would lose it")
	}
}
