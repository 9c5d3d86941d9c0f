package decryption

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// An attempt has failed if its keys are not final after both minAttempt and attemptBlocks, or after maxAttempt. Keys
// need several blocks to become final, so a fixed time would cause duplicate keys on a slow network.
const (
	minAttempt    = 500 * time.Millisecond
	maxAttempt    = 2 * time.Second
	attemptBlocks = 8
	checkInterval = 50 * time.Millisecond
)

const (
	maxCollectors = 4  // The collectors per attempt. The number starts at one, and doubles up to this.
	maxDraws      = 64 // The draws per attempt, including those of operators that cannot be reached.
	// MaxRequests limits the open requests to one collector. A collector that has reached it is skipped.
	MaxRequests = 32
)

// attempt is the state of sending a run's key shares.
type attempt struct {
	count   int    // The attempts so far.
	drawn   uint64 // The position in the sequence of collectors.
	sentAt  time.Time
	sentTip types.Height
	// unsent is set if the only collector of the first attempt did not accept the key shares.
	unsent    bool
	postponed bool // Whether the last attempt was skipped because a key transaction had arrived.
}

func (a *attempt) hasFailed(now time.Time, scanned types.Height) bool {
	waited := now.Sub(a.sentAt)
	return a.unsent || waited >= maxAttempt || waited >= minAttempt && scanned >= a.sentTip+attemptBlocks
}

// retry queues another attempt for each run whose last one has failed. It has no timer while no run is waiting.
func (s *Service) retry(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.added:
		}
		for waiting := true; waiting; waiting = s.queueRetries() {
			if err := clock.Sleep(ctx, checkInterval); err != nil {
				return err
			}
		}
	}
}

// queueRetries reports whether any run is waiting.
func (s *Service) queueRetries() bool {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.runs {
		if r.hasFailed(now, s.scanned) {
			s.queueSend(r)
		}
	}
	return len(s.runs) > 0
}

// queueSend queues an attempt, unless one is already queued. The caller must hold mu.
func (s *Service) queueSend(r *run) {
	if !r.queued {
		r.queued = true
		s.queue.push(r.namespace, job{r.height, func(ctx context.Context) { s.send(ctx, r) }})
	}
}

// send makes one attempt. It computes the key shares each time, because keeping them would take much more memory than
// the run.
func (s *Service) send(ctx context.Context, r *run) {
	tip := s.cfg.Chain.Tip()
	// A collector must be able to submit transactions, so retries go to the operators of the current epoch.
	current, ok := s.cfg.Committee(s.cfg.Params.EpochOf(tip))
	var message []byte
	if !ok || current.Hubs() == nil { // With hubs, no collector is reachable for enough operators, so the run expires.
		message = s.keyShares(r)
	}
	s.mu.Lock()
	r.queued, r.unsent, r.sentAt, r.sentTip = false, false, s.cfg.Now(), tip
	var collectors []types.Address
	if r.count == 0 || !ok {
		current = r.committee
	}
	if message != nil {
		collectors = s.drawCollectors(r, current)
	}
	s.mu.Unlock()
	for _, to := range collectors {
		s.requests.Go(func() { s.request(ctx, r, to, message) })
	}
}

// keyShares returns the message for a run's collectors, or nil if this operator has nothing to send.
func (s *Service) keyShares(r *run) []byte {
	s.mu.Lock()
	// A key transaction that waits to be verified postpones the attempt, but only once in a row. Invalid key
	// transactions could otherwise prevent every attempt.
	r.postponed = !r.postponed && len(r.candidates) > 0
	needed := s.runs[r.id] == r && !r.postponed
	s.mu.Unlock()
	self, member := r.committee.Index(s.cfg.Self)
	if !needed || !member || r.height < windowStart(s.cfg.Chain.Tip()) ||
		len(dealingOf(r.committee).Shares(self)) == 0 {
		return nil
	}
	secret := s.secrets.get(r.committee, self)
	if secret == nil {
		return nil
	}
	return r.encode(secret.KeyShares(r.ids))
}

// drawCollectors returns the next reachable collectors in the run's sequence, which is drawn by stake and is the same
// for all operators. The caller must hold mu.
func (s *Service) drawCollectors(r *run, com *committee.Committee) (out []types.Address) {
	wanted := min(1<<min(r.count, maxCollectors), maxCollectors)
	r.count++
	for range maxDraws {
		to := com.Operator(com.Sample(types.Keccak(r.seed[:], binary.BigEndian.AppendUint64(nil, r.drawn))))
		r.drawn++
		if to != s.cfg.Self && !s.cfg.Network.IsConnected(to) || s.inFlight[to] >= MaxRequests {
			continue
		}
		if !slices.Contains(out, to) {
			out = append(out, to)
			s.inFlight[to]++
		}
		if wanted--; wanted == 0 {
			break
		}
	}
	return out
}

func (s *Service) request(ctx context.Context, r *run, to types.Address, message []byte) {
	var err error
	if to == s.cfg.Self {
		err = s.Receive(to, message)
	} else {
		err = s.cfg.Network.SendShares(ctx, to, message)
	}
	if err != nil {
		s.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg("failed to send decryption key shares")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inFlight[to]--; s.inFlight[to] == 0 {
		delete(s.inFlight, to)
	}
	r.unsent = err != nil && r.count == 1
}
