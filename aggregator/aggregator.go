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

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// checkpointJobs lets a newer checkpoint take the nonce of one that waits.
const checkpointJobs = "checkpoint"

// Settings are the values that New needs of a configuration.
type Settings struct {
	Policy  Policy
	Peers   []common.Address // accounts of other aggregators that run side by side
	Poll    time.Duration    // how often operators and L1 are asked
	Timeout time.Duration    // of one question to an operator
	State   string           // file
}

// Poster is the part of a poster that the aggregator needs.
type Poster interface {
	Address() common.Address
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
	Changed() <-chan struct{}
	Run(ctx context.Context) error
}

// Deps are the parts that an aggregator is wired to.
type Deps struct {
	Domain      types.Domain
	Genesis     func(types.Epoch) (*committee.Committee, error) // the tables of epochs 0 and 1
	Tables      []operatorapi.TableSource                       // show later ones; L1 or a certified root confirms them
	Sources     []Source                                        // any one suffices
	L1          L1
	LightClient common.Address
	Poster      Poster
	Log         zerolog.Logger
	Metrics     *Metrics // may be nil
}

// Stats is a snapshot for people and the devnet's summary.
type Stats struct {
	Best      types.Height `json:"best"`       // newest provable block seen
	RootOf    types.Epoch  `json:"root_of"`    // epoch whose root L1 waits for
	OnChain   types.Height `json:"on_chain"`   // what L1 calls final
	InFlight  types.Height `json:"in_flight"`  // sent, not settled; 0: none
	Accepted  int          `json:"accepted"`   // checkpoints confirmed since the start
	Failed    int          `json:"failed"`     // refused or reverted since the start
	LastTx    common.Hash  `json:"last_tx"`    // of the last confirmed one
	LastBlock uint64       `json:"last_block"` // L1 block of it
	LastGas   uint64       `json:"last_gas"`
	LastCost  *big.Int     `json:"last_cost_wei"`
	Error     string       `json:"error,omitempty"` // what holds it up now
}

// Aggregator posts checkpoints.
type Aggregator struct {
	set         Settings
	d           Deps
	lightClient *bindings.LightClientCaller
	tables      *operatorapi.Tables
	state       *state

	best    *types.Checkpoint
	roots   map[types.Epoch]*Proof // verified, not on L1 when last looked
	round   round
	peerTxs map[common.Address]pendingTx
	seen    *l1State // what L1 showed last
	blocks  ethrpc.Blocks

	mu    sync.Mutex // guards stats
	stats Stats
}

// New reads the state file. It asks nobody anything.
func New(set Settings, d Deps) (*Aggregator, error) {
	if len(d.Sources) == 0 || d.Genesis == nil || d.Poster == nil || d.L1 == nil {
		return nil, errors.New("an aggregator needs operators to ask, a stake table, Ethereum and a poster")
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
		peerTxs: map[common.Address]pendingTx{}}
	a.tables = operatorapi.NewTables(d.Genesis, a.tableCommitment, d.Tables...)
	return a, nil
}

// Run works until the context ends, and runs the poster beside it.
func (a *Aggregator) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return a.d.Poster.Run(ctx) })
	group.Go(func() error { return a.loop(ctx) })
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

// Step looks at L1 and at the operators once and posts what is due. Faults of others are logged and shown in Stats; an
// error is a broken disk.
func (a *Aggregator) Step(ctx context.Context) error {
	if err := a.settlePosts(ctx); err != nil {
		return err
	}
	l1, err := a.readL1(ctx)
	faults := []error{err, a.askOperators(ctx, l1)}
	if l1 != nil {
		faults = append(faults, a.postIfDue(ctx, l1))
	}
	fault := errors.Join(faults...)
	again := a.reportFault(fault, l1)
	if errors.Is(fault, ErrDisk) || errors.Is(fault, poster.ErrJournal) {
		return fault
	}
	if fault != nil && ctx.Err() == nil {
		level := zerolog.InfoLevel // a moment's fault is no news: operators that start, an RPC that is asked again
		if again {
			level = zerolog.WarnLevel
		}
		a.d.Log.WithLevel(level).Err(fault).Msg("checkpoints are held up")
	}
	return nil
}

// ErrDisk marks faults of the own disk, after which nothing is known of what was sent: stop and look.
var ErrDisk = errors.New("aggregator state")

// reportFault says whether there was a fault the last time, too.
func (a *Aggregator) reportFault(fault error, l1 *l1State) (again bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	again = a.stats.Error != ""
	a.stats.Error = ""
	if fault != nil {
		a.stats.Error = fault.Error()
	}
	if a.best != nil {
		a.stats.Best = a.best.Parent.Height
	}
	if l1 != nil {
		a.stats.OnChain, a.stats.RootOf = l1.height, l1.nextRootEpoch
	}
	a.stats.InFlight = a.inFlightHeight()
	a.d.Metrics.heights(a.stats)
	return again
}

// Stats returns a snapshot. Its Error includes any problem with the account that pays.
func (a *Aggregator) Stats() Stats {
	a.mu.Lock()
	defer a.mu.Unlock()
	stats := a.stats
	if err := posting.AccountHealth(a.d.Poster); err != nil {
		stats.Error = strings.TrimSpace(err.Error() + "\n" + stats.Error)
	}
	return stats
}
