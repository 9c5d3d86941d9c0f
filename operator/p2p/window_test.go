package p2p

import (
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestPacerWindowHoldsForManyWriters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, data := &Network{}, make([]byte, 1<<20)
		n.pacer.setLimits(new(uplinkEstimate).limits())
		for range 1000 {
			go n.bulkWriter(t.Context(), nil, 0, io.Discard, nil).Write(data)
			synctest.Wait()
		}
		time.Sleep(time.Second)
		history := n.pacer.snapshot()
		if sent := history[len(history)-1].bytes; sent < firstWindow || sent > firstWindow*5/4 {
			t.Errorf("sent %d bytes, want about %d", sent, firstWindow)
		}
	})
}
