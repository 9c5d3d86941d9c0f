package node

import (
	"sync"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// prover builds proofs of a namespace's data from complete payloads. A proof needs the Merkle roots of all shards, the
// erasure-coded pieces of the payload. The prover recomputes them, which is faster than reading them from disk for
// small payloads, and caches the most recent results.
type prover struct {
	roots *lru.Cache[types.Hash, []types.Hash] // The shard roots of recent payloads, by payload commitment.

	mu    sync.Mutex // guards codes
	codes map[types.Epoch]*code
}

// code holds an epoch's erasure code parameters and a pool of idle encoders.
type code struct {
	params *savoiardi.Params
	idle   chan *savoiardi.Encoder
}

// These limit the number of cached epochs, and of idle encoders per epoch.
const (
	codesKept    = 16
	encodersKept = 4
)

func newProver() *prover {
	return &prover{roots: lru.NewCache[types.Hash, []types.Hash](1024), codes: map[types.Epoch]*code{}}
}

func (p *prover) code(table *committee.Committee) (*code, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.codes[table.Epoch()]; c != nil {
		return c, nil
	}
	params, err := savoiardi.NewParams(table.Weights())
	if err != nil {
		return nil, err
	}
	if len(p.codes) >= codesKept {
		clear(p.codes)
	}
	c := &code{params: params, idle: make(chan *savoiardi.Encoder, encodersKept)}
	p.codes[table.Epoch()] = c
	return c, nil
}

// prove builds the proof for one namespace of a payload that has already been verified.
func (p *prover) prove(table *committee.Committee, b *types.Block, raw []byte,
	ns types.NamespaceID) (*payload.Proof, error) {
	c, err := p.code(table)
	if err != nil {
		return nil, err
	}
	roots, ok := p.roots.Get(b.Header.Payload)
	if !ok {
		if roots, err = c.shardRoots(raw, b.Namespaces); err != nil {
			return nil, err
		}
		p.roots.Add(b.Header.Payload, roots)
	}
	return payload.Prove(raw, b.Namespaces, c.params.Code, roots, ns)
}

func (c *code) shardRoots(raw []byte, table []types.Namespace) ([]types.Hash, error) {
	var e *savoiardi.Encoder
	select {
	case e = <-c.idle:
	default:
		var err error
		if e, err = savoiardi.NewEncoder(c.params); err != nil {
			return nil, err
		}
	}
	defer func() {
		select {
		case c.idle <- e:
		default:
		}
	}()
	if _, err := e.Encode(raw, payload.HashTable(table), c.params.KeepNone()); err != nil {
		return nil, err
	}
	return append([]types.Hash{}, e.ShardRoots()...), nil
}
