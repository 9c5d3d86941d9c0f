package market

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// MaxBody is the maximum size of a preconfirmation's body in bytes. It keeps a proof on Ethereum small.
	MaxBody = 32 << 10
	// PreconfirmationHead is the size of an encoded preconfirmation without its body.
	PreconfirmationHead = 190

	// preconfirmationTag starts a preconfirmation. Its last byte is the version.
	preconfirmationTag = "espresso/stream\x01"
)

var preconfirmationType = types.Keccak([]byte("Preconfirmation(uint64 round,uint8 second,uint32 number," +
	"bytes32 parent,address payee,uint64 coverGwei,bytes32 body)"))

// ErrMalformed means that bytes are not a valid message of the marketplace.
var ErrMalformed = errors.New("malformed marketplace message")

var errRepeatedTag = fmt.Errorf("%w: the part before the body contains %q twice", ErrMalformed, preconfirmationTag)

// Preconfirmation is a signed promise that transactions execute at a given position. Once it is in the sequencer's
// chain, it is also the order itself. Anyone can submit it. The preconfirmations of a round form a hash chain. The
// encoding is, with big-endian numbers:
//
//	tag ‖ round u64 ‖ second u8 ‖ number u32 ‖ parent ‖ payee ‖ cover u64 ‖ body hash ‖ length u32 ‖ signature ‖ body
//
// The part before the body is the head. It must not contain the tag a second time.
type Preconfirmation struct {
	Round uint64
	// Second is the second within the round. It equals the parent's or is greater by one. A preconfirmation whose
	// Second is the length of a round ends the round, and its body is ignored.
	Second    uint8
	Number    uint32        // the position within the round, starting with 0
	Parent    types.Hash    // the digest of the previous preconfirmation; zero for number 0
	Payee     types.Address // receives the cover if the promise is broken
	CoverGwei uint64
	Body      types.Hash // the Keccak hash of Data
	Signature types.AccountSignature
	Data      []byte // the body, see EncodeBody
}

// Digest returns the EIP-712 digest that the preconfer signs. DomainOf returns the domain.
func (p *Preconfirmation) Digest(d types.Domain) types.Hash {
	return typedDigest(d, preconfirmationType[:], number(p.Round), number(uint64(p.Second)), number(uint64(p.Number)),
		p.Parent[:], p.Payee[:], number(p.CoverGwei), p.Body[:])
}

// Encode returns the message's bytes. Marketplace.Pack prepares them for the marketplace's namespace.
func (p *Preconfirmation) Encode() []byte {
	w := types.Writer{}
	w.Raw([]byte(preconfirmationTag))
	w.U64(p.Round)
	w.U8(p.Second)
	w.U32(p.Number)
	w.Raw(p.Parent[:])
	w.Raw(p.Payee[:])
	w.U64(p.CoverGwei)
	w.Raw(p.Body[:])
	w.U32(uint32(len(p.Data)))
	w.Raw(p.Signature[:])
	w.Raw(p.Data)
	return w.Bytes()
}

// DecodePreconfirmation decodes exactly one preconfirmation and checks the hash of its body, but not its signature.
// The result aliases raw. Errors wrap ErrMalformed.
func DecodePreconfirmation(raw []byte) (*Preconfirmation, error) {
	if len(raw) < PreconfirmationHead || !bytes.HasPrefix(raw, []byte(preconfirmationTag)) {
		return nil, fmt.Errorf("%w: a preconfirmation starts with %q and has at least %d bytes", ErrMalformed,
			preconfirmationTag, PreconfirmationHead)
	}
	p, length := decodeHead(raw)
	p.Data = raw[PreconfirmationHead:]
	switch {
	case repeatsTag(raw[:PreconfirmationHead], preconfirmationTag):
		return nil, errRepeatedTag
	case length > MaxBody:
		return nil, fmt.Errorf("%w: the body has %d bytes, and the limit is %d", ErrMalformed, length, MaxBody)
	case int(length) != len(p.Data):
		return nil, fmt.Errorf("%w: the body has %d bytes instead of %d", ErrMalformed, len(p.Data), length)
	case types.Keccak(p.Data) != p.Body:
		return nil, fmt.Errorf("%w: the body does not match its hash", ErrMalformed)
	}
	return p, nil
}

