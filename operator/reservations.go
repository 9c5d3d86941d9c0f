package operator

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/internal/apiview"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

// Reservations configures the rates that this operator sells or grants (docs/operators/reservations.md).
type Reservations struct {
	KBPerSecond    uint64             `yaml:"kb_per_second"`     // The most that is granted and sold in total.
	PricePerMBGwei uint64             `yaml:"price_per_mb_gwei"` // If it is 0, nothing is sold.
	Grants         []ReservationGrant `yaml:"grants,omitempty"`
	// NetworkMbit is the uplink speed that the other operators are assumed to have. 0 means 50 Mbit/s.
	NetworkMbit float64 `yaml:"network_mbit,omitempty"`
}

// ReservationGrant is a rate that an Ethereum account gets free of charge.
type ReservationGrant struct {
	Account     string `yaml:"account"`
	KBPerSecond uint64 `yaml:"kb_per_second"`
}

// validate adds the errors in the settings to errs, and returns the grants by account.
func (r *Reservations) validate(errs *configfile.Faults) map[types.Address]uint64 {
	errs.Check(r.KBPerSecond <= reserved.MaxKBPerSecond, "reservations.kb_per_second: must be at most %d",
		reserved.MaxKBPerSecond)
	errs.Check(r.PricePerMBGwei <= reserved.MaxPricePerMBGwei, "reservations.price_per_mb_gwei: must be at most %d",
		reserved.MaxPricePerMBGwei)
	errs.Check(r.KBPerSecond == 0 || r.PricePerMBGwei > 0 || len(r.Grants) > 0,
		"reservations: set price_per_mb_gwei or grants, or set kb_per_second to 0")
	errs.Check(r.NetworkMbit >= 0 && r.NetworkMbit <= 1e6, "reservations.network_mbit: must be from 0 to 1000000")
	errs.Check(len(r.Grants) <= reservations.MaxAccounts, "reservations.grants: must have at most %d entries",
		reservations.MaxAccounts)
	grants, left := map[types.Address]uint64{}, r.KBPerSecond
	for i, g := range r.Grants {
		var account types.Address
		err := account.UnmarshalText([]byte(g.Account))
		errs.Check(err == nil && grants[account] == 0,
			"reservations.grants: entry %d needs an account of 0x and 40 hex digits that no other entry has", i+1)
		errs.Check(g.KBPerSecond > 0 && g.KBPerSecond <= left, "reservations.grants: entry %d needs a positive "+
			"kb_per_second, and the sum of all entries must not exceed reservations.kb_per_second", i+1)
		grants[account], left = g.KBPerSecond, left-min(left, g.KBPerSecond)
	}
	return grants
}

// openReservations opens the reservations if the operator offers any, or has offered some that may still be running.
func (n *Node) openReservations() (err error) {
	settings, file := &n.cfg.Reservations, filepath.Join(n.cfg.DataDir, "reservations.json")
	if _, err := os.Stat(file); settings.KBPerSecond == 0 && errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var errs configfile.Faults
	planned := lru.NewCache[types.Epoch, *committee.Committee](apiview.TableLookahead)
	cfg := reservations.Config{
		File:           file,
		Seller:         reserved.Seller{Domain: n.deps.Start.Domain, Operator: n.self},
		Limit:          settings.KBPerSecond,
		PricePerMBGwei: settings.PricePerMBGwei,
		Grants:         settings.validate(&errs),
		Deliverable:    func() uint64 { return n.deliverableRate(capacity.HomeLink(n.cfg.P2P.UplinkMbit)) },
		Sellable:       func(renewal bool) uint64 { return n.sellableRate(planned, renewal) },
		Now:            n.deps.Now,
	}
	errs.Check(settings.PricePerMBGwei == 0 || n.deps.Vouchers != nil, "reservations.price_per_mb_gwei: the "+
		"deployment file has no vouchers contract, so buyers could not pay you; set it to 0, and use grants")
	if err := errors.Join(errs.Err(), n.openVouchers()); err != nil {
		return err
	}
	if n.vouchers != nil {
		cfg.Payee = n.vouchers
	}
	if n.reservations, err = reservations.Open(cfg); err != nil {
		return err
	}
	n.registry.MustRegister(n.reservations.Metrics()...)
	return nil
}

// deliverableRate returns the rate in kB/s that this operator can deliver now.
func (n *Node) deliverableRate(own capacity.Meter) uint64 {
	if table, known := n.tables.Table(n.progress.Epoch()); known {
		return n.rateIn(table, own)
	}
	return 0
}

func (n *Node) rateIn(table *committee.Committee, own capacity.Meter) uint64 {
	if !capacity.MaySell(table, n.self) {
		return 0
	}
	link := capacity.HomeLink(n.cfg.Reservations.NetworkMbit)
	if table.Hubs() == nil { // Otherwise the rate must not depend on this node's role, which changes with every epoch.
		link = capacity.Slower(own, link)
	}
	return uint64(n.reservable(table, link) / 1000)
}

// reservable returns the bytes per second that each seller may promise, if batches travel over the given links.
func (n *Node) reservable(table *committee.Committee, link capacity.Meter) int {
	return capacity.In(link, table).Reservable(min(n.cfg.Payload.MaxBytes, int(n.deps.Start.Params.MaxPayload)))
}

// renewalIndexAge is how far the index may be behind when a reservation is renewed. Buyers have the same limit.
const renewalIndexAge = 30 * time.Second

// isCurrentForSale reports whether this node has caught up far enough to sell a rate. A flood on slow links delays the
// index, but not reserved transactions, so it must not prevent a renewal.
func (n *Node) isCurrentForSale(renewal bool) bool {
	indexed := n.progress.IndexedHeight()
	if current := n.isCurrent(indexed); current || !renewal {
		return current
	}
	b, err := n.disk.BlockAt(indexed)
	return err == nil && n.deps.Now().Sub(indexer.ProposedAt(b)) < renewalIndexAge && n.isRecent(n.disk.Tip().Height)
}

// sellableRate returns the rate in kB/s that this operator can deliver in all epochs whose stake table is known. The
// estimate of the uplink varies with the load, so it only limits new sales. A flood could otherwise prevent renewals.
func (n *Node) sellableRate(planned *lru.Cache[types.Epoch, *committee.Committee], renewal bool) uint64 {
	if n.mustObserve() || !n.isCurrentForSale(renewal) {
		return 0
	}
	epoch, uplink := n.progress.Epoch(), capacity.Meter(n.network)
	current, known := n.tables.Table(epoch)
	if known && current.Protocol() < types.ProtocolKeptTable {
		return 0 // The model of the capacity assumes that batches travel in two hops.
	}
	if renewal {
		uplink = capacity.HomeLink(n.cfg.P2P.UplinkMbit)
	}
	rate := n.deliverableRate(uplink)
	for e := epoch + 1; e <= epoch+apiview.TableLookahead; e++ {
		table, cached := planned.Get(e)
		if !cached {
			var err error
			if table, err = n.epochs.PlannedCommittee(e); err != nil {
				continue // That table is not fixed yet.
			}
			table = withHubsLike(table, current)
			planned.Add(e, table)
		}
		rate = min(rate, n.rateIn(table, uplink))
	}
	return rate
}
