package upgrade

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

var errOffline = errors.New("not connected")

// key is a signer without slashing protection.
type key struct {
	*bls.SecretKey
	domain types.Domain
}

func (k key) Sign(s types.Statement) (types.Signature, error) {
	return k.SecretKey.Sign(k.domain.Digest(s)), nil
}

// cluster is a set of fully connected operators with equal stake.
type cluster struct {
	agenda  hotshot.Agenda
	nodes   []*Coordinator
	members []committee.Member
	away    map[types.Address]bool
	now     time.Time
}

// newCluster creates one operator for each argument, which is the highest protocol that it supports.
func newCluster(t *testing.T, speaks ...types.Protocol) *cluster {
	t.Helper()
	n := &cluster{agenda: hotshot.GenesisAgenda(types.Genesis(types.GenesisParams{})), away: map[types.Address]bool{},
		now: time.Unix(1_000_000, 0)}
	domain := types.Domain{ChainID: 1}
	keys := make([]key, len(speaks))
	for i := range speaks {
		seed := types.Keccak([]byte{byte(i)})
		seed[0] = 0
		secret, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			t.Fatal(err)
		}
		keys[i] = key{secret, domain}
		n.members = append(n.members, committee.Member{Operator: types.Address{byte(i + 1)}, Key: secret.Public(),
			Weight: 1})
	}
	com, err := committee.New(0, types.Hash{}, n.members)
	if err != nil {
		t.Fatal(err)
	}
	tables := verify.FixedCommittees{com}
	for i, latest := range speaks {
		n.nodes = append(n.nodes, New(Config{Self: n.members[i].Operator, Version: "v1", Latest: latest,
			Signer: keys[i],
			Agenda: func() (hotshot.Agenda, error) { return n.agenda, nil }, Committees: tables,
			Verifier: verify.New(verify.Config{Domain: domain, Committees: tables, Crypto: verify.BLS{}}),
			Peers:    n.operators, Ask: n.queryPeer, Every: time.Second, Now: func() time.Time { return n.now },
			Log: zerolog.Nop()}))
	}
	return n
}

func (cl *cluster) operators() (all []types.Address) {
	for _, m := range cl.members {
		all = append(all, m.Operator)
	}
	return all
}

func (cl *cluster) queryPeer(_ context.Context, to types.Address, request []byte) ([]byte, error) {
	if cl.away[to] {
		return nil, errOffline
	}
	return cl.nodes[to[0]-1].Serve(request)
}

// round makes node i query its peers once, and returns the event that it would deliver.
func (cl *cluster) round(t *testing.T, i int) (hotshot.ProtocolReady, bool) {
	t.Helper()
	cl.now = cl.now.Add(time.Second)
	cl.nodes[i].checkElected(t.Context())
	want, _ := cl.nodes[i].Due()
	cl.nodes[i].round(t.Context(), want, want != types.Ready{})
	return cl.nodes[i].certificate(want)
}

func (cl *cluster) announce(p types.Protocol, deadline time.Time) {
	for _, c := range cl.nodes {
		c.NoteRelease(registry.Release{Version: registry.VersionWith("v2", p), Protocol: p,
			Deadline: uint64(deadline.Unix())})
	}
}

// An upgrade needs the signatures of nine of ten equal operators, and every node must accept the resulting certificate.
func TestCoordinatorCertifiesAtNinetyPercent(t *testing.T) {
	n := newCluster(t, 2, 2, 2, 2, 2, 2, 2, 2, 2, 1)
	if _, ok := n.round(t, 0); ok {
		t.Fatal("nobody announced anything")
	}
	n.announce(2, n.now.Add(time.Hour))
	if _, ok := n.round(t, 0); ok {
		t.Fatal("before the deadline")
	}
	n.now = n.now.Add(time.Hour)
	n.away[n.members[3].Operator] = true
	if _, ok := n.round(t, 0); ok {
		t.Fatal("eight of ten are enough")
	}
	delete(n.away, n.members[3].Operator)
	ready, ok := n.round(t, 0)
	if !ok || ready.Protocol != 2 || ready.Cert.Signers.Count() != 9 {
		t.Fatalf("nine of ten: %+v, %v", ready, ok)
	}
	if err := n.nodes[5].cfg.Verifier.Ready(types.Ready{Protocol: 2}, ready.Cert); err != nil {
		t.Fatal(err)
	}
	n.agenda.After.Protocol = 2
	if _, ok := n.round(t, 0); ok {
		t.Fatal("a header has proposed it already")
	}
}

