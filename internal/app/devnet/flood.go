package devnet

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/rollup"
)

// floodScenario compares a rollup that has a reservation with one that has none, while the network is overloaded.
var floodScenario = scenario{
	enabled: func(c *Config) bool { return c.Flood },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Load == 0, "flood: cannot be combined with --load")
		check(c.Operators >= floodSellers && c.Operators <= 8, "flood: requires 2 to 8 operators")
		check(c.Timeout > 2*floodInterval && c.Interval <= floodInterval,
			"flood: requires a view timeout above 500ms, and a minimum block interval of at most 250ms")
	},
	run:    (*session).compareUnderFlood,
	finite: true,
}

// The chain ids and namespaces of the flood scenario's rollups.
const (
	reservedChain = 4250
	freeChain     = 4251
)

const (
	// Blocks are small and slow, so that the flood exhausts the chain and not the machine's processor.
	floodBlockBytes = 64 << 10
	floodMaxPayload = 4 * floodBlockBytes // Leaders must be able to fill a quarter of the chain's limit.
	floodInterval   = 250 * time.Millisecond

	floodSellers     = 2
	floodKBPerSecond = 12
	floodPriceGwei   = 1000

	// The flood fills the queues, continues while the rollups' users send, and then while they wait for receipts.
	floodWarmUp  = 8 * time.Second
	floodSending = 15 * time.Second
	floodWaiting = 10 * time.Second
)

// limitForFlood lowers an operator's capacity, and lets it sell a part of that.
func limitForFlood(c *operator.Config) {
	c.Payload.MaxBytes, c.Payload.MaxTransaction = floodBlockBytes, floodBlockBytes
	c.Consensus.MinBlockInterval = floodInterval
	c.Reservations = operator.Reservations{KBPerSecond: 100, PricePerMBGwei: floodPriceGwei}
}

// compareUnderFlood prints how both rollups fare. It returns an error unless the reserved one had all of its data
// accepted and executed.
func (d *session) compareUnderFlood(ctx context.Context) error {
	team, err := d.newParticipant("the rollup team", d.path("rollup-reserved"), accountSpare+1)
	if err == nil {
		err = d.sendAs(ctx, team, nil, "vouchers", "deposit", "--amount", "1")
	}
	if err != nil {
		return err
	}
	rollups := []*floodedRollup{{kind: "reserved", chain: reservedChain}, {kind: "free", chain: freeChain}}
	rollups[0].reservation = reservation.Settings{
		Operators:         d.urls()[:floodSellers],
		KBPerSecond:       floodKBPerSecond,
		Term:              30 * time.Second, // The node has to renew it during the flood.
		Keystore:          team.keystore,
		PasswordFile:      team.password,
		MaxPricePerMBGwei: floodPriceGwei,
		LimitGwei:         100_000_000,
	}
	for _, r := range rollups {
		if err := d.startFloodedRollup(ctx, r); err != nil {
			return fmt.Errorf("start the %s rollup: %w", r.kind, err)
		}
		defer r.node.Close()
	}
	if err := d.awaitReservation(ctx, rollups[0]); err != nil {
		return err
	}
	if err := d.floodRollups(ctx, rollups); err != nil {
		return err
	}
	for _, r := range rollups {
		r.report(d.events)
	}
	if r := rollups[0]; r.failed > 0 || len(r.latencies) < floodTransactions {
		return errors.New("the flood held back the rollup with a reservation")
	}
	return nil
}

func (d *session) startFloodedRollup(ctx context.Context, r *floodedRollup) error {
	name := "rollup-" + r.kind
	if err := d.ensureRollup(ctx, r.chain, false); err != nil {
		return err
	}
	node, err := d.rollupProgram(name, r.chain, 0, func(c *rollup.Config) {
		c.Reservation, r.url = r.reservation, "http://"+c.Listen
		c.Operators = c.Operators[:floodSellers] // Both rollups use the same operators.
	})
	if err != nil {
		return err
	}
	d.running[name] = d.launch(ctx, d.group, node)
	r.node, err = d.rollupClient(ctx, name)
	return err
}

// awaitReservation waits until the rollup's node has bought its rate from all sellers.
func (d *session) awaitReservation(ctx context.Context, r *floodedRollup) error {
	if err := waitUntil(ctx, d.waitTimeout(), func() (bool, error) {
		values, err := r.metrics(ctx)
		return err == nil && values["espresso_reservation_active_operators"] == floodSellers, nil
	}); err != nil {
		return fmt.Errorf("the rollup node did not get its reservation: %w", err)
	}
	d.events.emit("reservation", map[string]any{"kb_per_second": floodKBPerSecond, "operators": floodSellers},
		"the node of one rollup has bought %d kB/s from each of %d operators", floodKBPerSecond, floodSellers)
	return nil
}

// floodRollups runs `espresso devnet flood`, and uses the rollups meanwhile.
func (d *session) floodRollups(ctx context.Context, rollups []*floodedRollup) error {
	group, ctx := errgroup.WithContext(ctx)
	var flood FloodResult
	group.Go(func() error {
		args := []string{"devnet", "flood", "--for", (floodWarmUp + floodSending + floodWaiting).String()}
		return d.runAs(ctx, &participant{name: "another tenant", busy: new(sync.Mutex)}, &flood, args,
			[]string{"--data-dir", d.dir})
	})
	for _, r := range rollups {
		group.Go(func() error {
			if err := clock.Sleep(ctx, floodWarmUp); err != nil {
				return err
			}
			return r.measure(ctx, d.Network)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	d.load.expect(flood.Transactions)
	d.events.emit("flood", map[string]any{"submitted": flood.Submitted, "accepted": flood.Accepted}, "%s", &flood)
	return nil
}
