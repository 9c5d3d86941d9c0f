package fullcert

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Limits on memory.
const (
	maxOwnVotes = 1024 // this node's most recent votes
	maxRounds   = 16   // heights that still accept votes and certificates
	maxPending  = 8    // unprocessed messages of one peer, of which the oldest is dropped
)

// frameTag is the first byte of this package's frames. The rest is a vote or a certificate in the format of consensus.
const frameTag = 0x81

// Config holds the settings and dependencies of a Collector.
type Config struct {
	Self     types.Address
	Params   types.Params
	Table    func(types.Epoch) (*committee.Committee, bool)
	Verifier *verify.Verifier
	Tip      func() types.Height // Returns the height of the newest decided block.
	Store    Store
	Send     func(to []types.Address, frame []byte) // Must not block.
	Forged   func(types.Address)                    // Reports an operator that sent an invalid signature.
	Wait     time.Duration                          // How long a collector waits for votes before it sends a result.
	Now      func() time.Time
}

// Collector takes part in the collection of full certificates, and stores the results. It is safe for concurrent use.
type Collector struct {
	cfg Config

	next   types.Height // The lowest height that has not been considered. Only Step accesses it.
	rounds []*round     // Oldest first. Only Step accesses it.

	mu       sync.Mutex                 // Guards the fields below.
	ownVotes []types.Signed[types.Vote] // Oldest first.
	pending  map[types.Address][]types.Message
}

// New returns a Collector that starts at the newest decided block.
func New(cfg Config) *Collector {
	return &Collector{cfg: cfg, next: cfg.Tip(), pending: map[types.Address][]types.Message{}}
}

// NoteVote retains a vote that this node has signed, in case its block gets a full certificate.
func (c *Collector) NoteVote(v types.Vote, sig types.Signature) {
	if v.Slot.Lane != 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ownVotes = append(c.ownVotes[max(0, len(c.ownVotes)+1-maxOwnVotes):], types.Signed[types.Vote]{Body: v, Sig: sig})
}

func (c *Collector) ownVote(v types.Vote) (types.Signature, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.ownVotes, func(s types.Signed[types.Vote]) bool { return s.Body == v }); i >= 0 {
		return c.ownVotes[i].Sig, true
	}
	return types.Signature{}, false
}

// IsFrame reports whether a frame is one for Receive.
func IsFrame(frame []byte) bool { return len(frame) > 0 && frame[0] == frameTag }

func encodeFrame(m types.Message) []byte { return types.AppendMessage([]byte{frameTag}, m) }

// Receive queues a frame from an authenticated operator for the next Step. It returns a *verify.Error if no honest
// operator would have sent the frame.
func (c *Collector) Receive(from types.Address, frame []byte) error {
	if !IsFrame(frame) {
		return &verify.Error{Reason: verify.Malformed, Detail: errors.New("not a late vote or a full certificate")}
	}
	m, err := types.DecodeMessage(frame[1:])
	if err != nil {
		return &verify.Error{Reason: verify.Malformed, Detail: err}
	}
	if _, ok := voteOf(m); !ok {
		return &verify.Error{Reason: verify.Malformed,
			Detail: fmt.Errorf("a message of kind %d is not a late vote or a full certificate", m.Kind())}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	list := c.pending[from]
	c.pending[from] = append(list[max(0, len(list)+1-maxPending):], m)
	return nil
}

// voteOf returns the statement that a late vote or a full certificate is for.
func voteOf(m types.Message) (types.Vote, bool) {
	switch m := m.(type) {
	case *types.VoteMsg:
		return m.Body, true
	case *types.QCMsg:
		return m.Vote(), m.Coin == nil
	case *types.PartMsg:
		return m.Body, true
	case *types.GroupVotesMsg:
		return m.Body, true
	}
	return types.Vote{}, false
}

// Run calls Step four times per Config.Wait until ctx ends. It only fails if the store does.
func (c *Collector) Run(ctx context.Context) error {
	tick := time.NewTicker(max(c.cfg.Wait/4, time.Millisecond))
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		if err := c.Step(); err != nil {
			return fmt.Errorf("collect full certificates: %w", err)
		}
	}
}

