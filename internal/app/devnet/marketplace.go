package devnet

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/clock"
)

// marketplaceScenario sells sequencing rights.
var marketplaceScenario = scenario{
	enabled: func(c *Config) bool { return c.Market },
	extend:  (*session).startMarketplace,
}

// The amounts of the marketplace scenario, in ETH. Prices are for one period.
const (
	reservePrice = "0.005"
	singleBid    = "0.01" // for one lot
	buyerBudget  = "0.05" // for the bundle of both lots
	cheaterBid   = "0.2"  // for one lot, and more than the buyer pays for both
	groupBond    = "1"
	buyerBond    = "4" // stays above groupBond after one contradiction
	honestCover  = "0.001"
)

const (
	// marketPoll is the interval between two checks of a condition.
	marketPoll = 250 * time.Millisecond
	// marketRetry is the interval between two attempts of a step.
	marketRetry = 2 * time.Second
	// marketPeriods is the number of periods for which a step is retried, in case that a busy machine misses rounds.
	marketPeriods = 8
)

// marketScenario shows the marketplace for sequencing rights (docs/start/devnet-market.md). Participants only act
// through the commands and services of this binary. The scenario funds their accounts, starts their commands and checks
// the results.
type marketScenario struct {
	*Network
	contract *marketplace.Contract
	group    uint32

	sellers      [2]*participant // of the partner rollups, and of the third rollup
	buyer        *participant    // runs a preconfer that bids for both lots
	rivals       [2]*participant // each bids for one seller's lot
	cheater      *participant    // buys the partner rollups for one period, and breaks its promises
	proposer     *participant    // is the agent of an Ethereum validator, and runs a preconfer without bids
	alice, bob   *participant    // swap ETH between the partner rollups
	carol, dave  *participant    // receive the cheater's promises
	participants []*participant  // all of the above

	validator   *participant // owns the EigenPod of the validator; nil if no proposer can take a round
	proposerURL string
	walletURLs  [len(soldChains)]string
	finals      [len(soldChains)]*ethclient.Client // only return final blocks
	wallets     [len(soldChains)]*ethclient.Client // also return preconfirmed receipts
}

// startMarketplace runs the marketplace's scenario in the background. It returns a channel that fires once the scenario
// has finished and end has fired.
func (d *session) startMarketplace(ctx context.Context, end <-chan time.Time) <-chan time.Time {
	later := make(chan time.Time, 1)
	d.selling.Store(true)
	d.group.Go(func() error {
		if err := d.runMarketplace(ctx, d.group); err != nil {
			return err
		}
		d.selling.Store(false)
		select {
		case at := <-end:
			later <- at
		case <-ctx.Done():
		}
		return nil
	})
	return later
}

// runMarketplace sells the rights of three rollups, uses them, disputes promises, and prints all balances. The rollups'
// nodes and the preconfers keep running afterwards.
func (d *Network) runMarketplace(ctx context.Context, services *errgroup.Group) (err error) {
	m := &marketScenario{Network: d}
	if m.contract, err = marketplace.Open(ctx, d.l1.Client(), d.l1.ChainID(), d.deployment.Marketplace); err != nil {
		return err
	}
	if reason, err := m.obstacle(ctx); err != nil || reason != "" {
		m.skip("the sale of sequencing rights", reason)
		return err
	}
	defer m.closeClients()
	if err := m.prepare(ctx, services); err != nil {
		return fmt.Errorf("prepare the marketplace: %w", err)
	}
	// The cheater buys the first period, so that its disputes can run while the buyer serves the following ones.
	first, err := m.bid(ctx, m.cheater, m.sellers[0], cheaterBid)
	if err != nil {
		return err
	}
	if err := concurrently(ctx,
		func(ctx context.Context) error { return m.showBrokenPromises(ctx, first) },
		func(ctx context.Context) error {
			if err := m.showAuction(ctx, first+1); err != nil {
				return err
			}
			return concurrently(ctx, m.showProposer, m.showSwaps)
		}); err != nil {
		return err
	}
	return m.showBalances(ctx)
}

// obstacle returns the reason why rounds cannot work on this devnet, or "".
func (m *marketScenario) obstacle(ctx context.Context) (string, error) {
	now, err := m.l1Time(ctx)
	switch {
	case err != nil:
		return "", err
	case m.cfg.BlockTime < time.Second:
		return "an --l1-block-time below 1s makes Ethereum's clock run ahead of the sequencer's", nil
	case m.contract.RoundAt(now) > m.currentRound()+uint64(m.contract.Lead):
		return "Ethereum's clock is ahead of the sequencer's; use a new --data-dir", nil
	case m.cfg.Churn || m.cfg.KillEvery > 0 || m.cfg.Kill == killCocoa || m.cfg.Kill == killCommittee:
		return "it needs operators that keep running", nil
	case m.cfg.Bribed:
		return "bribed leaders do not include preconfirmations in time", nil
	}
	return "", nil
}

