package operator

import (
	"context"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// EventFeed reads checkpoints from finalized L1 blocks for the web page of a node that does not otherwise follow L1,
// such as a full node. It only sends requests while the page is open in a browser.
type EventFeed struct {
	l1     Ethereum
	reader *l1EventReader
	log    zerolog.Logger
}

// NewEventFeed returns a feed that stays empty until Run is called.
func NewEventFeed(l1 Ethereum, log zerolog.Logger) *EventFeed {
	return &EventFeed{l1: l1, reader: newL1EventReader(l1, types.Address{}, log), log: log}
}

// Latest returns the events that have been read so far, and schedules the next read.
func (f *EventFeed) Latest() explorer.News { return f.reader.latest() }

// Run performs the scheduled reads until ctx ends. A failed read is retried after the next call to Latest.
func (f *EventFeed) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.reader.requested:
		}
		head, err := f.l1.Finalized(ctx)
		if err == nil {
			f.reader.noteFinalized(head)
			err = f.reader.read(ctx, f.l1)
		}
		if err != nil && ctx.Err() == nil {
			f.log.Warn().Err(err).Msg("failed to read checkpoints for the web page")
		}
		if clock.Sleep(ctx, minPollInterval) != nil {
			return
		}
	}
}
