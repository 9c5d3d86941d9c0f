package upgrade

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// patience is how long what a peer said of its program counts. Signatures are asked for more often.
const patience = time.Minute

// Signer signs Ready statements.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Config is what a Coordinator is made of.
type Config struct {
	Self    types.Address
	Version string         // of this program
	Latest  types.Protocol // that it speaks
	Signer  Signer
	// Agenda is that of the newest decided block.
	Agenda     func() (hotshot.Agenda, error)
	Committees verify.Committees
	Verifier   *verify.Verifier
	Peers      func() []types.Address // connected operators
	Ask        func(ctx context.Context, to types.Address, request []byte) ([]byte, error)
	Every      time.Duration // between two rounds of questions
	Now        func() time.Time
	Log        zerolog.Logger
}

// Peer is what an operator said of its program.
type Peer struct {
	Version string
	Latest  types.Protocol
}

// Coordinator brings the operators together that can follow a new protocol. Its methods may be called concurrently.
type Coordinator struct {
	cfg Config

	mu           sync.Mutex        // guards what follows
	release      *registry.Release // the newest notice
	announcement *registry.Release // the newest notice that names a protocol
	peers        map[types.Address]Peer
	asked        map[types.Address]time.Time
	ballot       types.Ready // that the signatures are for
	signed       map[types.OperatorIndex]types.Signature
	warned       types.Protocol // that this program was said not to speak
	outdated     *hotshot.UnsupportedProtocol
}

// New makes a Coordinator.
func New(cfg Config) *Coordinator {
	return &Coordinator{cfg: cfg, peers: map[types.Address]Peer{}, asked: map[types.Address]time.Time{}}
}

// NoteRelease records a release notice from finalized L1. Notices may arrive in any order. A protocol announcement
// remains in force until a later notice names a protocol, so that a bug fix release does not cancel an upgrade.
func (c *Coordinator) NoteRelease(r registry.Release) {
	c.mu.Lock()
	defer c.mu.Unlock()
	newerThan := func(known *registry.Release) bool { return known == nil || known.L1Block <= r.L1Block }
	newest, announces := newerThan(c.release), r.Protocol != 0 && newerThan(c.announcement)
	if !newest && !announces {
		return
	}
	if newest {
		c.release = &r
	}
	if announces {
		c.announcement = &r
	}
	log := c.cfg.Log.Info()
	if r.Protocol > c.cfg.Latest {
		log = c.cfg.Log.Error().Str("cure",
			"install the announced release before its deadline: from the change on this program signs nothing")
	}
	log.Str("announced", r.Version).Str("running", c.cfg.Version).Time("deadline", r.Time()).Str("uri", r.URI).
		Msg("the AVS announced a release")
}

// Serve answers an operator's question: what this program speaks, and whether it is ready for what the asker names.
func (c *Coordinator) Serve(request []byte) ([]byte, error) {
	asked, err := decodeRequest(request)
	if err != nil {
		return nil, err
	}
	out := answer{latest: c.cfg.Latest, version: c.cfg.Version}
	if want, ok := c.wanted(); ok && want == asked {
		if sig, err := c.cfg.Signer.Sign(asked); err == nil {
			out.ready = &sig
		}
	}
	return out.encode(), nil
}

// wanted is what this node signs and gathers signatures for, if anything: the protocol of the announced release, once
// its time has come and while no header of the chain proposed it.
func (c *Coordinator) wanted() (types.Ready, bool) {
	c.mu.Lock()
	r := c.announcement
	c.mu.Unlock()
	if r == nil || r.Protocol > c.cfg.Latest || c.cfg.Now().Before(r.Time()) {
		return types.Ready{}, false
	}
	agenda, err := c.cfg.Agenda()
	if err != nil || r.Protocol <= agenda.After.Protocol {
		return types.Ready{}, false
	}
	return types.Ready{Epoch: agenda.Now.Epoch, Protocol: r.Protocol}, true
}

