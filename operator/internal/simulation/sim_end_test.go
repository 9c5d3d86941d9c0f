package simulation

import (
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// checkEndState runs once all events are over.
func (s *sim) checkEndState() {
	s.sleep(max(5*time.Second, time.Minute-time.Since(s.began)))
	running := slices.DeleteFunc(slices.Clone(s.operators), func(o *simOperator) bool { return !o.isOn() })
	for _, o := range running {
		s.sleepUntil(o.canSync)
		if o.isMember() {
			s.expectProgress(func() error { return s.submitTo(o, s.newTx(simOrdinary, 1, 100)) })
		}
	}
	s.expect(simCoverageLimit, s.checkCoverage)
	s.quiet = true
	s.expectProgress(func() error {
		for _, tx := range s.pending {
			return fmt.Errorf("%v was never delivered", tx)
		}
		return nil
	})
	end, ended := s.height(), time.Now()
	for _, o := range running {
		s.expectProgress(func() error {
			p := o.serving()
			return errorIf(p == nil || p.view.Tip() < end, "node %d does not reach height %d", o.index, end)
		})
	}
	s.historyDue.Store(true)
	for _, o := range running {
		s.expectProgress(func() error { return errorIf(!o.hasVotedSince(ended), "node %d does not vote", o.index) })
		s.expect(simRecoveryLimit, func() error { return s.checkIdleOperator(o) })
		o.checkRepairs()
	}
	for _, r := range s.readers {
		s.expect(simRecoveryLimit, func() error {
			if r.height < end || r.fullNode == "" {
				return errorIf(r.height < end, "%s is at height %d of %d", r.name, r.height, end)
			}
			return s.readPayloads(r.fullNode, r.first, 16)
		})
	}
	s.checkLeaves(running)
	s.checkArchives(running, end)
	if s.hasTraffic(simBlobs) {
		s.checkBlobs(running, end)
	}
	n := len(running)
	s.expect(simRecoveryLimit, func() error {
		count, limit := runtime.NumGoroutine(), 100+n*(150+20*len(s.operators))+len(s.readers)*(60+10*n)
		return errorIf(count > limit, "%d goroutines are running, want at most %d", count, limit)
	})
}

// checkArchives checks that each archive serves a sample of what it advertises. No scenario loses payloads, so each
// archive must also advertise all of them since its start.
func (s *sim) checkArchives(running []*simOperator, end types.Height) {
	for _, o := range running {
		if o.cfg.Storage.Archive {
			s.checkArchive(o.url(), 1, end)
		}
	}
	for _, r := range s.readers {
		if r.fullNode != "" {
			s.checkArchive(r.fullNode, r.first, end)
		}
	}
}

func (s *sim) checkArchive(url string, first, end types.Height) {
	nodes := s.newClient(url)
	s.expect(simRecoveryLimit, func() (err error) {
		var archives []schema.Archive
		if s.withoutTurn(func() { archives, err = nodes.Archives(s.t.Context()) }); len(archives) == 0 {
			return errors.Join(err, fmt.Errorf("%s advertises no archive", url))
		}
		from := archives[0].From
		if archives[0].Blobs {
			err = s.readBlobSample(nodes, from, end)
		}
		for _, older := range archives[0].Older {
			from = min(from, older.From)
		}
		if err := errors.Join(err, s.readPayloads(url, min(from, end), 16)); err != nil {
			return fmt.Errorf("%s advertises %+v, but %w", url, archives[0], err)
		}
		return errorIf(from > first, "%s advertises height %d, want at most %d", url, from, first)
	})
}

// readBlobSample reads the first blob and a few others from first to end, without the earlier blocks that a rollup
// reads. A node that started at a checkpoint cannot prove old stake tables, so the verifier gets them from operators.
func (s *sim) readBlobSample(nodes *client.Client, first, end types.Height) error {
	heights := slices.DeleteFunc(slices.Sorted(maps.Values(s.references)), func(h types.Height) bool {
		return h < first || h > end
	})
	v, operators := s.newVerifier(), s.newClient(s.operatorURLs()...)
	references := blob.Verifier{Separator: s.start.Domain.Separator(), Params: s.start.Params, Crypto: verify.BLS{},
		Committee: func(e types.Epoch) (verify.Committee, error) {
			table, known := s.simLedger.Committee(e)
			return table, errorIf(!known, "epoch %d is not known", e)
		}}
	for i := 0; i < len(heights); i += 1 + len(heights)/4 {
		h, count := heights[i], map[types.NamespaceID]int{}
		for _, tx := range slices.Collect(s.blocks[h].transactions()) {
			index := count[tx.Namespace]
			count[tx.Namespace]++
			ref, err := references.Verify(h, tx.Namespace, tx.Data)
			if err != nil || s.references[ref.ID()] != h { // The ledger also records forged references.
				continue
			}
			s.withoutTurn(func() {
				_, _ = operators.FetchBlob(s.t.Context(), v, h, index, ref.Receipt)
				_, err = nodes.FetchBlob(s.t.Context(), v, h, index, ref.Receipt)
			})
			if s.counts["blobs read from archives"]++; err != nil {
				return fmt.Errorf("a blob of height %d cannot be read: %w", h, err)
			}
			break
		}
	}
	return nil
}

func (o *simOperator) hasVotedSince(t time.Time) bool {
	return !o.isMember() || o.serving() != nil && o.process.voted.Load() >= t.Unix()
}

// checkIdleOperator checks a node after the last transaction was delivered.
func (s *sim) checkIdleOperator(o *simOperator) error {
	p := o.serving()
	if p == nil {
		return fmt.Errorf("node %d has not started", o.index)
	}
	pending, _ := p.node.Pool.Size()
	held, _, _ := p.node.Batches.Size()
	size := wanNodeResult{Disk: diskUsage(o.cfg.DataDir)}.diskMB()
	if err := errors.Join(
		errorIf(o.isMember() && len(p.problems()) > 0, "it is unhealthy: %q", p.problems()),
		errorIf(p.node.Indexer.Gaps().Size() > 0, "its index still has gaps"),
		errorIf(pending > 0 || held > 32, "it still holds %d transactions and %d batches", pending, held),
		errorIf(size > float64(40e6+6*s.orderedSize+20_000*len(s.blocks))/1e6, "it uses %.0f MB of disk", size),
	); err != nil {
		return fmt.Errorf("node %d after the last event: %w", o.index, err)
	}
	first := s.firstRetained(o.retention())
	if err := o.findTransactions(p, first); err != nil {
		return fmt.Errorf("node %d: %w", o.index, err)
	}
	return s.readPayloads(o.url(), first, 16)
}

// findTransactions looks up a sample of the transactions since height first by their hashes.
func (o *simOperator) findTransactions(p *simProcess, first types.Height) error {
	s, remaining := o.s, 32
	for hash, h := range s.ordered {
		if h < first || h > p.view.Tip() {
			continue
		}
		if _, err := p.view.Transaction(s.t.Context(), hash); err != nil && !o.isUnindexed(err, h) {
			return fmt.Errorf("a transaction of height %d is not found: %w", h, err)
		}
		if remaining--; remaining == 0 {
			break
		}
	}
	return nil
}

// firstRetained returns the first height within a retention period of the given number of L1 blocks.
func (s *sim) firstRetained(l1Blocks uint64) types.Height {
	return types.Height(slices.IndexFunc(s.blocks, func(b *simBlock) bool { return s.isRetained(b.Height, l1Blocks) }))
}
