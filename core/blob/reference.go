package blob

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Magic starts every reference. Its last byte is the version of the format.
const Magic = "\xffespresso/blob\x00\x01"

// ErrInvalid is wrapped by the errors for a reference that is empty for every reader.
var ErrInvalid = errors.New("invalid blob reference")

// Reference is the transaction that orders a blob. It holds a receipt with the aggregate signature of a quorum.
type Reference struct {
	Receipt
	Sig     types.Signature
	Signers types.Bitmap
}

// ReferenceSize returns the length of a reference in a committee of n operators. Most of it is padding, which limits
// the pairings and key additions that one byte of a namespace can cost its readers.
func ReferenceSize(n int) int { return 8<<10 + 8*n }

// IsReference reports whether a transaction starts with Magic. Readers of blobs never deliver such a transaction.
func IsReference(tx []byte) bool { return bytes.HasPrefix(tx, []byte(Magic)) }

// Encode returns Magic ‖ receipt ‖ signature ‖ bitmap of signers, padded with zeros for a committee of n operators.
func (r *Reference) Encode(n int) []byte {
	w := types.Writer{}
	w.Raw([]byte(Magic))
	r.Write(&w)
	w.Raw(r.Sig[:])
	w.Raw(r.Signers)
	out := make([]byte, ReferenceSize(n))
	copy(out, w.Bytes())
	return out
}

// Decode parses a reference without verifying it. Errors wrap ErrInvalid.
func Decode(tx []byte) (*Reference, error) {
	if !IsReference(tx) || len(tx) < ReferenceSize(1) || len(tx) > ReferenceSize(types.MaxOperators) {
		return nil, fmt.Errorf("%w: wrong prefix or length", ErrInvalid)
	}
	r := types.NewReader(tx[len(Magic):])
	ref := &Reference{Receipt: ReadReceipt(r)}
	r.Raw(ref.Sig[:])
	signers := bytes.TrimRight(tx[len(tx)-r.Len():], "\x00")
	if len(signers) > types.MaxOperators/8 {
		return nil, fmt.Errorf("%w: the padding is not zero", ErrInvalid)
	}
	if err := ref.Check(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	ref.Signers = bytes.Clone(signers)
	return ref, nil
}

// Verifier checks the references of a chain.
type Verifier struct {
	Separator types.Hash // the domain separator of the chain
	Params    types.Params
	Crypto    verify.Crypto
	// Committee returns a stake table. It is only called for the epoch of the block and for the previous one.
	Committee func(types.Epoch) (verify.Committee, error)
}

// Verify checks a transaction of namespace ns at height h. If the transaction is not a valid reference there, the error
// wraps ErrInvalid. Any other error comes from Committee, and leaves the result open.
func (v *Verifier) Verify(h types.Height, ns types.NamespaceID, tx []byte) (*Reference, error) {
	ref, err := Decode(tx)
	if err != nil {
		return nil, err
	}
	com, err := v.checkPosition(h, ns, ref, len(tx))
	if err != nil {
		return nil, err
	}
	if err := v.checkSignature(com, ref); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return ref, nil
}

// checkPosition makes all checks of Verify except that of the signature, for a reference that was ordered in size
// bytes. It returns the committee that must have signed.
func (v *Verifier) checkPosition(h types.Height, ns types.NamespaceID, ref *Reference,
	size int) (verify.Committee, error) {
	if ref.Namespace != ns || !ref.Covers(&v.Params, h) {
		return nil, fmt.Errorf("%w: it does not cover namespace %d at height %d", ErrInvalid, ns, h)
	}
	com, err := v.Committee(ref.Epoch)
	if err != nil {
		return nil, fmt.Errorf("get the stake table of epoch %d: %w", ref.Epoch, err)
	}
	if want := ReferenceSize(com.N()); size != want {
		return nil, fmt.Errorf("%w: %d bytes, want %d", ErrInvalid, size, want)
	}
	if weight, err := com.Weight(ref.Signers); err != nil || weight < com.Quorum() {
		return nil, fmt.Errorf("%w: the signers are not a quorum", ErrInvalid)
	}
	return com, nil
}

// checkSignature avoids preparing and caching the aggregate key if it can, because a set of signers rarely recurs.
func (v *Verifier) checkSignature(com verify.Committee, ref *Reference) error {
	digest := types.Digest(v.Separator, ref.Receipt)
	table, isTable := com.(*committee.Committee)
	if _, isBLS := v.Crypto.(verify.BLS); !isBLS || !isTable {
		return v.Crypto.Verify(verify.Claim{Committee: com, Signers: ref.Signers, Digest: digest, Sig: ref.Sig})
	}
	key, err := table.AggregateKey(ref.Signers)
	if err != nil {
		return err
	}
	return bls.VerifyAggregate(&key, digest, ref.Sig)
}
