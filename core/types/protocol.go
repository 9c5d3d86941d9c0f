package types

// Protocol is the version of the consensus rules in an epoch. Like the stake table, it is set by certified headers two
// epochs in advance, so all operators switch at the same block.
type Protocol uint16

// The protocol versions that this release supports.
const (
	// ProtocolBase applies until a header selects a later version.
	ProtocolBase Protocol = 1
	// ProtocolSuspension suspends leaders whose views did not produce a block in the chain.
	ProtocolSuspension Protocol = 2
	// ProtocolKeptTable makes the block that fixes a future stake table keep the current table if it is proposed in a
	// fallback era, so that the era can end without Ethereum.
	ProtocolKeptTable Protocol = 3
	// ProtocolElected makes timeouts name the winners of the epoch's earlier fallback eras, so that a fork of a
	// fallback block is slashable (Rule R14).
	ProtocolElected Protocol = 4
	// ProtocolPadded makes readers ignore decryption keys, lists and cut-offs that are too small for the work of
	// checking them.
	ProtocolPadded Protocol = 5
	// ProtocolHubs lets a network select hubs (docs/internals/hubs.md). It is the same version as ProtocolPadded.
	ProtocolHubs = ProtocolPadded
	// ProtocolOpenBeacon keeps an input of the randomness beacon open until a header has its output. It is not
	// released, so only the devnet and the tests can activate it.
	ProtocolOpenBeacon Protocol = 6
	// ProtocolSchedule makes the first block of every epoch commit to its epoch schedule. It is the same version as
	// ProtocolOpenBeacon.
	ProtocolSchedule = ProtocolOpenBeacon
	// ProtocolLatest is the newest version that this release implements.
	ProtocolLatest = ProtocolOpenBeacon
)

// Bits of Header.Flags.
const (
	protocolShift  = 8
	reinstateShift = 24
	hubsShift      = 40
	flagsKnown     = FlagClosing | FlagPadded | FlagHubs | 0xffff<<protocolShift | 0xffff<<reinstateShift |
		0xffff<<hubsShift
)

// Protocol returns the version that the header proposes for the epoch after next, or zero if it proposes no change.
func (h *Header) Protocol() Protocol { return Protocol(h.Flags >> protocolShift) }

// Propose sets the protocol version that the header proposes for the epoch after next.
func (h *Header) Propose(p Protocol) { h.Flags |= uint64(p) << protocolShift }

// Reinstated returns the operator whose suspension the header ends. The second result is false if there is none.
func (h *Header) Reinstated() (i OperatorIndex, named bool) {
	n := uint16(h.Flags >> reinstateShift)
	return OperatorIndex(n) - 1, n > 0
}

// Reinstate makes the header end the suspension of operator i.
func (h *Header) Reinstate(i OperatorIndex) { h.Flags |= uint64(i+1) << reinstateShift }

// FlagsKnown reports whether every flag that is set has a meaning.
func (h *Header) FlagsKnown() bool { return h.Flags&^flagsKnown == 0 }

// Ready states that the signer can run a protocol version, starting with the epoch after next.
type Ready struct {
	Epoch    Epoch // Epoch in which the statement is signed.
	Protocol Protocol
	// HubsFrom is the committee size at which the signer agrees to start hubs, or zero if it agrees to no change.
	HubsFrom uint16
}

var (
	readyTypeHash     = Keccak([]byte("Ready(uint64 epoch,uint64 protocol)"))
	readyHubsTypeHash = Keccak([]byte("Ready(uint64 epoch,uint64 protocol,uint64 hubsFrom)"))
)

// Ready returns the statement whose certificate a header that proposes a protocol version must carry.
func (w *Words) Ready() Ready { return Ready{w.Slot.Epoch, w.Header.Protocol(), w.Header.HubsFrom()} }

// StructHash implements Statement.
func (r Ready) StructHash() Hash {
	if r.HubsFrom != 0 {
		return hashWords(readyHubsTypeHash, uintWord(uint64(r.Epoch)), uintWord(uint64(r.Protocol)),
			uintWord(uint64(r.HubsFrom)))
	}
	return hashWords(readyTypeHash, uintWord(uint64(r.Epoch)), uintWord(uint64(r.Protocol)))
}

// ReadyCert accompanies a header that proposes a protocol version. It aggregates Ready signatures from operators that
// together hold at least ReadyWeight.
type ReadyCert struct {
	Signers Bitmap
	Sig     Signature
}

// ReadyWeight returns the stake that must be ready before the protocol version changes: 90% of total, rounded up.
// Operators that are not ready stop at the upgrade, so the threshold is well above a quorum.
func ReadyWeight(total Weight) Weight { return total - total/10 }

func (w *Writer) readyCert(c *ReadyCert) {
	w.Bitmap(c.Signers)
	w.Raw(c.Sig[:])
}

func (r *Reader) readyCert() *ReadyCert { return &ReadyCert{r.Bitmap(), r.sig()} }
