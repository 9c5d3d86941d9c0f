package membership

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
)

const (
	quorumPoll = 500 * time.Millisecond
	// quorumPolls is the number of polls in a row that must show a change before it is logged. Connections are briefly
	// missing while they are replaced, and when an epoch brings new operators.
	quorumPolls = 4
)

// WatchQuorum logs when the node loses and regains its connections to a quorum, until ctx ends.
func (t *Tracker) WatchQuorum(ctx context.Context) error {
	log := quorumLog{log: t.Log}
	for {
		if err := clock.Sleep(ctx, quorumPoll); err != nil {
			return err
		}
		if com, ok := t.Tables.Table(t.Progress.Epoch()); ok {
			log.note(epochs.ReachesQuorum(com, t.Self, t.Peers()))
		}
	}
}

// quorumLog logs each lasting change of the quorum once. It logs nothing until the node has had a quorum.
type quorumLog struct {
	log       zerolog.Logger
	had, lost bool
	changed   int // The polls in a row that contradict lost.
}

func (q *quorumLog) note(quorum bool) {
	if q.had = q.had || quorum; !q.had || quorum != q.lost {
		q.changed = 0
		return
	}
	if q.changed++; q.changed < quorumPolls {
		return
	}
	if q.lost, q.changed = !quorum, 0; q.lost {
		q.log.Warn().
			Msg("lost the connection to a quorum of operators: check this machine's network, firewall and clock")
	} else {
		q.log.Info().Msg("connected to a quorum of operators again")
	}
}
