package decryption

import (
	"context"
	"maps"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	readRetryInterval = 250 * time.Millisecond
	// expireEvery is the number of blocks between two searches for runs that have left the window.
	expireEvery = 16
	// maxCandidates limits the unverified key transactions of a run. Ignoring a valid one only costs a retry.
	maxCandidates = 4
)

// run is a group of final ciphertexts that waits for one key transaction.
type run struct {
	description
	id          runID
	committee   *committee.Committee // Its members hold the secret shares.
	seed        types.Hash           // Determines the sequence of collectors.
	timestampMs uint64

	candidates []candidate // Key transactions that wait to be verified.
	queued     bool        // Whether a job to send key shares is in the queue.
	attempt
}

// candidate is a final key transaction that has not been verified.
type candidate struct {
	keys        *encrypted.Keys
	timestampMs uint64
}

// windowStart returns the lowest height whose ciphertexts still get key shares when the chain is at tip.
func windowStart(tip types.Height) types.Height { return tip - min(tip, encrypted.ShareWindow) }

// scan reads the final blocks in order. It skips those that have already left the window.
func (s *Service) scan(ctx context.Context) error {
	startedAt, replayed := s.cfg.Chain.Tip(), s.replayed
	for next := types.Height(1); ; {
		if start := windowStart(s.cfg.Chain.Tip()); next < start {
			next = start
			s.expire(start, false)
		}
		if next > startedAt && replayed != nil {
			close(replayed)
			replayed = nil
		}
		b, data, err := s.cfg.Chain.Read(ctx, next)
		if err != nil {
			if err := clock.Sleep(ctx, readRetryInterval); err != nil {
				return err
			}
			continue // The indexer reports payloads that cannot be retrieved.
		}
		if data != nil {
			s.scanBlock(b, data)
		}
		s.mu.Lock()
		s.scanned = next
		s.mu.Unlock()
		if next%expireEvery == 0 {
			s.expire(windowStart(next), true)
		}
		next++
	}
}

// Height returns the last final block that the service has read.
func (s *Service) Height() types.Height {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.scanned
}

// scanBlock finds the ciphertexts and keys in a final block. An incorrectly encoded payload counts as empty, so its
// ciphertexts were never ordered and must stay secret.
func (s *Service) scanBlock(b *types.Block, data *availability.Data) {
	if !data.Sound {
		return
	}
	start := uint32(0)
	for _, ns := range data.Namespaces {
		var ciphertexts [][]byte
		for tx := range payload.Transactions(data.Payload[start:ns.End], ns.Count) {
			switch {
			case encrypted.IsCiphertext(tx):
				ciphertexts = append(ciphertexts, tx)
			case encrypted.IsKeys(tx):
				s.noteKeys(b, ns.ID, tx)
			}
		}
		s.release(b, encrypted.Scope{Separator: s.cfg.Separator, Namespace: ns.ID}, ciphertexts)
		start = ns.End
	}
}

// Release starts decrypting the ciphertexts among txs that are for a namespace with fair ordering. txs must be all
// transactions of the namespace that fair ordering delivers in the final block b, in order.
func (s *Service) Release(b *types.Block, ns types.NamespaceID, txs [][]byte) {
	s.release(b, encrypted.Scope{Separator: s.cfg.Separator, Namespace: ns, Fair: true}, txs)
}

func (s *Service) release(b *types.Block, scope encrypted.Scope, txs [][]byte) {
	if len(txs) == 0 || b.Height < windowStart(s.cfg.Chain.Tip()) {
		return
	}
	com, ok := s.cfg.Committee(b.Slot.Epoch)
	if !ok || dealingOf(com) == nil {
		return
	}
	block := b.Hash()
	for _, ids := range encrypted.Due(scope, b.Slot.Epoch, txs) {
		r := &run{description: description{b.Height, scope.Namespace, ids}, committee: com,
			timestampMs: b.Header.TimestampMs}
		r.id = r.description.id()
		r.seed = types.Keccak(block[:], r.id[:])
		s.add(r)
	}
}

func (s *Service) add(r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs[r.id] != nil {
		return
	}
	s.runs[r.id] = r
	if keys, ok := s.early.Get(r.id); ok {
		s.addCandidate(r, keys)
	}
	s.queueSend(r)
	notify(s.added)
}

// noteKeys has a key transaction verified if it covers exactly one of the runs. Honest collectors submit no others.
func (s *Service) noteKeys(b *types.Block, ns types.NamespaceID, tx []byte) {
	keys, err := encrypted.ParseKeysIn(b.Padded(), tx)
	if err != nil {
		return
	}
	id, c := (&description{keys.Height, ns, keys.Identities()}).id(), candidate{keys, b.Header.TimestampMs}
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.runs[id]; r != nil {
		s.addCandidate(r, c)
	} else {
		s.early.Add(id, c)
	}
}

// addCandidate queues a key transaction for verification. The caller must hold mu.
func (s *Service) addCandidate(r *run, c candidate) {
	if len(r.candidates) >= maxCandidates {
		return
	}
	if r.candidates = append(r.candidates, c); len(r.candidates) == 1 {
		s.queue.push(r.namespace, job{r.height, func(context.Context) { s.verifyCandidate(r) }})
	}
}

// verifyCandidate ends a run if its first candidate is valid, and otherwise queues the next one.
func (s *Service) verifyCandidate(r *run) {
	s.mu.Lock()
	c, open := r.candidates[0], s.runs[r.id] == r
	s.mu.Unlock()
	if !open {
		return
	}
	valid := c.keys.Verify(encrypted.PublicKey{Epoch: r.committee.Epoch(), Point: dealingOf(r.committee).Public()})
	s.mu.Lock()
	defer s.mu.Unlock()
	r.candidates = r.candidates[1:]
	if valid {
		delete(s.runs, r.id)
		s.finishCollection(r.id, finishedRun{height: r.height})
		s.metrics.noteDecrypted(len(r.ids), c.timestampMs-min(c.timestampMs, r.timestampMs))
	} else if len(r.candidates) > 0 {
		s.queue.push(r.namespace, job{r.height, func(context.Context) { s.verifyCandidate(r) }})
	}
}

// expire forgets everything about the blocks before start. complete is false if blocks were skipped, which may have
// contained the missing keys.
func (s *Service) expire(start types.Height, complete bool) {
	s.secrets.forgetBefore(s.cfg.Params.EpochOf(start))
	s.mu.Lock()
	defer s.mu.Unlock()
	expired := 0
	maps.DeleteFunc(s.runs, func(_ runID, r *run) bool {
		if r.height < start && len(r.candidates) == 0 {
			expired += len(r.ids)
		}
		return r.height < start
	})
	s.expireCollections(start)
	if expired > 0 && complete {
		s.metrics.expired.Add(float64(expired))
		s.cfg.Log.Warn().Int("transactions", expired).Uint64("before_height", uint64(start)).
			Msg("no decryption key was ordered in time for some encrypted transactions")
	}
}
