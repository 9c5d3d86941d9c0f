package availability

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

// blobNode is one operator's Fetcher for blobs.
type blobNode struct {
	hubNode
	all []*Blobs
}

func (n blobNode) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	return n.call(ctx, to, raw, limit, n.all[to].Serve)
}

// withBlob gives each operator a Blobs, whose store has the operator's entry of stored.
func (c *hubCluster) withBlob(stored map[int][]byte) []*Blobs {
	all := make([]*Blobs, len(c.layers))
	for i, l := range c.layers {
		var err error
		all[i], err = NewBlobs(l, func(blob.ID) ([]byte, error) { return stored[i], nil },
			blobNode{hubNode{c, types.OperatorIndex(i)}, all}, 1<<20)
		if err != nil {
			c.t.Fatal(err)
		}
	}
	return all
}

// withBadBlob is like withBlob, and adds just enough shares of a badly encoded blob. It also returns the receipt, and
// the proof that operator 18 would store.
func (c *hubCluster) withBadBlob(stored map[int][]byte) ([]*Blobs, blob.Receipt, []byte) {
	b := blobtest.NewBad(c.t, c.weights, blob.Receipt{Epoch: testEpoch}, bytes.Repeat([]byte("blob"), 5000))
	for _, i := range []int{0, 1, 2, 3, 4, 5, 19} {
		stored[i] = b.Shares[i]
	}
	blobs := c.withBlob(stored)
	proof, sound, err := blobs[18].Restore(c.t.Context(), b.Receipt)
	if err != nil || sound {
		c.t.Fatalf("the shares give no proof: %v", err)
	}
	return blobs, b.Receipt, proof
}

// noGroups makes the hubs reject every request except those that a mesh has too.
func (c *hubCluster) noGroups(blobs []*Blobs) {
	for _, hub := range c.tables[c.now].Hubs().All() {
		c.act(blobs[hub].Serve, hub)
	}
}

// Seven operators have their share, which is just enough. Operators 18 and 19 have no socket.
func TestBlobsReachTheSharesOfOperatorsWithoutASocket(t *testing.T) {
	for _, hubsHelp := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c, stored := newGossipCluster(t), map[int][]byte{}
			b := blobtest.New(t, c.weights, blob.Receipt{Epoch: testEpoch}, bytes.Repeat([]byte("blob"), 5000))
			for _, i := range []int{0, 1, 2, 3, 4, 18, 19} {
				stored[i] = b.Shares[i]
			}
			blobs := c.withBlob(stored)
			if !hubsHelp {
				c.noGroups(blobs)
			}
			if got, err := blobs[18].Opening(t.Context(), b.Receipt); err != nil || !bytes.Equal(got, b.Opening) {
				t.Errorf("hubs help: %t: a read returns %d bytes: %v", hubsHelp, len(got), err)
			}
			stored[5], stored[18] = b.Shares[5], nil
			if got, _, err := blobs[18].Restore(t.Context(), b.Receipt); err != nil || !bytes.Equal(got, b.Shares[18]) {
				t.Errorf("hubs help: %t: a repair returns %d bytes: %v", hubsHelp, len(got), err)
			}
			stored[5] = nil
			if _, _, err := blobs[18].Restore(t.Context(), b.Receipt); !errors.Is(err, ErrUnavailable) {
				t.Errorf("hubs help: %t: too few shares give %v", hubsHelp, err)
			}
		})
	}
}

func TestBlobsReachAProofAtAnOperatorWithoutASocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stored := newGossipCluster(t), map[int][]byte{}
		blobs, r, proof := c.withBadBlob(stored)
		clear(stored)
		stored[19] = proof
		c.noGroups(blobs)
		got, err := blobs[18].Opening(t.Context(), r)
		if err != nil || got[0] != blob.OpeningBadEncoding || !bytes.Equal(got[1:], proof[1:]) {
			t.Errorf("a read returns %d bytes: %v", len(got), err)
		}
		stored[19] = []byte(proofPrefix + "forged")
		if _, _, err := blobs[18].Restore(t.Context(), r); !errors.Is(err, ErrUnavailable) {
			t.Errorf("a forged proof gives %v", err)
		}
	})
}

// The requests for shares outlast the read, as they do if thousands of operators have a socket.
func TestBlobsReachAProofBeforeAllSourcesOfSharesAreTried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stored := newGossipCluster(t), map[int][]byte{}
		blobs, r, proof := c.withBadBlob(stored)
		clear(stored)
		stored[19] = proof
		for i := range types.OperatorIndex(len(blobs)) {
			c.act(func(ctx context.Context, raw []byte) ([]byte, error) {
				if q, err := decodeHubRequest(raw); err != nil {
					return blobs[i].Serve(ctx, raw)
				} else if q.Kind == kindBlobGroup {
					return hanging(ctx, raw)
				}
				return c.servers[i].Serve(ctx, types.Address{}, raw)
			}, i)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if got, err := blobs[18].Opening(ctx, r); err != nil || !bytes.Equal(got[1:], proof[1:]) {
			t.Errorf("a read returns %d bytes: %v", len(got), err)
		}
	})
}

func TestBlobsUseTheStoredProofWithHubs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stored := newGossipCluster(t), map[int][]byte{}
		blobs, r, proof := c.withBadBlob(stored)
		stored[18] = proof
		clear(c.asked)
		got, _, err := blobs[18].Restore(t.Context(), r)
		if err != nil || !bytes.Equal(got, proof) || len(c.asked) > 0 {
			t.Errorf("a repair returns %d bytes after requests to %d operators: %v", len(got), len(c.asked), err)
		}
	})
}
