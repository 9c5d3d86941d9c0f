package availability

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// newGossipCluster returns a cluster in which operators 0 to 17 have a socket. Two of them are leaves in era 0, and are
// the only hubs of era 2.
func newGossipCluster(t *testing.T) *hubCluster {
	c := newHubCluster(t)
	c.gossips = true
	c.tables[testEpoch] = c.tables[testEpoch].WithTerms(committee.Terms{
		Dialable: types.SetOf(types.Bitmap{0xff, 0xff, 0x03})})
	return c
}

func (c *hubCluster) enterEra(era types.Era) *committee.Hubs {
	c.tables[testEpoch] = c.tables[testEpoch].WithEra(era)
	return c.tables[testEpoch].Hubs()
}

// newGatewayCluster returns a cluster with a final block. Its hubs only respond to requests for their own shares.
func newGatewayCluster(t *testing.T, refuse behaviour) (*hubCluster, *Dispersal, []byte) {
	c := newGossipCluster(t)
	d, data := c.finalize(nil)
	for _, hub := range c.tables[testEpoch].Hubs().All() {
		c.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			if q, err := decodeRequest(raw); err == nil && q.Kind == kindShare && q.Of == hub {
				return c.layers[hub].Serve(ctx, raw)
			}
			return refuse(ctx, raw)
		}, hub)
	}
	return c, d, data
}

func TestLeafRecoversAPayloadAndItsShareThroughGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d, data := newGatewayCluster(t, crashed)
		if got, err := c.layers[18].Retrieve(t.Context(), c.block); err != nil || !bytes.Equal(got.Payload, data) {
			t.Errorf("reading the payload: %v", err)
		}
		clear(c.stores[19].shares)
		if err := c.layers[19].Obtain(t.Context(), c.block); !errors.Is(err, ErrUnavailable) {
			t.Errorf("got %v, but a proposal must not start a recovery", err)
		}
		c.block.Header.TimestampMs = uint64(time.Now().UnixMilli())
		if _, err := c.layers[19].RestoreShare(t.Context(), c.block); !errors.Is(err, ErrUnavailable) {
			t.Errorf("got %v, but the share of a new block must wait for hubs", err)
		}
		time.Sleep(shareRecoveryAge)
		if _, err := c.layers[19].RestoreShare(t.Context(), c.block); err != nil ||
			!bytes.Equal(c.stores[19].shares[keyOf(c.block)], d.Share(19)) || len(c.stores[19].payloads) > 0 {
			t.Errorf("the leaf must store its share and nothing else: %v", err)
		}
	})
}

func TestLeafContinuesARecoveryAfterATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _, _ := newGatewayCluster(t, hanging)
		for _, i := range c.tables[testEpoch].Hubs().InEra(2).All() {
			c.act(func(ctx context.Context, raw []byte) ([]byte, error) {
				time.Sleep(time.Second)
				return c.servers[i].Serve(ctx, types.Address{}, raw)
			}, i)
		}
		reader := NewReader(c.layers[19], 1<<20, func(types.Height) *types.Block { return nil })
		for range 8 {
			ctx, cancel := context.WithTimeout(t.Context(), 7*time.Second)
			_, err := reader.Read(ctx, c.block)
			if cancel(); err == nil {
				return
			}
			clear(c.layers[19].reputations.of)
		}
		t.Error("each attempt starts from the beginning")
	})
}

func TestHubServerLimitsTheRequestsForAGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		c.finalize(nil)
		com := c.tables[testEpoch]
		q := hubRequest{request: request{kindGroup, keyOf(c.block), 3}, Now: testEpoch,
			Size: c.block.Header.PayloadSize}
		served := func(callers ...types.OperatorIndex) (bytes int) {
			for _, caller := range slices.Repeat(callers, 50) {
				response, _ := c.servers[com.Hubs().Of(3)[0]].Serve(t.Context(), com.Operator(caller), q.encode())
				bytes += len(response)
			}
			return bytes
		}
		unlimited, one := served(1), served(19)
		if all := one + served(12, 13, 14, 15, 16, 17, 18); one > 5*groupRatePerCaller || one < groupRatePerCaller ||
			all > 5*groupRate || all < 2*one || unlimited <= one {
			t.Errorf("a hub got %d bytes, one leaf %d, and all leaves %d", unlimited, one, all)
		}
	})
}

func TestBusyCallersCannotUseUpTheQuotaForGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q groupQuota
		served := 0
		for k := range 6000 {
			time.Sleep(10 * time.Millisecond)
			for busy := range byte(16) {
				q.allow(types.Address{busy}, 200_000)
			}
			if k >= 3000 && k%300 == 0 && q.allow(types.Address{100, byte(k / 300)}, 200_000) {
				served++
			}
		}
		if served < 9 {
			t.Errorf("%d of 10 other callers were served", served)
		}
	})
}

