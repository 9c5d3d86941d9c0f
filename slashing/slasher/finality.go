package slasher

import (
	"context"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// The slasher contracts of version 0.4.0 and earlier only slash for a fork if both blocks have a proof of finality.
// Replacing a contract takes weeks, so the service still collects and submits those proofs until then.

// blocksAboveFork is the number of blocks of each branch that are searched for proofs of finality.
const blocksAboveFork = 24

// readFinality adds the commits at the start of one branch, and the TCs that name their lanes as elected.
func (r *forkReader) readFinality(ctx context.Context, part types.Height, tip finalTip) {
	commit, err := tip.from.Final(ctx, part)
	if err != nil || commit.IsOpening() {
		commit = tip.Commit // Only a fallback era has committed the block so far.
	}
	if commit != nil && commit.Parent.Height >= part {
		r.note(tip.from, r.proveFinal(ctx, tip.from, part, commit))
	}
	for h := part; h-part <= blocksAboveFork && h <= tip.Height; h++ {
		b, err := tip.from.Block(ctx, h)
		if r.note(tip.from, err); err != nil {
			continue
		}
		r.epochs[b.Slot.Epoch] = true
		r.note(tip.from, r.AddBlock(b))
		if c, err := tip.from.Final(ctx, h); err == nil && !c.IsOpening() {
			r.note(tip.from, r.AddCheckpoint(c))
		}
	}
}

// proveFinal adds the proof that c finalizes the first block of an operator's branch. A fork requires two final blocks
// at the same height, but the branches may have their commits at different heights.
func (r *forkReader) proveFinal(ctx context.Context, from Source, part types.Height, c *types.Checkpoint) error {
	if c.Parent.Height == part {
		return r.AddCheckpoint(c)
	}
	b, err := from.Block(ctx, part)
	if err != nil {
		return err
	}
	path, err := from.Path(ctx, part, c.Parent.Height)
	if err != nil {
		return err
	}
	return r.AddFinal(b.Slot.Epoch, evidence.Branch{Checkpoint: *c, Height: part, Block: b.Hash(), Path: path})
}

// finalityCall returns the call that proves the two conflicting final blocks.
func (j *jointCase) finalityCall() (*certifiedCall, error) {
	var sides [2]bindings.CasesFinal
	var endorsements [2]bindings.CasesEndorsement
	out := &certifiedCall{encode: func() ([]byte, error) {
		if j.j.HasFallbackCommit() {
			return j.abi.Pack("proveFallbackFork", j.proof, sides[0], sides[1], endorsements[0], endorsements[1])
		}
		return j.abi.Pack("proveFork", j.proof, sides[0], sides[1])
	}}
	for i := range j.j.Branches {
		b := &j.j.Branches[i]
		table, err := j.tables(b.Child.Slot.Epoch)
		if err != nil {
			return nil, err
		}
		if len(b.Path) == 0 {
			sides[i], err = calldata.Final(j.domain, table, &b.Checkpoint)
		} else {
			sides[i], err = calldata.FinalBelow(j.domain, table, &b.Checkpoint, b.Height, b.Block, b.Path)
		}
		if err != nil {
			return nil, err
		}
		out.add(table, &sides[i].Certificate)
		if endorsements[i], err = endorsementOf(j.domain, table, b.Endorsement); err != nil {
			return nil, err
		}
		for g := range endorsements[i].Groups {
			out.add(table, &endorsements[i].Groups[g].Certificate)
		}
	}
	return out, nil
}

// endorsementOf converts a verified endorsement to its contract type, which is empty if e is nil.
func endorsementOf(d types.Domain, table *committee.Committee,
	e *evidence.Endorsement) (out bindings.CasesEndorsement, err error) {
	if e == nil {
		return out, nil
	}
	for _, g := range e.Groups {
		t, _ := g.Statement.(types.Timeout)
		group, err := calldata.Group(d, table, t, g.Signers, g.Sig)
		if err != nil {
			return out, err
		}
		out.Era, out.View, out.Election = uint64(t.Era), uint64(t.View), calldata.Election(t, e.Path)
		out.Groups = append(out.Groups, group)
	}
	return out, nil
}
