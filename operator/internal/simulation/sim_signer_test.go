package simulation

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// simKeeper is a local vault, or the client of a remote signer.
type simKeeper interface {
	operator.Signer
	vault.ShareDecrypter
}

// openSigner opens the operator's vault, behind a remote signer if the scenario has one.
func (o *simOperator) openSigner(p *simProcess) (_ operator.Signer, closeAll func()) {
	s := o.s
	open := vault.Open
	if o.recordLost { // No other event may lose the record.
		open = openOrObserve
	}
	v, err := open(o.cfg.Key.Vault, o.key, s.start.Domain)
	s.must(err)
	if !s.scenario.Operators[o.index].Signer {
		return simSigner{meteredSigner{v, s.machines[o.index]}, o, p}, func() { s.must(v.Close()) }
	}
	var pairs [2]tls.Certificate
	for i := range pairs {
		cert, key, err := remote.NewPair("simulation")
		s.must(err)
		pairs[i], err = tls.X509KeyPair(cert, key)
		s.must(err)
	}
	server, err := remote.NewServer(remote.ServerConfig{Authority: v, Certificate: pairs[0],
		Client: pairs[1].Certificate[0], AllowReturn: true})
	s.must(err)
	address := fmt.Sprintf("signer%d.test:9480", o.index)
	listener := s.listenLocally(address)
	ctx, stop := context.WithCancel(s.t.Context())
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(ctx, listener) }) // The node fails if its signer does.
	c, err := remote.Dial(ctx, remote.ClientConfig{Address: address, Certificate: pairs[1],
		Server: pairs[0].Certificate[0], Domain: s.start.Domain})
	s.must(err)
	return simSigner{meteredSigner{c, s.machines[o.index]}, o, p}, func() {
		_ = c.Close()
		stop()
		serving.Wait()
		s.must(v.Close())
	}
}

// signerPipe is a node's connection to its signer. A pipe has no buffer, so if both ends closed TLS at once, they would
// wait for each other while the node holds a mutex, which stops virtual time.
type signerPipe struct{ net.Conn }

// SetWriteDeadline is only called when TLS is about to send its closing message.
func (p signerPipe) SetWriteDeadline(time.Time) error { return p.Close() }

// simSigner audits a node's signatures, and fails its writes while the disk is full.
type simSigner struct {
	simKeeper
	o *simOperator
	p *simProcess
}

func (k simSigner) Persist(record []byte, about ...types.Statement) error {
	if k.o.diskFull.Load() {
		k.p.stopping.Store(true)
		return syscall.ENOSPC
	}
	return k.simKeeper.Persist(record, about...)
}

func (k simSigner) Sign(statement types.Statement) (types.Signature, error) {
	signature, err := k.simKeeper.Sign(statement)
	if k.p.killed.Load() {
		return types.Signature{}, errors.New("the process was killed")
	}
	if err != nil {
		return signature, err
	}
	s := k.o.s
	if _, isVote := statement.(types.Vote); isVote {
		k.p.voted.Store(time.Now().Unix())
	}
	if vote, isVote := statement.(types.Vote); !isVote || k.o.signed.isNew(vote) { // A restart repeats votes.
		k.o.noteSignature(k.p, statement)
	}
	if !k.Public().Equal(k.o.member.Key) {
		s.audit.doubtful.Store(s.start.Domain.Digest(statement), nil)
	}
	if earlier := s.audit.record(k.Public().Hash(), s.start.Domain.Digest(statement), statement); earlier != nil {
		s.failf("operator %d can be slashed for signing %+v and %+v", k.o.index, earlier, statement)
	}
	return signature, nil
}

// simAudit remembers what each key has signed in all its processes, independently of the vault.
type simAudit struct {
	verify.BLS
	digests  sync.Map
	doubtful sync.Map // The digests that a node has signed with a key that its operator has replaced.
	batches  sync.Map // The hashes of the transactions of each signed batch, by digest.
	// elections has the signed elections of lanes, and whether excuseLostCoins has seen each.
	elections sync.Map

	mu         sync.Mutex // Guards the fields below.
	signed     map[types.Hash][]types.Statement
	situations map[string]uint // See isSample.
}

// Verify skips the pairings if all messages were really signed by some operator, because they would take most of the
// CPU time. The clients and the full nodes verify every signature.
func (a *simAudit) Verify(claims ...verify.Claim) error {
	for _, claim := range claims {
		_, doubtful := a.doubtful.Load(claim.Digest)
		if _, signed := a.digests.Load(claim.Digest); !signed || doubtful {
			return a.BLS.Verify(claims...)
		}
	}
	return nil
}

// record returns an earlier statement of the key that makes this one slashable, or nil.
func (a *simAudit) record(key, digest types.Hash, statement types.Statement) types.Statement {
	a.digests.Store(digest, nil)
	switch statement.(type) {
	case types.Vote, types.Proposal, types.Timeout:
	case types.Election:
		a.elections.LoadOrStore(statement, false)
		return nil
	default:
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, earlier := range a.signed[key] {
		if areSlashable(earlier, statement) || areSlashable(statement, earlier) {
			return earlier
		}
	}
	if a.signed == nil {
		a.signed = map[types.Hash][]types.Statement{}
	}
	a.signed[key] = append(a.signed[key], statement)
	return nil
}

// areSlashable applies the offenses of docs/internals/protocol.md, except for those that depend on the common coin.
func areSlashable(a, b types.Statement) bool {
	vote, isVote := a.(types.Vote)
	switch b := b.(type) {
	case types.Proposal:
		first, ok := a.(types.Proposal)
		return ok && first.Slot == b.Slot && first != b
	case types.Vote:
		return isVote && vote.Slot == b.Slot && vote != b
	case types.Timeout:
		return isVote && vote.Slot.Lane == 0 && vote.Slot.Epoch == b.Epoch && b.High.Less(vote.Justify) &&
			!types.Rank{Epoch: b.Epoch, Era: b.Era, View: b.View}.Less(vote.Slot.Rank())
	}
	return false
}

func TestSimAuditFindsEachOffense(t *testing.T) {
	slot := types.Slot{View: 5}
	vote := types.Vote{Slot: slot, Block: types.Hash{1}, Justify: types.Rank{View: 4}}
	for _, c := range []struct {
		first, second types.Statement
		slashable     bool
	}{
		{vote, vote, false},
		{vote, types.Vote{Slot: slot, Justify: vote.Justify}, true},
		{types.Proposal{Slot: slot}, types.Proposal{Slot: slot, Block: vote.Block}, true},
		{vote, types.Timeout{View: 5, High: vote.Justify}, false},
		{vote, types.Timeout{View: 4}, false},
		{types.Timeout{View: 5}, vote, true},
	} {
		var audit simAudit
		audit.record(types.Hash{}, types.Hash{}, c.first)
		if got := audit.record(types.Hash{}, types.Hash{}, c.second) != nil; got != c.slashable {
			t.Errorf("%+v and %+v: slashable is %t", c.first, c.second, got)
		}
	}
}
