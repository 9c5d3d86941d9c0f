package simulation

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/fullcert"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Every node gets all its frames, gossip messages and requests again, in a steady era and in a fallback era.
func TestWideAreaRepeatedMessagesCostNoWriteAndNoPairing(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const common = " full-certificate *types.HandOverMsg *types.AvailabilityMsg *types.TimeoutMsg *types.VoteMsg"
	const certificateRequest = "request/batch-certificate"
	const load = "epoch=40,cpu=1,kB=40,tx=20000,blobkB=20,blob=10000,readers=0,"
	for name, c := range map[string]struct{ network, kinds string }{
		"mesh": {"n=5",
			"bulk batch piece request/blob-receipt request/dealing *types.CoinShareMsg *types.LaneDoneMsg"},
		"hubs": {"n=6,hubs=1,closed=2,entry=6",
			"bulk batch topic request/blob-receipt *types.GroupVotesMsg"},
		"one-data-center": {"n=4,near=1,mbit=1000,kB=200,tx=200000", "request/push " + certificateRequest},
	} {
		t.Run(name, func(t *testing.T) {
			runWAN(t, load+c.network, func(t *testing.T, w *wan) {
				r := newRepeater(w)
				w.awaitDealtCoin()
				w.play("for=1")
				w.play("for=1,blobkB=0")
				r.repeatAll()
				r.blocksLeaders.Store(true)
				w.loadUntil("a fallback era", w.isInFallbackEra)
				if w.setup.near == 0 {
					time.Sleep(150 * time.Millisecond) // Some lanes then have a certificate.
				}
				if r.repeatAll(); w.setup.near == 0 && !w.isInFallbackEra() {
					t.Error("the fallback era had already ended")
				}
				w.loadUntil("the coin", func() bool { return !w.isInFallbackEra() })
				if strings.Contains(c.kinds, certificateRequest) { // Authors only send it if a batch stays pending.
					r.blocksConsensus.Store(true)
					w.loadUntil("a second announcement", func() bool { return r.has(certificateRequest) })
				}
				r.repeatAll()
				for kind := range strings.FieldsSeq(c.kinds + common) {
					if r.repeated[kind] == 0 {
						t.Errorf("no message of the kind %s was repeated", kind)
					}
				}
			})
		})
	}
}

// repeater records the messages that all nodes receive.
type repeater struct {
	w               *wan
	paused          atomic.Bool // If set, the nodes receive nothing new.
	blocksLeaders   atomic.Bool
	blocksConsensus atomic.Bool
	repeated        map[string]int

	mu       sync.Mutex // Guards the fields below.
	messages map[string][]received
	synced   []string
}

func newRepeater(w *wan) *repeater {
	r := &repeater{w: w, repeated: map[string]int{}, messages: map[string][]received{}}
	w.filterMessages(r.record)
	for _, dir := range w.dirs {
		simdisk.Meter(dir, func(path string) {
			r.mu.Lock()
			defer r.mu.Unlock()
			if !strings.Contains(path, "/.probe.") { // A node regularly checks that its disk responds.
				r.synced = append(r.synced, strings.TrimPrefix(path, filepath.Dir(dir)))
			}
		})
	}
	return r
}

func (r *repeater) record(m received) bool {
	if m.kind == "request/probe" {
		return true
	}
	if r.paused.Load() || r.blocksLeaders.Load() && m.leaderBlock() != nil {
		return false
	}
	if m.kind == p2p.ClassConsensus.String() {
		if r.blocksConsensus.Load() {
			return false
		}
		message, _ := types.DecodeMessage(m.body) // Only the frames of full certificates have another format.
		if m.kind = fmt.Sprintf("%T", message); fullcert.IsFrame(m.body) {
			m.kind = "full-certificate"
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.messages[m.kind] = append(r.messages[m.kind], m)
	return true
}

func (r *repeater) has(kind string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.messages[kind]) > 0
}

// takeWrites makes the stores durable, and returns the files that were synced since the last call.
func (r *repeater) takeWrites() (paths []string) {
	for _, node := range r.w.nodes {
		r.w.must(node.Disk.Sync())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	paths, r.synced = r.synced, nil
	return paths
}

// repeatAll pauses the network until the nodes have no work left, and then repeats the messages of one kind at a time.
func (r *repeater) repeatAll() {
	r.paused.Store(true)
	defer r.paused.Store(false)
	time.Sleep(10 * time.Second)
	r.mu.Lock()
	messages := r.messages
	r.messages = map[string][]received{}
	r.mu.Unlock()
	for _, kind := range slices.Sorted(maps.Keys(messages)) {
		// Nodes also write on timers, whose intervals are multiples of 5 seconds. The one that saves the operator set
		// starts with the first poll of Ethereum, which can take a second.
		for (time.Since(r.w.l1.StartedAt)+time.Second/2)%(5*time.Second) < 2*time.Second {
			time.Sleep(wanStep)
		}
		r.takeWrites()
		before := r.w.totalUsage()
		ctx, cancel := context.WithCancel(r.w.t.Context())
		for _, m := range messages[kind] {
			go func() { _, _ = m.handle(ctx) }() // The node may reject a message that is too old.
			synctest.Wait()
		}
		time.Sleep(300 * time.Millisecond)
		cancel()
		r.repeated[kind] += len(messages[kind])
		if checks, writes := r.w.totalUsage().Checks-before.Checks, r.takeWrites(); checks+len(writes) > 0 {
			r.w.t.Errorf("at %v, %d repeated messages of the kind %s cost %d checks and %d syncs: %.300s",
				r.w.status(0).Rank, len(messages[kind]), kind, checks, len(writes), fmt.Sprint(writes))
		}
	}
}