// Each epoch lasts as long as the time between two rounds, and the node starts shortly before the end of one.
func TestCoordinatorCertifiesEarlyInEveryEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const epoch = time.Second
		n, began := newCluster(t, 2, 2), time.Now()
		first, _ := n.nodes[0].cfg.Committees.Committee(0)
		for _, c := range n.nodes {
			c.cfg.Now, c.cfg.Committees = time.Now, sameCommittee{first}
			c.cfg.Verifier = verify.New(verify.Config{Domain: types.Domain{ChainID: 1}, Committees: c.cfg.Committees,
				Crypto: verify.BLS{}})
			c.cfg.Agenda = func() (hotshot.Agenda, error) {
				agenda := n.agenda
				agenda.Now.Epoch = types.Epoch(time.Since(began) / epoch)
				return agenda, nil
			}
		}
		n.announce(2, began)
		time.Sleep(epoch * 9 / 10)
		ctx, cancel := context.WithTimeout(t.Context(), 4*epoch)
		defer cancel()
		early := map[types.Epoch]bool{}
		err := n.nodes[0].Run(ctx, func(_ context.Context, e hotshot.Event) error {
			if time.Since(began)%epoch < epoch/4 {
				early[e.(hotshot.ProtocolReady).Epoch] = true
			}
			return nil
		})
		if !errors.Is(err, context.DeadlineExceeded) || len(early) != 4 {
			t.Fatalf("epochs with an early certificate: %v, want 1 to 4 (%v)", early, err)
		}
	})
}

// sameCommittee has the same committee in every epoch.
type sameCommittee struct{ com verify.Committee }

func (s sameCommittee) Committee(types.Epoch) (verify.Committee, bool) { return s.com, true }

// An outdated node must report its status from the announcement onward, and must not sign.
func TestUpgradeStatusReportsOutdatedNode(t *testing.T) {
	n := newCluster(t, 1, 2)
	n.announce(2, n.now.Add(24*time.Hour))
	old, next := n.nodes[0].Status(), n.nodes[1].Status()
	if !old.Outdated || next.Outdated || old.Release.Version != "v2+protocol.2" {
		t.Fatalf("%+v, %+v", old, next)
	}
	n.now = n.now.Add(48 * time.Hour)
	if want, ok := n.nodes[0].Due(); ok {
		t.Fatalf("the older program wants %+v", want)
	}
	n.round(t, 1)
	if p := n.nodes[1].Status().Operators[n.members[0].Operator]; p != (Peer{"v1", 1}) {
		t.Fatalf("operator 0 runs %+v", p)
	}
}

func TestResponseVersionIsTruncatedAndSanitized(t *testing.T) {
	long := response{version: string(make([]byte, 200)), ready: &types.Signature{1}}
	if n := len(long.encode()); n > AnswerBytes {
		t.Fatalf("%d bytes, limit %d", n, AnswerBytes)
	}
	evil := response{latest: 2, version: "v1\x1b[2J <b>\n"}
	got, err := decodeResponse(evil.encode())
	if err != nil || got.version != "v1[2J<b>" {
		t.Fatalf("%q, %v", got.version, err)
	}
}

func TestCoordinatorHoldsBackProtocol4UntilItsCheckPasses(t *testing.T) {
	n := newCluster(t, 4, 4)
	blocked := errors.New("outdated slasher")
	n.nodes[1].cfg.CheckElected = func(context.Context) error { return blocked }
	n.announce(4, n.now)
	for i := range n.nodes {
		if ready, ok := n.round(t, i); ok {
			t.Fatalf("node %d certified %+v", i, ready)
		}
	}
	if want, _ := n.nodes[1].Due(); want.Protocol != 3 {
		t.Fatalf("the blocked node is ready for protocol %d, want 3", want.Protocol)
	}
	n.agenda.After.Protocol = 3
	if want, ok := n.nodes[1].Due(); ok {
		t.Fatalf("the blocked node is ready for %+v", want)
	}
	blocked = nil
	if ready, ok := n.round(t, 1); !ok || ready.Protocol != 4 {
		t.Fatalf("after the check has passed: %+v, %v", ready, ok)
	}
}
