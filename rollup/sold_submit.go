package rollup

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// resubmitDelay is how long a preconfirmation may take to become final before it is submitted again.
	resubmitDelay = 250 * time.Millisecond
	// overdueInterval is the time between two checks for such preconfirmations.
	overdueInterval = 100 * time.Millisecond
	submitTimeout   = 2 * time.Second
)

// overdue selects the preconfirmations that have been pending for too long. One goroutine owns it.
type overdue struct {
	after time.Duration
	at    map[*market.Preconfirmation]time.Time // when each is due
}

// due returns the encoding of those that were first pending at least o.after ago, and then again once per second.
func (o *overdue) due(pending []*market.Preconfirmation, now time.Time) (out [][]byte) {
	next := make(map[*market.Preconfirmation]time.Time, len(pending))
	for _, p := range pending {
		at, known := o.at[p]
		if !known {
			at = now.Add(o.after)
		} else if !now.Before(at) {
			at, out = now.Add(time.Second), append(out, p.Encode())
		}
		next[p] = at
	}
	o.at = next
	return out
}

// packMessages joins messages into as few sequencer transactions as possible. Each starts with the time, because the
// sequencer drops a transaction that it has ordered before, even if that was too early for the message to count.
func packMessages(m *market.Marketplace, messages [][]byte, now time.Time) (out [][]byte) {
	for _, piece := range m.Pack(messages...) {
		if len(out) == 0 || len(out[len(out)-1])+len(piece) > batchBytes {
			out = append(out, binary.BigEndian.AppendUint64(nil, uint64(now.Truncate(overdueInterval).UnixMilli())))
		}
		out[len(out)-1] = append(out[len(out)-1], piece...)
	}
	return out
}

// submitFunc is client.Client.Submit, or client.Client.Resubmit for data that is late.
type submitFunc func(context.Context, types.NamespaceID, []byte) (types.Hash, error)

// submitMessages sends messages to the marketplace's namespace.
func submitMessages(ctx context.Context, submit submitFunc, m *market.Marketplace, messages [][]byte) error {
	ctx, cancel := context.WithTimeout(ctx, submitTimeout)
	defer cancel()
	return sendInParts(messages, exceedsSizeLimit, func(part [][]byte) error {
		for _, data := range packMessages(m, part, time.Now()) {
			if _, err := submit(ctx, m.Namespace, data); err != nil {
				return fmt.Errorf("submit to the marketplace's namespace: %w", err)
			}
		}
		return nil
	})
}
