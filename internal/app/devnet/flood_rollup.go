package devnet

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// A wallet sends this many transactions to each rollup during the flood, with this much calldata.
const (
	floodTransactions = 30
	floodCalldata     = 4000
)

// floodedRollup is one rollup of the flood scenario, with what was measured on it.
type floodedRollup struct {
	kind        string
	chain       uint64
	reservation reservation.Settings
	url         string
	node        *ethclient.Client

	accepted, failed uint64 // the node's submissions to the sequencer
	paidGwei         uint64
	latencies        []time.Duration // from sending to the receipt, for the transactions that got one in time
}

type sentTransaction struct {
	tx *gethtypes.Transaction
	at time.Time
}

// measure sends transactions to the node's JSON-RPC port, waits for their receipts, and then reads the node's metrics.
func (r *floodedRollup) measure(ctx context.Context, d *Network) error {
	flooded, cancel := context.WithTimeout(ctx, floodSending+floodWaiting)
	defer cancel()
	sent := make(chan sentTransaction, floodTransactions)
	var waiting sync.WaitGroup
	waiting.Go(func() {
		for s := range sent {
			if waitUntil(flooded, waitTimeout, func() (bool, error) { // A backoff would distort the latency.
				_, err := r.node.TransactionReceipt(flooded, s.tx.Hash())
				return err == nil, nil
			}) == nil {
				r.latencies = append(r.latencies, time.Since(s.at))
			}
		}
	})
	err := r.send(ctx, d, sent)
	close(sent)
	if waiting.Wait(); err != nil {
		return fmt.Errorf("send a transaction to the %s rollup: %w", r.kind, err)
	}
	values, err := r.metrics(ctx)
	r.accepted = values["espresso_rollup_accepted_submissions_total"]
	r.failed = values["espresso_rollup_failed_submissions_total"]
	r.paidGwei = values["espresso_reservation_spent_gwei"]
	return err
}

func (r *floodedRollup) send(ctx context.Context, d *Network, sent chan<- sentTransaction) error {
	began, user := time.Now(), d.l1.Account(accountSpare).Address
	first, err := r.node.PendingNonceAt(ctx, user)
	if err != nil {
		return err
	}
	for i := range uint64(floodTransactions) {
		if err := clock.Sleep(ctx, time.Duration(i)*floodSending/floodTransactions-time.Since(began)); err != nil {
			return err
		}
		tx, err := d.signCall(accountSpare, r.chain, first+i, &user, 0, make([]byte, floodCalldata))
		at := time.Now()
		if err == nil {
			err = r.node.SendTransaction(ctx, tx)
		}
		if err != nil {
			return err
		}
		sent <- sentTransaction{tx, at}
	}
	return nil
}

// metrics returns the node's Prometheus metrics as whole numbers.
func (r *floodedRollup) metrics(ctx context.Context) (map[string]uint64, error) {
	response, err := httpx.Fetch(ctx, nil, httpx.Request{URL: r.url, Path: "/metrics"}, 1<<20)
	if err != nil {
		return nil, fmt.Errorf("read the metrics of the %s rollup: %w", r.kind, err)
	}
	values := map[string]uint64{}
	for line := range strings.SplitSeq(string(response.Body), "\n") {
		name, text, _ := strings.Cut(line, " ")
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			values[name] = uint64(value)
		}
	}
	return values, nil
}

func (r *floodedRollup) report(events *eventWriter) {
	submitted, executed := r.accepted+r.failed, len(r.latencies)
	fields := map[string]any{"rollup": r.kind, "submitted": submitted, "accepted": r.accepted,
		"transactions": floodTransactions, "executed": executed, "paid_gwei": r.paidGwei}
	text := fmt.Sprintf("%s rollup (paid %d gwei): %d of %d submissions accepted (%d%%); %d of %d transactions "+
		"executed", r.kind, r.paidGwei, r.accepted, submitted, 100*r.accepted/max(submitted, 1), executed,
		floodTransactions)
	if slices.Sort(r.latencies); executed > 0 {
		median, highest := r.latencies[executed/2], r.latencies[executed-1]
		fields["median_ms"], fields["max_ms"] = median.Milliseconds(), highest.Milliseconds()
		text += fmt.Sprintf("; latency %.1f s (median), %.1f s (highest)", median.Seconds(), highest.Seconds())
	}
	events.emit("flooded_rollup", fields, "%s", text)
}
