package upgrade

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
)

// peerInfoTTL is how long a peer's version is cached. A peer that has not yet signed its readiness for an upgrade is
// asked in every round.
const peerInfoTTL = time.Minute

// checksPerRound is how often a Coordinator checks for a new statement between two rounds.
const checksPerRound = 8

// Signer signs the statement that this operator is ready for a new protocol version.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Config holds the settings and dependencies of a Coordinator.
type Config struct {
	Self    types.Address
	Version string         // The version of this release.
	Latest  types.Protocol // The highest protocol version that this release supports.
	Signer  Signer
	// CheckElected returns an error while protocol 4 must not activate yet. It is called in every round in which that
	// protocol or a later one is due. If it is nil, there is no such condition.
	CheckElected func(context.Context) error
	// Agenda returns the epoch schedule of the newest decided block.
	Agenda     func() (hotshot.Agenda, error)
	Committees verify.Committees
	Verifier   *verify.Verifier
	Peers      func() []types.Address // Returns the connected operators.
	Ask        func(ctx context.Context, to types.Address, request []byte) ([]byte, error)
	// Gather returns the verified sum of the signatures on a statement. It replaces Ask in an epoch with hubs.
	Gather func(context.Context, types.Ready) (types.Part, error)
	Every  time.Duration // The time between two rounds of requests for the same statement.
	Now    func() time.Time
	Log    zerolog.Logger
}

// Peer holds the release and the highest protocol version that an operator has reported.
type Peer struct {
	Version string
	Latest  types.Protocol
}

// Coordinator collects the signatures of the operators that are ready for a new protocol version. It is safe for
// concurrent use.
type Coordinator struct {
	cfg Config

	mu           sync.Mutex        // Guards the fields below.
	release      *registry.Release // The newest release announcement from L1.
	announcement *registry.Release // The newest release announcement that names a protocol version.
	peers        map[types.Address]Peer
	asked        map[types.Address]time.Time
	collecting   types.Ready // The statement that the collected signatures sign.
	signed       map[types.OperatorIndex]types.Signature
	gathered     types.Part     // The result of Config.Gather, which replaces signed.
	warned       types.Protocol // The last unsupported protocol version that was logged.
	mayElect     bool           // The last call of Config.CheckElected succeeded.
	outdated     *hotshot.UnsupportedProtocol
}

// New returns a Coordinator. Call Run to start it.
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
			"install the announced release before its deadline: this node stops signing when the new protocol "+
				"activates")
	}
	log.Str("announced", r.Version).Str("running", c.cfg.Version).Time("deadline", r.Time()).Str("uri", r.URI).
		Msg("the AVS announced a release")
}

// Serve handles a peer's request. The response has this node's version and highest protocol, and its signature if it is
// ready for the requested upgrade.
func (c *Coordinator) Serve(request []byte) ([]byte, error) {
	asked, err := decodeRequest(request)
	if err != nil {
		return nil, err
	}
	out := response{latest: c.cfg.Latest, version: c.cfg.Version}
	if want, ok := c.Due(); ok && want == asked {
		if sig, err := c.cfg.Signer.Sign(asked); err == nil {
			out.ready = &sig
		}
	}
	return out.encode(), nil
}

// Due returns the statement of readiness for a protocol upgrade that this node signs and collects signatures for. It is
// for protocol 3 at most, until Config.CheckElected succeeds.
func (c *Coordinator) Due() (types.Ready, bool) {
	c.mu.Lock()
	mayElect := c.mayElect || c.cfg.CheckElected == nil
	c.mu.Unlock()
	if mayElect {
		return c.dueUpTo(c.cfg.Latest)
	}
	return c.dueUpTo(types.ProtocolKeptTable)
}

// checkElected calls Config.CheckElected if an upgrade depends on it.
func (c *Coordinator) checkElected(ctx context.Context) {
	due, _ := c.dueUpTo(c.cfg.Latest)
	ok := due.Protocol >= types.ProtocolElected && due.HubsFrom == 0 && c.cfg.CheckElected != nil &&
		c.cfg.CheckElected(ctx) == nil
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mayElect = ok
}

// dueUpTo returns the statement of readiness for the announced protocol, or for limit if that is lower. It only returns
// true if the announced protocol is supported, its deadline has passed, and no header has proposed the result yet.
// A selection of hubs follows in a statement of its own, because a header may only name it once its protocol is active.
// The limit does not apply to that statement.
func (c *Coordinator) dueUpTo(limit types.Protocol) (types.Ready, bool) {
	c.mu.Lock()
	r := c.announcement
	c.mu.Unlock()
	if r == nil || r.Protocol > c.cfg.Latest || c.cfg.Now().Before(r.Time()) {
		return types.Ready{}, false
	}
	agenda, err := c.cfg.Agenda()
	if err != nil {
		return types.Ready{}, false
	}
	switch p, from := min(r.Protocol, limit), r.HubsFrom(); {
	case p > agenda.After.Protocol:
		return types.Ready{Epoch: agenda.Now.Epoch, Protocol: p}, true
	case r.Protocol > agenda.After.Protocol || agenda.After.Protocol > c.cfg.Latest:
	case min(r.Protocol, agenda.Now.Protocol) >= types.ProtocolHubs && from != 0 &&
		from != cmp.Or(agenda.After.HubsFrom, types.NoHubs):
		return types.Ready{Epoch: agenda.Now.Epoch, Protocol: agenda.After.Protocol, HubsFrom: from}, true
	}
	return types.Ready{}, false
}

