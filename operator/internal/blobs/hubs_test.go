package blobs

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// hubFaults returns the ways in which a hub can fail an author.
func hubFaults() map[string]func(hub *Service) handler {
	claim := func(result byte) func(*Service) handler {
		return func(*Service) handler {
			return func(_ context.Context, _ types.Address, body []byte) ([]byte, error) {
				results := bytes.Repeat([]byte{result}, len(must(decodeGroupRequest(body)).members))
				return groupResponse{sumOfKeys(0, 1).Sign(types.Hash{}), results}.encode(), nil
			}
		}
	}
	return map[string]func(*Service) handler{
		"silence":    func(*Service) handler { return silent },
		"forged sum": claim(memberSigned),
		"no attempt": claim(memberFailed),
		"malformed":  claim(memberFull + 1),
		"wrong shares": func(hub *Service) handler {
			return func(ctx context.Context, from types.Address, body []byte) ([]byte, error) {
				q := must(decodeGroupRequest(body))
				for _, share := range q.shares[1:] { // The first receipt must be added to those of other hubs.
					share[9] ^= 1
				}
				return hub.Pass(ctx, from, q.encode(), false)
			}
		},
	}
}

func TestAuthorNeedsOneWorkingHubOfEachGroup(t *testing.T) {
	for name, fault := range hubFaults() {
		runCluster(t, func(c *cluster) {
			b := c.newBlob(1, 1)
			for _, hub := range c.nodes[4].hubsInTurn(c.table, 1, b.Commitment)[:clusterHubs-1] {
				c.replaced[hub[0]]["blob-group"] = fault(c.nodes[hub[0]])
			}
			if _, err := c.disperse(b); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestAuthorTriesASecondHubAfterTheQuorum(t *testing.T) {
	runCluster(t, func(c *cluster) {
		b, author := c.newBlob(1, 1), c.nodes[4]
		c.replaced[author.hubsInTurn(c.table, 1, b.Commitment)[0][0]]["blob-group"] = hubFaults()["no attempt"](nil)
		d := dispersal{Receipt: b.Receipt, share: func(i types.OperatorIndex) []byte { return b.Shares[i] }}
		var hasQuorum atomic.Bool
		hasQuorum.Store(true)
		author.sendToGroup(c.t.Context(), c.table, d, 1, &hasQuorum, make(chan groupReceipts, clusterHubs))
		if got := c.withoutShare(b); !slices.Equal(got, []int{0, 1, 2, 3, 4}) {
			t.Errorf("the operators %v have no share, want only the other group", got)
		}
	})
}

func TestAuthorAvoidsASilentHubAfterOneBlob(t *testing.T) {
	runCluster(t, func(c *cluster) {
		b := c.newBlob(1, 1)
		c.replaced[c.nodes[4].hubsInTurn(c.table, 1, b.Commitment)[0][0]]["blob-group"] = silent
		first, err := c.disperse(b)
		if second, again := c.disperse(b); first == 0 || second > 0 || errors.Join(err, again) != nil {
			t.Errorf("the blobs took %v and %v: %v", first, second, errors.Join(err, again))
		}
	})
}

// A hub can extend a request beyond the submission's deadline by reading it slowly.
func TestAuthorAvoidsAHubThatOutlastsASubmission(t *testing.T) {
	runCluster(t, func(c *cluster) {
		b, author := c.newBlob(1, 1), c.nodes[4]
		c.replaced[author.hubsInTurn(c.table, 1, b.Commitment)[0][0]]["blob-group"] = func(ctx context.Context,
			_ types.Address, _ []byte) ([]byte, error) {
			time.Sleep(26 * time.Second)
			return nil, ctx.Err()
		}
		for _, want := range []error{api.ErrBlobBusy, nil} {
			ctx, cancel := context.WithTimeout(c.t.Context(), 25*time.Second)
			_, err := author.Collect(ctx, b.Receipt, func(i types.OperatorIndex) []byte { return b.Shares[i] })
			if cancel(); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			time.Sleep(time.Minute)
		}
	})
}

func TestAuthorAdmitsFewerSmallBlobsIfThereAreManyGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, random := newFixture(t), rand.NewChaCha8([32]byte{})
		members := make([]committee.Member, 300) // They form 16 groups.
		for i := range members {
			key := must(bls.NewSecretKey(random)).Public()
			members[i] = committee.Member{Operator: types.Address{byte(i >> 8), byte(i)}, Key: key, Weight: 1}
		}
		f.table = must(committee.New(0, types.Hash{}, members)).WithTerms(committee.Terms{
			Protocol: types.ProtocolHubs, Dialable: types.SetOf(firstOperators(clusterHubs))})
		for k := range 9 {
			if _, err := f.admit(t.Context(), Submission{Data: []byte{1}}); (err == nil) != (k < 8) {
				t.Errorf("blob %d: %v", k, err)
			}
		}
	})
}

func TestHubPassesOnNoInvalidShare(t *testing.T) {
	runCluster(t, func(c *cluster) {
		c.replaced[lastLeaf]["blob-receipt"] = func(context.Context, types.Address, []byte) ([]byte, error) {
			c.t.Error("the leaf has received a request")
			return nil, nil
		}
		q := groupRequest{c.newBlob(1, 1).Receipt, wholeQuota, []types.OperatorIndex{lastLeaf}, [][]byte{{1}}}
		_, err := c.nodes[0].Pass(c.t.Context(), types.Address{4}, q.encode(), false)
		c.want(err, nil)
	})
}

func TestAuthorReportsThatAllHubsFail(t *testing.T) {
	runCluster(t, func(c *cluster) {
		for hub := range clusterHubs {
			c.replaced[hub]["blob-group"] = hubFaults()["no attempt"](nil)
		}
		_, err := c.disperse(c.newBlob(1, 1))
		if c.want(err, api.ErrBlobBusy); !strings.Contains(err.Error(), "hubs") {
			t.Errorf("the error does not name the hubs: %v", err)
		}
	})
}

func TestHubOmitsAForgedReceiptAndASilentMember(t *testing.T) {
	runCluster(t, func(c *cluster) {
		c.replaced[1]["blob-receipt"] = silent
		c.replaced[lastLeaf]["blob-receipt"] = func(context.Context, types.Address, []byte) ([]byte, error) {
			sig := c.keys[lastLeaf].Sign(types.Hash{})
			return sig[:], nil
		}
		if took, err := c.disperse(c.newBlob(1, 1)); err != nil || took > stragglerTime {
			t.Errorf("the blob took %v: %v", took, err)
		}
	})
}

func TestHubsAndLeavesRejectOperatorsInTheWrongRole(t *testing.T) {
	runCluster(t, func(c *cluster) {
		b := c.newBlob(1, 1)
		pass := func(hub int, author byte, members ...types.OperatorIndex) error {
			q := groupRequest{Receipt: b.Receipt, percent: wholeQuota, members: members}
			for _, i := range members {
				q.shares = append(q.shares, b.Shares[min(i, lastLeaf)])
			}
			_, err := c.nodes[hub].Pass(c.t.Context(), types.Address{author}, q.encode(), false)
			return err
		}
		c.want(pass(5, 4, 6), api.ErrBlobBusy)
		c.want(pass(0, 4, 4, 5), api.ErrBlobBusy)
		c.want(pass(0, 4, 8, 9), api.ErrBlobBusy)
		c.want(pass(0, 99, 6), api.ErrBlobsOff)
		_, err := c.nodes[5].Receive(c.t.Context(), p2p.Caller{Operator: types.Address{4}},
			encodeRequest(b.Receipt, wholeQuota, b.Shares[5]))
		if c.want(err, api.ErrBlobBusy); len(c.withoutShare(b)) != clusterSize {
			t.Error("a share was stored")
		}
	})
}

// The leaf has space for 128 small shares. Each seat has a budget of 8 of them in each of two epochs.
func TestLeafLimitsEachSeatOnceHalfOfItsSpaceIsUsed(t *testing.T) {
	runCluster(t, func(c *cluster) {
		leaf, serial := c.nodes[lastLeaf], byte(0)
		leaf.Store.limits.Bytes = 128 * minCost
		fill := func(e types.Epoch, seat byte, part float64) (count int) {
			for ; ; count++ {
				serial++
				id, h := blob.ID{Epoch: e, Commitment: types.Hash{serial}}, header{author: types.Address{seat}}
				if err := leaf.Store.keep(id, h, part/4, 2, []byte{1}); err != nil {
					c.want(err, api.ErrBlobQuota)
					return count
				}
			}
		}
		got := []int{fill(0, 1, 1), fill(0, 2, 0.5), fill(0, 2, 1), fill(1, 1, 1)}
		c.want(errors.Join(leaf.Store.seal(0), leaf.Store.load()), nil)
		if got = append(got, fill(0, 2, 1), fill(1, 1, 1)); !slices.Equal(got, []int{64, 4, 4, 8, 0, 0}) {
			t.Errorf("the leaf accepted %v shares", got)
		}
	})
}

// A seat's budget has space for four shares, and the open half is full.
func TestHubLeavesPartOfItsBudgetToOtherAuthors(t *testing.T) {
	runCluster(t, func(c *cluster) {
		store := c.nodes[lastLeaf].Store
		store.limits.Bytes, store.limits.Free = 2*4*4*minCost*(retainedBlocks/16), func() uint64 { return 1 << 60 }
		store.total.Store(store.limits.Bytes / 2)
		var got []byte
		for k, author := range []byte{4, 4, 4, 5, 6, 7} {
			b := c.newBlob(1, k)
			q := groupRequest{b.Receipt, wholeQuota, []types.OperatorIndex{lastLeaf}, b.Shares[lastLeaf:]}
			raw := must(c.nodes[0].Pass(c.t.Context(), types.Address{author}, q.encode(), false))
			got = append(got, must(decodeGroupResponse(raw, 1)).results...)
		}
		if !slices.Equal(got, []byte{memberSigned, memberSigned, memberFull, memberSigned, memberSigned, memberFull}) {
			t.Errorf("the results are %v", got)
		}
	})
}

func TestLeafRetainsItsSharesWithoutAReference(t *testing.T) {
	runCluster(t, func(c *cluster) {
		b, leaf := c.newBlob(1, 1), c.nodes[lastLeaf]
		_, err := c.disperse(b)
		leaf.HasHubs, c.horizon = nil, 32
		c.want(errors.Join(err, leaf.settle(c.t.Context(), 40), leaf.prune(40)), nil)
		if c.withoutShare(b) != nil || c.leafReads.Load() > 0 {
			t.Error("the leaf has deleted its share, or has read a payload")
		}
		c.horizon = 33
		if c.want(leaf.prune(40), nil); c.withoutShare(b) == nil || leaf.Store.total.Load() != 0 {
			t.Error("the leaf stores an expired share")
		}
	})
}

func TestLeafGetsAMissedShareFromAHub(t *testing.T) {
	runCluster(t, func(c *cluster) {
		c.offline[lastLeaf] = true
		b := c.order()
		c.replaced[0]["blob-held"] = func(context.Context, types.Address, []byte) ([]byte, error) {
			return b.Shares[0], nil
		}
		_, err := c.nodes[lastLeaf].CheckBlock(c.t.Context(), 2)
		if err != nil || c.withoutShare(b) != nil || c.leafReads.Load()+c.fetches.Load() > 0 {
			t.Errorf("the leaf lacks its share, or has downloaded more than that: %v", err)
		}
	})
}

// The leaf has lost its disk, so no hub holds its share.
func TestLeafFindsALostShareDespiteWrongLists(t *testing.T) {
	for _, name := range []string{"honest", "three omit", "one invents", "one lists too many"} {
		runCluster(t, func(c *cluster) {
			b, other := c.order(), c.newBlob(1, 2).Receipt
			c.nodes[lastLeaf], c.served = c.newNode(lastLeaf), map[blob.ID]*blobtest.Blob{b.ID(): b}
			leaf, lists := c.nodes[lastLeaf], map[string][]handler{"three omit": {listing(), listing(), listing()},
				"one invents": {listing(other)}, "one lists too many": {listing(b.Receipt, other)}}
			for hub, list := range lists[name] {
				c.replaced[hub]["blob-lists"] = list
				c.replaced[hub]["blob-references"] = func(context.Context, types.Address, []byte) ([]byte, error) {
					w := types.Writer{}
					w.Var(c.blocks[2].Data) // It is valid, but for another receipt.
					return w.Bytes(), nil
				}
			}
			_, err := leaf.CheckBlock(c.t.Context(), 2)
			if c.want(errors.Join(err, leaf.repairAll(c.t.Context())), nil); c.withoutShare(b) != nil {
				t.Errorf("%s: the leaf has not restored its share", name)
			}
			saved := leaf.ordered.read(1)[2]
			if c.leafReads.Load() > 0 || !slices.Equal(saved, []blob.Receipt{b.Receipt}) {
				t.Errorf("%s: the leaf has read %d payloads, and has saved %v", name, c.leafReads.Load(), saved)
			}
		})
	}
}

func TestLeafRepairsNothingThatHubsCannotProve(t *testing.T) {
	runCluster(t, func(c *cluster) {
		c.order()
		for hub := range clusterHubs {
			c.replaced[hub]["blob-lists"] = listing(c.newBlob(1, 2).Receipt)
		}
		_, err := c.nodes[lastLeaf].CheckBlock(c.t.Context(), 2)
		if c.want(err, errUnlisted); c.nodes[lastLeaf].Missing() > 0 || c.leafReads.Load() > 0 {
			t.Error("the leaf has recorded the share as missing, or has read the payload")
		}
	})
}

func TestLeafDoesNotTrustTheListOfOneHub(t *testing.T) {
	runCluster(t, func(c *cluster) {
		c.order()
		leaf := c.newNode(lastLeaf)
		c.offline, c.replaced[0]["blob-lists"] = map[int]bool{1: true, 2: true, 3: true}, listing()
		_, err := leaf.CheckBlock(c.t.Context(), 2)
		c.want(err, errUnlisted)
		time.Sleep(unlistedAge)
		if _, err = leaf.CheckBlock(c.t.Context(), 2); err != nil || leaf.Missing() != 1 {
			t.Errorf("%d shares are missing: %v", leaf.Missing(), err)
		}
	})
}

func FuzzHubMessages(f *testing.F) {
	heights := heightRange{1, 3}
	f.Add((&groupRequest{members: []types.OperatorIndex{1, 2}, shares: [][]byte{{1}, {2}}}).encode())
	f.Add(groupResponse{results: []byte{memberSigned, memberFull}}.encode())
	f.Add(encodeID(blob.ID{Epoch: 1}))
	f.Add(heights.encode())
	f.Add(referenceQuery{height: 1}.encode())
	f.Add(encodeLists(heights, segment{1: nil, 3: {{From: 1}}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		check := func(err error, encode func() []byte) {
			if err == nil && len(raw) < protoLists.MaxResponse/2 && !bytes.Equal(encode(), raw) {
				t.Fatal("the encoding is not canonical")
			}
		}
		q, err := decodeGroupRequest(raw)
		check(err, q.encode)
		response, err := decodeGroupResponse(raw, 2)
		check(err, response.encode)
		id, err := decodeID(raw)
		check(err, func() []byte { return encodeID(id) })
		asked, err := decodeHeightRange(raw)
		check(err, asked.encode)
		query, err := decodeReferenceQuery(raw)
		check(err, query.encode)
		lists, err := decodeLists(heights, raw)
		check(err, func() []byte { return encodeLists(heights, lists) })
	})
}
