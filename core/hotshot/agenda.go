package hotshot

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Plan holds the parameters of an epoch, as far as certified headers have fixed them. They come from the block that
// fixed its stake table two epochs earlier (the epoch root), that block's child, and the headers that carry the VDF
// output and the coin.
type Plan struct {
	Epoch    types.Epoch
	Table    types.Hash  // commitment to the stake table
	L1       types.L1Ref // L1 block at which the stake table was read
	CoinSeed types.Hash  // selects the winner of a fallback era if the epoch has no common coin
	// Coin is the hash of the secret sharing (dealing) behind the epoch's common coin. It is zero if no header of the
	// previous epoch names one.
	Coin types.Hash
	// BeaconInput is the input of the VDF. It is zero until the block after the epoch root, which fixes the stake
	// table, exists, and always in epochs 0 and 1. Starting with protocol 6, an older input without an output
	// replaces it.
	BeaconInput  types.Hash
	BeaconOutput types.Hash // BeaconOutput is the output of the VDF. It is zero until a header carries it.
	Protocol     types.Protocol
	// HubsFrom is the committee size at which hubs start, or zero if the network has not selected hubs.
	HubsFrom uint16
	// Dialable lists the operators from which the hubs are drawn. It is empty if the epoch has no hubs.
	Dialable types.OperatorSet
}

// Agenda is the epoch schedule: the parameters that the chain up to some block has fixed for that block's epoch and the
// next two. Every block has its own Agenda.
type Agenda struct {
	Leaders *committee.Leaders // suspended leaders, or nil if the epoch's protocol has no suspensions
	Seed    types.Hash         // seed for leader election in the current epoch
	Now     Plan               // the block's epoch
	Next    Plan               // the following epoch
	After   Plan               // the epoch after Next, whose stake table is unknown until late in the current epoch
	Offer   CoinOffer          // the dealing that all nodes fetch for Next, if the current epoch has hubs
	// Offline is committee.Terms.Offline of the current epoch.
	Offline types.OperatorSet
	// Missed lists the current epoch's dialable members that did not sign the certificate of its root. It is empty
	// before the root's child.
	Missed types.OperatorSet
}

// GenesisAgenda returns the schedule at block 0. The genesis table and seed apply to epochs 0 and 1.
func GenesisAgenda(genesis *types.Block) Agenda { return FirstAgenda(genesis, types.ProtocolBase) }

// FirstAgenda is like GenesisAgenda for a network that starts with protocol p.
func FirstAgenda(genesis *types.Block, p types.Protocol) Agenda {
	h := &genesis.Header
	plan := func(e types.Epoch) Plan {
		return Plan{Epoch: e, Table: h.NextTable, L1: h.L1, CoinSeed: h.CoinSeed, Protocol: p}
	}
	return Agenda{Seed: h.CoinSeed, Now: plan(0), Next: plan(1), After: Plan{Epoch: 2, Protocol: p}}
}

// NextSeed returns the leader election seed that the next epoch would have if the current one ended at this block
// (docs/internals/protocol.md, section 5).
func (a *Agenda) NextSeed() types.Hash {
	switch {
	case a.Next.Epoch == 1:
		return a.Seed
	case a.Next.BeaconOutput.IsZero():
		return beacon.FallbackSeed(a.Next.Epoch, a.Seed)
	}
	return beacon.Seed(a.Next.Epoch, a.Next.BeaconOutput)
}

// afterEpoch returns the schedule at the start of the next epoch.
func (a *Agenda) afterEpoch() Agenda {
	out := Agenda{Seed: a.NextSeed(), Now: a.Next, Next: a.After, After: Plan{Epoch: a.After.Epoch + 1,
		Protocol: a.After.Protocol, HubsFrom: a.After.HubsFrom}}
	out.Next.CoinSeed = types.CoinSeed(out.Seed, out.Next.Epoch)
	if a.keepsBeaconInput() {
		out.Next.BeaconInput = a.Next.BeaconInput
	}
	return out
}

