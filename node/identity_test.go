package node_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
)

// unlabeled is an archive as releases up to 0.3.0 wrote it, without the genesis table.
type unlabeled struct{ *archive.Disk }

func (u unlabeled) PutTable(ctx context.Context, e types.Epoch, table []byte) error {
	if e == 0 {
		return nil
	}
	return u.Disk.PutTable(ctx, e, table)
}

func TestFullNodeRejectsTheArchiveOfAnotherChain(t *testing.T) {
	c, op := operators(t, 40)
	// The other network has the same contracts and operators, like a devnet that was recreated.
	other := node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0).WithEpoch(0, types.Hash{1}),
		Checkpoint: &client.Anchor{Height: 36, Block: types.Hash{1}}}
	cfg := node.DefaultConfig()
	cfg.Operators = []string{serve(t, op)}
	for _, first := range []types.Height{0, 35} {
		for _, kept := range []archive.Archive{disk(t), unlabeled{disk(t).(*archive.Disk)}} {
			for range 2 {
				url, stop := startAt(t, c, first, kept, node.Keep{}, cfg.Operators...)
				await(t, url, c.Tip())
				stop()
			}
			n, err := node.New(cfg, node.Dependencies{Trust: other, Archive: kept, Now: time.Now})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), stallLimit)
			err = n.Run(ctx, httptest.NewUnstartedServer(nil).Listener)
			if cancel(); !errors.Is(err, node.ErrOtherChain) || !health.IsPermanent(err) {
				t.Fatalf("%T from height %d: %v", kept, first, err)
			}
		}
	}
}
