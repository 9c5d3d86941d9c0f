package main

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

const (
	benchSenders = 50
	benchSeconds = 24 // two rounds
)

// BenchmarkPreconfirmationLatency sends PRECONFER_RATE transfers per second to the preconfer's node, and then to
// another node. It reports the latency of eth_sendRawTransactionSync, and the ratio of its median to the time that a
// sequencer transaction needs to become final in the same run.
func BenchmarkPreconfirmationLatency(b *testing.B) {
	r := newSoldWorld(b, 12, 1, false).rollups[0]
	r.startNodes(r.operators[0])
	rate := int(testsize.Of(b, "PRECONFER_RATE", 200, 200))
	for _, node := range []struct {
		name  string
		ports nodePorts
	}{{"direct", r.own}, {"forwarded", r.other}} {
		u := r.newUser(node.ports)
		u.awaitPreconfirmation()
		signed := u.signLoad(rate * benchSeconds)
		b.Run(node.name, func(b *testing.B) {
			var finals []time.Duration
			var measuring sync.WaitGroup
			measuring.Go(func() { finals = r.measureFinality(b) })
			receipts, preconfirmed := u.sendLoad(b, signed, rate)
			if measuring.Wait(); len(finals) == 0 {
				b.Fatal("no sequencer transaction became final")
			}
			at := func(list []time.Duration, percent int) float64 {
				return slices.Sorted(slices.Values(list))[len(list)*percent/100].Seconds() * 1000
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(at(receipts, 50), "p50-ms")
			b.ReportMetric(at(receipts, 99), "p99-ms")
			b.ReportMetric(at(finals, 50), "final-p50-ms")
			b.ReportMetric(at(receipts, 50)/at(finals, 50), "ratio")
			b.ReportMetric(100*float64(preconfirmed)/float64(len(receipts)), "%preconfirmed")
		})
	}
}

// signLoad returns transfers that take turns among benchSenders new accounts.
func (u *soldUser) signLoad(count int) []hexutil.Bytes {
	signed := make([]hexutil.Bytes, count)
	for first := range benchSenders {
		sender := u.fundNewUser()
		for i := first; i < count; i += benchSenders {
			tx := transferTo(common.Address{1}, u.chain, uint64(i/benchSenders))
			signed[i] = sender.sign(gethtypes.NewTx(&tx))
		}
	}
	return signed
}

// sendLoad sends the transactions at a fixed rate. If one is late because its sender still waited for the previous
// receipt, that delay counts as latency.
func (u *soldUser) sendLoad(b *testing.B, signed []hexutil.Bytes, rate int) ([]time.Duration, int64) {
	ctx, start, latencies := b.Context(), time.Now(), make([]time.Duration, len(signed))
	var preconfirmed atomic.Int64
	var senders sync.WaitGroup
	for first := range benchSenders {
		senders.Go(func() {
			for i := first; i < len(signed); i += benchSenders {
				due := start.Add(time.Duration(i) * time.Second / time.Duration(rate))
				if wait := time.Until(due); wait > 0 && clock.Sleep(ctx, wait) == nil {
					due = time.Now()
				}
				var receipt jsonReceipt
				if err := u.wallet.Client().CallContext(ctx, &receipt, "eth_sendRawTransactionSync",
					signed[i]); err != nil {
					b.Error(err)
					return
				}
				if latencies[i] = time.Since(due); receipt.isPreconfirmed() {
					preconfirmed.Add(1)
				}
			}
		})
	}
	senders.Wait()
	return latencies, preconfirmed.Load()
}

// measureFinality submits transactions one after the other, and returns how long each took to appear in an operator's
// stream of final blocks.
func (w *soldWorld) measureFinality(b *testing.B) (finals []time.Duration) {
	const namespace = 1
	ctx, cancel := context.WithTimeout(b.Context(), benchSeconds*time.Second)
	defer cancel()
	nodes, err := client.New(w.operators[:1])
	if err != nil {
		b.Error(err)
		return nil
	}
	tip, err := nodes.Height(ctx)
	included := make(chan struct{}, 1)
	go nodes.Watch(ctx, tip+1, namespace, func(b *schema.StreamedNamespace) error {
		if len(b.Transactions) > 0 {
			included <- struct{}{}
		}
		return nil
	})
	for err == nil && clock.Sleep(ctx, 200*time.Millisecond) == nil {
		sent := time.Now()
		if _, err = nodes.Submit(ctx, namespace, []byte(sent.String())); err != nil {
			break
		}
		select {
		case <-included:
			finals = append(finals, time.Since(sent))
		case <-ctx.Done():
		}
	}
	if ctx.Err() == nil {
		b.Error(err)
	}
	return finals
}
