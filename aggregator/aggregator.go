package aggregator

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
	"github.com/espresso-avs/espresso/internal/failover"
)

// checkpointJobs is the replacement key (poster.Job.Lane) that lets a newer checkpoint take the nonce of a pending one.
const checkpointJobs = "checkpoint"

// Settings are the configuration values of an Aggregator.
type Settings struct {
	Policy  Policy
	Peers   []common.Address // Accounts of the other aggregators, which take turns with this one.
	Poll    time.Duration    // Interval at which operators and L1 are polled.
	Timeout time.Duration    // Timeout of one request to an operator or to L1.
	State   string           // Path of the state file.
	Fund    Fund             // The contract that reimburses checkpoints, if any.
}

// Poster is the part of the transaction manager that the aggregator needs. *poster.Poster implements it.
type Poster interface {
	Address() common.Address
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
	Changed() <-chan struct{}
	Run(ctx context.Context) error
}

// Deps are the components that an aggregator depends on.
type Deps struct {
	Domain  types.Domain
	Genesis func(types.Epoch) (*committee.Committee, error) // Returns the stake tables of epochs 0 and 1.
	// Tables provide the stake tables of epochs after 1, which are verified before use.
	Tables      []operatorapi.TableSource
	Sources     []Source // Operators that provide checkpoints. One is enough.
	L1          L1
	LightClient common.Address
	// Remote means that L1 and Poster serve a second chain, and that LightClient is a RemoteLightClient on it.
	Remote  bool
	Poster  Poster
	Log     zerolog.Logger
	Metrics *Metrics // Optional.
	// TableCheck compares stake tables with EigenLayer before they are posted. It is optional, and Run runs it.
	TableCheck *tablecheck.Checker
}

// Stats is a snapshot of the aggregator's progress. It is served at /stats and shown in the devnet's summary.
type Stats struct {
	Best types.Height `json:"best"` // Highest block with a verified finality proof.
	// RootOf is the epoch whose root block, which fixes a future stake table, the light client expects next.
	RootOf    types.Epoch  `json:"root_of"`
	OnChain   types.Height `json:"on_chain"`   // Highest block that the light client has finalized.
	InFlight  types.Height `json:"in_flight"`  // Highest block in a pending transaction, or 0.
	Accepted  int          `json:"accepted"`   // Checkpoints confirmed since the process started.
	Failed    int          `json:"failed"`     // Checkpoints that reverted, in simulation or on chain.
	LastTx    common.Hash  `json:"last_tx"`    // Transaction of the last confirmed checkpoint.
	LastBlock uint64       `json:"last_block"` // L1 block of that transaction.
	LastGas   uint64       `json:"last_gas"`
	LastCost  *big.Int     `json:"last_cost_wei"`
	Error     string       `json:"error,omitempty"` // Why checkpoints cannot be posted at the moment.
}

// Aggregator posts checkpoints, which prove that a sequencer block is final, to the light client contract on L1.
type Aggregator struct {
	set         Settings
	d           Deps
	lightClient *bindings.LightClientCaller
	tables      *operatorapi.Tables
	state       *state
	sources     *failover.Group[Source]
	progress    *progress
	warning     rate.Sometimes // Limits the warnings about failed steps.

	best      *types.Checkpoint
	bestSince time.Time // The L1 time at which best was received.
	// roots holds the verified proofs of epoch roots (blocks that fix a future stake table) that were not on L1 at the
	// last poll.
	roots   map[types.Epoch]*Proof
	round   round
	peerTxs map[common.Address]pendingTx
	seen    *l1State // The result of the last L1 poll.
	blocks  ethrpc.Blocks

	onChain   *types.Words  // The header of the light client's latest block, once it has been fetched.
	lag       time.Duration // The result of lagIfBehind in the current step.
	oldBlocks oldBlockDelay // How long checkpoints of old blocks must wait.
	search    types.Height  // The height at which searchRootProof continues.
	lastLarge *largePost    // The last checkpoint whose parts were all recorded.
	conflict  error         // The first ErrConflict. It is reported until a restart, because it proves a fork.

	mu    sync.Mutex // Guards stats.
	stats Stats
}

