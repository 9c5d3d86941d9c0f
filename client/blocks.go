package client

import (
	"context"
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Blocks is a verified range of consecutive finalized blocks.
type Blocks struct {
	Blocks []*types.Block
	// Soundness holds each block's soundness certificate, which shows that its payload was encoded correctly. An entry
	// is nil if the node has no certificate for that block yet.
	Soundness []*types.AvailabilityCert
	// Final is the finality proof of the last block. If a single quorum certificate cannot prove that block final, it
	// is the proof of a descendant. It may be an opening (see types.Checkpoint.IsOpening).
	Final *types.Checkpoint
}

// Blocks fetches the blocks of the heights [from, until), at most 500, and verifies them: one proof of finality for the
// last block, the hashes down to the first, and each block's certificates for its parent and for the correct
// erasure coding of its payload. An operator waits briefly for the latter if a block is new.
//
// The block hash does not cover a block's other fields, and Blocks returns them unverified: Namespaces, TC, Coin, DA,
// Builder, Beacon, Ready and Alive. Payloads and Parts replace Namespaces with the verified table.
func (c *Client) Blocks(ctx context.Context, v *Verifier, from, until types.Height) (*Blocks, error) {
	if from >= until {
		return nil, fmt.Errorf("empty height range [%d, %d)", from, until)
	}
	var out *Blocks
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
		leaves, err := c.leaves(ctx, base, from, until)
		if err != nil {
			return err
		}
		var final schema.Finality
		if err := c.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/checkpoint/%d", until-1), nil, &final); err != nil {
			return err
		}
		if err := v.fetchTables(ctx, c, base, &final); err != nil {
			return err
		}
		if err := v.fetchRangeTables(ctx, source{c, base}, from, until); err != nil {
			return err
		}
		if out, err = v.blocks(from, until, leaves, &final); err != nil {
			return fmt.Errorf("%s: heights %d to %d: %w", base, from, until-1, err)
		}
		return nil
	})
	return out, err
}

// leaves fetches a range of consensus blocks in one request, or one at a time if the node is too old to serve ranges.
func (c *Client) leaves(ctx context.Context, base nodeURL, from, until types.Height) ([]schema.Leaf, error) {
	var out []schema.Leaf
	err := c.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/availability/leaf/%d/%d?wait=true", from, until), nil,
		&out)
	if !lacksRoute(err) {
		return out, err
	}
	for h := from; h < until; h++ {
		var leaf schema.Leaf
		if err := retryRateLimited(ctx, func() error {
			return c.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/availability/leaf/%d", h), nil, &leaf)
		}); err != nil {
			return nil, err
		}
		out = append(out, leaf)
	}
	return out, nil
}

// blocks verifies a node's response for the heights [from, until).
func (v *Verifier) blocks(from, until types.Height, leaves []schema.Leaf, f *schema.Finality) (*Blocks, error) {
	if uint64(len(leaves)) != uint64(until-from) {
		return nil, unproven("got %d blocks, want %d", len(leaves), until-from)
	}
	last, err := v.Finality(f)
	if err != nil {
		return nil, err
	}
	out := &Blocks{Blocks: make([]*types.Block, len(leaves)), Soundness: make([]*types.AvailabilityCert, len(leaves))}
	if out.Final, err = f.Checkpoint.Decode(); err != nil {
		return nil, unproven("checkpoint: %w", err)
	}
	var claims []verify.Claim
	want := last.Hash()
	for i := len(leaves) - 1; i >= 0; i-- {
		b, err := types.DecodeBlock(leaves[i].Bytes)
		if err != nil {
			return nil, unproven("block: %w", err)
		}
		if b.Hash() != want || b.Height != from+types.Height(i) {
			return nil, unproven("the block at height %d is not an ancestor of the finalized block", from+
				types.Height(i))
		}
		if err := v.chain.checkAgainstAnchor(&b.Words); err != nil {
			return nil, err
		}
		out.Blocks[i], want = b, b.Parent
		if claims, err = v.certificates(claims, b, leaves[i].Soundness); err != nil {
			return nil, err
		}
		if leaves[i].Soundness != nil {
			cert := leaves[i].Soundness.Cert()
			out.Soundness[i] = &cert
		}
	}
	if err := (verify.BLS{}).Verify(claims...); err != nil {
		return nil, unproven("certificates: %w", err)
	}
	return out, nil
}

// certificates appends two signature checks to claims: one for the quorum certificate of b's parent, and one for s,
// which certifies that b's payload was encoded correctly. It returns an error if the signers of either have too little
// stake.
func (v *Verifier) certificates(claims []verify.Claim, b *types.Block, s *schema.Soundness) ([]verify.Claim, error) {
	table, err := v.tables(b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	add := func(threshold types.Weight, statement types.Statement, signers types.Bitmap, sig types.Signature) error {
		weight, err := table.Weight(signers)
		if err != nil {
			return unproven("certificate: %w", err)
		}
		if weight < threshold {
			return unproven("certificate has weight %d, need %d", weight, threshold)
		}
		claims = append(claims, verify.Claim{Committee: table, Signers: signers, Digest: v.domain.Digest(statement),
			Sig: sig})
		return nil
	}
	if b.Cert.Slot.IsHandOver() || b.Height == 0 {
		if opening := types.HandOverQC(b.Slot.Epoch, b.Parent); b.Height > 0 && !b.Cert.Equal(&opening) {
			return nil, unproven("height %d starts epoch %d without the handover certificate", b.Height, b.Slot.Epoch)
		}
	} else if err := add(table.Quorum(), b.Cert.Vote(), b.Cert.Signers, b.Cert.Sig); err != nil {
		return nil, err
	}
	if s == nil {
		return claims, nil
	}
	cert := s.Cert()
	if cert.Epoch != b.Slot.Epoch || cert.Payload != b.Header.Payload {
		return nil, unproven("height %d: the availability certificate is for a different payload or epoch", b.Height)
	}
	return claims, add(table.Blocking(), types.Availability{Epoch: cert.Epoch, Payload: cert.Payload}, cert.Signers,
		cert.Sig)
}
