package rollup

import (
	"errors"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// simBlobs stands in for the operators that store blobs. Each blob has one transaction, whatever size it states.
type simBlobs struct {
	verify.BLS
	table   verify.Committee
	content map[types.Hash][]byte
	large   []*blob.Reference
	limit   blob.Limit
}

// Verify only accepts the zero signature.
func (*simBlobs) Verify(claims ...verify.Claim) error {
	if claims[0].Sig != (types.Signature{}) {
		return errors.New("forged signature")
	}
	return nil
}

// disperse stores a blob, and returns its reference.
func (s *simulation) disperse(g *Genesis, data []byte, size uint32) *blob.Reference {
	if s.blobs.content == nil {
		s.blobs.content, s.blobs.table = map[types.Hash][]byte{}, apitest.NewChain(s.t, 1, 1).Committee
	}
	r := blob.Receipt{From: s.sequencer.tip() + 1, Namespace: g.Terms.Namespace, Size: size, Count: 1,
		Commitment: types.Keccak(data, []byte{byte(len(s.blobs.content))})}
	s.blobs.content[r.Commitment] = data
	return &blob.Reference{Receipt: r, Signers: types.NewBitmap(0)}
}

// submitRivalBlobs adds new, forged and replayed references to blobs of which only one fits into a block. The new ones
// compete for the user's next nonce, so nodes that select different blobs derive different blocks.
func (s *simulation) submitRivalBlobs(g *Genesis) {
	add := func(r *blob.Reference) {
		s.mempool = append(s.mempool, payload.Transaction{Namespace: g.Terms.Namespace, Data: r.Encode(1)})
	}
	for range s.random.IntN(3) {
		if len(s.blobs.large) > 0 {
			add(s.blobs.large[s.random.IntN(len(s.blobs.large))])
		}
		rival := s.disperse(g, s.label(s.sign(s.user, g)), derive.MaxBlobBytes/2+1)
		if s.user.nonces[g.chainID()]--; s.chance(4) {
			rival.Sig[0] = 1
		}
		add(rival)
		s.blobs.large = append(s.blobs.large, rival)
	}
}

// readBlobs does what Node.followBlobs does for one sequencer block, without the downloads and the cryptography.
func (n *simNode) readBlobs(namespaces []*client.Namespace) {
	s := n.sim
	v := &blob.Verifier{Params: types.Params{EpochBlocks: 1 << 20}, Crypto: &s.blobs,
		Committee: func(types.Epoch) (verify.Committee, error) { return s.blobs.table, nil }}
	for i, b := range namespaces {
		ordered := func(h types.Height) (txs [][]byte) {
			for _, tx := range s.sequencer.namespace(h, b.ID).Transactions {
				txs = append(txs, tx.Data)
			}
			return txs
		}
		if s.chance(4) { // the download has restarted
			n.blobReaders[i] = blob.Reader{}
		}
		n.blobReaders[i].Limit = s.blobs.limit
		entries, err := n.blobReaders[i].Read(v, b.Height, b.ID, ordered(b.Height),
			func(h types.Height) ([][]byte, error) { return ordered(h), nil })
		ok(s.t, err)
		b.Transactions = nil
		for _, e := range entries {
			if e.Reference != nil {
				e.Data = s.blobs.content[e.Reference.Commitment]
			}
			b.Transactions = append(b.Transactions, payload.Transaction{Namespace: b.ID, Data: e.Data})
		}
	}
}
