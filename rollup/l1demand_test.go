package rollup

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func TestEthereumReadsANeededBlockBeforeItsNextPoll(t *testing.T) {
	w := newWorld(t)
	w.Mine(t, 20)
	l1, err := chain.New(chain.Config{URLs: []string{w.L1.HTTP()}, ChainID: w.L1.ChainID(), Interval: 24 * time.Hour})
	ok(t, err)
	defer l1.Close()
	e, err := NewEthereum(l1, w.Deployment, w.genesis, zerolog.Nop())
	ok(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = e.Run(ctx) })
	avstest.Until(t, func() bool { return e.Final().Number > w.named })

	// The block is needed before the endpoint has finalized it, so the first request cannot be enough.
	w.deposit()
	due := derive.Due{Last: w.head().Number.Uint64()}
	if _, err := e.inboxOf(w.genesis)(ctx, due); !errors.Is(err, errInboxPending) {
		t.Fatalf("before the block is finalized: got %v", err)
	}
	w.Mine(t, 20)
	avstest.Until(t, func() bool { return e.Final().Number >= due.Last })
	if entries, err := e.Inbox(ctx, due); err != nil || len(entries) != 1 {
		t.Fatalf("got %d entries, want the deposit: %v", len(entries), err)
	}

	w.Mine(t, 1)
	needed := e.Final().Number + 1
	if fetched, err := newHolders(e, simSale).fetch(ctx, 1, needed); fetched || err != nil {
		t.Fatalf("the holder was read before its L1 block: %v", err)
	}
	avstest.Until(t, func() bool { return e.Final().Number >= needed })
}