// Run queries the other operators until ctx ends. It notifies the state machine once enough of them are ready.
func (c *Coordinator) Run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	for {
		c.checkElected(ctx)
		want, wanted := c.Due()
		c.warn()
		c.round(ctx, want, wanted)
		if ready, ok := c.certificate(want); wanted && ok {
			if err := deliver(ctx, ready); err != nil {
				return err
			}
		}
		if err := c.awaitRound(ctx, want); err != nil {
			return err
		}
	}
}

// awaitRound waits for the time between two rounds, or until a statement other than last is due. A statement is only
// useful before the root of its epoch, so rounds at fixed times could miss that part of every short epoch.
func (c *Coordinator) awaitRound(ctx context.Context, last types.Ready) error {
	for range checksPerRound {
		if err := clock.Sleep(ctx, c.cfg.Every/checksPerRound); err != nil {
			return err
		}
		if want, ok := c.Due(); ok && want != last {
			break
		}
	}
	return nil
}

// round queries every operator whose response is missing or stale.
func (c *Coordinator) round(ctx context.Context, want types.Ready, wanted bool) {
	com, ok := c.cfg.Committees.Committee(want.Epoch)
	if !ok {
		return
	}
	if wanted {
		c.startCollecting(want, com)
	}
	var all sync.WaitGroup
	if wanted && committee.HubsOf(com) != nil {
		statement := want
		all.Go(func() { c.gather(ctx, statement) })
		want, wanted = types.Ready{}, false // The requests below are only for the versions of the peers.
	}
	for _, to := range c.cfg.Peers() {
		if c.due(to, com, wanted) {
			all.Go(func() { c.queryPeer(ctx, to, want, com) })
		}
	}
	all.Wait()
}

// gather collects the signatures on a statement through the hubs.
func (c *Coordinator) gather(ctx context.Context, want types.Ready) {
	sum, err := c.cfg.Gather(ctx, want)
	if err != nil {
		c.cfg.Log.Debug().Err(err).Msg("failed to collect the signatures for an upgrade through the hubs")
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gathered = sum
}

// startCollecting starts collecting signatures for a statement, beginning with this node's own.
func (c *Coordinator) startCollecting(want types.Ready, com verify.Committee) {
	c.mu.Lock()
	fresh := c.collecting != want
	if fresh {
		c.collecting, c.signed, c.gathered = want, map[types.OperatorIndex]types.Signature{}, types.Part{}
	}
	c.mu.Unlock()
	self, member := com.Index(c.cfg.Self)
	if !fresh || !member {
		return
	}
	sig, err := c.cfg.Signer.Sign(want)
	if err != nil {
		c.cfg.Log.Warn().Err(err).
			Msg("failed to sign that this node is ready to upgrade; is the remote signer an older release?")
		return
	}
	c.count(want, self, sig)
}

func (c *Coordinator) count(want types.Ready, by types.OperatorIndex, sig types.Signature) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.collecting == want {
		c.signed[by] = sig
	}
}

func (c *Coordinator) due(to types.Address, com verify.Committee, wanted bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	wait := peerInfoTTL
	if i, member := com.Index(to); wanted && member {
		if _, signed := c.signed[i]; !signed {
			wait = 0
		}
	}
	if now := c.cfg.Now(); now.Sub(c.asked[to]) >= wait {
		c.asked[to] = now
		return true
	}
	return false
}

func (c *Coordinator) queryPeer(ctx context.Context, to types.Address, want types.Ready, com verify.Committee) {
	raw, err := c.cfg.Ask(ctx, to, encodeRequest(want))
	if err != nil {
		return // The peer is offline, or runs an older release.
	}
	a, err := decodeResponse(raw)
	if err != nil {
		c.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg("invalid upgrade status response from peer")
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
		c.cfg.Log.Debug().Err(err).Stringer("operator", to).Msg(
			"a peer sent an invalid signature to state that it is ready for a protocol upgrade")
		return
	}
	c.count(want, i, *a.ready)
}

// certificate returns the aggregated readiness certificate, once 90% of the stake has signed.
func (c *Coordinator) certificate(want types.Ready) (hotshot.ProtocolReady, bool) {
	com, ok := c.cfg.Committees.Committee(want.Epoch)
	c.mu.Lock()
	signers, sigs := c.signatures()
	ok = ok && c.collecting == want
	c.mu.Unlock()
	if !ok {
		return hotshot.ProtocolReady{}, false
	}
	if weight, err := com.Weight(signers); err != nil || weight < verify.ReadyWeight(com) {
		return hotshot.ProtocolReady{}, false
	}
	sum, err := verify.BLS{}.Aggregate(sigs)
	if err != nil {
		return hotshot.ProtocolReady{}, false
	}
	return hotshot.ProtocolReady{Epoch: want.Epoch, Protocol: want.Protocol, HubsFrom: want.HubsFrom,
		Cert: types.ReadyCert{Signers: signers, Sig: sum}}, true
}

// signatures returns the operators that are known to be ready, and signatures that add up to theirs. The caller must
// hold mu.
func (c *Coordinator) signatures() (signers types.Bitmap, sigs []types.Signature) {
	if c.gathered.Signers != nil {
		return c.gathered.Signers, []types.Signature{c.gathered.Sig}
	}
	for i, sig := range c.signed {
		signers, sigs = signers.With(i), append(sigs, sig)
	}
	return signers, sigs
}