// afterBlock returns the schedule after block b, given that a is the schedule of its parent.
func (a *Agenda) afterBlock(p *types.Params, b *types.Block) Agenda {
	if b.Closing() {
		return *a
	}
	out := *a
	if b.Slot.Epoch > a.Now.Epoch {
		out = a.afterEpoch()
	}
	h := &b.Header
	switch dealing := b.NextDealing(); {
	case dealing.IsZero():
	case out.isOffer(dealing):
		out.Offer = CoinOffer{ID: dealing, Height: b.Height}
	default:
		out.Next.Coin = dealing
	}
	if due := out.beaconDue(); due != nil {
		due.BeaconOutput = h.BeaconOutput
	}
	if p := h.Protocol(); p != 0 {
		out.After.Protocol, out.After.HubsFrom = p, cmp.Or(h.HubsFrom(), out.After.HubsFrom)
	}
	switch root := p.Root(b.Slot.Epoch); b.Height {
	case root:
		out.After.Table, out.After.L1, out.After.Dialable = h.NextTable, h.L1, b.HubNote().Dialable
		if h.NextTable.IsZero() { // keep the previous table and its expiry (Rule R13)
			out.After.Table, out.After.L1, out.After.Dialable = out.Next.Table, out.Next.L1, out.Next.Dialable
		}
	case root + 1:
		out.After.BeaconInput = h.BeaconInput
	}
	return out
}

// wantsCoin reports whether a header may still name a common coin for the next epoch. Epochs 0 and 1 have no such coin,
// and select the winners of their fallback eras from the genesis seed instead.
// The first epoch after hubs has none either, because it would use a sample's dealing as its encryption key. Neither
// has the first one with hubs, whose table can be too large for a mesh to deal.
func (a *Agenda) wantsCoin() bool {
	return a.Next.Epoch > 1 && a.Next.Coin.IsZero() && (a.Now.Dialable == "") == (a.Next.Dialable == "")
}

// beaconDue returns the epoch whose VDF output the next header may carry, or nil. That is always the oldest epoch with
// an input but no output, so a header does not need to state which epoch its output belongs to.
//
// Starting with protocol 6, no block after the root may carry an output. Whether the input in the root's child counts
// is then decided before that input exists.
func (a *Agenda) beaconDue() *Plan {
	if a.Now.Protocol >= types.ProtocolOpenBeacon && !a.After.Table.IsZero() {
		return nil
	}
	for _, p := range []*Plan{&a.Next, &a.After} {
		if p.AwaitsBeacon() {
			return p
		}
	}
	return nil
}

// keepsBeaconInput reports whether the open VDF input replaces the one from this epoch's root, if the epoch ends here.
func (a *Agenda) keepsBeaconInput() bool {
	return a.Now.Protocol >= types.ProtocolOpenBeacon && a.Next.AwaitsBeacon()
}

// AwaitsBeacon reports whether the epoch has a VDF input, but no output.
func (p *Plan) AwaitsBeacon() bool { return !p.BeaconInput.IsZero() && p.BeaconOutput.IsZero() }

// The first byte of an encoded Agenda is its version. The older version is written whenever it can represent the value,
// so that an operator can still downgrade to a release that only reads that version.
const (
	agendaBase     = 2 // all three epochs use ProtocolBase
	agendaProtocol = 3 // adds each epoch's protocol and the suspended leaders
	agendaHubs     = 4 // adds the selection of hubs, the dialable operators and the offer
	agendaOffline  = 5 // adds Offline and Missed
)

// ErrAgenda is wrapped by every error of DecodeAgenda.
var ErrAgenda = errors.New("invalid epoch schedule")

