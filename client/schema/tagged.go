package schema

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/espresso-avs/espresso/core/types"
)

// These are the TaggedBase64 tags, as defined by Espresso's tagged-base64 crate.
const (
	TagBlock   = "BLOCK"
	TagTx      = "TX"
	TagPayload = "HASH"
)

// ErrForm is wrapped by every error for a malformed value.
var ErrForm = errors.New("malformed value")

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrForm, fmt.Sprintf(format, args...))
}

// maxTagged is the maximum length of a TaggedBase64 string.
const maxTagged = 256

// Tagged encodes value as TAG~base64url(value ‖ checksum). The checksum is the CRC-8 (polynomial 7) of the tag and the
// value, XORed with the value's length.
func Tagged(tag string, value []byte) string {
	sum := append(append([]byte(nil), value...), checksum(tag, value))
	return tag + "~" + base64.RawURLEncoding.EncodeToString(sum)
}

// ParseTagged decodes the output of Tagged. Any other spelling results in an error that wraps ErrForm.
func ParseTagged(text string) (tag string, value []byte, err error) {
	if len(text) > maxTagged {
		return "", nil, malformed("%d characters, limit %d", len(text), maxTagged)
	}
	tag, body, ok := strings.Cut(text, "~")
	if !ok || tag == "" {
		return "", nil, malformed("want TAG~base64, got %q", text)
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(body)
	// The decoder ignores line breaks. Reject them, so that each value has exactly one encoding.
	if err != nil || len(b) == 0 || strings.ContainsAny(body, "\r\n") {
		return "", nil, malformed("the text after %s~ is not unpadded base64url", tag)
	}
	value = b[:len(b)-1]
	if checksum(tag, value) != b[len(b)-1] {
		return "", nil, malformed("invalid checksum in %s~ value: a character is wrong or missing", tag)
	}
	return tag, value, nil
}

func checksum(tag string, value []byte) byte {
	crc := byte(0)
	step := func(b byte) {
		crc ^= b
		for range 8 {
			if crc&0x80 != 0 {
				crc = crc<<1 ^ 0x07
			} else {
				crc <<= 1
			}
		}
	}
	for i := range len(tag) {
		step(tag[i])
	}
	for _, b := range value {
		step(b)
	}
	return crc ^ byte(len(value))
}

// These types are encoded as TaggedBase64. They also accept 0x-prefixed hex as input.
type (
	// BlockHash is the hash of a block. Its tag is BLOCK.
	BlockHash types.Hash
	// TxHash is the hash of a transaction. Its tag is TX.
	TxHash types.Hash
	// PayloadHash is the commitment to a payload. Its tag is HASH.
	PayloadHash types.Hash
)

// String returns the hash in TaggedBase64.
func (h BlockHash) String() string { return Tagged(TagBlock, h[:]) }

// String returns the hash in TaggedBase64.
func (h TxHash) String() string { return Tagged(TagTx, h[:]) }

// String returns the hash in TaggedBase64.
func (h PayloadHash) String() string { return Tagged(TagPayload, h[:]) }

// MarshalText implements encoding.TextMarshaler.
func (h BlockHash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// MarshalText implements encoding.TextMarshaler.
func (h TxHash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// MarshalText implements encoding.TextMarshaler.
func (h PayloadHash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *BlockHash) UnmarshalText(b []byte) error { return parseHash((*types.Hash)(h), TagBlock, b) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *TxHash) UnmarshalText(b []byte) error { return parseHash((*types.Hash)(h), TagTx, b) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *PayloadHash) UnmarshalText(b []byte) error {
	return parseHash((*types.Hash)(h), TagPayload, b)
}

func parseHash(h *types.Hash, tag string, text []byte) error {
	if strings.HasPrefix(string(text), "0x") {
		if err := h.UnmarshalText(text); err != nil {
			return malformed("%v", err)
		}
		return nil
	}
	got, value, err := ParseTagged(string(text))
	if err != nil {
		return err
	}
	if got != tag || len(value) != len(h) {
		return malformed("want %s~ with %d bytes, got %s~ with %d", tag, len(h), got, len(value))
	}
	copy(h[:], value)
	return nil
}
