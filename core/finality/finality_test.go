package finality_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

type committees struct{ chain *apitest.Chain }

func (c committees) Committee(e types.Epoch) (verify.Committee, bool) { return c.chain.Table(e), true }

func TestAuditPassesFallbackEpochsOnlyWithOpenings(t *testing.T) {
	c := apitest.FallbackChain(t, 4, "real")
	c.Fallback = false
	for range 4 {
		c.Append()
	}
	audit := finality.Audit{Crypto: verify.BLS{}, Domain: c.Domain, Params: c.Epochs, Committees: committees{c}}
	if err := audit.Check(c.Blocks); err != nil {
		t.Fatal(err)
	}
	c.Blocks[34].Cert.Sig = c.Blocks[35].Cert.Sig
	if err := audit.Check(c.Blocks); err == nil {
		t.Error("an opening with a wrong signature passed")
	}
	audit.Prove = (*finality.Prover).Nearby
	if err := audit.Check(c.Blocks); !errors.Is(err, finality.ErrNoProof) {
		t.Errorf("without openings: %v", err)
	}
}

// A quorum signs each changed child, so only the rule itself can reject it.
func TestVerifyRejectsFalseOpenings(t *testing.T) {
	c := apitest.FallbackChain(t, 2, "real")
	pair := func(parent, child int) func(*types.Checkpoint) {
		return func(p *types.Checkpoint) { p.Parent, p.Child = c.Blocks[parent].Words, c.Blocks[child].Words }
	}
	build := func(change func(*types.Checkpoint)) *types.Checkpoint {
		p := &types.Checkpoint{Parent: c.Blocks[32].Words, Child: c.Blocks[33].Words}
		change(p)
		p.Cert = c.Certify(&p.Child, c.Everybody())
		return p
	}
	valid := build(func(p *types.Checkpoint) { p.Child.Slot.Lane = 3 })
	if err := finality.Verify(verify.BLS{}, c.Domain, c.Table(2), valid); err != nil {
		t.Fatalf("the first block of a lane that lost: %v", err)
	}
	if finality.Verify(verify.BLS{}, c.Domain, c.Table(2).WithEpoch(1, types.Hash{}), valid) == nil {
		t.Error("the committee of the parent's epoch was accepted")
	}
	few, forged, other := *valid, *valid, *valid
	few.Cert, forged.Cert.Sig, other.Cert = c.Certify(&few.Child, types.NewBitmap(0, 1)), c.Certs[33].Sig, c.Certs[33]
	for name, p := range map[string]*types.Checkpoint{
		"no quorum": &few, "wrong signature": &forged, "another block's QC": &other,
		"the commit of a lane": build(pair(33, 34)),
		"a second block":       build(pair(32, 34)),
		"another parent":       build(func(p *types.Checkpoint) { p.Parent.Header.TimestampMs++ }),
		"no handover":          build(func(p *types.Checkpoint) { p.Child.Justify = p.Parent.Slot }),
		"another height":       build(func(p *types.Checkpoint) { p.Child.Height++ }),
		"a skipped epoch": build(func(p *types.Checkpoint) {
			p.Parent.Slot.Epoch--
			p.Child.Parent = p.Parent.Hash()
		}),
		"a closing parent": build(func(p *types.Checkpoint) {
			p.Parent.Header.Flags |= types.FlagClosing
			p.Child.Parent = p.Parent.Hash()
		}),
	} {
		if finality.Verify(verify.BLS{}, c.Domain, c.Table(2), p) == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

// sparseChain is a chain without hashes that counts its reads. It has a steady commit at one height, unless that is 0.
type sparseChain struct {
	first, tip, commit types.Height
	reads              int
}

var longEpochs = types.Params{EpochBlocks: types.MaxEpochBlocks}

func wordsAt(h types.Height) *types.Words {
	return &types.Words{Height: h, Slot: types.Slot{Epoch: longEpochs.EpochOf(h)}}
}

func (c *sparseChain) First() types.Height                          { return c.first }
func (c *sparseChain) Tip() types.Height                            { return c.tip }
func (c *sparseChain) Path(_, _ types.Height) ([]types.Hash, error) { return []types.Hash{{}}, nil }

func (c *sparseChain) Block(h types.Height) (*types.Block, error) {
	if c.reads++; h < c.first || h > c.tip {
		return nil, errors.New("no such block")
	}
	return &types.Block{Words: *wordsAt(h)}, nil
}

func (c *sparseChain) Checkpoint(h types.Height) (*types.Checkpoint, error) {
	if _, err := c.Block(h); err != nil {
		return nil, err
	}
	if h == 0 || h != c.commit || h+2 > c.tip {
		return nil, finality.ErrNoProof
	}
	return &types.Checkpoint{Parent: *wordsAt(h), Child: *wordsAt(h + 1)}, nil
}

func TestProverSelectsTheReleasedFormWhereItExists(t *testing.T) {
	const last = types.MaxEpochBlocks
	for name, c := range map[string]struct {
		chain           sparseChain
		h, want, latest types.Height // The checkpoints' heights, or 0 for none.
		headers         int
	}{
		"512 blocks away":       {sparseChain{tip: 2 * last, commit: 612}, 100, 612, last, 512},
		"513 blocks away":       {sparseChain{tip: 9000, commit: 613}, 100, 613, 613, 0},
		"in an ended epoch":     {sparseChain{tip: last + 2, commit: 613}, 100, last, last, 0},
		"in the next epoch":     {sparseChain{tip: last + 9, commit: last + 5}, last, last + 5, last + 5, 5},
		"the last block":        {sparseChain{tip: last + 2}, last, last, last, 0},
		"before the opening":    {sparseChain{tip: last + 1}, 100, 0, 0, 0},
		"after the last commit": {sparseChain{tip: 9000, commit: 99}, 100, 0, 99, 0},
		"pruned":                {sparseChain{first: last - 3, tip: last + 2}, last - 3, last, last, 0},
		"synced":                {sparseChain{first: last + 1, tip: last + 9}, last + 1, 0, 0, 0},
	} {
		prover := finality.NewProver(longEpochs)
		p, err := prover.Prove(&c.chain, wordsAt(c.h))
		if c.want == 0 && !errors.Is(err, finality.ErrNoProof) || c.want > 0 && (err != nil ||
			p.Checkpoint.Parent.Height != c.want || len(p.Headers) != c.headers ||
			(len(p.Path) > 0) != (c.headers == 0 && c.h < c.want)) {
			t.Errorf("%s: wrong proof: %v", name, err)
		}
		latest, err := prover.Latest(&c.chain)
		if c.latest == 0 && !errors.Is(err, finality.ErrNoProof) ||
			c.latest > 0 && (err != nil || latest.Parent.Height != c.latest) {
			t.Errorf("%s: wrong latest checkpoint: %v", name, err)
		}
	}
}

func TestProverReadsFewBlocksPerRequest(t *testing.T) {
	for name, c := range map[string]struct {
		chain sparseChain
		first int
	}{
		"an ended epoch":     {sparseChain{tip: 40_000}, 516},
		"after the recovery": {sparseChain{tip: 16_000, commit: 15_998}, 516},
		"a second fallback":  {sparseChain{tip: 16_000, commit: 8000}, 16_000},
		"no proof yet":       {sparseChain{tip: 16_000}, 16_000},
	} {
		prover, limit := finality.NewProver(longEpochs), c.first
		for h := types.Height(1); h < 100; h++ {
			if _, _ = prover.Prove(&c.chain, wordsAt(h)); c.chain.reads > limit {
				t.Fatalf("%s: height %d took %d reads, want at most %d", name, h, c.chain.reads, limit)
			}
			c.chain.reads, limit = 0, 4
		}
	}
}

func TestProverFindsACommitThatAppearsLater(t *testing.T) {
	prover := finality.NewProver(longEpochs)
	for c := (&sparseChain{tip: 9, commit: 10}); c.tip <= 12; c.tip++ {
		if _, err := prover.Prove(c, wordsAt(5)); (err == nil) != (c.tip == 12) {
			t.Errorf("tip %d: %v", c.tip, err)
		}
	}
}
