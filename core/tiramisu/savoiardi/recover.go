package savoiardi

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// The size of one stripe, a byte range of all shards that is decoded at once. Stripes are wider than for encoding
// because each has a fixed cost: the Leopard Reed-Solomon code evaluates its error locator, and the matrix code inverts
// a matrix. For Leopard, 2 MiB was fastest with 512 to 2,048 shards.
const (
	leopardBudget = 2 << 20
	matrixBudget  = 8 << 20
)

// Recovery collects verified erasure-coded shares of one payload until there are enough to decode it. It ignores
// duplicates. Only Stripe is safe for concurrent use.
type Recovery struct {
	params *Params
	claim  Claim
	shard  int
	width  int
	shards [][]byte     // Indexed by shard. Missing shards are nil.
	roots  []types.Hash // Roots of the collected shards.
	have   int
	out    []byte // The decoded data shards.
}

// NewRecovery starts the recovery of a payload. It returns ErrClaim for the empty payload.
func NewRecovery(p *Params, c Claim) (*Recovery, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	if c.Empty() {
		return nil, fmt.Errorf("%w: the empty payload has no shards", ErrClaim)
	}
	shard := p.ShardSize(c.Size)
	width := max(matrixBudget/p.N/align, 64) * align
	if p.ID() == CodeGF16 {
		width = max(leopardBudget/p.N/align, 16) * align
	}
	return &Recovery{params: p, claim: c, shard: shard, width: min(width, shard), shards: make([][]byte, p.N),
		roots: make([]types.Hash, p.N)}, nil
}

// Add adds a share that was verified for the same commitment and committee. It uses at most k shards in total, which
// Encoder.SkipHashing relies on.
func (r *Recovery) Add(piece Piece) error {
	if piece.commitment != r.claim.Commitment || piece.shard != r.shard ||
		piece.first+len(piece.data)/r.shard > r.params.N {
		return fmt.Errorf("%w: the piece belongs to a different payload", ErrClaim)
	}
	for i := 0; i < len(piece.roots) && !r.Ready(); i++ {
		s, at := piece.first+i, i*r.shard
		if r.shards[s] == nil {
			r.shards[s], r.roots[s] = piece.data[at:at+r.shard:at+r.shard], piece.roots[i]
			r.have++
		}
	}
	return nil
}

// Ready reports whether k shards have been collected.
func (r *Recovery) Ready() bool { return r.have >= r.params.K }

// Missing returns the number of shards that are still needed.
func (r *Recovery) Missing() int { return max(r.params.K-r.have, 0) }

// Recover decodes the payload and checks it against the commitment, using one core. If it returns ErrBadEncoding, the
// payload must be treated as empty, because no other set of shards would succeed.
func (r *Recovery) Recover(e *Encoder, keep Keep) ([]byte, error) {
	if err := r.Start(); err != nil {
		return nil, err
	}
	for j := range r.Stripes() {
		if err := r.Stripe(e, j); err != nil {
			return nil, err
		}
	}
	payload := r.Payload()
	if err := e.Start(payload, r.claim.Table, keep); err != nil {
		return nil, err
	}
	if err := e.SkipHashing(r); err != nil {
		return nil, err
	}
	got, err := e.finishAlone()
	if err != nil {
		return nil, err
	}
	return payload, r.claim.Matches(got)
}

// SkipHashing declares that the encoder's current payload is the one that r decoded. Call it between Start and the
// first Stripe. Any k shards determine the encoding, so the encoder will reproduce r's shards, and can reuse their
// verified roots instead of hashing them again. It returns ErrBadEncoding if the padding after the payload is not zero.
func (e *Encoder) SkipHashing(r *Recovery) error {
	if r.params != e.params || r.claim.Size != e.claim.Size || r.claim.Table != e.claim.Table {
		return fmt.Errorf("%w: the encoder's payload is not the decoded payload", ErrClaim)
	}
	for _, b := range r.out[r.claim.Size:] {
		if b != 0 {
			return fmt.Errorf("%w: %s has nonzero padding", ErrBadEncoding, r.claim.Commitment)
		}
	}
	e.proven = r.roots
	return nil
}

// Matches returns ErrBadEncoding unless again, the result of re-encoding the payload, equals c. If the payload was
// decoded from verified shards, a mismatch proves that the commitment is not a valid encoding. If a peer sent the whole
// payload, a mismatch proves nothing, because the peer may have sent wrong data.
func (c Claim) Matches(again Claim) error {
	if again != c {
		return fmt.Errorf("%w: %s re-encodes to %s", ErrBadEncoding, c.Commitment, again.Commitment)
	}
	return nil
}

// Start begins decoding, or returns ErrTooFew if shards are missing. Next, call Stripe for every stripe, in any order
// or in parallel, and then Payload.
func (r *Recovery) Start() error {
	if !r.Ready() {
		return fmt.Errorf("%w: %d of %d", ErrTooFew, r.have, r.params.K)
	}
	r.out = make([]byte, r.params.K*r.shard)
	return nil
}

// Stripes returns the number of stripes (byte ranges of all shards) to decode.
func (r *Recovery) Stripes() int { return (r.shard + r.width - 1) / r.width }

// Stripe decodes stripe j, the j-th byte range of all shards. The encoder must be for the same committee, and is not
// modified.
func (r *Recovery) Stripe(e *Encoder, j int) error {
	a, b := j*r.width, min((j+1)*r.width, r.shard)
	windows, missing := make([][]byte, r.params.N), false
	for s, shard := range r.shards {
		if shard != nil {
			windows[s] = shard[a:b:b]
		}
		if s >= r.params.K {
			continue
		}
		dst := r.out[s*r.shard+a : s*r.shard+b : s*r.shard+b]
		if shard == nil {
			windows[s], missing = dst[:0], true // decoded in place
			continue
		}
		copy(dst, shard[a:b])
	}
	if !missing {
		return nil
	}
	if err := e.rs.ReconstructData(windows); err != nil {
		return fmt.Errorf("decode stripe %d: %w", j, err)
	}
	return nil
}

// Payload returns the decoded bytes. They must not be trusted until re-encoding them has reproduced the commitment.
func (r *Recovery) Payload() []byte { return r.out[:r.claim.Size:r.claim.Size] }

// Claim returns the commitment, size and namespace table hash of the payload that is being recovered.
func (r *Recovery) Claim() Claim { return r.claim }
