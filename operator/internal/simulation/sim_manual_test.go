package simulation

import (
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/vault"
)

// This file has the events in which an operator follows a procedure of the manual.

// setRegistered changes the operator set, and waits until that transaction is in a block.
func (o *simOperator) setRegistered(registered bool) {
	e, address := o.s.ethereum, common.Address(o.member.Operator)
	e.change(func() {
		if e.next.members[address] = o.member; !registered {
			delete(e.next.members, address)
		}
	})
	o.s.sleepUntil(func() (mined bool) {
		e.change(func() { _, in := e.blocks[len(e.blocks)-1].members[address]; mined = in == registered })
		return mined
	})
}

func (o *simOperator) isMember() bool {
	_, in := o.s.currentTable().Index(o.member.Operator)
	return in
}

func (o *simOperator) join(simEvent) {
	o.setRegistered(true)
	o.switchOn()
	o.s.sleepUntil(o.isMember)
}

// deregister returns one epoch after the operator's last one.
func (o *simOperator) deregister() {
	o.setRegistered(false)
	o.s.sleepUntil(func() bool { return !o.isMember() })
	left := o.s.currentTable().Epoch()
	o.s.sleepUntil(func() bool { return o.s.currentTable().Epoch() > left })
}

// leave keeps the node running.
func (o *simOperator) leave(simEvent) {
	o.deregister()
	o.left = true
}

// turnOff follows "Leaving and being ejected" in docs/operators/stake.md. It waits until the node of a former operator
// reports that it is no longer needed, and all its promises must have ended by then.
func (o *simOperator) turnOff(simEvent) {
	o.s.sleepUntil(func() bool {
		return o.serving() != nil && slices.ContainsFunc(o.process.problems(), func(reason string) bool {
			return strings.Contains(reason, "this node can be turned off")
		})
	})
	for _, p := range o.promises {
		if o.lasts(p) {
			o.s.failf("node %d reports that it can be turned off, but must still keep %v", o.index, p)
		}
	}
	o.switchOff(false)
}

// abandon turns the node of a former operator off too early, but only once operator 0 has all payloads.
func (o *simOperator) abandon(e simEvent) {
	o.s.sleepUntil(func() bool { return o.left })
	o.s.sleepSeconds(e.For)
	o.s.expect(simRunLimit, func() error { return o.s.readPayloads(o.s.operators[0].url(), 1, math.MaxInt) })
	o.switchOff(false)
}

// rotateKey leaves, and joins with a new key. The node keeps its old key for the duration of the event.
func (o *simOperator) rotateKey(e simEvent) {
	s := o.s
	o.deregister()
	key, err := bls.NewSecretKey(rand.NewChaCha8(o.key.Public().Hash()))
	s.must(err)
	o.member.Key = key.Public()
	o.setRegistered(true)
	s.sleepSeconds(e.For)
	o.switchOff(false)
	s.sleep(time.Second)
	o.key, o.cfg.Key.Vault, o.synced = key, o.cfg.Key.Vault+"-new", false
	s.must(vault.Init(o.cfg.Key.Vault, key, s.start.Domain))
	o.switchOn()
	s.sleepUntil(o.isMember)
}

// oneAfterAnother applies a procedure that removes data to one operator at a time, as the manual requires. It waits
// while an operator has a third of the stake, because the protocol does not promise to survive the loss of that much.
func oneAfterAnother(action func(*simOperator, simEvent)) func(*sim, simEvent) {
	return func(s *sim, e simEvent) {
		for _, i := range e.Nodes {
			o := s.operators[i]
			s.sleepUntil(func() bool {
				table := s.currentTable()
				i, in := table.Index(o.member.Operator)
				limit := table.Blocking() - 1
				if e.Do == "lose-disk" { // The others must finish two epochs without this operator.
					limit = table.Total() - table.Quorum()
				}
				return !s.restoring && o.synced && (!in || table.Member(i).Weight <= limit)
			})
			s.restoring = true
			action(o, e)
			s.sleepUntil(func() bool { return o.synced })
			s.restoring = false
		}
	}
}

// loseStore follows "Remove the store" in docs/operators/storage.md.
func (o *simOperator) loseStore(e simEvent) {
	o.loseAndCrash(e, func() { o.loseData(e.Do, "store") })
}

// loseDisk follows "If your disk dies" in docs/operators/keys.md. The operator only restores its keystore, and creates
// no new vault. A remote signer keeps its own. The event lasts until the node has its shares again and votes.
func (o *simOperator) loseDisk(e simEvent) {
	s := o.s
	o.loseAndCrash(e, func() {
		files, err := os.ReadDir(o.cfg.DataDir)
		s.must(err)
		var names []string
		for _, file := range files {
			if !s.scenario.Operators[o.index].Signer || file.Name() != filepath.Base(o.cfg.Key.Vault) {
				names = append(names, file.Name())
			}
		}
		o.loseData(e.Do, names...)
		o.recordLost = !s.scenario.Operators[o.index].Signer
	})
	s.sleepUntil(func() bool { return o.synced && !o.recordLost })
	for o.serving() == nil || len(o.brokenPromises(func(p *simPromise) bool { return p.lostBy != "" })) > 0 {
		s.sleep(simPromiseDelay)
	}
}

// checkRecovery runs every second. A node without its safety record may wait for the second epoch after the one in
// which a quorum has responded to it, as the manual states. The checks of votes apply again after that.
func (o *simOperator) checkRecovery() {
	p := o.serving()
	if !o.recordLost || p == nil {
		return
	}
	lost, recovering := p.node.Signer.Protection().Comeback()
	due := recovering && o.s.currentTable().Epoch() >= lost.Epoch+2
	o.recordLost = p.voted.Load() == 0 && !due && o.isMember()
}

// move follows "Move to a different machine" in docs/operators/keys.md. The new machine gets a copy of every file, so
// the node must keep all its promises without a repair.
func (o *simOperator) move(e simEvent) {
	s := o.s
	o.switchOff(false)
	s.sleepSeconds(e.For)
	old, err := vault.OpenForMaintenance(o.cfg.Key.Vault, o.key, s.start.Domain)
	s.must(err)
	data, err := old.Export()
	s.must(err)
	text, err := vault.EncodeInterchange(data, s.start.Domain)
	s.must(errors.Join(err, old.Retire(), old.Close()))

	if _, err := vault.Open(o.cfg.Key.Vault, o.key, s.start.Domain); !errors.Is(err, vault.ErrRetired) {
		s.failf("the old machine of operator %d can still sign: %v", o.index, err)
	}
	s.must(o.disk.SyncAll())
	s.must(o.disk.Restore(o.disk.Image(".")))

	data, _, err = vault.DecodeInterchange(text, o.key.Public(), s.start.Domain)
	s.must(err)
	copied, err := vault.OpenForMaintenance(o.cfg.Key.Vault, o.key, s.start.Domain)
	s.must(err)
	_, _, err = copied.Import(data, true)
	s.must(errors.Join(err, copied.Close()))
	o.switchOn()
}

// lowerRetention sets storage.retention_l1_blocks to the duration of the event, which must not shorten any promise. The
// event lasts until the node would have pruned everything from before it.
func (o *simOperator) lowerRetention(e simEvent) {
	s := o.s
	o.switchOff(false)
	s.sleep(time.Second)
	o.cfg.Storage.Retention = uint64(time.Duration(e.For) * time.Second / simL1Block)
	o.switchOn()
	s.sleep(time.Duration(e.For)*time.Second + history.PruneInterval)
}