func TestNewHubsShareTheRecoveryOfAPayload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		c.finalize(nil)
		c.loseWholeCopies()
		var groups sync.Map
		for _, hub := range c.tables[c.now].Hubs().All() {
			c.layers[hub].cfg.Topology = slowGroups{hubNode{c, hub}, &groups}
		}
		var running sync.WaitGroup
		for _, hub := range c.tables[c.now].Hubs().All() {
			running.Go(func() {
				if _, err := c.layers[hub].Retrieve(t.Context(), c.block); err != nil {
					t.Error(err)
				}
			})
		}
		running.Wait()
		count := 0
		groups.Range(func(_, _ any) bool { count++; return true })
		if count > recoverers {
			t.Errorf("%d hubs have queried the groups", count)
		}
	})
}

// slowGroups delays the requests for the shares of a group, and records their senders.
type slowGroups struct {
	hubNode
	senders *sync.Map
}

func (s slowGroups) FetchFromHub(ctx context.Context, e types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	if q, err := decodeHubRequest(raw); err == nil && q.Kind == kindGroup {
		s.senders.Store(s.self, true)
		time.Sleep(time.Second)
	}
	return s.hubNode.FetchFromHub(ctx, e, to, raw, limit)
}

// The stake table of a reopened epoch has the hubs of era 0, and that of a running one may be ahead of a block.
func TestHubsOfABlockDependOnItsEra(t *testing.T) {
	for blockEra, tableEra := range map[types.Era]types.Era{0: 2, 2: 0} {
		c := newGossipCluster(t)
		_, data := c.finalize(nil)
		c.block.Slot.Era = blockEra
		current := c.enterEra(tableEra)
		holder, other := current.InEra(blockEra).All()[1], current.All()[1]
		for i, want := range map[types.OperatorIndex]store.Keep{holder: store.KeepPayload, other: store.KeepShare} {
			l := c.layers[i]
			l.cfg.SharesOnly = true
			if err := l.Adopt(t.Context(), c.block, data, c.block.Namespaces); err != nil {
				t.Fatal(err)
			}
			if keep, err := l.Reduce(t.Context(), testEpoch, c.block.Header.Payload); err != nil || keep != want ||
				(l.dispersal(keyOf(c.block)) != nil) != (i == holder) {
				t.Errorf("era %d: operator %d keeps %d, want %d: %v", blockEra, i, keep, want, err)
			}
		}
		if !slices.ContainsFunc(c.layers[19].hubSources(c.block, false), func(s source) bool {
			return current.InEra(blockEra).Has(s.index)
		}) {
			t.Errorf("era %d: a leaf does not ask the hubs of the block", blockEra)
		}
	}
}

func TestFetchFromNeighborStoresOneVerifiedDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newGossipCluster(t)
		b, d, _ := c.propose(0, 20_000)
		b.Slot.Era = 1
		com, l := c.tables[testEpoch], c.layers[19]
		for i := range types.OperatorIndex(19) {
			c.act(c.lying(0), i)
		}
		if _, err := l.ObtainLane(t.Context(), b, com.Operator(1)); !errors.Is(err, ErrUnavailable) {
			t.Fatalf("a wrong payload gives %v", err)
		}
		time.Sleep(time.Minute) // The penalties expire.
		clear(c.asked)
		if _, err := l.FetchFromNeighbor(t.Context(), testEpoch, d.Claim.Commitment, d.Claim.Size+1,
			com.Operator(1)); err == nil || len(c.asked) != 1 {
			t.Errorf("a false announcement gives %v, after the requests %v", err, c.asked)
		}
		c.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			time.Sleep(100 * time.Millisecond)
			return c.layers[0].Serve(ctx, raw)
		}, 0)
		clear(c.asked)
		var running sync.WaitGroup
		for range 3 {
			running.Go(func() {
				table, err := l.FetchFromNeighbor(t.Context(), testEpoch, d.Claim.Commitment, d.Claim.Size,
					com.Operator(0))
				if err != nil || !slices.Equal(table, d.Namespaces) {
					t.Error(err)
				}
			})
		}
		if running.Wait(); len(c.asked) != 1 || c.asked[0] != 1 {
			t.Errorf("the requests by operator: %v", c.asked)
		}
		_, err := l.FetchFromNeighbor(t.Context(), testEpoch, d.Claim.Commitment, 1, com.Operator(0))
		if _, refused := errors.AsType[*Refusal](err); !refused {
			t.Errorf("a wrong size gives %v", err)
		}
		c.restartAll()
		if again, err := c.layers[19].Dispersed(t.Context(), b); err != nil ||
			!bytes.Equal(c.stores[19].shares[keyOf(b)], again.Share(19)) {
			t.Errorf("the node cannot propose the payload after a restart: %v", err)
		}
	})
}

func TestLeaderDoesNotUploadAnOverdueBatchToTheHubs(t *testing.T) {
	c := newHubCluster(t)
	b, _, _ := c.propose(0, 20_000)
	b.Header.Flags |= types.FlagHubs
	b.DA = types.OverdueCert(types.Signed[types.Overdue]{Signer: 19, Sig: types.Signature{1}})
	d, err := c.layers[0].Dispersed(t.Context(), b)
	if err != nil {
		t.Fatal(err)
	}
	if frame := d.ProposalsForHubs(nil)(1); len(frame) > 100 {
		t.Errorf("the frame for a hub has %d bytes", len(frame))
	}
	if err := c.layers[1].Obtain(t.Context(), b); err != nil {
		t.Errorf("a hub that lacks the payload: %v", err)
	}
}
