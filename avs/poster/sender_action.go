package poster

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
)

// action is the journal's record of an unfinished CLI command. It is created when the command signs a call that has an
// ID, so that a rerun does not repeat that call.
type action struct {
	// Key identifies the command and its arguments. It is the hash of SenderConfig.Action.
	Key common.Hash `json:"key"`
	// Salt makes the job IDs differ from those of an earlier, finished run of the same command.
	Salt  common.Hash `json:"salt"`
	Plans plans       `json:"plans,omitempty"`
	// Outcomes has an entry for each transaction job of the command. The entry is nil until the job has ended.
	Outcomes map[common.Hash]*Outcome `json:"outcomes"`
}

// plans holds what a command decided to send (see Plan), as JSON, by the plan's name.
type plans map[string]json.RawMessage

// Plan waits for the account's pending transactions and then returns the result of plan. If an interrupted run of the
// same command has already executed a call with an ID, Plan returns that run's result instead, because a new plan would
// see the call's effect and either fail or repeat it. T must survive a JSON round trip. With a nil Sender, Plan only
// calls plan.
func Plan[T any](ctx context.Context, s *Sender, name string, plan func() (T, error)) (T, error) {
	if s == nil {
		return plan()
	}
	var result T
	var stored json.RawMessage
	err := s.withJournal(ctx, func(x *session) error {
		if err := x.settle(ctx); err != nil {
			return err
		}
		if a := x.action(); a != nil && a.started() {
			stored = a.Plans[name]
		}
		return nil
	})
	if err != nil {
		return result, err
	}
	if stored != nil {
		if err := json.Unmarshal(stored, &result); err != nil {
			return result, fmt.Errorf("%w: decode the plan of the interrupted run: %w", ErrJournal, err)
		}
		return result, nil
	}
	if result, err = plan(); err != nil {
		return result, err
	}
	if s.plans[name], err = json.Marshal(result); err != nil {
		return result, fmt.Errorf("encode the plan: %w", err)
	}
	return result, nil
}

// started reports whether one of the command's calls was executed, or may have been.
func (a *action) started() bool {
	for _, o := range a.Outcomes {
		if o != nil && o.State != Reverted {
			return true
		}
	}
	return false
}

func (a *action) jobID(callID string) common.Hash {
	return crypto.Keccak256Hash(a.Salt[:], []byte(callID))
}

func randomID() (id common.Hash) {
	_, _ = rand.Read(id[:]) // never fails
	return id
}

func (s *Sender) actionKey() common.Hash { return crypto.Keccak256Hash([]byte(s.cfg.Action)) }

// action returns the journal's record of this Sender's command, or nil if there is none.
func (se *session) action() *action {
	key := se.actionKey()
	for _, a := range se.p.j.Actions {
		if a.Key == key {
			return a
		}
	}
	return nil
}

// previous returns the outcome of the call in an interrupted run, or nil if the call still has to be sent.
func (se *session) previous(call *Call) *Outcome {
	a := se.action()
	if a == nil || call.ID == "" {
		return nil
	}
	if o := a.Outcomes[a.jobID(call.ID)]; o != nil && o.State != Reverted {
		return o
	}
	return nil
}

// register returns the job ID for a call that is about to be signed. If the call has an ID, register adds it and the
// command's plans to the journal's record of the command, which is then written to disk together with the signed
// transaction.
func (se *session) register(call *Call) common.Hash {
	if call.ID == "" {
		return randomID()
	}
	a := se.action()
	if a == nil {
		a = &action{Key: se.actionKey(), Salt: randomID()}
		se.p.j.Actions = append(se.p.j.Actions, a)
	}
	if a.Plans == nil {
		a.Plans = plans{}
	}
	if a.Outcomes == nil {
		a.Outcomes = map[common.Hash]*Outcome{}
	}
	maps.Copy(a.Plans, se.plans)
	id := a.jobID(call.ID)
	a.Outcomes[id] = nil
	return id
}

// forgetAction removes the journal's record of this Sender's command, so that the next run does not resume it.
func (se *session) forgetAction() {
	own := se.action()
	se.p.j.Actions = slices.DeleteFunc(se.p.j.Actions, func(a *action) bool { return a == own })
	clear(se.plans)
}

// pruneActions removes the records of unfinished commands that have executed nothing and have no signed transaction
// left.
func (j *journal) pruneActions() {
	j.Actions = slices.DeleteFunc(j.Actions, func(a *action) bool {
		return !a.started() && !slices.ContainsFunc(j.Nonces, a.signed)
	})
}

// signed reports whether one of the nonce's transactions belongs to this command.
func (a *action) signed(s *nonceEntry) bool {
	return slices.ContainsFunc(s.Attempts, func(t attempt) bool {
		_, ours := a.Outcomes[t.Job]
		return ours
	})
}

// hasActionFor reports whether an unfinished command needs to know if one of the nonce's transactions was mined.
func (j *journal) hasActionFor(s *nonceEntry) bool {
	return slices.ContainsFunc(j.Actions, func(a *action) bool { return a.signed(s) })
}
