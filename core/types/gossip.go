package types

import "encoding/binary"

// This file has the statements and messages that only travel over gossip, in an epoch with hubs
// (docs/internals/gossip.md).

var (
	complaintTypeHash = Keccak([]byte("Complaint(uint64 epoch,uint64 era)"))
	electionTypeHash  = Keccak([]byte("Election(uint64 epoch,uint64 era,uint32 lane)"))
	overdueTypeHash   = Keccak([]byte("Overdue(uint64 epoch,uint64 round,bytes32 payload)"))
)

// Complaint states that the hubs of a steady era have stalled the chain or omitted an overdue batch. It does not
// restrict what the signer may sign afterward.
type Complaint struct {
	Epoch Epoch
	Era   Era
}

// StructHash implements Statement.
func (c Complaint) StructHash() Hash {
	return hashWords(complaintTypeHash, uintWord(uint64(c.Epoch)), uintWord(uint64(c.Era)))
}

// Election states that the coin of a fallback era with hubs elects a lane. A quorum of these signatures is the coin's
// certificate (Rule R10).
type Election struct {
	Epoch Epoch
	Era   Era
	Lane  Lane
}

// StructHash implements Statement.
func (e Election) StructHash() Hash {
	return hashWords(electionTypeHash, uintWord(uint64(e.Epoch)), uintWord(uint64(e.Era)), uintWord(uint64(e.Lane)))
}

// TossesMsg carries the tosses of one or more operators of a group, in the order of the signers.
type TossesMsg struct {
	Body    Toss
	Signers Bitmap
	Tosses  []Signature
}

// Kind implements Message.
func (*TossesMsg) Kind() MessageKind { return KindTosses }

// Epoch implements Message.
func (m *TossesMsg) Epoch() Epoch { return m.Body.Epoch }

func (m *TossesMsg) encode(w *Writer) {
	w.U64(uint64(m.Body.Epoch))
	w.U64(uint64(m.Body.Era))
	w.groupSigners(m.Signers)
	for i := range m.Tosses {
		w.Raw(m.Tosses[i][:])
	}
}

func (r *Reader) tossesMsg() *TossesMsg {
	m := &TossesMsg{Body: Toss(r.coin()), Signers: r.groupSigners()}
	for left := m.Signers.Count(); left > 0 && r.Err() == nil; left-- {
		m.Tosses = append(m.Tosses, r.sig())
	}
	return m
}

// overdueRoundMs is the length of a round of overdue batches.
const overdueRoundMs = 30_000

// OverdueRound returns the round of overdue batches that a block's timestamp is in.
func OverdueRound(timestampMs uint64) uint64 { return timestampMs / overdueRoundMs }

// Overdue requests a block with exactly this payload, because the signer's hubs have not ordered its transactions.
type Overdue struct {
	Epoch   Epoch
	Round   uint64
	Payload Hash // The commitment, under the epoch's stake table.
}

// StructHash implements Statement.
func (o Overdue) StructHash() Hash {
	return hashWords(overdueTypeHash, uintWord(uint64(o.Epoch)), uintWord(o.Round), o.Payload)
}

// MaxOverdue returns the size limit for the payload of an overdue batch. Every transaction that an operator accepts
// fits into it.
func (p *Params) MaxOverdue() uint64 { return min(1<<20, p.MaxPayload/8) }

// OverdueMsg announces an overdue batch. Its sender has the whole payload.
type OverdueMsg struct {
	Signed[Overdue]
	Size uint64 // The size of the payload, which the commitment binds.
}

// Kind implements Message.
func (*OverdueMsg) Kind() MessageKind { return KindOverdue }

// Epoch implements Message.
func (m *OverdueMsg) Epoch() Epoch { return m.Body.Epoch }

func (m *OverdueMsg) encode(w *Writer) {
	w.U64(uint64(m.Body.Epoch))
	w.U64(m.Body.Round)
	w.Raw(m.Body.Payload[:])
	w.signer(m.Signer, m.Sig)
	w.U64(m.Size)
}

func (r *Reader) overdueMsg() *OverdueMsg {
	return &OverdueMsg{signed(r, func() Overdue { return Overdue{Epoch(r.U64()), r.U64(), r.Hash()} }), r.U64()}
}

// OverdueCert returns the value of Block.DA for a block that orders an overdue batch. The header has the commitment, so
// the certificate's Payload field holds the round.
func OverdueCert(s Signed[Overdue]) *AvailabilityCert {
	return &AvailabilityCert{s.Body.Epoch, uintWord(s.Body.Round), NewBitmap(s.Signer), s.Sig}
}

// Overdue returns the request that the block orders. It returns false if the block has none, or a malformed one.
func (b *Block) Overdue() (Signed[Overdue], bool) {
	if !b.WithHubs() || b.DA == nil || b.HasHubNote() || b.DA.Signers.Count() != 1 {
		return Signed[Overdue]{}, false
	}
	round := binary.BigEndian.Uint64(b.DA.Payload[24:])
	return Signed[Overdue]{Overdue{b.DA.Epoch, round, b.Header.Payload}, b.DA.Signers.Max() - 1, b.DA.Sig},
		b.DA.Payload == uintWord(round)
}

// SumMsg carries the aggregate signature of one or more operators. Body is a Complaint, a Vote in a lane, or an
// Election.
type SumMsg struct {
	Body Statement
	Part
}

// The types of statement in a SumMsg. The numbers are part of the wire format.
const (
	sumOfComplaints = 1
	sumOfVotes      = 2
	sumOfElections  = 3
)

// Kind implements Message.
func (*SumMsg) Kind() MessageKind { return KindSum }

// Epoch implements Message.
func (m *SumMsg) Epoch() Epoch { return m.Slot().Epoch }

// Slot returns the slot of a vote. For the other statements, only its epoch and era are set.
func (m *SumMsg) Slot() Slot {
	switch s := m.Body.(type) {
	case Vote:
		return s.Slot
	case Complaint:
		return Slot{Epoch: s.Epoch, Era: s.Era}
	case Election:
		return Slot{Epoch: s.Epoch, Era: s.Era}
	}
	return Slot{}
}

func (m *SumMsg) encode(w *Writer) {
	switch s := m.Body.(type) {
	case Vote:
		w.U8(sumOfVotes)
		w.vote(s)
	case Complaint:
		w.U8(sumOfComplaints)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case Election:
		w.U8(sumOfElections)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
		w.U32(uint32(s.Lane))
	}
	w.groupSigners(m.Signers)
	w.Raw(m.Sig[:])
}

func (r *Reader) sumMsg() *SumMsg {
	m := &SumMsg{}
	switch kind := r.U8(); kind {
	case sumOfVotes:
		m.Body = r.vote()
	case sumOfComplaints:
		m.Body = Complaint(r.coin())
	case sumOfElections:
		m.Body = Election{Epoch(r.U64()), Era(r.U64()), Lane(r.U32())}
	default:
		r.Fail("unknown statement type %d in an aggregate", kind)
	}
	m.Part = Part{r.groupSigners(), r.sig()}
	return m
}