// Step sends this node's votes for newly decided blocks, processes the queued messages, and sends the certificates that
// are due. It must not be called concurrently with itself.
func (c *Collector) Step() error {
	c.openRounds()
	for _, in := range c.takePending() {
		if in.round.hubs != nil {
			c.receiveWithHubs(in.round, in.from, in.message)
			continue
		}
		switch m := in.message.(type) {
		case *types.VoteMsg:
			in.round.addVote(in.from, m)
		case *types.QCMsg:
			c.addCertificate(in.round, in.from, &m.QC)
		}
	}
	for _, r := range c.rounds {
		if r.hubs != nil {
			c.stepWithHubs(r)
		} else {
			c.publishIfDue(r)
		}
		if r.changed {
			if err := c.save(r); err != nil {
				return err
			}
			r.changed = false
		}
	}
	return nil
}

// isSelected reports whether a height gets a full certificate.
func isSelected(p *types.Params, h types.Height) bool {
	return h > 0 && (h%schema.FullInterval == 0 || h == p.Root(p.EpochOf(h)))
}

// openRounds starts the collection for each selected height whose child is final too, so that all nodes collect votes
// for the same child. A node that is catching up skips the heights whose collection has ended.
func (c *Collector) openRounds() {
	tip := c.cfg.Tip()
	for c.next = max(c.next, tip-min(tip, schema.FullWindow)); c.next < tip; c.next++ {
		if !isSelected(&c.cfg.Params, c.next) {
			continue
		}
		// There is no checkpoint if the next view failed. The height then has no full certificate.
		checkpoint, err := c.cfg.Store.Checkpoint(c.next)
		if err != nil {
			continue
		}
		if table, ok := c.cfg.Table(checkpoint.Cert.Slot.Epoch); ok && table.Protocol() >= types.ProtocolKeptTable {
			r := newRound(table, c.next, &checkpoint.Cert, c.cfg.Now().Add(c.cfg.Wait))
			c.rounds = append(c.rounds[max(0, len(c.rounds)+1-maxRounds):], r)
			if table.Hubs() != nil {
				c.openWithHubs(r)
			} else {
				c.sendOwnVote(r)
			}
		}
	}
}

// sendOwnVote sends this node's vote to the collectors. It does so even if its own copy of the certificate has that
// vote, because the collectors may hold a different one.
func (c *Collector) sendOwnVote(r *round) {
	self, member := r.table.Index(c.cfg.Self)
	r.collecting = member && slices.Contains(r.collectors, c.cfg.Self)
	sig, voted := c.ownVote(r.base.Vote())
	if !member || !voted {
		return
	}
	m := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: r.base.Vote(), Signer: self, Sig: sig}}
	r.addVote(c.cfg.Self, m)
	c.cfg.Send(slices.DeleteFunc(slices.Clone(r.collectors), func(a types.Address) bool { return a == c.cfg.Self }),
		encodeFrame(m))
}

// received is a message for an open round.
type received struct {
	from    types.Address
	message types.Message
	round   *round
}

// takePending removes and returns the queued messages that belong to an open round. The others stay queued, because
// their senders may have decided a block before this node.
func (c *Collector) takePending() (out []received) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for from, list := range c.pending {
		c.pending[from] = slices.DeleteFunc(list, func(m types.Message) bool {
			vote, _ := voteOf(m)
			i := slices.IndexFunc(c.rounds, func(r *round) bool { return r.base.Vote() == vote })
			if i >= 0 {
				out = append(out, received{from, m, c.rounds[i]})
			}
			return i >= 0 || len(c.rounds) > 0 && vote.Slot.Rank().Less(c.rounds[0].base.Rank())
		})
		if len(c.pending[from]) == 0 {
			delete(c.pending, from)
		}
	}
	return out
}
