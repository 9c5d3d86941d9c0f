package vault

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/espresso-avs/espresso/core/types"
)

// Protection is an immutable snapshot of a vault's slashing protection state. It is used to display that state, to
// recognize signatures that another instance made with the same key, and to move the state to another machine.
type Protection struct {
	separator types.Hash
	journal   journal
	observing bool
}

// Observing reports whether the key's signing history is unknown, so that the node can only follow the chain without
// voting.
func (p Protection) Observing() bool { return p.observing }

// Retired reports whether the vault was retired because the key moved to another machine.
func (p Protection) Retired() bool { return p.journal.retired }

// Top returns the latest epoch, era and view in which the key may have signed. The result signed is false if the
// signing history is empty.
func (p Protection) Top() (top types.Rank, signed bool) { return p.journal.top() }

// Comeback reports whether the key is recovering from a lost signing history, and returns the epoch, era and view at
// which it was lost. The state machine needs them to decide when it can sign again (docs/internals/protocol.md, section
// 7). Recovery ends when the key signs its next vote or other statement that could conflict.
func (p Protection) Comeback() (types.Rank, bool) {
	j := &p.journal
	if j.lostAt == nil || j.epoch != j.lostAt.Epoch || j.era != j.lostAt.Era {
		return types.Rank{}, false
	}
	return *j.lostAt, true
}

// Unknown returns the state that the same key would have if its signing history were lost.
func (p Protection) Unknown() Protection { return Protection{separator: p.separator, observing: true} }

// Reaches reports whether this state accounts for a signature in the view r, because it has advanced at least that far
// or refuses to sign anywhere in r's era. If peers have seen a signature that the state does not reach, the state is an
// outdated copy.
func (p Protection) Reaches(r types.Rank) bool {
	top, _ := p.Top()
	return !p.observing && (!top.Less(r) || !p.journal.canSignIn(r.Epoch, r.Era))
}

// Foreign reports whether this vault certainly did not sign s. The caller must have verified that s has a valid
// signature from this key. A statement is foreign if the signing history holds a different statement for its position,
// or has not reached that position. The vault records every statement before signing it, so its own statements are
// never reported as foreign.
func (p Protection) Foreign(s types.Statement) bool {
	if p.observing || p.journal.retired {
		return false // The signing history is unknown.
	}
	digest := types.Digest(p.separator, s)
	switch s := s.(type) {
	case types.Vote:
		return p.journal.foreign(p.journal.votes, s.Slot, digest)
	case types.Proposal:
		return p.journal.foreign(p.journal.proposals, s.Slot, digest)
	case types.Timeout:
		return p.journal.foreign(p.journal.timeouts, types.Slot{Epoch: s.Epoch, Era: s.Era, View: s.View}, digest)
	case types.Coin:
		return p.journal.isBeyond(s.Epoch, s.Era)
	case types.Toss:
		return p.journal.isBeyond(s.Epoch, s.Era)
	case types.Election:
		return p.journal.isBeyond(s.Epoch, s.Era)
	}
	return false
}

// isBeyond reports whether an era (a run of views within an epoch) is later than any in which the key has signed,
// including in a history that was lost.
func (j *journal) isBeyond(epoch types.Epoch, era types.Era) bool {
	return types.Rank{Epoch: j.epoch, Era: j.era}.Less(types.Rank{Epoch: epoch, Era: era}) && j.canSignIn(epoch, era)
}

func (j *journal) foreign(marks []mark, s types.Slot, digest types.Hash) bool {
	if s.Epoch != j.epoch || s.Era != j.era {
		return j.isBeyond(s.Epoch, s.Era)
	}
	if !j.canSignIn(s.Epoch, s.Era) {
		return j.isBeyondLoss(s)
	}
	for _, m := range marks {
		switch {
		case m.slot == s:
			return m.digest != digest && !m.digest.IsZero()
		case s.Era.Steady():
			return m.slot.View < s.View
		}
	}
	return true
}