// Run asks the other operators until ctx ends, and tells the machine when enough of them are ready.
func (c *Coordinator) Run(ctx context.Context, tell func(context.Context, hotshot.Event) error) error {
	ticker := time.NewTicker(c.cfg.Every)
	defer ticker.Stop()
	for {
		want, wanted := c.wanted()
		c.warn()
		c.round(ctx, want, wanted)
		if ready, ok := c.gathered(want); wanted && ok {
			if err := tell(ctx, ready); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}

// round asks every operator whose answer is missing or old.
func (c *Coordinator) round(ctx context.Context, want types.Ready, wanted bool) {
	com, ok := c.cfg.Committees.Committee(want.Epoch)
	if !ok {
		return
	}
	if wanted {
		c.open(want, com)
	}
	var all sync.WaitGroup
	for _, to := range c.cfg.Peers() {
		if c.due(to, com, wanted) {
			all.Go(func() { c.ask(ctx, to, want, com) })
		}
	}
	all.Wait()
}

// open begins to gather signatures for a protocol, with this node's own.
func (c *Coordinator) open(want types.Ready, com verify.Committee) {
	c.mu.Lock()
	fresh := c.ballot != want
	if fresh {
		c.ballot, c.signed = want, map[types.OperatorIndex]types.Signature{}
	}
	c.mu.Unlock()
	self, member := com.Index(c.cfg.Self)
	if !fresh || !member {
		return
	}
	sig, err := c.cfg.Signer.Sign(want)
	if err != nil {
		c.cfg.Log.Warn().Err(err).
			Msg("this node cannot say that it is ready for the announced protocol: is its signer an older release?")
		return
	}
	c.count(want, self, sig)
}

func (c *Coordinator) count(want types.Ready, by types.OperatorIndex, sig types.Signature) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ballot == want {
		c.signed[by] = sig
	}
}

func (c *Coordinator) due(to types.Address, com verify.Committee, wanted bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	wait := patience
	if i, member := com.Index(to); wanted && member {
		if _, signed := c.signed[i]; !signed {
			wait = c.cfg.Every
		}
	}
	if now := c.cfg.Now(); now.Sub(c.asked[to]) >= wait {
		c.asked[to] = now
		return true
	}
	return false
}

func (c *Coordinator) ask(ctx context.Context, to types.Address, want types.Ready, com verify.Committee) {
	raw, err := c.cfg.Ask(ctx, to, encodeRequest(want))
	if err != nil {
		return // an older program, or one that is away
	}
	a, err := decodeAnswer(raw)
	if err != nil {
		c.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg("gave no answer about its program")
		return
	}
	c.mu.Lock()
	c.peers[to] = Peer{a.version, a.latest}
	c.mu.Unlock()
	i, member := com.Index(to)
	if a.ready == nil || !member {
		return
	}
	if err := c.cfg.Verifier.Ready(want, types.ReadyCert{Signers: types.NewBitmap(i), Sig: *a.ready}); err != nil {
		c.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg("signed something else than that it is ready")
		return
	}
	c.count(want, i, *a.ready)
}

// gathered is the certificate, once nine tenths of the stake are ready.
func (c *Coordinator) gathered(want types.Ready) (hotshot.ProtocolReady, bool) {
	com, ok := c.cfg.Committees.Committee(want.Epoch)
	c.mu.Lock()
	signed := maps.Clone(c.signed)
	ok = ok && c.ballot == want
	c.mu.Unlock()
	if !ok {
		return hotshot.ProtocolReady{}, false
	}
	var signers types.Bitmap
	for i := range signed {
		signers = signers.With(i)
	}
	if weight, err := com.Weight(signers); err != nil || weight < verify.ReadyWeight(com) {
		return hotshot.ProtocolReady{}, false
	}
	sigs := make([]types.Signature, 0, len(signed))
	for i := range signers.All() {
		sigs = append(sigs, signed[i])
	}
	sum, err := verify.BLS{}.Aggregate(sigs)
	if err != nil {
		return hotshot.ProtocolReady{}, false
	}
	return hotshot.ProtocolReady{Epoch: want.Epoch, Protocol: want.Protocol, Cert: types.ReadyCert{Signers: signers,
		Sig: sum}}, true
}
