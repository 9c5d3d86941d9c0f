package dispute

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// lookupsPerPoll limits the L1 requests for the bonds of unknown signers, because every forged message has a new
	// signer. The contract's events name the active buyers, so their messages do not depend on this limit.
	lookupsPerPoll = 8
	// maxLate is the maximum number of checked messages that are held for rounds that have already ended. Anyone can
	// replay old messages, so further ones are dropped and counted until the queue has been worked off. Half of the
	// space is only for the first message of a run, which needs its own padding.
	maxLate = 100_000
	// maxUnchecked is the maximum number of unchecked messages for those rounds. Further ones are checked at once, so
	// forged messages never displace evidence.
	maxUnchecked = 100_000
	// maxUnpadded is the number of preconfirmations outside runs that are read from a block of a padded marketplace.
	maxUnpadded = 4
)

// inbox collects the messages of bonded preconfers until their rounds are judged. It is safe for concurrent use.
type inbox struct {
	contract *marketplace.Contract
	hasBond  func(context.Context, common.Address) (bool, error)
	metrics  *metrics
	scanner  *scanner // Only add uses it.

	mu        sync.Mutex // mu guards the following fields.
	next      types.Height
	read      time.Time // When the last block was added.
	bonded    map[common.Address]bool
	lookups   int
	queue     []*entry // Oldest first.
	entries   map[Key]*entry
	late      int // Counts toward maxLate.
	unchecked int // Counts toward maxUnchecked.
}

// entry is a record that has not been judged yet.
type entry struct {
	*Record
	since   types.Height // The first block with one of its messages.
	closed  bool         // No further message can be in time.
	partial bool         // The record may lack the messages that were included in time.
	late    int          // The number of checked messages that were added after it was closed.
	// unchecked holds the runs that arrived after it was closed, without their first message.
	unchecked [][]*market.Preconfirmation
}

func newInbox(c *marketplace.Contract, hasBond func(context.Context, common.Address) (bool, error), m *metrics) *inbox {
	return &inbox{contract: c, hasBond: hasBond, metrics: m, scanner: newScanner(c.Messages()), read: time.Now(),
		bonded: map[common.Address]bool{}, entries: map[Key]*entry{}}
}

