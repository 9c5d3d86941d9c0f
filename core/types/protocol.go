package types

// Protocol numbers the rules by which an epoch's operators agree. Certified headers fix it two epochs ahead, as they
// fix the stake table, so all operators change their rules between the same two blocks (docs/protocol.md, section 5).
type Protocol uint16

// The protocols that this program speaks.
const (
	// ProtocolBase is spoken in every epoch for which no header fixed another one.
	ProtocolBase Protocol = 1
	// ProtocolSuspension passes over leaders whose views the chain skipped.
	ProtocolSuspension Protocol = 2
	// ProtocolKeptTable makes an epoch root in a fallback era keep the current stake table, so that the era can end
	// without Ethereum.
	ProtocolKeptTable Protocol = 3
	// ProtocolLatest is the newest that this program speaks.
	ProtocolLatest = ProtocolKeptTable
)

// Bits of Header.Flags.
const (
	protocolShift  = 8
	reinstateShift = 24
	flagsKnown     = FlagClosing | 0xffff<<protocolShift | 0xffff<<reinstateShift
)

// Protocol is what the header proposes for the epoch after the next one; zero: no change.
func (h *Header) Protocol() Protocol { return Protocol(h.Flags >> protocolShift) }

// Propose names the protocol of the epoch after the next one.
func (h *Header) Propose(p Protocol) { h.Flags |= uint64(p) << protocolShift }

// Reinstated is the operator whose suspension the header ends (docs/protocol.md, section 5); named is false when it
// ends none.
func (h *Header) Reinstated() (i OperatorIndex, named bool) {
	n := uint16(h.Flags >> reinstateShift)
	return OperatorIndex(n) - 1, n > 0
}

// Reinstate names the operator whose suspension the header ends.
func (h *Header) Reinstate(i OperatorIndex) { h.Flags |= uint64(i+1) << reinstateShift }

// FlagsKnown reports whether every flag that is set has a meaning.
func (h *Header) FlagsKnown() bool { return h.Flags&^flagsKnown == 0 }

// Ready says: from the epoch after the next one on, the signer can follow this protocol.
type Ready struct {
	Epoch    Epoch // in which it is said
	Protocol Protocol
}

var readyTypeHash = Keccak([]byte("Ready(uint64 epoch,uint64 protocol)"))

// StructHash implements Statement.
func (r Ready) StructHash() Hash {
	return hashWords(readyTypeHash, uintWord(uint64(r.Epoch)), uintWord(uint64(r.Protocol)))
}

// ReadyCert stands behind a header that proposes a protocol: Ready signatures of ReadyWeight.
type ReadyCert struct {
	Signers Bitmap
	Sig     Signature
}

// ReadyWeight is the stake that must be ready before a protocol changes: nine tenths, rounded up. Who is not ready
// stops at the change, so a quorum must be far away from depending on it.
func ReadyWeight(total Weight) Weight { return total - total/10 }

func (w *Writer) readyCert(c *ReadyCert) {
	w.Bitmap(c.Signers)
	w.Raw(c.Sig[:])
}

func (r *Reader) readyCert() *ReadyCert { return &ReadyCert{r.Bitmap(), r.sig()} }