// isBeyondLoss reports whether s is in a view that the key cannot have signed in before its signing history was lost. A
// quorum had signed no further than lostAt, and no node can be more than one view ahead of a quorum.
func (j *journal) isBeyondLoss(s types.Slot) bool {
	m := *j.lostAt
	return s.Epoch == m.Epoch && s.Era == m.Era && s.View != types.ViewEra && s.View > m.View && s.View-m.View > 1
}

func (j *journal) top() (top types.Rank, signed bool) {
	top = types.Rank{Epoch: j.epoch, Era: j.era}
	for _, list := range [][]mark{j.votes, j.proposals, j.timeouts} {
		for _, m := range list {
			top.View = max(top.View, m.slot.View)
			signed = true
		}
	}
	if j.lostAt != nil && top.Less(*j.lostAt) {
		top = *j.lostAt
	}
	return top, signed || j.lostAt != nil || top != types.Rank{}
}

// Encode returns the canonical encoding, which a remote signer sends to its node.
func (p Protection) Encode() []byte {
	w := types.Writer{}
	w.Raw(p.separator[:])
	w.Option(p.observing)
	p.journal.encode(&w)
	return w.Bytes()
}

// MaxProtection is the maximum length of the result of Encode, which lists up to maxMarks votes, as many proposals,
// and the elected lanes.
const MaxProtection = 1024 + 2*maxMarks*(8+4+32) + types.MaxMessage

// DecodeProtection decodes the result of Encode. It returns an error for any other input.
func DecodeProtection(b []byte) (Protection, error) {
	r := types.NewReader(b)
	p := Protection{separator: r.Hash(), observing: r.Option()}
	var err error
	if p.journal, err = decodeJournal(r); err != nil {
		return p, err
	}
	return p, r.Finish()
}

// String returns a one-line description for the operator. Its first words appear in JSON output, and must not change.
func (p Protection) String() string {
	top, signed := p.Top()
	switch {
	case p.observing:
		return "observing: the safety record is missing or corrupt, so votes, proposals and timeouts are not signed"
	case p.journal.retired:
		return fmt.Sprintf("retired at epoch/era/view %s: the key signs on another machine", top)
	case !signed:
		return "armed: nothing has been signed yet"
	}
	text := fmt.Sprintf("armed above epoch/era/view %s", top)
	if m, back := p.Comeback(); back {
		text = fmt.Sprintf("coming back: the safety record was lost at about %s; signing resumes in era 2 of epoch "+
			"%d, or in the epoch after that", m, m.Epoch+1)
	}
	return text
}

// Inspect reads the state of the vault in dir without the key or the lock, and changes nothing. The result is only for
// display, because it may be outdated if another process is signing. Inspect returns ErrNoRecord if the record is lost,
// and a different error if dir has never contained a vault.
func Inspect(dir string) (Protection, error) {
	f, err := directory(dir).Open(fileName)
	if errors.Is(err, fs.ErrNotExist) {
		if _, never := os.Stat(directory(dir).path(lockName)); never != nil {
			return Protection{observing: true}, fmt.Errorf("no slashing protection database found: %w", never)
		}
		return Protection{observing: true}, fmt.Errorf("%w: %w", ErrNoRecord, err)
	}
	if err != nil {
		return Protection{observing: true}, fmt.Errorf("open safety record: %w", err)
	}
	s := &recordFile{file: f}
	body, err := s.load()
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return Protection{observing: true}, err
	}
	j, _, err := decodeBody(body)
	if err != nil {
		return Protection{observing: true}, err
	}
	return Protection{journal: j}, nil
}

// With returns the state after signing the given statements, or a *Refusal if they must not be signed. The client of a
// remote signer uses it to track the signer's state.
func (p Protection) With(statements ...types.Statement) (Protection, error) {
	return p.WithRecord(nil, statements...)
}

// WithRecord is like With for statements that are persisted together with a safety record.
func (p Protection) WithRecord(record []byte, statements ...types.Statement) (Protection, error) {
	var err error
	if p.journal, err = p.journal.electRecorded(record, statements); err != nil {
		return p, err
	}
	for _, s := range statements {
		if p.journal, _, err = p.journal.reserve(s, types.Digest(p.separator, s)); err != nil {
			return p, err
		}
	}
	return p, nil
}
