package doppelganger

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Config holds the settings and dependencies of a Detector.
type Config struct {
	Listen time.Duration // How long to watch for another instance before signing. Zero disables the wait.
	Now    func() time.Time
	// Reports whether the node is connected to peers that would see the votes of another instance.
	Connected func() bool
	// Returns this node's index in an epoch's committee.
	Index  func(types.Epoch) (types.OperatorIndex, bool)
	Member func(types.Epoch, types.OperatorIndex) (types.Address, bool) // Returns the operator at an index.
	// Retired reports whether the key that an operator had in an epoch has been replaced. It may be nil.
	Retired func(types.Address, types.Epoch) bool
	// Protection returns the signer's current slashing protection state.
	Protection func() vault.Protection
	Asks       bool          // Set if the node runs a Check first, and reports its result with Settle.
	Every      time.Duration // The polling interval. The default is 250 ms.
	Log        zerolog.Logger
}

// Detector watches verified messages for signatures that another instance made with this node's key. It also records
// the latest view in which it saw each operator sign, which an operator asks for to check or recover its voting state.
type Detector struct {
	cfg     Config
	seen    *SeenRanks
	cleared chan struct{}
	settled chan struct{}
	follow  chan struct{}
	wake    chan struct{} // Holds a token to trigger an immediate poll.

	mu       sync.Mutex // Guards the fields below.
	listener Listener
	alarm    chan *Sighting // Holds the first proof that another instance signs with this key.
	// checkingRecord is true until Settle is called. Until then, a signature that the saved voting state lacks may be
	// this node's own, because that state may be an old copy.
	checkingRecord bool
	outdated       bool
	following      bool // Set once follow is closed.
}

// New returns a detector that has not observed any message yet.
func New(cfg Config) *Detector {
	if cfg.Every == 0 {
		cfg.Every = 250 * time.Millisecond
	}
	g := &Detector{cfg: cfg, seen: NewSeenRanks(), cleared: make(chan struct{}), settled: make(chan struct{}),
		wake: make(chan struct{}, 1), listener: Listen(uint64(cfg.Listen.Milliseconds())),
		alarm: make(chan *Sighting, 1), checkingRecord: cfg.Asks, follow: make(chan struct{})}
	if !cfg.Asks {
		close(g.settled)
	}
	return g
}

// Observe inspects a verified message, whose encoding is in frame. It never blocks.
func (d *Detector) Observe(m types.Message, frame []byte, from types.Address) {
	list := provenStatements(m)
	d.seen.observe(list, frame, d.cfg.Member)
	d.listen(list, frame, from, d.cfg.Index)
}

// Remember records the signers of a message that this node verified before it restarted.
func (d *Detector) Remember(m types.Message) { d.seen.Observe(m, d.cfg.Member) }

// HearVote records a vote that arrived directly from its signer. The signature has not been verified yet, but a false
// vote only affects what its own sender is later told about how far it has signed.
func (d *Detector) HearVote(m *types.VoteMsg, frame []byte) {
	d.seen.observe(voted(m), frame, d.cfg.Member)
}

// HearOwnVote inspects a vote that has a valid signature from this node's key.
func (d *Detector) HearOwnVote(m *types.VoteMsg, frame []byte, from types.Address) {
	d.hearOwn(m.Body, frame, from)
}

// HearOwnTimeout inspects a timeout that has a valid signature from this node's key. Like HearOwnVote, it needs no
// stake table.
func (d *Detector) HearOwnTimeout(m *types.TimeoutMsg, frame []byte, from types.Address) {
	d.hearOwn(m.Body, frame, from)
}

func (d *Detector) hearOwn(s types.Statement, frame []byte, from types.Address) {
	own := func(types.Epoch) (types.OperatorIndex, bool) { return 0, true }
	d.listen([]provenStatement{{statement: s, signers: types.NewBitmap(0)}}, frame, from, own)
}

func voted(m *types.VoteMsg) []provenStatement {
	return []provenStatement{{m.Body, m.Body.Slot.Rank(), types.NewBitmap(m.Signer)}}
}

