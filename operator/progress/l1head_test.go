package progress

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestHealthReportsEndpointsWithoutNewBlocks(t *testing.T) {
	const finalized = 1000
	for name, faulty := range map[string]func(slot uint64) (uint64, error){
		"unreachable": func(uint64) (uint64, error) { return 0, errors.New("connection refused") },
		"stale":       func(uint64) (uint64, error) { return finalized + 25, nil },
		"syncing":     func(slot uint64) (uint64, error) { return slot, nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			p, began := New(time.Now), time.Now()
			p.EnterRank(types.Rank{Epoch: 1})
			p.Health.NoteFinalizedL1(finalized)
			go p.Health.WatchL1Head(t.Context(), func(context.Context) (uint64, error) {
				slot := uint64(time.Since(began) / (12 * time.Second))
				if slot > 25 && slot < 40 { // from minute 5 to minute 8
					return faulty(slot)
				}
				return finalized + slot, nil
			})
			time.Sleep(6*time.Minute + 30*time.Second)
			wantDown(t, p, name+" for 90 seconds:", healthy, "")
			time.Sleep(time.Minute)
			wantDown(t, p, name+" for 150 seconds:", healthy, "ethereum ")
			for _, s := range p.Health.Services(healthy) {
				if s.ID == string(Ethereum) && !s.Advisory {
					t.Errorf("%s: the node is not ready, although it can still serve rollups", name)
				}
			}
			time.Sleep(time.Minute)
			wantDown(t, p, "no longer "+name+":", healthy, "")
		})
	}
}