// skip prints why a part of the scenario does not run, unless reason is empty.
func (m *marketScenario) skip(part, reason string) {
	if reason != "" {
		m.events.emit("skipped", map[string]any{"part": part, "reason": reason}, "skipping %s: %s", part, reason)
	}
}

func concurrently(ctx context.Context, steps ...func(context.Context) error) error {
	return forEach(ctx, steps, func(ctx context.Context, step func(context.Context) error) error { return step(ctx) })
}

// forEach calls step for all items concurrently.
func forEach[T any](ctx context.Context, items []T, step func(context.Context, T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, item := range items {
		group.Go(func() error { return step(ctx, item) })
	}
	return group.Wait()
}

// errNotYet means that a condition does not hold yet.
var errNotYet = errors.New("it has not happened yet")

// await polls until holds returns true. It also polls again after an error, because requests fail on a busy machine.
func (m *marketScenario) await(ctx context.Context, what string, holds func(context.Context) (bool, error)) error {
	return m.repeat(ctx, "wait for "+what, marketPoll, func(ctx context.Context) error {
		if ok, err := holds(ctx); ok || err != nil {
			return err
		}
		return errNotYet
	})
}

// retry repeats a step until it succeeds, and prints each new error.
func (m *marketScenario) retry(ctx context.Context, what string, step func(context.Context) error) error {
	printed := ""
	return m.repeat(ctx, what, marketRetry, func(ctx context.Context) error {
		err := step(ctx)
		if err != nil && ctx.Err() == nil && err.Error() != printed {
			printed = err.Error()
			m.events.emit("retry", map[string]any{"step": what, "error": printed}, "failed to %s; retrying: %s", what,
				printed)
		}
		return err
	})
}

// repeat calls step until it succeeds. After marketPeriods periods and the dispute time, it returns the last error.
func (m *marketScenario) repeat(ctx context.Context, what string, interval time.Duration,
	step func(context.Context) error) error {
	c := m.contract
	limit := time.Duration(uint64(marketPeriods*c.Period+c.Lead)*uint64(c.Round)+c.Dispute) * time.Second
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		err := step(limited)
		if err == nil {
			return nil
		}
		if clock.Sleep(limited, interval) == nil {
			continue
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return fmt.Errorf("%s: timed out after %s: %w", what, limit, err)
	}
}

// act runs `espresso marketplace ARGS` for a participant until it succeeds.
func (m *marketScenario) act(ctx context.Context, p *participant, args ...string) (result marketResult, err error) {
	err = m.retry(ctx, "run marketplace "+args[0], func(ctx context.Context) (err error) {
		result, err = m.actOnce(ctx, p, args...)
		return err
	})
	return result, err
}

func (m *marketScenario) actOnce(ctx context.Context, p *participant, args ...string) (result marketResult, err error) {
	err = m.sendAs(ctx, p, &result, append([]string{"marketplace"}, args...)...)
	return result, err
}

// marketResult is a part of the JSON output of a marketplace command.
type marketResult struct {
	Summary string `json:"summary"`
	Group   uint32 `json:"group"`
	Period  uint32 `json:"period"`
	Round   uint64 `json:"round"`
}

// l1Time returns the timestamp of Ethereum's latest block, which is the contract's clock.
func (m *marketScenario) l1Time(ctx context.Context) (uint64, error) {
	head, err := m.l1.Client().HeaderByNumber(ctx, nil)
	if err != nil {
		return 0, fmt.Errorf("read Ethereum's latest block: %w", err)
	}
	return head.Time, nil
}

// awaitL1Time waits until Ethereum has a block with this timestamp or a later one.
func (m *marketScenario) awaitL1Time(ctx context.Context, what string, timestamp uint64) error {
	return m.await(ctx, what, func(ctx context.Context) (bool, error) {
		now, err := m.l1Time(ctx)
		return now >= timestamp, err
	})
}

// currentRound returns the round according to this machine's clock, which the sequencer's timestamps follow.
func (m *marketScenario) currentRound() uint64 { return m.contract.RoundAt(uint64(time.Now().Unix())) }

// inETH formats an amount of wei.
func inETH(wei *big.Int) string {
	if wei.Sign() < 0 {
		return "-" + inETH(new(big.Int).Neg(wei))
	}
	return enroll.FormatUnits(wei, 18)
}

// milliETH returns thousandths of an ETH in wei.
func milliETH(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e15)) }
