package operator

import (
	"context"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
)

// EventFeed reads checkpoints from finalized L1 blocks for the web page of a node that does not otherwise follow L1,
// such as a full node. It only sends requests while the page is open in a browser.
type EventFeed struct {
	l1     Ethereum
	reader *l1reader.Events
}

// NewEventFeed returns a feed that stays empty until Run is called.
func NewEventFeed(l1 Ethereum, log zerolog.Logger) *EventFeed {
	return &EventFeed{l1: l1, reader: l1reader.NewEvents(l1, types.Address{}, log)}
}

// Latest returns the events that have been read so far, and schedules the next read.
func (f *EventFeed) Latest() explorer.News { return f.reader.Latest() }

// Run performs the scheduled reads until ctx ends. A failed read is retried after the next call to Latest.
func (f *EventFeed) Run(ctx context.Context) { f.reader.RunAlone(ctx, f.l1, f.l1.Finalized) }