// add reads the next block.
func (in *inbox) add(ctx context.Context, b *client.Namespace) {
	c, now := in.contract, b.TimestampMs/1000
	wanted := func(round uint64) bool { return round <= c.RoundAt(now)+1 && now <= c.Start(round+1)+c.Dispute }
	in.scanner.scan(b, wanted, func(key Key, run []market.Placed) {
		if in.isBonded(ctx, key.Preconfer) {
			in.addRun(b, key, run)
		}
	})
	if c.Padded {
		in.addUnpadded(ctx, b, wanted)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.next, in.read = b.Height+1, time.Now()
	in.metrics.height.Set(float64(b.Height))
	for _, e := range in.queue {
		e.closed = e.closed || in.scanner.closed(e.Round)
	}
}

// addUnpadded adds the preconfirmations that users have submitted as they received them. They do not count as
// delivered, but they are evidence.
func (in *inbox) addUnpadded(ctx context.Context, b *client.Namespace, wanted func(round uint64) bool) {
	checked := 0
	for _, tx := range b.Transactions {
		if len(tx.Data) < market.PreconfirmationHead || checked == maxUnpadded {
			continue
		}
		p, err := market.DecodePreconfirmation(tx.Data)
		if err != nil || !wanted(p.Round) {
			continue
		}
		checked++
		if signer, err := in.scanner.market.Signer(p); err == nil && in.isBonded(ctx, common.Address(signer)) {
			in.mu.Lock()
			in.addMessage(Key{Preconfer: common.Address(signer), Round: p.Round}, p, nil, b.Height)
			in.mu.Unlock()
		}
	}
}

// addRun adds a run whose first message a bonded preconfer has signed.
func (in *inbox) addRun(b *client.Namespace, key Key, run []market.Placed) {
	checked, unchecked := run[:1], run[1:]
	if !in.scanner.closed(key.Round) {
		checked, unchecked = in.scanner.check(key, run), nil
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, p := range checked {
		in.addMessage(key, p.Preconfirmation, in.scanner.locate(b, p), b.Height)
	}
	if len(unchecked) > 0 {
		in.addUnchecked(key, unchecked)
	}
}

// addMessage creates the round's entry if necessary. The caller holds mu.
func (in *inbox) addMessage(key Key, p *market.Preconfirmation, at *Location, h types.Height) {
	closed := in.scanner.closed(key.Round)
	if closed && in.late >= maxLate {
		in.metrics.dropped.Inc()
		return
	}
	e := in.entries[key]
	if e == nil {
		// A chain starts with number 0, so any other first message shows that earlier blocks were not read.
		// Whether a message is late is only known after market.Lag blocks.
		partial := at == nil || p.Number != 0 || len(in.scanner.times) <= market.Lag
		e = &entry{Record: NewRecord(in.scanner.market, key), since: h, partial: partial}
		in.entries[key], in.queue = e, append(in.queue, e)
	}
	before := e.Len()
	if e.Add(p, at); closed {
		e.late, in.late = e.late+e.Len()-before, in.late+e.Len()-before
	}
}

// addUnchecked holds the rest of a run of a closed round until that round is judged. Replayed messages can then be
// recognized without a signature check. The caller holds mu.
func (in *inbox) addUnchecked(key Key, run []market.Placed) {
	if in.late >= maxLate/2 {
		in.metrics.dropped.Add(float64(len(run)))
		return
	}
	heads := make([]*market.Preconfirmation, len(run))
	for i, p := range run {
		heads[i] = p.Preconfirmation
		heads[i].Data = nil
	}
	e := in.entries[key]
	if in.unchecked+len(run) <= maxUnchecked {
		e.unchecked, in.unchecked = append(e.unchecked, heads), in.unchecked+len(run)
		return
	}
	before := e.Len()
	e.addUnchecked(heads)
	e.late, in.late = e.late+e.Len()-before, in.late+e.Len()-before
}

// isBonded reports whether a signer is known to have a bond. It looks up a limited number of unknown signers.
func (in *inbox) isBonded(ctx context.Context, signer common.Address) bool {
	in.mu.Lock()
	known, lookUp := in.bonded[signer], in.lookups > 0
	if !known && lookUp {
		in.lookups--
	}
	in.mu.Unlock()
	if known || !lookUp || in.consider(ctx, signer) != nil {
		return known
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.bonded[signer]
}

// consider starts to collect an account's messages if it has a bond.
func (in *inbox) consider(ctx context.Context, account common.Address) error {
	in.mu.Lock()
	known := in.bonded[account]
	in.mu.Unlock()
	if known {
		return nil
	}
	bonded, err := in.hasBond(ctx, account)
	if bonded {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.bonded[account] = true
	}
	return err
}

// refill allows further lookups of unknown signers.
func (in *inbox) refill() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.lookups = lookupsPerPoll
}

// nextSuspect drops the ended rounds that were evidently kept, and returns the key of the oldest other ended round, or
// nil.
func (in *inbox) nextSuspect(minCoverGwei uint64) *Key {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, e := range slices.Clone(in.queue) {
		if !e.closed {
			continue
		}
		if e.partial || len(e.unchecked) > 0 || e.Judge(minCoverGwei) != nil {
			return &e.Key
		}
		in.remove(e)
	}
	return nil
}

// moveTo removes the entry with the record's key, and adds its messages to the record.
func (in *inbox) moveTo(r *Record) {
	in.mu.Lock()
	defer in.mu.Unlock()
	r.Merge(in.entries[r.Key].Record)
	for _, run := range in.entries[r.Key].unchecked {
		r.addUnchecked(run)
	}
	in.remove(in.entries[r.Key])
}

// postpone moves an entry to the end of the queue, so that a round that cannot be read does not block the others.
func (in *inbox) postpone(key Key) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.queue = append(slices.DeleteFunc(in.queue, func(e *entry) bool { return e.Key == key }), in.entries[key])
}

func (in *inbox) remove(e *entry) {
	delete(in.entries, e.Key)
	for _, run := range e.unchecked {
		in.unchecked -= len(run)
	}
	in.queue, in.late = slices.DeleteFunc(in.queue, func(other *entry) bool { return other == e }), in.late-e.late
}

// nextHeight returns the next block to read, or 0 if there is no progress yet.
func (in *inbox) nextHeight() types.Height {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.next
}

// resumeHeight returns the block from which a restarted watcher finds all messages that have not been judged.
func (in *inbox) resumeHeight() types.Height {
	in.mu.Lock()
	defer in.mu.Unlock()
	h := in.next
	for _, e := range in.queue {
		h = min(h, e.since)
	}
	return h
}

// idle returns the time since the last block was added.
func (in *inbox) idle() time.Duration {
	in.mu.Lock()
	defer in.mu.Unlock()
	return time.Since(in.read)
}
