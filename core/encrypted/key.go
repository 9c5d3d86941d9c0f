package encrypted

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// KeyBytes is the size of a decryption key and of a key share.
const KeyBytes = 128 + 64

// MaxKeys is the largest number of ciphertexts in a run, which is the unit of work for one collector, and therefore the
// largest number of keys in a key transaction.
const MaxKeys = 16

// A key transaction has this layout:
//
//	tag ‖ height u64 ‖ count u32 ‖ (identity ‖ K ‖ M)… ‖ zeros up to MinKeysBytes
//
// The height is that of the block that contains the ciphertexts. In a block with types.FlagPadded, the zeros extend to
// MinBytes instead.
const keysTag = "espresso/deckey\x01"

// MinKeysBytes is the size of the smallest key transaction. It limits the pairings that invalid keys cost a reader per
// ordered byte.
const MinKeysBytes = 1 << 10

// Identity identifies a ciphertext and the keys that decrypt it.
type Identity types.Hash

func (id Identity) scalar() (s fr.Element) { return *s.SetBytes(id[:]) }

// point returns F = id·u + h.
func (id Identity) point() (f bn254.G2Affine) {
	s := id.scalar()
	u, h := fixedPoints()
	f.ScalarMultiplication(&u, integer(&s))
	return *f.Add(&f, &h)
}

// PublicKey is the key to which senders encrypt for the blocks of one epoch.
type PublicKey struct {
	Epoch types.Epoch
	Point bn254.G1Affine // The result of coin.PublicOf.
}

// sharedSecret returns e(Y, g2)^t.
func (k PublicKey) sharedSecret(t *fr.Element) (bn254.GT, error) {
	if k.Point.IsInfinity() || !k.Point.IsOnCurve() { // Anyone could decrypt what is encrypted to the identity.
		return bn254.GT{}, fmt.Errorf("public key of epoch %d: %w", k.Epoch, bls.ErrPoint)
	}
	k.Point.ScalarMultiplication(&k.Point, integer(t))
	return bn254.Pair([]bn254.G1Affine{k.Point}, []bn254.G2Affine{g2})
}

// key is a decryption key (K, M) or a key share. Each identity has many valid keys, which give the same plaintext.
type key struct {
	masked bn254.G2Affine
	mask   bn254.G1Affine
}

func (k *key) write(w *types.Writer) {
	writeG2(w, &k.masked)
	writeG1(w, &k.mask)
}

// readKey leaves the expensive subgroup check to verifyKeys, because a collector sums key shares before it checks them.
func readKey(r *types.Reader) (k key) {
	var b [KeyBytes]byte
	if r.Raw(b[:]); r.Err() != nil {
		return k
	}
	var err error
	if k.masked, err = bls.ParseTwist([128]byte(b[:])); err == nil {
		k.mask, err = bls.ParseG1([64]byte(b[128:]))
	}
	if err != nil {
		r.Fail("%v", err)
	}
	return k
}

// keyCheck is a key or key share to verify, with the identity and the public point that it must match.
type keyCheck struct {
	id     Identity
	public bn254.G1Affine
	key    key
}

// verifyKeys checks e(g1, K) = e(public, g2)·e(M, F) for all keys in one batch of four pairings. The weights are
// derived from a hash of the keys, so their author cannot make two errors cancel.
func verifyKeys(checks []keyCheck) bool {
	n, w := len(checks), types.Writer{}
	masked, masks, publics := make([]bn254.G2Affine, n), make([]bn254.G1Affine, n), make([]bn254.G1Affine, n)
	for i := range checks {
		c := &checks[i]
		if !c.key.masked.IsInSubGroup() {
			return false
		}
		masked[i], masks[i], publics[i] = c.key.masked, c.key.mask, c.public
		w.Raw(c.id[:])
		writeG1(&w, &c.public)
		c.key.write(&w)
	}
	drawn := expand(16*n, "weights", w.Bytes())
	weights, timesID := make([]fr.Element, n), make([]fr.Element, n)
	for i := range checks {
		id := checks[i].id.scalar()
		timesID[i].Mul(weights[i].SetBytes(drawn[16*i:][:16]), &id)
	}
	u, h := fixedPoints()
	ok, err := bn254.PairingCheck(
		[]bn254.G1Affine{negative(g1), sumG1(publics, weights), sumG1(masks, timesID), sumG1(masks, weights)},
		[]bn254.G2Affine{sumG2(masked, weights), g2, u, h})
	return ok && err == nil
}

// Keys is a decoded key transaction. Its keys have not been verified.
type Keys struct {
	Height types.Height // Height of the block whose ciphertexts the keys decrypt.
	keys   []keyCheck
}

// IsKeys reports whether a transaction starts with the tag of a key transaction. It does not validate the rest.
func IsKeys(tx []byte) bool { return bytes.HasPrefix(tx, []byte(keysTag)) }

// ParseKeys is like ParseKeysIn, for a block without types.FlagPadded.
func ParseKeys(tx []byte) (*Keys, error) { return ParseKeysIn(false, tx) }

// ParseKeysIn decodes a key transaction. padded states whether its block has types.FlagPadded. It accepts only the
// canonical encoding for such a block.
func ParseKeysIn(padded bool, tx []byte) (*Keys, error) {
	if !IsKeys(tx) {
		return nil, errors.New("not a key transaction")
	}
	if padded != (len(tx) == MinBytes) {
		return nil, errors.New("the key transaction has the wrong size for its block")
	}
	r := types.NewReader(tx[len(keysTag):])
	k := &Keys{Height: types.Height(r.U64())}
	for range r.Count(MaxKeys, 32+KeyBytes) {
		k.keys = append(k.keys, keyCheck{id: Identity(r.Hash()), key: readKey(r)})
	}
	canonical := k.encode()
	if padded {
		canonical = PadKeys(canonical)
	}
	if r.Err() == nil && !bytes.Equal(canonical, tx) {
		r.Fail("wrong padding")
	}
	if r.Err() != nil {
		return nil, fmt.Errorf("decode a key transaction: %w", r.Err())
	}
	return k, nil
}

// PadKeys converts a result of Collector.Keys to the encoding for a block with types.FlagPadded. That is as large as a
// ciphertext, because checking it takes about as long.
func PadKeys(tx []byte) []byte { return slices.Concat(tx, make([]byte, max(0, MinBytes-len(tx)))) }

func (k *Keys) encode() []byte {
	w := types.Writer{}
	w.Raw([]byte(keysTag))
	w.U64(uint64(k.Height))
	w.U32(uint32(len(k.keys)))
	for i := range k.keys {
		w.Raw(k.keys[i].id[:])
		k.keys[i].key.write(&w)
	}
	w.Raw(make([]byte, max(0, MinKeysBytes-len(w.Bytes()))))
	return w.Bytes()
}

// Identities returns the identities of the ciphertexts that the transaction claims to decrypt.
func (k *Keys) Identities() []Identity {
	ids := make([]Identity, len(k.keys))
	for i := range k.keys {
		ids[i] = k.keys[i].id
	}
	return ids
}

// Only returns the keys whose identities are wanted.
func (k *Keys) Only(wanted func(Identity) bool) *Keys {
	return &Keys{k.Height, slices.DeleteFunc(slices.Clone(k.keys), func(c keyCheck) bool { return !wanted(c.id) })}
}

// Verify reports whether there is at least one key, and all keys are valid under the public key.
func (k *Keys) Verify(public PublicKey) bool {
	checks := slices.Clone(k.keys)
	for i := range checks {
		checks[i].public = public.Point
	}
	return len(checks) > 0 && verifyKeys(checks)
}
