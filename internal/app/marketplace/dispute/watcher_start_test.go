package dispute

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// unprovenChain is a sequencer that cannot prove any block.
type unprovenChain struct {
	Sequencer
	height types.Height
}

func (c unprovenChain) Height(context.Context) (types.Height, error) { return c.height, nil }

func (unprovenChain) Block(context.Context, types.Height) (*client.Namespace, error) {
	return nil, errors.New("no finality proof")
}

func (unprovenChain) Rotate() {}

func TestWatcherOnlyWarnsOnceTheChainHasStarted(t *testing.T) {
	for height, want := range map[types.Height]bool{0: false, 1: true} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			w := &Watcher{set: Settings{Poll: time.Second}, prover: &Prover{Sequencer: unprovenChain{height: height}},
				log: zerolog.New(&log).Level(zerolog.WarnLevel)}
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			if w.follow(ctx); log.Len() > 0 != want {
				t.Errorf("at height %d, the warnings are %q", height, log.String())
			}
		})
	}
}
