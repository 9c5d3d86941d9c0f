package node

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

// While syncing, the node verifies only a block's hashed fields and the quorum certificate for its parent. The archive
// stores the other fields as an upstream node sent them, so this file verifies them when they are read. That also
// covers what earlier releases stored.

const (
	// cachedProofs is the number of successful verifications that are remembered, of blocks' namespace tables and of
	// randomness beacon outputs.
	cachedProofs = 1 << 16
	// cachedRows is the largest namespace table that the block cache holds. A table can have 16,384 rows.
	cachedRows = 128
	// tableVerifiers is the number of tables that are verified at a time. Each verification reads and encodes a whole
	// payload, even for a small response that the API's limit on heavy requests does not cover.
	tableVerifiers = 4
)

var _ api.LazyVerifier = (*view)(nil)

// verifiedSet remembers the results of expensive checks. It is safe for concurrent use.
type verifiedSet struct {
	keys *lru.Cache[types.Hash, struct{}] // Hashes of verified namespace tables (tableKey) and beacon outputs.
	// The number of steps of the verifiable delay function (VDF) in a verified randomness beacon output, or 0 if none
	// was verified yet.
	beaconSteps atomic.Uint64
	verifying   chan struct{} // has one element for each table that is being verified
}

func newVerifiedSet() *verifiedSet {
	return &verifiedSet{keys: lru.NewCache[types.Hash, struct{}](cachedProofs),
		verifying: make(chan struct{}, tableVerifiers)}
}

func tableKey(b *types.Block) types.Hash {
	table := payload.HashTable(b.Namespaces)
	return types.Keccak(b.Header.Payload[:], table[:])
}

// admit prepares entries for the archive. It remembers the namespace tables that were verified together with their
// payloads, and removes block fields that can never be served, so that an upstream node cannot fill the disk with them.
func (s *verifiedSet) admit(entries []archive.Entry) {
	for _, e := range entries {
		b := e.Block
		b.TC, b.Coin = nil, nil
		if e.Data != nil {
			s.keys.Add(tableKey(b), struct{}{})
		} else if payload.Check(&b.Header, b.Namespaces) != nil {
			b.Namespaces = nil
		}
	}
}

// strip returns the parts of a stored block that are known to be verified. The timeout certificate and the common coin
// (the random choice that ends a leaderless fallback) are never served, because nothing in the chain commits to the
// ones that the leader proposed.
func (s *verifiedSet) strip(stored *types.Block) *types.Block {
	b := &types.Block{Words: stored.Words, Cert: stored.Cert}
	if b.Height == 0 {
		b.Cert = types.QC{}
	}
	if rows := len(stored.Namespaces); rows > 0 && rows <= cachedRows && s.keys.Contains(tableKey(stored)) {
		b.Namespaces = stored.Namespaces
	}
	return b
}

var _ optional.TableVerifier = (*view)(nil)

// WithTable implements api.LazyVerifier.
func (v *view) WithTable(ctx context.Context, b *types.Block) (*types.Block, error) {
	if b.Header.PayloadSize == 0 || len(b.Namespaces) > 0 {
		return b, nil
	}
	stored, err := v.archive.Block(ctx, b.Height)
	if err != nil {
		return nil, apiError(err)
	}
	if err := v.verifyTableOnce(ctx, stored); err != nil {
		return nil, err
	}
	v.blocks.Add(b.Height, v.verified.strip(stored))
	full := *b
	full.Namespaces = stored.Namespaces
	return &full, nil
}

// verifyTableOnce verifies a stored block's namespace table against the stored payload data, unless that was already
// done.
func (v *view) verifyTableOnce(ctx context.Context, b *types.Block) error {
	key := tableKey(b)
	if v.verified.keys.Contains(key) {
		return nil
	}
	select {
	case v.verified.verifying <- struct{}{}:
		defer func() { <-v.verified.verifying }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil || v.verified.keys.Contains(key) { // another request may have verified it meanwhile
		return ctx.Err()
	}
	data, err := v.archive.Data(ctx, b)
	if err != nil {
		return apiError(err)
	}
	// The namespace table must be verified even though the archive has payload data for the block. The archive finds
	// data by payload commitment, so it may have been stored for another block.
	members, err := v.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return err
	}
	if err := v.verifyTable(members, b, data); err != nil {
		return fmt.Errorf("%w: the namespace table at height %d: %w", api.ErrPruned, b.Height, err)
	}
	v.verified.keys.Add(key, struct{}{})
	return nil
}

// verifyTable checks a block's namespace table, which lists the namespaces in its payload, against the payload
// commitment. Any one namespace's proof is enough, and so is a proof of incorrect encoding, because each covers the
// complete table.
func (v *view) verifyTable(members *committee.Committee, b *types.Block, data *archive.Data) error {
	if err := payload.Check(&b.Header, b.Namespaces); err != nil {
		return err
	}
	code, err := v.proofs.code(members)
	if err != nil {
		return err
	}
	if data.BadEncoding != nil {
		encoder, err := savoiardi.NewEncoder(code.params)
		if err != nil {
			return err
		}
		return code.params.VerifyBadEncoding(encoder, payload.ClaimOf(&b.Header, b.Namespaces), data.BadEncoding)
	}
	ns, proof, err := v.anyProof(members, b, data)
	if err != nil {
		return err
	}
	_, err = payload.Verify(&b.Header, b.Namespaces, code.params.Code, ns, proof)
	return err
}

