package types

import (
	"encoding/binary"

	"golang.org/x/crypto/sha3"
)

// Keccak returns the keccak256 hash of the concatenated parts.
func Keccak(parts ...[]byte) Hash {
	h := sha3.NewLegacyKeccak256()
	for _, p := range parts {
		h.Write(p)
	}
	var out Hash
	h.Sum(out[:0])
	return out
}

// The EIP-712 types (see docs/internals/protocol.md). As EIP-712 requires, nested struct types are appended in
// alphabetical order to the type that uses them.
const (
	rankType = "Rank(uint64 epoch,uint64 era,uint64 view)"
	slotType = "Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)"
)

var (
	domainTypeHash = Keccak(
		[]byte("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"))
	rankTypeHash         = Keccak([]byte(rankType))
	slotTypeHash         = Keccak([]byte(slotType))
	voteTypeHash         = Keccak([]byte("Vote(Slot slot,bytes32 block,Rank justify)" + rankType + slotType))
	proposalTypeHash     = Keccak([]byte("Proposal(Slot slot,bytes32 block)" + slotType))
	timeoutTypeHash      = Keccak([]byte("Timeout(uint64 epoch,uint64 era,uint64 view,Rank high)" + rankType))
	availabilityTypeHash = Keccak([]byte("Availability(uint64 epoch,bytes32 payload)"))
	coinTypeHash         = Keccak([]byte("Coin(uint64 epoch,uint64 era)"))
	tossTypeHash         = Keccak([]byte("Toss(uint64 epoch,uint64 era)"))
	dealingTypeHash      = Keccak([]byte("Dealing(uint64 epoch,bytes32 secret)"))
	resumeTypeHash       = Keccak(
		[]byte("Resume(uint64 epoch,uint64 height,bytes32 block,bytes32 treeRoot,bytes32 table,bytes32 " +
			"nextTable,uint64 l1Number,bytes32 l1Hash)"))
	electedTypeHash = Keccak([]byte("Timeout(uint64 epoch,uint64 era,uint64 view,Rank high,bytes32 elected)" +
		rankType))
	peerAuthTypeHash = Keccak([]byte("PeerAuth(bytes32 peerIdHash,uint64 epoch,uint64 expiry,bytes32 challenge)"))

	domainName    = Keccak([]byte("Espresso AVS"))
	domainVersion = Keccak([]byte("1"))
)

// Domain separates signatures by chain and AVS: a signature of one domain never verifies under another.
type Domain struct {
	ChainID uint64
	AVS     Address
}

// Separator returns the EIP-712 domain separator.
func (d Domain) Separator() Hash {
	return hashWords(domainTypeHash, domainName, domainVersion, uintWord(d.ChainID), addressWord(d.AVS))
}

// Statement is a message that a BLS key can sign. Each kind has its own type hash, so a signature on one kind never
// verifies as another.
type Statement interface {
	// StructHash returns the EIP-712 hashStruct of the statement.
	StructHash() Hash
}

// Digest returns the hash that is mapped to the curve and signed: keccak256(0x1901 ‖ separator ‖ struct hash).
func (d Domain) Digest(s Statement) Hash { return Digest(d.Separator(), s) }

// Digest is like Domain.Digest, but takes a precomputed separator.
func Digest(separator Hash, s Statement) Hash { return typed(separator, s.StructHash()) }

func typed(separator, body Hash) Hash { return Keccak([]byte{0x19, 0x01}, separator[:], body[:]) }

// Vote states that the signer accepts the block and the QC that it extends, and has verified and stored its
// erasure-coded shares of the block's payload (Rule R3).
type Vote struct {
	Slot    Slot
	Block   Hash
	Justify Rank // Rank of the QC that the block extends.
}

// Proposal is the statement that a leader signs for its block. It does not count as a vote.
type Proposal struct {
	Slot  Slot
	Block Hash
}

// Timeout states that the signer has timed out a view (Rule R4), or the whole era if View is ViewEra (Rule R7).
type Timeout struct {
	Epoch Epoch
	Era   Era
	View  View
	High  Rank // Rank of the signer's high QC.
	// Elected is the root of the ElectedLanes before Era (Rule R14). It is zero in era 0 and before ProtocolElected.
	Elected Hash
}

// Availability states that the signer has re-encoded the whole payload and that it matches the commitment.
type Availability struct {
	Epoch   Epoch
	Payload Hash
}

