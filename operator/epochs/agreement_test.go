package epochs

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// scriptedPeers responds to every request with the text of the operator's index. The texts "offline", "old" and "lacks"
// stand for an unreachable peer, an earlier release, and a peer without the data.
type scriptedPeers []string

// meshStart is the first block of epoch 2, in a chain with 16 blocks per epoch. It commits to no schedule.
var meshStart = &types.Block{Words: types.Words{Slot: types.Slot{Epoch: 2}, Height: 33}}

// Request implements p2p.Requester.
func (s scriptedPeers) Request(ctx context.Context, to types.Address, p p2p.Protocol, _ []byte) ([]byte, error) {
	w := types.Writer{}
	switch text := s[to[1]]; text {
	case "offline":
		return nil, p2p.ErrNoPeer
	case "old":
		return nil, multistream.ErrNotSupported[protocol.ID]{}
	case "lacks":
	default:
		if p.Name == protoEpochStart.Name {
			return startPeers{to: {first: meshStart}}.Request(ctx, to, p, nil)
		}
		w.Var([]byte(text))
	}
	return w.Bytes(), nil
}

func TestScheduleNeedsMoreThanAThirdOfTheStake(t *testing.T) {
	table := apitest.NewChain(t, 1, 30, 25, 25, 10, 10).Table(2)
	for name, c := range map[string]struct {
		peers scriptedPeers
		want  string
		err   error
	}{
		"the heaviest operator lies": {scriptedPeers{"false", "true", "offline", "true", "old"}, "true", nil},
		"only a liar is reachable": {scriptedPeers{"false", "offline", "offline", "offline", "offline"}, "",
			context.DeadlineExceeded},
		"a liar demands a sync from genesis": {scriptedPeers{"lacks", "offline", "offline", "offline", "offline"}, "",
			context.DeadlineExceeded},
		"no operator has upgraded":    {scriptedPeers{"old", "old", "old", "old", "old"}, "", ErrNoSchedule},
		"an honest operator lacks it": {scriptedPeers{"lacks", "old", "offline", "offline", "true"}, "", ErrNoSchedule},
	} {
		synctest.Test(t, func(t *testing.T) {
			e := &Epochs{requester: c.peers, tables: &Tables{}, peers: func() (all []types.Address) {
				for _, m := range table.Members() {
					all = append(all, m.Operator)
				}
				return all
			}}
			e.params.EpochBlocks, e.peerManager = 16, &peerManager{}
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			got, _, err := e.awaitSchedule(ctx, table, &Checkpoint{Height: meshStart.Height, Block: meshStart.Hash()})
			if string(got) != c.want || !errors.Is(err, c.err) {
				t.Errorf("%s: got %q, %v; want %q, %v", name, got, err, c.want, c.err)
			}
		})
	}
}
