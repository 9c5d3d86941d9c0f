package market

import (
	"iter"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// MaxURL is the maximum length of an announced URL in bytes.
	MaxURL = 255

	// announcementTag starts an announcement. Its last byte is the version.
	announcementTag  = "espresso/rounds\x01"
	announcementHead = 118
)

var announcementType = types.Keccak([]byte(
	"Announcement(uint64 right,uint64 round,address preconfer,bytes32 endpoint)"))

// Announcement is the message with which the holder of a sequencing right names the preconfer of a round, which is the
// account that signs the round's preconfirmations. The encoding is, with big-endian numbers:
//
//	tag ‖ right u64 ‖ round u64 ‖ preconfer ‖ signature ‖ length u8 ‖ URL
type Announcement struct {
	Right     uint64 // what the holder bought: group << 8 | bundle
	Round     uint64
	Preconfer types.Address
	URL       string // the preconfer's API, at most MaxURL bytes; it is not checked in any other way
	Signature types.AccountSignature
}

// Endpoint returns the hash of the URL, which the holder signs in its place.
func (a *Announcement) Endpoint() types.Hash { return types.Keccak([]byte(a.URL)) }

// Digest returns the EIP-712 digest that the holder signs. DomainOf returns the domain.
func (a *Announcement) Digest(d types.Domain) types.Hash {
	endpoint := a.Endpoint()
	return typedDigest(d, announcementType[:], number(a.Right), number(a.Round), a.Preconfer[:], endpoint[:])
}

// Encode returns the message's bytes. Marketplace.Pack prepares them for the marketplace's namespace.
func (a *Announcement) Encode() []byte {
	w := types.Writer{}
	w.Raw([]byte(announcementTag))
	w.U64(a.Right)
	w.U64(a.Round)
	w.Raw(a.Preconfer[:])
	w.Raw(a.Signature[:])
	w.U8(uint8(len(a.URL)))
	w.Raw([]byte(a.URL))
	return w.Bytes()
}

// Announcements iterates over everything in a namespace's bytes that has the form of an announcement, at any offset.
// It does not check signatures.
func Announcements(raw []byte) iter.Seq[*Announcement] {
	return announcementsAt(raw, offsetsOf(raw, announcementTag, announcementHead))
}

// announcementsAt decodes the announcements that start at the given offsets, and skips truncated ones.
func announcementsAt(raw []byte, offsets iter.Seq[int]) iter.Seq[*Announcement] {
	return func(yield func(*Announcement) bool) {
		for at := range offsets {
			if len(raw)-at < announcementHead {
				continue
			}
			r, a := types.NewReader(raw[at+len(announcementTag):at+announcementHead]), new(Announcement)
			a.Right, a.Round = r.U64(), r.U64()
			r.Raw(a.Preconfer[:])
			r.Raw(a.Signature[:])
			length, rest := int(r.U8()), raw[at+announcementHead:]
			if length > len(rest) {
				continue
			}
			if a.URL = string(rest[:length]); !yield(a) {
				return
			}
		}
	}
}
