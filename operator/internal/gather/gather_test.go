package gather

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// The operators form two groups with eight hubs.
const operators = 14

var statement = types.Ready{Protocol: types.ProtocolHubs, HubsFrom: 10}

// network only connects the operators that are peers in an epoch with hubs.
type network struct {
	t        *testing.T
	chain    *apitest.Chain
	table    *committee.Committee
	hubs     *committee.Hubs
	nodes    []*Service
	requests atomic.Int64
	// faulty replaces the responses of some operators. They never respond if the function is nil.
	faulty map[types.OperatorIndex]func([]entry) []entry
}

type requester struct {
	*network
	self types.OperatorIndex
}

func newNetwork(t *testing.T, separate bool) *network {
	chain := apitest.NewChain(t, 1, slices.Repeat([]types.Weight{1}, operators)...)
	table := chain.Committee.WithTerms(committee.Terms{Dialable: types.SetOf(chain.Everybody())})
	w := &network{t: t, chain: chain, table: table, hubs: table.Hubs(),
		faulty: map[types.OperatorIndex]func([]entry) []entry{}}
	for i := range types.OperatorIndex(operators) {
		sig := chain.Sign(statement, types.NewBitmap(i))
		w.nodes = append(w.nodes, New(Config{Separate: separate, Every: time.Minute, Self: table.Operator(i),
			Statement: func(context.Context) (types.Statement, types.Epoch, error) { return statement, 0, nil },
			Sign:      func(types.Statement) (types.Signature, error) { return sig, nil },
			Table:     func(types.Epoch) (*committee.Committee, bool) { return w.table, true },
			Domain:    chain.Domain, Crypto: verify.BLS{}, Requester: requester{w, i}, Now: time.Now}))
	}
	return w
}

func (r requester) Request(ctx context.Context, to types.Address, p p2p.Protocol, body []byte) ([]byte, error) {
	i, _ := r.table.Index(to)
	if r.requests.Add(1); !slices.Contains(r.hubs.Peers(r.self), i) {
		r.t.Errorf("operator %d is not connected to %d", r.self, i)
	}
	change, faulty := r.faulty[i]
	if faulty && change == nil {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	raw, err := r.nodes[i].Serve(ctx, p2p.Caller{}, body)
	if len(raw) > p.MaxResponse || ctx.Err() != nil {
		r.t.Errorf("the response of operator %d has %d bytes: %v", i, len(raw), ctx.Err())
	}
	if list, _ := decode(raw, r.table.Has); faulty {
		raw = encode(change(list))
	}
	return raw, err
}

// breakNodes makes three hubs of the first group faulty, and also two leaves. It returns those, and a working leaf.
func (w *network) breakNodes() (broken types.Bitmap, leaf types.OperatorIndex) {
	wrong := w.chain.Sign(types.Ready{}, types.NewBitmap(0))
	forge := func(list []entry) []entry {
		for i := range list {
			list[i].sig = wrong
		}
		return list
	}
	first, second := w.hubs.Of(0), w.hubs.Leaves(w.hubs.Of(1)[0])
	leaves := slices.Concat(w.hubs.Leaves(first[0]), second)
	w.faulty[first[0]], w.faulty[first[1]] = forge, nil
	w.faulty[first[2]] = func(list []entry) []entry { return list[:0] }
	w.faulty[leaves[1]], w.faulty[leaves[2]] = forge, nil
	for i := range w.faulty {
		broken = broken.With(i)
	}
	return broken, leaves[0]
}

func TestSumHasEveryWorkingOperatorDespiteFaultyOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, false)
		broken, _ := w.breakNodes()
		sum, err := w.nodes[w.hubs.Of(1)[0]].Sum(t.Context(), statement, 0)
		if err == nil {
			err = w.table.VerifyAggregate(sum.Signers, w.chain.Domain.Digest(statement), sum.Sig)
		}
		if err != nil || sum.Signers.Or(broken).Count() != operators {
			t.Errorf("the signers are %v: %v", slices.Collect(sum.Signers.All()), err)
		}
	})
}

func TestSumUsesTheHubsOfANewDraw(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, false)
		for era := range types.Era(2) {
			w.table = w.table.WithEra(era)
			w.hubs = w.table.Hubs()
			sum, err := w.nodes[w.hubs.All()[0]].Sum(t.Context(), statement, 0)
			if err != nil || sum.Signers.Count() != operators {
				t.Errorf("era %d has %d signers: %v", era, sum.Signers.Count(), err)
			}
		}
	})
}

func TestEachGivesALeafTheSignatureOfEveryWorkingOperator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, true)
		broken, leaf := w.breakNodes()
		sigs, err := w.nodes[leaf].Each(t.Context(), statement, 0)
		for i := range types.OperatorIndex(operators) {
			if !broken.Has(i) && sigs[w.table.Operator(i)] != w.chain.Sign(statement, types.NewBitmap(i)) {
				t.Errorf("the signature of operator %d is missing or wrong: %v", i, err)
			}
		}
	})
}

func TestServeSendsOneRoundOfRequestsPerInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, false)
		hub, digest := w.hubs.Of(0)[0], w.chain.Domain.Digest(statement)
		late := w.hubs.Leaves(hub)[0]
		serve := func(by types.OperatorIndex, s scope, digest types.Hash) error {
			_, err := w.nodes[by].Serve(t.Context(), p2p.Caller{}, append([]byte{byte(s)}, digest[:]...))
			return err
		}
		if serve(hub, scopeAll, types.Hash{}) == nil || serve(hub, scopeAll+1, digest) == nil ||
			serve(late, scopeGroups, digest) == nil || w.requests.Load() > 0 {
			t.Fatal("an invalid request was served")
		}
		w.faulty[late] = nil
		_ = serve(hub, scopeGroups, digest)
		first := w.requests.Load()
		if _ = serve(hub, scopeGroups, digest); w.requests.Load() != first {
			t.Error("a second request caused another round")
		}
		time.Sleep(time.Minute)
		if _ = serve(hub, scopeGroups, digest); w.requests.Load() != first+1 {
			t.Errorf("the next round had %d requests, but only one signature is missing", w.requests.Load()-first)
		}
	})
}

func TestDecodeRejectsRepeatedAndForeignSigners(t *testing.T) {
	for _, signers := range [][][]types.OperatorIndex{{{1, 1}}, {{2}, {1}}, {{3}}, {{}}} {
		var list []entry
		for _, s := range signers {
			list = append(list, entry{signers: s})
		}
		if _, err := decode(encode(list), types.NewBitmap(1, 2).Has); err == nil {
			t.Errorf("accepted the signers %v", signers)
		}
	}
}
