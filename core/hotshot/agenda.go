package hotshot

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Plan is what certified headers fixed about an epoch: the root two epochs before it, the root's child, and one header
// each with the beacon's output and the coin.
type Plan struct {
	Epoch    types.Epoch
	Table    types.Hash  // commitment of the stake table
	L1       types.L1Ref // where it was read
	CoinSeed types.Hash  // lanes are drawn from it, unless there is a
	// that the epoch's operators dealt, by the hash of its dealing; zero: no header of the epoch before names one
	Coin         types.Hash
	BeaconInput  types.Hash // zero: the root's child is not there yet, or the epoch needs no beacon (0 and 1)
	BeaconOutput types.Hash // zero: no header carries it yet
	Protocol     types.Protocol
}

// Agenda is what a chain up to a block fixed about the block's epoch and the two after it. Every block has one, as it
// has a tree.
type Agenda struct {
	Leaders *committee.Leaders // who leads nothing for a while; nil: the epoch's protocol has no suspensions
	Seed    types.Hash         // of the leaders of Now
	Now     Plan               // of the block's epoch
	Next    Plan               // of the epoch after it
	After   Plan               // of the one after that: nothing but the epoch until the root
}

// GenesisAgenda is that of block 0: its table and seed serve epochs 0 and 1.
func GenesisAgenda(genesis *types.Block) Agenda { return FirstAgenda(genesis, types.ProtocolBase) }

// FirstAgenda is the GenesisAgenda of a network that begins with a protocol.
func FirstAgenda(genesis *types.Block, p types.Protocol) Agenda {
	h := &genesis.Header
	plan := func(e types.Epoch) Plan {
		return Plan{Epoch: e, Table: h.NextTable, L1: h.L1, CoinSeed: h.CoinSeed, Protocol: p}
	}
	return Agenda{Seed: h.CoinSeed, Now: plan(0), Next: plan(1), After: Plan{Epoch: 2, Protocol: p}}
}

// NextSeed is the leaders' seed of the next epoch, if the current one ended here (docs/protocol.md, section 5).
func (a *Agenda) NextSeed() types.Hash {
	switch {
	case a.Next.Epoch == 1:
		return a.Seed
	case a.Next.BeaconOutput.IsZero():
		return beacon.FallbackSeed(a.Next.Epoch, a.Seed)
	}
	return beacon.Seed(a.Next.Epoch, a.Next.BeaconOutput)
}

// afterEpoch is the agenda at the beginning of the next epoch.
func (a *Agenda) afterEpoch() Agenda {
	out := Agenda{Seed: a.NextSeed(), Now: a.Next, Next: a.After, After: Plan{Epoch: a.After.Epoch + 1,
		Protocol: a.After.Protocol}}
	out.Next.CoinSeed = types.CoinSeed(out.Seed, out.Next.Epoch)
	return out
}

// afterBlock is the agenda after a block whose parent's agenda is a.
func (a *Agenda) afterBlock(p *types.Params, b *types.Block) Agenda {
	if b.Closing() {
		return *a
	}
	out := *a
	if b.Slot.Epoch > a.Now.Epoch {
		out = a.afterEpoch()
	}
	h := &b.Header
	if !h.CoinSeed.IsZero() {
		out.Next.Coin = h.CoinSeed
	}
	if due := out.beaconDue(); due != nil {
		due.BeaconOutput = h.BeaconOutput
	}
	if p := h.Protocol(); p != 0 {
		out.After.Protocol = p
	}
	switch root := p.Root(b.Slot.Epoch); b.Height {
	case root:
		out.After.Table, out.After.L1 = h.NextTable, h.L1
		if h.NextTable.IsZero() { // keep the previous table and its expiry (Rule R13)
			out.After.Table, out.After.L1 = out.Next.Table, out.Next.L1
		}
	case root + 1:
		out.After.BeaconInput = h.BeaconInput
	}
	return out
}

// wantsCoin reports whether a header may still name a coin for the next epoch. Epochs 0 and 1 have none: they draw from
// genesis' seed.
func (a *Agenda) wantsCoin() bool { return a.Next.Epoch > 1 && a.Next.Coin.IsZero() }

// beaconDue is the plan whose beacon output a header may carry now: the oldest that has an input and no output, so that
// the header's words alone say whose it is.
func (a *Agenda) beaconDue() *Plan {
	for _, p := range []*Plan{&a.Next, &a.After} {
		if !p.BeaconInput.IsZero() && p.BeaconOutput.IsZero() {
			return p
		}
	}
	return nil
}

// The versions of an encoded agenda, its first byte. The older one is written as long as it can say everything, so that
// who goes back to a program that knows no other finds its directory whole.
const (
	agendaBase     = 2 // all epochs have ProtocolBase
	agendaProtocol = 3 // each plan has its protocol, and the leaders are there
)

// ErrAgenda is wrapped by every refusal of an encoded agenda.
var ErrAgenda = errors.New("bad agenda")

// EncodeAgenda is the canonical form, which the shell stores with the tip.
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
		if version == agendaProtocol {
			w.U16(uint16(p.Protocol))
		}
	}
	if version == agendaProtocol && w.Option(a.Leaders != nil) {
		writeLeaders(&w, a.Leaders)
	}
	return w.Bytes()
}

// DecodeAgenda reads what EncodeAgenda wrote and nothing else.
func DecodeAgenda(b []byte) (Agenda, error) {
	r := types.NewReader(b)
	version := r.U8()
	if version != agendaBase && version != agendaProtocol {
		r.Fail("agenda version %d; this program reads %d and %d", version, agendaBase, agendaProtocol)
	}
	a := Agenda{Seed: r.Hash()}
	for _, p := range a.plans() {
		p.Epoch, p.L1.Number = types.Epoch(r.U64()), r.U64()
		for _, h := range p.hashes() {
			*h = r.Hash()
		}
		p.Protocol = types.ProtocolBase
		if version == agendaProtocol {
			p.Protocol = types.Protocol(r.U16())
		}
	}
	if version == agendaProtocol && r.Option() {
		a.Leaders = readLeaders(r)
	}
	if r.Err() == nil && a.version() != version {
		r.Fail("agenda version %d, want %d", version, a.version())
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

// version is the oldest that says everything.
func (a *Agenda) version() uint8 {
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

// hashes are a plan's in the order of its encoding.
func (p *Plan) hashes() []*types.Hash {
	return []*types.Hash{&p.Table, &p.L1.Hash, &p.CoinSeed, &p.Coin, &p.BeaconInput, &p.BeaconOutput}
}