// Coin is the statement that is signed to reveal a fallback era's coin if the epoch has no jointly generated (dealt)
// coin. The coin is then derived from the epoch's seed (Rule R10).
type Coin struct {
	Epoch Epoch
	Era   Era
}

// Toss is the statement that reveals a fallback era's coin if the epoch has a jointly generated (dealt) coin (Rule
// R10). Its digest is passed to bls.SecretKey.Toss instead of being signed.
type Toss struct {
	Epoch Epoch
	Era   Era
}

// Dealing states that the secret with this hash is the signer's contribution to an epoch's coin (see package coin).
type Dealing struct {
	Epoch  Epoch
	Secret Hash
}

// Resume authorizes the L1 light client to restart from a snapshot of the operator set (see docs/admin/deploying.md).
type Resume struct {
	Epoch     Epoch
	Height    Height
	Block     Hash
	TreeRoot  Hash
	Table     Hash // Commitment to the epoch's stake table.
	NextTable Hash
	L1        L1Ref
}

// PeerAuth binds a network identity to a stake-table key for one epoch.
type PeerAuth struct {
	PeerIDHash Hash
	Epoch      Epoch
	Expiry     uint64 // Unix time in seconds.
	Challenge  Hash
}

// StructHash implements Statement.
func (r Rank) StructHash() Hash {
	return hashWords(rankTypeHash, uintWord(uint64(r.Epoch)), uintWord(uint64(r.Era)), uintWord(uint64(r.View)))
}

// StructHash implements Statement.
func (s Slot) StructHash() Hash {
	return hashWords(slotTypeHash, uintWord(uint64(s.Epoch)), uintWord(uint64(s.Era)), uintWord(uint64(s.View)),
		uintWord(uint64(s.Lane)))
}

// StructHash implements Statement.
func (v Vote) StructHash() Hash {
	return hashWords(voteTypeHash, v.Slot.StructHash(), v.Block, v.Justify.StructHash())
}

// StructHash implements Statement.
func (p Proposal) StructHash() Hash { return hashWords(proposalTypeHash, p.Slot.StructHash(), p.Block) }

// StructHash implements Statement.
func (t Timeout) StructHash() Hash {
	if !t.Elected.IsZero() {
		return hashWords(electedTypeHash, uintWord(uint64(t.Epoch)), uintWord(uint64(t.Era)), uintWord(uint64(t.View)),
			t.High.StructHash(), t.Elected)
	}
	return hashWords(timeoutTypeHash, uintWord(uint64(t.Epoch)), uintWord(uint64(t.Era)), uintWord(uint64(t.View)),
		t.High.StructHash())
}

// StructHash implements Statement.
func (a Availability) StructHash() Hash {
	return hashWords(availabilityTypeHash, uintWord(uint64(a.Epoch)), a.Payload)
}

// StructHash implements Statement.
func (c Coin) StructHash() Hash {
	return hashWords(coinTypeHash, uintWord(uint64(c.Epoch)), uintWord(uint64(c.Era)))
}

// StructHash implements Statement.
func (t Toss) StructHash() Hash {
	return hashWords(tossTypeHash, uintWord(uint64(t.Epoch)), uintWord(uint64(t.Era)))
}

// StructHash implements Statement.
func (d Dealing) StructHash() Hash {
	return hashWords(dealingTypeHash, uintWord(uint64(d.Epoch)), d.Secret)
}

// StructHash implements Statement.
func (r Resume) StructHash() Hash {
	return hashWords(resumeTypeHash, uintWord(uint64(r.Epoch)), uintWord(uint64(r.Height)), r.Block, r.TreeRoot,
		r.Table, r.NextTable,
		uintWord(r.L1.Number), r.L1.Hash)
}

// StructHash implements Statement.
func (p PeerAuth) StructHash() Hash {
	return hashWords(peerAuthTypeHash, p.PeerIDHash, uintWord(uint64(p.Epoch)), uintWord(p.Expiry), p.Challenge)
}

// hashWords returns keccak256(abi.encode(words...)) for static 32-byte ABI words.
func hashWords(words ...Hash) Hash {
	h := sha3.NewLegacyKeccak256()
	for i := range words {
		h.Write(words[i][:])
	}
	var out Hash
	h.Sum(out[:0])
	return out
}

func uintWord(v uint64) (w Hash) {
	binary.BigEndian.PutUint64(w[24:], v)
	return w
}

func addressWord(a Address) (w Hash) {
	copy(w[12:], a[:])
	return w
}
