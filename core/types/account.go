package types

import "encoding/hex"

// Type hashes of the messages that Ethereum accounts sign: builders and holders of sequencing rights (see package
// market). Operators never sign these with a BLS key, so they do not implement Statement.

var (
	offerTypeHash = Keccak([]byte("Offer(Slot slot,bytes32 parent,bytes32 payload,uint64 feeGwei,address proposer)" +
		slotType))
	orderingTypeHash = Keccak([]byte("Lineup(address seller,uint64 namespace,uint64 until,bytes32 transactions)"))
)

// AccountSignature is an Ethereum ECDSA signature in wallet format: big-endian r and s, followed by v (27 or 28).
type AccountSignature [65]byte

// MarshalText writes 0x-prefixed hex.
func (s AccountSignature) MarshalText() ([]byte, error) {
	return []byte("0x" + hex.EncodeToString(s[:])), nil
}

// UnmarshalText parses 0x-prefixed hex.
func (s *AccountSignature) UnmarshalText(b []byte) error { return unhex(s[:], b) }

// Offer is a builder's price for its payload in one slot.
type Offer struct {
	Slot     Slot
	Parent   Hash // Hash of the block that the payload was built on.
	Payload  Hash // Payload commitment.
	FeeGwei  uint64
	Proposer Address // Recipient of the fee.
}

// Digest returns the EIP-712 digest that the builder signs. The BuilderEscrow contract computes the same digest.
func (o Offer) Digest(d Domain) Hash {
	return typed(d.Separator(), hashWords(offerTypeHash, o.Slot.StructHash(), o.Parent, o.Payload, uintWord(o.FeeGwei),
		addressWord(o.Proposer)))
}

// Ordering is the message that the holder of a sequencing right, the purchased right to order a namespace's
// transactions, signs to set that order.
type Ordering struct {
	Seller       Address // Account that sold the right to order the namespace.
	Namespace    NamespaceID
	Until        Height // Last height at which the ordering is valid.
	Transactions Hash   // Hash of the encoded transactions.
}

// Digest returns the EIP-712 digest that the holder signs.
func (o Ordering) Digest(d Domain) Hash {
	return typed(d.Separator(), hashWords(orderingTypeHash, addressWord(o.Seller), uintWord(uint64(o.Namespace)),
		uintWord(uint64(o.Until)), o.Transactions))
}