// New returns an Aggregator and loads its state file. It makes no network requests.
func New(set Settings, d Deps) (*Aggregator, error) {
	if len(d.Sources) == 0 || d.Genesis == nil || d.Poster == nil || d.L1 == nil {
		return nil, errors.New("an aggregator requires operators, a stake table, an Ethereum client and a " +
			"transaction manager")
	}
	light, err := bindings.NewLightClientCaller(d.LightClient, d.L1)
	if err != nil {
		return nil, fmt.Errorf("bind light client: %w", err)
	}
	s, err := loadState(set.State)
	if err != nil {
		return nil, err
	}
	a := &Aggregator{set: set, d: d, lightClient: light, state: s, roots: map[types.Epoch]*Proof{},
		peerTxs: map[common.Address]pendingTx{}, progress: newProgress(time.Now, set.Poll),
		warning: rate.Sometimes{Interval: time.Minute}}
	// A proof of extension takes two requests.
	a.sources = failover.Of(failover.Options{Timeout: 2 * set.Timeout, Skip: failover.DefaultSkip}, d.Sources,
		Source.String)
	a.tables = operatorapi.NewTables(d.Genesis, a.tableCommitment, d.Tables...)
	return a, nil
}

// Run runs the aggregator and its transaction manager until the context ends.
func (a *Aggregator) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return a.d.Poster.Run(ctx) })
	group.Go(func() error { return a.loop(ctx) })
	group.Go(func() error {
		a.d.TableCheck.Run(ctx)
		return nil
	})
	return group.Wait()
}

func (a *Aggregator) loop(ctx context.Context) error {
	tick := time.NewTicker(a.set.Poll)
	defer tick.Stop()
	for {
		changed := a.d.Poster.Changed()
		if err := a.Step(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-changed:
		}
	}
}

// Step polls L1 and the operators once, and posts a checkpoint if one is due. It only returns an error if the state
// file or the transaction journal fails. Other errors are logged and reported in Stats.
func (a *Aggregator) Step(ctx context.Context) error {
	if err := a.settlePosts(ctx); err != nil {
		return err
	}
	l1, err := a.readL1(ctx)
	errs := []error{err, a.pollOperators(ctx, l1)}
	if l1 != nil {
		errs = append(errs, a.postIfDue(ctx, l1))
	}
	failure := errors.Join(errs...)
	a.recordConflict(failure, l1)
	again, stalled := a.updateStats(failure, l1)
	failure = errors.Join(failure, stalled)
	if errors.Is(failure, ErrDisk) || errors.Is(failure, poster.ErrJournal) {
		return failure
	}
	if failure != nil && ctx.Err() == nil {
		a.logFailure(failure, again)
	}
	return nil
}

// logFailure logs why a step has failed. A single failure is normal, for example while the operators start, so only
// repeated ones cause a warning, and at most one per minute.
func (a *Aggregator) logFailure(failure error, again bool) {
	const message = "cannot post checkpoints at the moment"
	if !again {
		a.d.Log.Info().Err(failure).Msg(message)
		return
	}
	a.warning.Do(func() { a.d.Log.Warn().Err(failure).Msg(message) })
}

// ErrDisk means that the state file cannot be written. The aggregator must stop, because it cannot track what it has
// sent.
var ErrDisk = errors.New("aggregator state")

// updateStats records the result of a step, and reports whether the previous step failed and why the
// aggregator makes no progress.
func (a *Aggregator) updateStats(failure error, l1 *l1State) (again bool, stalled error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	again = a.stats.Error != ""
	a.stats.Error = ""
	if !errors.Is(failure, ErrConflict) {
		failure = errors.Join(a.conflict, failure)
	}
	if !errors.Is(failure, tablecheck.ErrFalse) {
		failure = errors.Join(a.d.TableCheck.Health(), failure)
	}
	if a.best != nil {
		a.stats.Best = a.best.Parent.Height
	}
	if l1 != nil {
		a.stats.OnChain, a.stats.RootOf = l1.height, l1.nextRootEpoch
	}
	a.stats.InFlight = a.inFlightHeight()
	stalled = a.progress.endStep(a.stats)
	if failure = errors.Join(failure, stalled); failure != nil {
		a.stats.Error = failure.Error()
	}
	a.d.Metrics.heights(a.stats)
	a.d.Metrics.observeConflict(a.conflict != nil)
	return again, stalled
}

// Stats returns a snapshot of the aggregator's progress. Its Error includes any problem with the account that pays for
// the transactions.
func (a *Aggregator) Stats() Stats {
	a.mu.Lock()
	defer a.mu.Unlock()
	stats := a.stats
	if err := posting.AccountHealth(a.d.Poster); err != nil {
		stats.Error = strings.TrimSpace(err.Error() + "\n" + stats.Error)
	}
	return stats
}