func (d *Detector) listen(list []provenStatement, frame []byte, from types.Address,
	index func(types.Epoch) (types.OperatorIndex, bool)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before, _ := d.listener.Verdict()
	d.listener = d.listener.observe(list, frame, from, index, d.known())
	if now, sighting := d.listener.Verdict(); now == Alarm && before != Alarm && !d.checkingRecord {
		d.alarm <- sighting
	}
}

// known returns the slashing protection state. If the saved state is outdated, it returns an unknown state until
// recovery has started. The caller must hold mu.
func (d *Detector) known() vault.Protection {
	p := d.cfg.Protection()
	if d.outdated {
		p = p.Unknown()
	}
	return p
}

// Heard reports whether a message has shown a signature by this key that is missing from the saved voting state.
func (d *Detector) Heard() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	v, _ := d.listener.Verdict()
	return v == Alarm
}

// Settle records whether the startup check found the saved voting state outdated. It discards the unknown signatures by
// this key that were seen so far, which may have been this node's own from before a backup was restored. Any later one
// comes from another instance.
func (d *Detector) Settle(outdated bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.outdated = outdated
	if !d.checkingRecord {
		return
	}
	d.checkingRecord, d.listener.alarm = false, nil
	close(d.settled)
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// Settled returns a channel that is closed once Settle has reported the result of the startup check of the voting
// state.
func (d *Detector) Settled() <-chan struct{} { return d.settled }

// Outdated reports whether the saved voting state lacks signatures that the key has made, and so must not be used for
// signing.
func (d *Detector) Outdated() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.outdated
}

// Respond returns the encoded answer to a peer that asks how far its key may have signed.
func (d *Detector) Respond(question []byte, from types.Address) ([]byte, error) {
	d.mu.Lock()
	known := d.known()
	d.mu.Unlock()
	seen := d.seen
	if r, ok := seen.Highest(from); ok && d.cfg.Retired != nil && d.cfg.Retired(from, r.Epoch) {
		// The asker's new key has not been seen. An old backup with the retired key risks no stake, because the
		// contracts only slash for the registered key. Prove also still sends it the signature.
		seen = NewSeenRanks()
	}
	return Respond(question, from, known, seen)
}

// Prove is like Respond, but also returns the message that proves what this node has seen from the asker.
func (d *Detector) Prove(question []byte, from types.Address) ([]byte, error) {
	answer, err := d.Respond(question, from)
	if err != nil {
		return nil, err
	}
	_, proof, _ := d.seen.proof(from)
	w := types.Writer{}
	w.Var(answer)
	w.Var(proof)
	return w.Bytes(), nil
}

// MaxProven is the maximum length of the result of Prove.
const MaxProven = 4 + MaxAnswer + 4 + maxProof

// DecodeProven splits the result of Prove into the answer and the signed message that backs it, without validating
// them.
func DecodeProven(b []byte) (answer, proof []byte, err error) {
	r := types.NewReader(b)
	answer, proof = r.Var(MaxAnswer), r.Var(maxProof)
	return answer, proof, r.Finish()
}

// Cleared returns a channel that is closed when the node has listened for Config.Listen without detecting another
// instance with its key. The node may sign from then on.
func (d *Detector) Cleared() <-chan struct{} { return d.cleared }

// Follow requests that the node follows the chain before it is cleared to sign. It can be called repeatedly.
func (d *Detector) Follow() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.following {
		d.following = true
		close(d.follow)
	}
}

// Following returns a channel that Follow closes.
func (d *Detector) Following() <-chan struct{} { return d.follow }

// Run runs the detector until ctx ends. It returns a *Sighting as soon as another instance signs with this node's key,
// even after the listening period.
func (d *Detector) Run(ctx context.Context) error {
	ticker := time.NewTicker(d.cfg.Every)
	defer ticker.Stop()
	for waiting := true; ; {
		if waiting && d.tick() == Clear {
			close(d.cleared)
			waiting = false
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case s := <-d.alarm:
			d.cfg.Log.Error().Hex("frame", s.Frame).Msg(s.Error())
			return s
		case <-ticker.C:
		case <-d.wake:
		}
	}
}

func (d *Detector) tick() Verdict {
	connected := d.cfg.Connected()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.listener = d.listener.Tick(uint64(d.cfg.Now().UnixMilli()), connected)
	v, _ := d.listener.Verdict()
	if v == Clear && d.checkingRecord {
		return Listening
	}
	return v
}
