package batches

import (
	"context"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// switchboard connects Link to Handle without sockets.
type switchboard map[string]p2p.Serve

func (s switchboard) Handle(p p2p.Protocol, serve p2p.Serve) { s[p.Name] = serve }

func (s switchboard) Request(ctx context.Context, to types.Address, p p2p.Protocol, body []byte) ([]byte, error) {
	if len(body) > p.MaxRequest || p.MaxRequest > 2<<20 || s[p.Name] == nil {
		return nil, errors.New("no such request")
	}
	// The test only checks the response, so the caller's address does not matter.
	return s[p.Name](ctx, p2p.Caller{Operator: to}, body)
}

func TestLinkSupportsEveryKind(t *testing.T) {
	w := newCluster(t, 1)
	board := switchboard{}
	w.nodes[0].x.Handle(board)
	l := Link{board, func(_ types.Epoch, i types.OperatorIndex) (types.Address, bool) { return address(i), i == 0 }}
	if _, err := l.Ask(t.Context(), Fetch, 0, 0, make([]byte, 32)); !errors.Is(err, p2p.ErrNotFound) {
		t.Errorf("a batch that is not here: %v", err)
	}
	for _, k := range []Kind{Disperse, Announce} {
		if _, err := l.Ask(t.Context(), k, 0, 0, []byte{0}); !errors.Is(err, ErrOffence) {
			t.Errorf("kind %d does not reach Serve: %v", k, err)
		}
	}
	if _, err := l.Ask(t.Context(), Fetch, 0, 9, make([]byte, 32)); err == nil {
		t.Error("an operator that nobody knows is asked")
	}
}
