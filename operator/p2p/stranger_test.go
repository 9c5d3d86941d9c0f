package p2p_test

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestNetworkRejectsPeerOfAnotherChain(t *testing.T) {
	w := newCluster(t, 2)
	n := w.start(t, 0, nil)
	other := w.start(t, 1, func(c *p2p.Config) { c.Domain = types.Domain{ChainID: 1, AVS: domain.AVS} })
	introduce(t, n, other)
	eventually(t, "problem named", func() bool {
		p := n.Peers()
		return len(p) == 1 && strings.Contains(p[0].Problem, "another chain or AVS?")
	})
	if n.Connected() != 0 || other.Connected() != 0 {
		t.Error("connected across chains")
	}
}

func TestNetworkServesOnlyPublicRequestsToNonMembers(t *testing.T) {
	open := p2p.Protocol{Name: "open", MaxRequest: 10, MaxResponse: 10, Timeout: 5 * time.Second, Concurrent: 4,
		PerPeer: 4, Rate: 100, Public: true}
	closed := open
	closed.Name, closed.Public = "closed", false
	for _, public := range []bool{true, false} {
		simulateCluster(t, 1, func(t *testing.T, w *cluster) {
			cfg, n := w.config(t, 0, func(c *p2p.Config) { c.Public = public })
			network, err := p2p.New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			n.Network = network
			for _, p := range []p2p.Protocol{open, closed} {
				n.Handle(p, func(_ context.Context, from p2p.Caller, _ []byte) ([]byte, error) {
					if from.Operator != (types.Address{}) {
						return nil, errors.New("a stranger has an address")
					}
					return []byte("hello"), nil
				})
			}
			n.run(t)
			a := w.newAttacker(t)
			a.connect(n)
			if got := a.roundTrip(n, "open"); (got == "\x00\x00\x00\x00\x05hello") != public {
				t.Errorf("public %v: open answered %q", public, got)
			}
			if got := a.roundTrip(n, "closed"); !strings.HasSuffix(got, string(p2p.ReasonNotPublic)) {
				t.Errorf("public %v: closed answered %q", public, got)
			}
			if got := a.raw(n, "open", binary.BigEndian.AppendUint32(nil, 11)); strings.HasPrefix(got, "\x00") {
				t.Errorf("public %v: an oversized request was answered with %q", public, got)
			}
			if !public {
				eventually(t, "stranger cut", func() bool { return len(a.Network().Peers()) == 0 })
			}
		})
	}
}

func (a *attacker) roundTrip(n *replica, name string) string {
	a.t.Helper()
	return a.raw(n, name, append(binary.BigEndian.AppendUint32(nil, 1), 'x'))
}

// raw sends b as a request, and returns the entire response.
func (a *attacker) raw(n *replica, name string, b []byte) string {
	a.t.Helper()
	s := a.stream(n, "request/"+name)
	defer s.Close()
	if _, err := s.Write(b); err != nil {
		a.t.Fatal(err)
	}
	_ = s.CloseWrite() // Tell the node that no further request follows.
	out, err := io.ReadAll(s)
	if err != nil && len(out) > 0 {
		a.t.Errorf("half an answer: %q, %v", out, err)
	}
	return string(out)
}
