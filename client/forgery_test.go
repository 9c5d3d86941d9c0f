package client_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// forge returns a proof for a made-up block. The payload, the namespace proof and the certificate of correct encoding
// are all valid for that block, but no quorum voted for the block.
func forge(t *testing.T, c *apitest.Chain, h types.Height) *schema.NamespaceProof {
	t.Helper()
	raw, table, err := payload.Build([]payload.Transaction{tx(42, "forged")}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := savoiardi.NewEncoder(c.Params)
	if err != nil {
		t.Fatal(err)
	}
	claim, err := encoder.Encode(raw, payload.HashTable(table), c.Params.KeepNone())
	if err != nil {
		t.Fatal(err)
	}
	proof, err := payload.Prove(raw, table, c.Params.Code, encoder.ShardRoots(), 42)
	if err != nil {
		t.Fatal(err)
	}
	words := c.Blocks[h].Words
	words.Header.Payload, words.Header.PayloadSize = claim.Commitment, claim.Size
	return &schema.NamespaceProof{
		Height: uint64(h), Namespace: 42, Table: schema.NewNamespaces(table), Proof: payload.EncodeProof(proof),
		Finality: schema.Finality{Height: uint64(h), Hash: schema.BlockHash(words.Hash()),
			Header: schema.NewHeader(&words), Path: []schema.Header{}},
		Soundness: schema.NewSoundness(c.Soundness(claim.Commitment, c.Everybody())),
	}
}

// checkpoint returns the genuine finality proof of the block at h.
func checkpoint(t *testing.T, c *apitest.Chain, h types.Height) schema.Checkpoint {
	t.Helper()
	p, ok := c.Checkpoint(h)
	if !ok {
		t.Fatalf("no checkpoint at height %d", h)
	}
	return schema.NewCheckpoint(p)
}

func headers(c *apitest.Chain, from, to types.Height) []schema.Header {
	out := []schema.Header{}
	for h := from; h <= to; h++ {
		out = append(out, schema.NewHeader(&c.Blocks[h].Words))
	}
	return out
}

func copied(t *testing.T, p *schema.NamespaceProof) *schema.NamespaceProof {
	t.Helper()
	b, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	out := &schema.NamespaceProof{}
	if err := json.Unmarshal(b, out); err != nil {
		t.Fatal(err)
	}
	return out
}

// linksToAForgedBlock returns functions that add genuine or self-consistent parts to the finality proof of a forged
// block at height 1.
func linksToAForgedBlock(t *testing.T, c *apitest.Chain) map[string]func(*schema.Finality) {
	return map[string]func(*schema.Finality){
		"a true checkpoint of the block that the forged one replaces": func(f *schema.Finality) {
			f.Checkpoint = checkpoint(t, c, 1)
		},
		"a true checkpoint of a later block": func(f *schema.Finality) { f.Checkpoint = checkpoint(t, c, 2) },
		"true headers on top of the forged one": func(f *schema.Finality) {
			f.Path, f.Checkpoint = headers(c, 2, 2), checkpoint(t, c, 2)
		},
		"a true certificate on a child of the forged block": func(f *schema.Finality) {
			child, parent := c.Blocks[2].Words, f.Header.Words()
			child.Parent = parent.Hash()
			f.Checkpoint = schema.NewCheckpoint(&types.Checkpoint{Child: child, Parent: parent, Cert: c.Certs[2]})
		},
		"a header of its own between": func(f *schema.Finality) {
			parent, bridge := f.Header.Words(), c.Blocks[2].Words
			bridge.Parent = parent.Hash()
			f.Path = append([]schema.Header{schema.NewHeader(&bridge)}, headers(c, 3, 4)...)
			f.Checkpoint = checkpoint(t, c, 4)
		},
	}
}

// misplacedParts returns functions that replace part of a genuine proof with a genuine part of a different one.
func misplacedParts(t *testing.T, c *apitest.Chain) map[string]func(*schema.NamespaceProof) {
	other := c.Sound[c.Blocks[3].Header.Payload]
	return map[string]func(*schema.NamespaceProof){
		"another height's proof": func(p *schema.NamespaceProof) { p.Height = 3 },
		"a height skipped on the way": func(p *schema.NamespaceProof) {
			p.Finality.Path, p.Finality.Checkpoint = headers(c, 3, 4), checkpoint(t, c, 4)
		},
		"an availability certificate of another payload": func(p *schema.NamespaceProof) {
			p.Soundness = schema.NewSoundness(other)
		},
		"one that claims to be of this payload": func(p *schema.NamespaceProof) { p.Soundness.Signature = other.Sig },
		"one of another epoch": func(p *schema.NamespaceProof) {
			s := p.Soundness
			s.Epoch, s.Signature = 1, c.Sign(types.Availability{Epoch: 1, Payload: types.Hash(s.Payload)},
				types.Bitmap(s.Signers))
		},
		"votes in the place of availability": func(p *schema.NamespaceProof) { p.Soundness.Signature = c.Certs[1].Sig },
	}
}

// Each part of these proofs is valid on its own, but the parts do not commit to each other.
func TestVerifierRejectsUnlinkedProofParts(t *testing.T) {
	c := chain(t)
	v := verifier(c)
	truth := proofOf(t, c, 1, 42)
	forgeries := map[string]*schema.NamespaceProof{}
	for name, link := range linksToAForgedBlock(t, c) {
		forgeries[name] = forge(t, c, 1)
		link(&forgeries[name].Finality)
	}
	for name, misplace := range misplacedParts(t, c) {
		forgeries[name] = copied(t, truth)
		misplace(forgeries[name])
	}
	for name, p := range forgeries {
		t.Run(name, func(t *testing.T) {
			if n, err := v.Namespace(p); !errors.Is(err, client.ErrProof) || n != nil {
				t.Fatalf("got %v, %v", n, err)
			}
		})
	}
	if n, err := v.Namespace(truth); err != nil || len(n.Transactions) != 2 {
		t.Fatalf("the truth itself: %v", err)
	}
}

// A closing block is an empty block that only serves to finalize an epoch's last block. It is not part of the chain,
// even if a quorum certified it (rule R12 in docs/internals/protocol.md). A finality proof must be rejected if it has
// one as the proven block, in the header path or as the checkpoint's parent.
func TestVerifierRejectsClosingBlocks(t *testing.T) {
	c := chain(t)
	closing := c.Blocks[1].Words
	closing.Header.Flags = types.FlagClosing
	child := c.Blocks[2].Words
	child.Parent = closing.Hash()
	cert := schema.NewCheckpoint(&types.Checkpoint{Child: child, Parent: closing,
		Cert: c.Certify(&child, c.Everybody())})
	f := schema.Finality{Height: 1, Hash: schema.BlockHash(closing.Hash()), Header: schema.NewHeader(&closing),
		Checkpoint: cert}
	if _, err := verifier(c).Finality(&f); !errors.Is(err, client.ErrProof) {
		t.Errorf("as the block: %v", err)
	}
	below := c.Blocks[0].Words
	f = schema.Finality{Hash: schema.BlockHash(below.Hash()), Header: schema.NewHeader(&below),
		Path: []schema.Header{schema.NewHeader(&closing)}, Checkpoint: cert}
	if _, err := verifier(c).Finality(&f); !errors.Is(err, client.ErrProof) {
		t.Errorf("as the parent at the top: %v", err)
	}
	grand := c.Blocks[3].Words
	grand.Parent = child.Hash()
	top := schema.NewCheckpoint(&types.Checkpoint{Child: grand, Parent: child, Cert: c.Certify(&grand, c.Everybody())})
	f = schema.Finality{Hash: schema.BlockHash(below.Hash()), Header: schema.NewHeader(&below),
		Path: []schema.Header{schema.NewHeader(&closing), schema.NewHeader(&child)}, Checkpoint: top}
	if _, err := verifier(c).Finality(&f); !errors.Is(err, client.ErrProof) {
		t.Errorf("on the way: %v", err)
	}
}
