package market

import (
	"bytes"
	"iter"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// In a padded marketplace, a message only counts as a part of a run. A run is Padding zero bytes, directly followed by
// one announcement, or by preconfirmations of one round. It ends before the first message with a different signer. A
// forger therefore has to order Padding bytes for each signature check. PaddedMarketplace.sol has the same constants.
const (
	Padding = 4 << 10
	// MaxRun is the maximum number of preconfirmations in a run, and MaxRunBytes is their maximum total size. They
	// limit the cost of an answer on Ethereum, which includes the run up to the challenged message.
	MaxRun      = 64
	MaxRunBytes = PreconfirmationHead + MaxBody
)

var padding [Padding]byte

// DomainOf returns the EIP-712 domain of a marketplace's messages. That of a padded marketplace names the bitwise
// complement of the contract's address, so that programs which do not write runs reject the contract.
func DomainOf(chainID uint64, contract types.Address, padded bool) types.Domain {
	if padded {
		for i := range contract {
			contract[i] = ^contract[i]
		}
	}
	return types.Domain{ChainID: chainID, AVS: contract}
}

// Pack turns encoded messages into the pieces in which they count. Submit each piece in full, alone or joined with
// others. Consecutive preconfirmations of one round must have the same signer.
func (m *Marketplace) Pack(messages ...[]byte) (pieces [][]byte) {
	if !m.Padded {
		return messages
	}
	const tagAndRound = len(preconfirmationTag) + 8
	count := 0 // the number of preconfirmations in the last piece
	for _, message := range messages {
		last := len(pieces) - 1
		switch {
		case len(message) == 0:
			pieces, count = append(pieces, nil), 0
		case !startsWithHead(message):
			pieces, count = append(pieces, slices.Concat(padding[:], message)), 0
		case count > 0 && count < MaxRun && len(pieces[last])+len(message) <= Padding+MaxRunBytes &&
			bytes.HasPrefix(pieces[last][Padding:], message[:tagAndRound]):
			pieces[last], count = append(pieces[last], message...), count+1
		default:
			pieces, count = append(pieces, slices.Concat(padding[:], message)), 1
		}
	}
	return pieces
}

// Placed is a preconfirmation in the bytes of a namespace, which it aliases.
type Placed struct {
	*Preconfirmation
	Offset, Length int // the bytes that an answer to a challenge must contain
	head           []byte
}

// Intact reports whether the message is valid, apart from its signature. One that is not does not end its run.
func (p Placed) Intact() bool {
	return !repeatsTag(p.head, preconfirmationTag) && types.Keccak(p.Data) == p.Body
}

// SignedHead holds the signed fields and the signature of a preconfirmation. Equal values have the same signer, so a
// reader does not need to check a replayed message again.
type SignedHead [PreconfirmationHead]byte

// SignedHead returns the message's head without the length of the body, which is not signed.
func (p Placed) SignedHead() SignedHead {
	head, signature := SignedHead(p.head), PreconfirmationHead-len(p.Signature)
	clear(head[signature-4 : signature])
	return head
}

// Runs iterates over the runs of preconfirmations in a namespace's bytes. It checks no signatures, so the caller must
// leave a run at the first message with an invalid one or a different signer. No run is empty. If the marketplace is
// not padded, each message is a run of its own.
func (m *Marketplace) Runs(raw []byte) iter.Seq[[]Placed] {
	return func(yield func([]Placed) bool) {
		if !m.Padded {
			for at, p := range Preconfirmations(raw) {
				if !yield([]Placed{{p, at, PreconfirmationHead + len(p.Data), raw[at:][:PreconfirmationHead]}}) {
					return
				}
			}
			return
		}
		for at := range paddedOffsetsOf(raw, preconfirmationTag) {
			if run := runAt(raw, at); len(run) > 0 && !yield(run) {
				return
			}
		}
	}
}

// runAt returns the preconfirmations of the run whose padding ends at start.
func runAt(raw []byte, start int) (run []Placed) {
	rest, size := raw[start:min(len(raw), start+MaxRunBytes)], Padding
	for len(run) < MaxRun && startsWithHead(rest) {
		p, length := decodeHead(rest)
		head, body := rest[:PreconfirmationHead], rest[PreconfirmationHead:]
		if length > uint32(len(body)) || len(run) > 0 && p.Round != run[0].Round {
			break
		}
		p.Data, rest, size = body[:length:length], body[length:], size+len(head)+int(length)
		run = append(run, Placed{p, start - Padding, size, head})
	}
	return run
}

func startsWithHead(raw []byte) bool {
	return len(raw) >= PreconfirmationHead && bytes.HasPrefix(raw, []byte(preconfirmationTag))
}

// Announcements iterates over the announcements in a namespace's bytes that count if their signature is valid.
func (m *Marketplace) Announcements(raw []byte) iter.Seq[*Announcement] {
	if !m.Padded {
		return Announcements(raw)
	}
	return announcementsAt(raw, paddedOffsetsOf(raw, announcementTag))
}

// paddedOffsetsOf iterates over the offsets at which tag directly follows the padding.
func paddedOffsetsOf(raw []byte, tag string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for at := Padding; at < len(raw); at += len(tag) + Padding { // a tag cannot be a part of the next padding
			i := bytes.Index(raw[at:], []byte(tag))
			if at += i; i < 0 || bytes.Equal(raw[at-Padding:at], padding[:]) && !yield(at) {
				return
			}
		}
	}
}
