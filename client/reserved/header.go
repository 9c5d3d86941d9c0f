package reserved

import (
	"crypto/subtle"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// HeaderName is the HTTP header that charges a request to a reservation. Its value is Header.String.
const HeaderName = "Espresso-Reservation"

const (
	headerPrefix = "v1."
	headerBytes  = 20 + 32 + 8 + 65 + 32
)

var submissionType = types.Keccak([]byte("ReservedSubmission(address operator,bytes32 hash,uint64 signedMillis)"))

// Header allows an operator to charge one request to an account's reservation. It is valid once, so sign a new one for
// each attempt.
type Header struct {
	Account types.Address
	// Hash is the hash of the transaction as it is submitted. A request to Path uses a random value.
	Hash         types.Hash
	SignedMillis uint64
	Signature    types.AccountSignature
	// Tag is the Keccak-256 hash of the reservation's secret and the fields above. It lets the operator reject a forged
	// header at the cost of one hash, so forgeries need not share a rate limit with the account's own requests.
	Tag types.Hash
}

// SignHeader returns the header for one request. The time now must follow the operator's clock.
func (s Seller) SignHeader(by Signer, secret, hash types.Hash, now time.Time) (h Header, err error) {
	h = Header{Account: by.Address(), Hash: hash, SignedMillis: uint64(now.UnixMilli())}
	if h.Signature, err = by.Sign(s.HeaderDigest(h)); err != nil {
		return Header{}, fmt.Errorf("sign a reserved submission: %w", err)
	}
	h.Tag = types.Keccak(secret[:], h.tagged())
	return h, nil
}

// VerifyHeader returns an error unless the header's account has signed it for this seller.
func (s Seller) VerifyHeader(h Header) error {
	return s.verify(s.HeaderDigest(h), h.Signature, h.Account)
}

// HeaderDigest returns the EIP-712 digest of a header.
func (s Seller) HeaderDigest(h Header) types.Hash {
	return s.digest(submissionType, h.Hash[:], word(h.SignedMillis))
}

// HasTag reports whether the header's tag was computed with the secret.
func (h Header) HasTag(secret types.Hash) bool {
	want := types.Keccak(secret[:], h.tagged())
	return subtle.ConstantTimeCompare(want[:], h.Tag[:]) == 1
}

func (h Header) tagged() []byte {
	return slices.Concat(h.Account[:], h.Hash[:], binary.BigEndian.AppendUint64(nil, h.SignedMillis), h.Signature[:])
}

// String returns "v1." and the fields in hex. The time has 8 bytes, in big-endian order.
func (h Header) String() string {
	return headerPrefix + hex.EncodeToString(append(h.tagged(), h.Tag[:]...))
}

// ParseHeader parses the result of Header.String. It verifies nothing.
func ParseHeader(text string) (Header, error) {
	if digits, ok := strings.CutPrefix(text, headerPrefix); ok && len(digits) == 2*headerBytes {
		if b, err := hex.DecodeString(digits); err == nil {
			return Header{
				Account:      types.Address(b[:20]),
				Hash:         types.Hash(b[20:52]),
				SignedMillis: binary.BigEndian.Uint64(b[52:60]),
				Signature:    types.AccountSignature(b[60:125]),
				Tag:          types.Hash(b[125:]),
			}, nil
		}
	}
	return Header{}, fmt.Errorf("it must be %q followed by %d hex digits", headerPrefix, 2*headerBytes)
}
