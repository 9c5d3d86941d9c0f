package types

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math"
)

// The basic identifiers and units of the protocol.
type (
	// Epoch numbers the periods in which the committee is fixed.
	Epoch uint64
	// Era numbers the periods within an epoch. Even eras are steady and have a leader per view. Odd eras are fallback
	// eras, in which all operators propose at once.
	Era uint64
	// View numbers the rounds of an era with leaders, starting at 1. In a fallback era, it is the height within the
	// proposer's own chain (1 or 2).
	View uint64
	// Height is the position of a block in the chain.
	Height uint64
	// Lane identifies one operator's chain in a fallback era, in which all operators propose at once. It is the
	// operator index + 1, or 0 in eras with leaders.
	Lane uint32
	// OperatorIndex is a position in an epoch's committee.
	OperatorIndex uint32
	// NamespaceID identifies a rollup within a payload.
	NamespaceID uint64
	// Weight is stake in gwei of the committee's common unit.
	Weight uint64
)

// ViewEra is the view number in a timeout that applies to the whole era (Rule R7). No node ever enters this view.
const ViewEra View = math.MaxUint64

// Steady reports whether e is a steady (even) era, which has leaders. Odd eras are fallback eras.
func (e Era) Steady() bool { return e%2 == 0 }

// LaneOf returns the identifier of the chain that operator i proposes in a fallback era.
func LaneOf(i OperatorIndex) Lane { return Lane(i) + 1 }

// Hash is a 32-byte keccak256 or SHA-256 digest. The zero value means "none".
type Hash [32]byte

// Address is a 20-byte Ethereum address.
type Address [20]byte

// Signature is an uncompressed BN254 G1 point, encoded as big-endian x and y. Package bls validates it.
type Signature [64]byte

// IsZero reports whether h is the zero hash, which means "none".
func (h Hash) IsZero() bool { return h == Hash{} }

// Compare orders hashes as big-endian numbers.
func (h Hash) Compare(o Hash) int { return bytes.Compare(h[:], o[:]) }

// String returns the hash as 0x-prefixed hex.
func (h Hash) String() string { return "0x" + hex.EncodeToString(h[:]) }

// Short returns the first four bytes in hex, for logs and traces.
func (h Hash) Short() string { return hex.EncodeToString(h[:4]) }

// String returns the address as 0x-prefixed lowercase hex.
func (a Address) String() string { return "0x" + hex.EncodeToString(a[:]) }

// MarshalText writes 0x-prefixed hex, as is usual in Ethereum.
func (h Hash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText parses 0x-prefixed hex.
func (h *Hash) UnmarshalText(b []byte) error { return unhex(h[:], b) }

// MarshalText writes 0x-prefixed lower-case hex.
func (a Address) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalText reads 0x-prefixed hex of any case.
func (a *Address) UnmarshalText(b []byte) error { return unhex(a[:], b) }

// MarshalText writes 0x-prefixed hex of the 64 bytes.
func (s Signature) MarshalText() ([]byte, error) { return []byte("0x" + hex.EncodeToString(s[:])), nil }

// UnmarshalText parses 0x-prefixed hex.
func (s *Signature) UnmarshalText(b []byte) error { return unhex(s[:], b) }

func unhex(dst, text []byte) error {
	if len(text) != 2+2*len(dst) || text[0] != '0' || text[1] != 'x' {
		return fmt.Errorf("want 0x and %d hex digits, got %d characters", 2*len(dst), len(text))
	}
	_, err := hex.Decode(dst, text[2:])
	return err
}

// Rank is the position of a certificate. Ranks are ordered by epoch, then era, then view.
type Rank struct {
	Epoch Epoch
	Era   Era
	View  View
}

// Compare returns -1, 0 or +1 if r is lower than, equal to or higher than o.
func (r Rank) Compare(o Rank) int {
	switch {
	case r.Epoch != o.Epoch:
		return order(r.Epoch, o.Epoch)
	case r.Era != o.Era:
		return order(r.Era, o.Era)
	default:
		return order(r.View, o.View)
	}
}

// Less reports whether r is lower than o.
func (r Rank) Less(o Rank) bool { return r.Compare(o) < 0 }

// String formats the rank as epoch/era/view.
func (r Rank) String() string { return fmt.Sprintf("%d/%d/%d", r.Epoch, r.Era, r.View) }

// Slot is the position of a proposal or vote: an epoch, era and view, and in a fallback era also the proposer's chain
// (lane). A key may sign at most one vote and one proposal per slot.
type Slot struct {
	Epoch Epoch
	Era   Era
	View  View
	Lane  Lane
}

// Rank returns the slot's epoch, era and view.
func (s Slot) Rank() Rank { return Rank{s.Epoch, s.Era, s.View} }

// Compare orders slots by rank, then lane.
func (s Slot) Compare(o Slot) int {
	if c := s.Rank().Compare(o.Rank()); c != 0 {
		return c
	}
	return order(s.Lane, o.Lane)
}

// String formats the slot as epoch/era/view, followed by :lane in a fallback era.
func (s Slot) String() string {
	if s.Lane == 0 {
		return s.Rank().String()
	}
	return fmt.Sprintf("%s:%d", s.Rank(), s.Lane)
}

// IsHandOver reports whether s is the slot of the certificate that opens its epoch (Rule R12).
func (s Slot) IsHandOver() bool { return s.Era == 0 && s.View == 0 && s.Lane == 0 }

// HandOverSlot returns the slot of the certificate that opens epoch e (Rule R12).
func HandOverSlot(e Epoch) Slot { return Slot{Epoch: e} }

func order[T ~uint64 | ~uint32](a, b T) int {
	if a < b {
		return -1
	}
	if a > b {
		return 1
	}
	return 0
}