// decodeHead decodes the first PreconfirmationHead bytes, and also returns the length that they state for the body.
func decodeHead(raw []byte) (p *Preconfirmation, length uint32) {
	r, p := types.NewReader(raw[len(preconfirmationTag):PreconfirmationHead]), new(Preconfirmation)
	p.Round, p.Second, p.Number, p.Parent = r.U64(), r.U8(), r.U32(), r.Hash()
	r.Raw(p.Payee[:])
	p.CoverGwei, p.Body, length = r.U64(), r.Hash(), r.U32()
	r.Raw(p.Signature[:])
	return p, length
}

// Preconfirmations iterates over everything in a namespace's bytes that has the form of a preconfirmation, together
// with its offset. It checks neither the signature nor the hash of the body, and the results alias raw.
//
// A message can start at any byte. The contract only sees a part of the namespace, so it cannot know where the
// sequencer's transactions begin, and readers must accept exactly what it accepts. Marketplace.Runs also applies the
// rules of a padded marketplace.
func Preconfirmations(raw []byte) iter.Seq2[int, *Preconfirmation] {
	return func(yield func(int, *Preconfirmation) bool) {
		for at := range offsetsOf(raw, preconfirmationTag, PreconfirmationHead) {
			p, length := decodeHead(raw[at:])
			rest := raw[at+PreconfirmationHead:]
			if length > MaxBody || int(length) > len(rest) {
				continue
			}
			if p.Data = rest[:length:length]; !yield(at, p) {
				return
			}
		}
	}
}

// EncodeBody returns the body of a preconfirmation: namespace u64 ‖ length u32 ‖ bytes, for each transaction.
func EncodeBody(txs []payload.Transaction) []byte {
	w := types.Writer{}
	for _, tx := range txs {
		w.U64(uint64(tx.Namespace))
		w.Var(tx.Data)
	}
	return w.Bytes()
}

// Transactions returns the transactions in the body, up to the first one that is truncated.
func (p *Preconfirmation) Transactions() (out []payload.Transaction) {
	for r := types.NewReader(p.Data); r.Len() > 0; {
		tx := payload.Transaction{Namespace: types.NamespaceID(r.U64()), Data: r.Var(MaxBody)}
		if r.Err() != nil {
			break
		}
		out = append(out, tx)
	}
	return out
}

// offsetsOf iterates over the offsets at which a head of the given size starts with tag and does not repeat it.
func offsetsOf(raw []byte, tag string, size int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for at := 0; ; at++ {
			i := bytes.Index(raw[at:], []byte(tag))
			if at += i; i < 0 || len(raw)-at < size {
				return
			}
			if !repeatsTag(raw[at:at+size], tag) && !yield(at) {
				return
			}
		}
	}
}

// repeatsTag reports whether a message's head contains its tag a second time. Such a message is invalid. Otherwise,
// forged messages could overlap, and each of them would cost every reader a signature check.
func repeatsTag(head []byte, tag string) bool { return bytes.Contains(head[1:], []byte(tag)) }

// typedDigest returns the EIP-712 digest of a struct, given its type hash and fields. It pads each to 32 bytes.
func typedDigest(d types.Domain, fields ...[]byte) types.Hash {
	words := make([]byte, 32*len(fields))
	for i, field := range fields {
		copy(words[32*(i+1)-len(field):], field)
	}
	separator, body := d.Separator(), types.Keccak(words)
	return types.Keccak([]byte{0x19, 0x01}, separator[:], body[:])
}

func number(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