// EncodeAgenda returns the canonical encoding, which the caller stores with the last decided block.
func EncodeAgenda(a Agenda) []byte {
	w := types.Writer{}
	w.Grow(640)
	version := a.version()
	w.U8(version)
	w.Raw(a.Seed[:])
	for _, p := range a.plans() {
		w.U64(uint64(p.Epoch))
		w.U64(p.L1.Number)
		for _, h := range p.hashes() {
			w.Raw(h[:])
		}
		if version >= agendaProtocol {
			w.U16(uint16(p.Protocol))
		}
		if version >= agendaHubs {
			w.U16(p.HubsFrom)
			w.Bitmap(p.Dialable.Bitmap())
		}
	}
	if version >= agendaHubs {
		w.Raw(a.Offer.ID[:])
		w.U64(uint64(a.Offer.Height))
	}
	if version >= agendaOffline {
		w.Bitmap(a.Offline.Bitmap())
		w.Bitmap(a.Missed.Bitmap())
	}
	if version >= agendaProtocol && w.Option(a.Leaders != nil) {
		writeLeaders(&w, a.Leaders)
	}
	return w.Bytes()
}

// DecodeAgenda decodes the output of EncodeAgenda. It rejects every encoding that is not canonical.
func DecodeAgenda(b []byte) (Agenda, error) {
	r := types.NewReader(b)
	version := r.U8()
	if version < agendaBase || version > agendaOffline {
		r.Fail("unsupported version %d (this program reads %d to %d)", version, agendaBase, agendaOffline)
	}
	a := Agenda{Seed: r.Hash()}
	for _, p := range a.plans() {
		p.Epoch, p.L1.Number = types.Epoch(r.U64()), r.U64()
		for _, h := range p.hashes() {
			*h = r.Hash()
		}
		p.Protocol = types.ProtocolBase
		if version >= agendaProtocol {
			p.Protocol = types.Protocol(r.U16())
		}
		if version >= agendaHubs {
			p.HubsFrom, p.Dialable = r.U16(), types.SetOf(r.Bitmap())
		}
	}
	if version >= agendaHubs {
		a.Offer = CoinOffer{ID: r.Hash(), Height: types.Height(r.U64())}
	}
	if version >= agendaOffline {
		a.Offline, a.Missed = types.SetOf(r.Bitmap()), types.SetOf(r.Bitmap())
	}
	if version >= agendaProtocol && r.Option() {
		a.Leaders = readLeaders(r)
	}
	if r.Err() == nil && a.version() != version {
		r.Fail("encoded as version %d, expected %d", version, a.version())
	}
	if err := r.Finish(); err != nil {
		return Agenda{}, fmt.Errorf("%w: %w", ErrAgenda, err)
	}
	return a, nil
}

func writeLeaders(w *types.Writer, l *committee.Leaders) {
	w.U64(l.ClockMs)
	w.U32(uint32(len(l.Suspended)))
	for _, s := range l.Suspended {
		w.Raw(s.Operator[:])
		w.Rank(s.Failed)
		w.U64(s.SinceMs)
		w.U64(s.TermMs)
		w.Option(s.Over)
	}
}

func readLeaders(r *types.Reader) *committee.Leaders {
	l := &committee.Leaders{ClockMs: r.U64()}
	for range r.Count(committee.MaxSuspensions, len(types.Address{})+24+8+8+1) {
		var s committee.Suspension
		r.Raw(s.Operator[:])
		s.Failed, s.SinceMs, s.TermMs, s.Over = r.Rank(), r.U64(), r.U64(), r.Option()
		l.Suspended = append(l.Suspended, s)
	}
	return l
}

// version returns the oldest encoding version that can represent a.
func (a *Agenda) version() uint8 {
	if a.Offline != "" || a.Missed != "" {
		return agendaOffline
	}
	for _, p := range a.plans() {
		if p.HubsFrom != 0 || p.Dialable != "" {
			return agendaHubs
		}
	}
	if a.Leaders != nil {
		return agendaProtocol
	}
	for _, p := range a.plans() {
		if p.Protocol != types.ProtocolBase {
			return agendaProtocol
		}
	}
	return agendaBase
}

func (a *Agenda) plans() []*Plan { return []*Plan{&a.Now, &a.Next, &a.After} }

// hashes returns pointers to the hash fields, in the order in which they are encoded.
func (p *Plan) hashes() []*types.Hash {
	return []*types.Hash{&p.Table, &p.L1.Hash, &p.CoinSeed, &p.Coin, &p.BeaconInput, &p.BeaconOutput}
}
