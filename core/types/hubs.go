package types

import "cmp"

// FlagHubs is set in exactly the blocks of an epoch with hubs (docs/internals/hubs.md). A reader can tell from it that
// the block may have no soundness certificate.
const FlagHubs uint64 = 4

// NoHubs is a committee size that no stake table reaches. A network selects it to stop using hubs.
const NoHubs uint16 = 0xffff

// WithHubs reports whether the block has FlagHubs.
func (w *Words) WithHubs() bool { return w.Header.Flags&FlagHubs != 0 }

// NextDealing returns the hash with which the block names a dealing for the next epoch, the ID with which it offers
// one, or zero. With hubs, that value is in BeaconProof if the block has no beacon output. Released readers ignore it
// there, whereas they would wait for an encryption key if it were in CoinSeed.
func (w *Words) NextDealing() Hash {
	if w.WithHubs() && w.Header.BeaconOutput.IsZero() {
		return w.Header.BeaconProof
	}
	return w.Header.CoinSeed
}

// HubsFrom returns the committee size at which hubs start, if the header selects one for the epoch after next.
// Otherwise it returns zero.
func (h *Header) HubsFrom() uint16 { return uint16(h.Flags >> hubsShift) }

// SelectHubs makes the header select hubs for committees of at least the given size. Zero selects nothing.
func (h *Header) SelectHubs(from uint16) { h.Flags |= uint64(from) << hubsShift }

// OperatorSet is an immutable Bitmap that can be compared with ==. The zero value is the empty set.
type OperatorSet string

// SetOf returns the set with the members of b.
func SetOf(b Bitmap) OperatorSet { return OperatorSet(b.trim()) }

// Bitmap returns the members of the set, or nil if it is empty.
func (s OperatorSet) Bitmap() Bitmap {
	if s == "" {
		return nil
	}
	return Bitmap(s)
}

// HubNote holds what a block states about an epoch with hubs. It is encoded as an unsigned DA certificate, and
// Header.DACert has its hash. Blocks therefore keep the format that released clients and the contracts read.
type HubNote struct {
	// Dialable is only set in an epoch root whose stake table will have hubs. It lists the members of that table that
	// have registered a socket.
	Dialable OperatorSet
	// Schedule is only set in the first block of an epoch with hubs, and of every epoch starting with ProtocolSchedule.
	// It is the hash of that block's epoch schedule.
	Schedule Hash
	// Absent is only set in the second block of a steady era, unless that names a stake table. It lists the hubs from
	// which the proposer has no vote. It uses the same bytes as Dialable.
	Absent OperatorSet
}

// HubNote returns the block's note, or the zero value if it has none.
func (b *Block) HubNote() HubNote {
	if !b.HasHubNote() {
		return HubNote{}
	}
	if b.Header.NextTable.IsZero() {
		return HubNote{Schedule: b.DA.Payload, Absent: SetOf(b.DA.Signers)}
	}
	return HubNote{Schedule: b.DA.Payload, Dialable: SetOf(b.DA.Signers)}
}

// HasHubNote reports whether Block.DA holds a HubNote instead of a DA certificate.
func (b *Block) HasHubNote() bool { return b.DA != nil && b.DA.Sig == Signature{} }

// SetHubNote replaces the block's DA certificate with a note.
func (b *Block) SetHubNote(n HubNote) {
	b.DA = &AvailabilityCert{Epoch: b.Slot.Epoch, Payload: n.Schedule, Signers: cmp.Or(n.Dialable, n.Absent).Bitmap()}
	b.Header.DACert = b.DA.Hash()
}

// GroupVotesMsg carries the verified votes of one group from a hub to a leader. The operators of a group are
// consecutive, so the encoding omits the leading zeros of the bitmap.
type GroupVotesMsg struct {
	Body Vote
	From OperatorIndex
	Part
}

// Kind implements Message.
func (*GroupVotesMsg) Kind() MessageKind { return KindGroupVotes }

// Epoch implements Message.
func (m *GroupVotesMsg) Epoch() Epoch { return m.Body.Slot.Epoch }

func (m *GroupVotesMsg) encode(w *Writer) {
	w.vote(m.Body)
	w.U32(uint32(m.From))
	w.groupSigners(m.Signers)
	w.Raw(m.Sig[:])
}

func (r *Reader) groupVotesMsg() *GroupVotesMsg {
	return &GroupVotesMsg{r.vote(), OperatorIndex(r.U32()), Part{r.groupSigners(), r.sig()}}
}

// groupSigners appends a bitmap without its leading zeros.
func (w *Writer) groupSigners(b Bitmap) {
	signers, zeros := b.trim(), 0
	for zeros < len(signers) && signers[zeros] == 0 {
		zeros++
	}
	w.U16(uint16(zeros))
	w.Bitmap(signers[zeros:])
}

func (r *Reader) groupSigners() Bitmap {
	zeros, rest := int(r.U16()), r.Bitmap()
	if len(rest) == 0 || rest[0] == 0 || zeros+len(rest) > bitmapBytes {
		r.Fail("the signers of a group are empty, start with a zero byte, or exceed %d operators", MaxOperators)
		return nil
	}
	return append(make(Bitmap, zeros, zeros+len(rest)), rest...)
}
