package availability

import (
	"context"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// linker is a Store that can store a payload as a reference to bytes in other files.
type linker interface {
	PutLinkedPayload(epoch types.Epoch, commitment types.Hash, head, data []byte, parts []store.Part) error
}

var _ linker = store.Unsynced{}

// DisperseLinked prepares a leader's payload like Disperse, when its bytes are already on disk in the given parts of
// the mempool's batch files. Voters rebuild it from their own copies of the batches, so erasure-coded shares are only
// computed if one is requested, or if this node is a hub.
func (l *Layer) DisperseLinked(ctx context.Context, ep types.Epoch, data []byte, table []types.Namespace,
	parts []store.Part) (*Dispersal, error) {
	disk, ok := l.store.(linker)
	if !ok || len(parts) == 0 {
		return l.Disperse(ctx, ep, data, table)
	}
	e, d, err := l.newDispersal(ep, data, table)
	if err != nil {
		return nil, err
	}
	kept := &Data{Payload: data, Namespaces: table, Sound: true}
	var own []byte
	if l.isHub(ep) {
		kept, err = l.encodeShares(ctx, e, d, data)
		own = d.Share(e.self.Index)
	} else {
		d.params, d.shards, d.data = e.params, newLazyShards(e.params, data, d.Claim.Table), kept
		err = withEncoder(ctx, l.leading, e, func(enc *savoiardi.Encoder) (err error) {
			d.Claim, err = l.encode(ctx, enc, data, d.Claim.Table, e.params.KeepNone(), nil)
			kept.Roots = enc.ShardRoots()
			return err
		})
	}
	if err != nil {
		return nil, fmt.Errorf("disperse %d bytes in epoch %d: %w", len(data), ep, err)
	}
	k := key{ep, d.Claim.Commitment}
	if err := l.storeShare(k, own); err != nil {
		return nil, err
	}
	if err := l.storeLinked(disk, k, kept, parts); err != nil {
		return nil, err
	}
	l.rememberDispersal(d)
	return d, nil
}

func (l *Layer) storeLinked(disk linker, k key, d *Data, parts []store.Part) error {
	if err := disk.PutLinkedPayload(k.Epoch, k.Commitment, recordHead(d), d.Payload, parts); err != nil {
		return fmt.Errorf("store payload %s: %w", k.Commitment.Short(), err)
	}
	l.addToCache(k, d)
	return nil
}

// lazyShards encodes a payload again when its first share is requested.
type lazyShards func() (*savoiardi.Shards, error)

func newLazyShards(p *savoiardi.Params, data []byte, table types.Hash) lazyShards {
	return sync.OnceValues(func() (*savoiardi.Shards, error) {
		enc, err := savoiardi.NewEncoder(p)
		if err != nil {
			return nil, err
		}
		_, err = enc.Encode(data, table, p.KeepAll())
		return enc.Detach(), err
	})
}

// AppendShare implements sharer.
func (encode lazyShards) AppendShare(dst []byte, i types.OperatorIndex) ([]byte, error) {
	shards, err := encode()
	if err != nil {
		return nil, err
	}
	return shards.AppendShare(dst, i)
}