// anyProof returns the proof for one of the namespaces that the data contains.
func (v *view) anyProof(members *committee.Committee, b *types.Block, data *archive.Data) (types.NamespaceID,
	*payload.Proof, error) {
	for ns, part := range data.Parts {
		proof, err := payload.DecodeProof(part)
		return ns, proof, err
	}
	if uint64(len(data.Raw)) != b.Header.PayloadSize {
		return 0, nil, archive.ErrNotKept
	}
	ns := b.Namespaces[0].ID
	proof, err := v.proofs.prove(members, b, data.Raw, ns)
	return ns, proof, err
}

// WithCertificates implements api.LazyVerifier. It adds the block's optional fields that pass verification. Two fields
// must be present if the header announces them: Ready, the certificate for a new protocol version, and Alive, the vote
// of a suspended operator that is reinstated. An invalid value of those two is therefore replaced by an empty one.
func (v *view) WithCertificates(ctx context.Context, b *types.Block) (*types.Block, error) {
	h := &b.Header
	_, reinstates := h.Reinstated()
	if h.DACert.IsZero() && h.FeeGwei == 0 && h.BeaconOutput.IsZero() && h.Protocol() == 0 && !reinstates {
		return b, nil
	}
	stored, err := v.archive.Block(ctx, b.Height)
	if err != nil {
		return nil, apiError(err)
	}
	members, err := v.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	full := *b
	if stored.DA != nil && stored.DA.Hash() == h.DACert {
		full.DA = stored.DA
	}
	if market.CheckFee(v.identity.Domain, stored, members.Operator(h.Proposer)) == nil {
		full.Builder = stored.Builder
	}
	if v.validBeacon(ctx, stored) {
		full.Beacon = stored.Beacon
	}
	if h.Protocol() != 0 {
		full.Ready = verifiedReady(v.identity.Domain, members, stored)
	}
	if reinstates {
		full.Alive = verifiedAlive(v.identity.Domain, members, stored)
	}
	return &full, nil
}

// validBeacon reports whether a block has the randomness beacon output that its header commits to. The header does not
// cover the input of the beacon's delay function, so that function's proof has to be verified too.
func (v *view) validBeacon(ctx context.Context, b *types.Block) bool {
	out, err := beacon.DecodeOutput(b.Beacon)
	if err != nil || out.Result.OutputHash() != b.Header.BeaconOutput ||
		out.Result.ProofHash() != b.Header.BeaconProof {
		return false
	}
	key := types.Keccak(b.Beacon)
	if v.verified.keys.Contains(key) {
		return true
	}
	steps := cmp.Or(v.identity.Params.BeaconSteps, v.verified.beaconSteps.Load())
	if steps == 0 {
		// A node that was started from a stake table file does not know how many steps the beacon's verifiable delay
		// function (VDF) has, so it asks an upstream node. That node cannot lie, because a VDF proof is valid for only
		// one number of steps.
		var limits schema.Limits
		_, err := failover.First(ctx, v.sources, func(ctx context.Context, s *source) (struct{}, error) {
			return struct{}{}, s.nodes.Get(ctx, "/v0/availability/limits", &limits)
		})
		if err != nil {
			return false
		}
		steps = limits.BeaconSteps
	}
	if steps == 0 || beacon.Verify(out.Input, beacon.Squarings(steps), out.Result) != nil {
		return false
	}
	v.verified.beaconSteps.Store(steps)
	v.verified.keys.Add(key, struct{}{})
	return true
}

// verifiedReady returns the block's certificate that enough stake is ready for the protocol version that the block
// proposes. It returns an empty certificate if that one is missing or invalid.
func verifiedReady(domain types.Domain, members *committee.Committee, b *types.Block) *types.ReadyCert {
	if cert := b.Ready; cert != nil {
		digest := domain.Digest(b.Words.Ready())
		weight, err := members.Weight(cert.Signers)
		if err == nil && weight >= verify.ReadyWeight(members) &&
			members.VerifyAggregate(cert.Signers, digest, cert.Sig) == nil {
			return cert
		}
	}
	return &types.ReadyCert{}
}

// verifiedAlive returns the block's evidence that the suspended operator that it reinstates is online again, which is a
// vote by that operator. It returns an empty vote if that one is missing or invalid.
func verifiedAlive(domain types.Domain, members *committee.Committee, b *types.Block) *types.Signed[types.Vote] {
	operator, _ := b.Header.Reinstated()
	if vote := b.Alive; vote != nil && vote.Signer == operator && vote.Body.Slot.Epoch == b.Slot.Epoch &&
		vote.Body.Slot.Rank().Less(b.Slot.Rank()) &&
		members.VerifyAggregate(types.NewBitmap(operator), domain.Digest(vote.Body), vote.Sig) == nil {
		return vote
	}
	return &types.Signed[types.Vote]{}
}
