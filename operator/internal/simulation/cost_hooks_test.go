package simulation

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	consensussim "github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file reports a node's work to its machine.

// costs holds the CPU times of the consensus simulator, in nanoseconds.
var costs = consensussim.Measured

const (
	tossCost   = 566 * time.Microsecond // To verify a toss, or to use it in the coin's value, as in that simulator.
	mergedCost = 60 * time.Microsecond  // For a signature that shares the pairing of another one. See bls.VerifyAll.
	mergeFrom  = 8                      // The size of a batch from which the signatures of one digest do that.
)

// meter wraps the hooks for the network and for signature checks. The caller must also use a meteredSigner.
func (m *machine) meter(hooks *inspect.Hooks) {
	scheme := cmp.Or[verify.Crypto](hooks.Crypto, verify.BLS{})
	hooks.Crypto, hooks.VerifierCrypto = meteredCrypto{scheme, m.deferWork}, meteredCrypto{scheme, m.compute}
	hooks.Committees = func(c verify.Committees) verify.Committees { return meteredCommittees{c, m} }
	hooks.Network = meteredNetwork{hooks.Network, m}
}

type meteredCrypto struct {
	verify.Crypto
	charge func(usage)
}

func (c meteredCrypto) Verify(claims ...verify.Claim) error {
	work := usage{CPU: time.Duration(costs.Check - costs.More), Checks: len(claims)}
	for i, claim := range claims {
		if slices.ContainsFunc(claims[:i], func(other verify.Claim) bool {
			return other.Digest == claim.Digest && len(claims) >= mergeFrom ||
				slices.Equal(other.Signers, claim.Signers)
		}) {
			work.CPU += mergedCost
		} else {
			work.CPU += time.Duration(costs.More)
		}
	}
	c.charge(work)
	return c.Crypto.Verify(claims...)
}

type meteredCommittees struct {
	verify.Committees
	m *machine
}

func (c meteredCommittees) Committee(e types.Epoch) (verify.Committee, bool) {
	table, ok := c.Committees.Committee(e)
	if !ok || table.Dealt() == nil {
		return table, ok
	}
	return meteredCommittee{table.(*committee.Committee), c.m}, true
}

type meteredCommittee struct {
	*committee.Committee
	m *machine
}

func (c meteredCommittee) Dealt() committee.Coin { return meteredCoin{c.Committee.Dealt(), c.m} }

type meteredCoin struct {
	committee.Coin
	m *machine
}

func (c meteredCoin) Check(digest types.Hash, signers types.Bitmap, tosses []types.Signature) error {
	c.m.deferWork(usage{CPU: time.Duration(1+len(tosses)) * tossCost, Checks: len(tosses)})
	return c.Coin.Check(digest, signers, tosses)
}

func (c meteredCoin) Value(signers types.Bitmap, tosses []types.Signature) (types.Hash, error) {
	c.m.deferWork(usage{CPU: time.Duration(len(tosses)) * tossCost, Checks: len(tosses)})
	return c.Coin.Value(signers, tosses)
}

type meteredSigner struct {
	simKeeper
	m *machine
}

// Persist also waits for the store, whose syncs are deferred. A node syncs its store before the record of a proposal or
// of a vote in a lane, and otherwise at the same time.
func (s meteredSigner) Persist(record []byte, about ...types.Statement) error {
	if slices.ContainsFunc(about, func(statement types.Statement) bool {
		vote, _ := statement.(types.Vote)
		_, proposes := statement.(types.Proposal)
		return proposes || vote.Slot.Lane != 0
	}) {
		s.m.awaitSyncs()
	}
	defer s.m.awaitSyncs()
	return s.simKeeper.Persist(record, about...)
}

func (s meteredSigner) Sign(statement types.Statement) (types.Signature, error) {
	work := usage{CPU: time.Duration(costs.Sign), Signatures: 1}
	switch statement.(type) {
	case types.Vote, types.Proposal, types.Timeout, types.Coin, types.Toss:
		s.m.compute(work)
	default:
		s.m.deferWork(work)
	}
	return s.simKeeper.Sign(statement)
}

type meteredNetwork struct {
	p2p.Simulation
	m *machine
}

func (n meteredNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	return n.m.meterConn(n.Simulation.Dial(ctx, address))
}

func (n meteredNetwork) Listen(address string) (net.Listener, error) {
	l, err := n.Simulation.Listen(address)
	return meteredListener{l, n.m}, err
}

type meteredListener struct {
	net.Listener
	m *machine
}

func (l meteredListener) Accept() (net.Conn, error) { return l.m.meterConn(l.Listener.Accept()) }

func (m *machine) meterConn(c net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return &meteredConn{simulatedConn: c.(simulatedConn), m: m, closed: make(chan struct{})}, nil
}

// simulatedConn is a connection of package simnet.
type simulatedConn interface {
	net.Conn
	Acknowledged() (bytes int64, pending bool)
	Readable() int
}

type meteredConn struct {
	simulatedConn
	m      *machine
	paid   int // The unread bytes that Read has already charged for.
	closed chan struct{}
	once   sync.Once
}

// Close ends the waits of Read and Write, because the multiplexer holds a sync.Mutex until those have returned.
func (c *meteredConn) Close() error {
	defer c.once.Do(func() { close(c.closed) })
	return c.simulatedConn.Close()
}

func socketCost(bytes int) time.Duration {
	return time.Duration(costs.Message + costs.KB*uint64(bytes)/1000)
}

func (c *meteredConn) Write(b []byte) (int, error) {
	const closeNotify = 24 // The size of TLS's last message, which libp2p sends while it holds a sync.Mutex.
	if work := (usage{CPU: socketCost(len(b)), Messages: 1}); len(b) == closeNotify {
		c.m.deferWork(work)
	} else {
		c.m.send(c.closed, work)
	}
	return c.simulatedConn.Write(b)
}

// Read charges once for all data that has arrived, because TLS would read it into its buffer.
func (c *meteredConn) Read(b []byte) (int, error) {
	n, err := c.simulatedConn.Read(b)
	if c.paid -= n; c.paid < 0 {
		unpaid := c.Readable() - c.paid
		c.paid += unpaid
		c.m.receive(c.closed, usage{CPU: socketCost(unpaid)})
	}
	return n, err
}
