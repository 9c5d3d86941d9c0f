package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// protoBlocks is the protocol for fetching a block by hash, with a given number of ancestors.
var protoBlocks = p2p.Protocol{Name: "blocks", MaxRequest: 64, MaxResponse: maxFetchBytes, Timeout: 3 * time.Second,
	Concurrent: 16, PerPeer: 4, Rate: 50}

// These constants define the block fetch protocol.
const (
	maxAncestors  = 256     // The maximum number of blocks in a response.
	maxFetchBytes = 8 << 20 // The maximum size of a response.
	fetchVersion  = 1
)

// blockSource looks up decided and undecided blocks by hash. It returns store.ErrNotFound for an unknown hash.
type blockSource interface {
	Block(types.Hash) (*types.Block, error)
}

// BlockFetcher fetches a block and its ancestors from peers, newest first. It verifies their certificates. The leader's
// signature is not needed, because the requested hash authenticates the block.
type BlockFetcher struct {
	verifier  *verify.Verifier
	requester p2p.Requester
	peers     func() []types.Address // Returns the connected operators.
	metrics   *progress.Metrics
	repeats   *repeatFilter
}

// NewBlockFetcher returns a fetcher that requests blocks from the connected peers.
func NewBlockFetcher(v *verify.Verifier, network p2p.Requester, peers func() []types.Address,
	m *progress.Metrics) *BlockFetcher {
	return &BlockFetcher{verifier: v, requester: network, peers: peers, metrics: m, repeats: &repeatFilter{}}
}

// fetch requests a block from the peer that is expected to have it, and then from the others, until a response is
// valid. It returns nil if none is, and the state machine then retries.
func (f *BlockFetcher) fetch(ctx context.Context, r hotshot.FetchBlock) (hotshot.Event, error) {
	w := types.Writer{}
	w.U8(fetchVersion)
	w.Raw(r.Block[:])
	w.U32(uint32(min(r.Ancestors, maxAncestors-1)))
	body := w.Bytes()
	for _, to := range epochs.ShuffledPeers(r.From, f.peers()) {
		began := time.Now()
		if blocks := f.fetchFrom(ctx, to, body, r.Block); len(blocks) > 0 {
			f.repeats.noteResponse(len(blocks), time.Since(began))
			return hotshot.BlocksFetched{Blocks: blocks}, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, nil
}

// Refetch returns a peer's copy of a block that this node already has, or nil if no peer provides it.
func (f *BlockFetcher) Refetch(ctx context.Context, hash types.Hash) *types.Block {
	// The only error is the context's, which the caller checks.
	event, _ := f.fetch(ctx, hotshot.FetchBlock{Block: hash})
	if got, ok := event.(hotshot.BlocksFetched); ok {
		return got.Blocks[0].Value()
	}
	return nil
}

// fetchFrom queries one peer, and returns the prefix of its response that is a verified chain starting at want.
func (f *BlockFetcher) fetchFrom(ctx context.Context, to types.Address, body []byte,
	want types.Hash) []verify.Verified[*types.Block] {
	response, err := f.requester.Request(ctx, to, protoBlocks, body)
	if err != nil {
		return nil
	}
	var chain []verify.Verified[*types.Block]
	for r := types.NewReader(response); r.Len() > 0 && len(chain) < maxAncestors; {
		b, err := types.DecodeBlock(r.Var(types.MaxMessage))
		if err != nil || r.Err() != nil || b.Hash() != want {
			f.metrics.Refuse(string(verify.NotAsked))
			break
		}
		v, err := f.verifier.Block(b)
		if err != nil {
			f.metrics.Refuse(string(verify.ReasonOf(err)))
			break
		}
		chain, want = append(chain, v), b.Parent
	}
	return chain
}

// serveBlocks returns the requested block and as many of the requested ancestors as fit into a response.
func serveBlocks(disk blockSource, body []byte) ([]byte, error) {
	r := types.NewReader(body)
	if v := r.U8(); v != fetchVersion {
		r.Fail("fetch version %d", v)
	}
	want, ancestors := r.Hash(), r.U32()
	if err := r.Finish(); err != nil {
		return nil, err
	}
	out := types.Writer{}
	for range min(ancestors, maxAncestors-1) + 1 {
		b, err := disk.Block(want)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if b == nil || b.Height == 0 {
			break
		}
		raw := types.EncodeBlock(b)
		if len(out.Bytes())+len(raw)+4 > maxFetchBytes {
			break
		}
		out.Var(raw)
		want = b.Parent
	}
	return out.Bytes(), nil
}
