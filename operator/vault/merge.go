package vault

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// merge combines two signing histories of the same key by taking the higher value of every field. The result does not
// depend on their order. It rejects every statement that either history rejects as conflicting or too old, so an import
// can never weaken slashing protection.
func (j journal) merge(o journal) journal {
	j, o = shareElected(j, o)
	at, other := types.Rank{Epoch: j.epoch, Era: j.era}, types.Rank{Epoch: o.epoch, Era: o.era}
	switch {
	case at.Less(other):
		j = j.advanceTo(o.epoch, o.era)
		j.votes, j.proposals, j.timeouts, j.elected = o.votes, o.proposals, o.timeouts, o.elected
	case at == other:
		j.votes, j.proposals, j.timeouts = union(j.votes, o.votes), union(j.proposals, o.proposals), union(j.timeouts,
			o.timeouts)
	}
	if o.justify.Epoch == j.epoch && j.justify.Less(o.justify) {
		j.justify = o.justify
	}
	j.resumed = j.resumed.later(o.resumed)
	if o.lostAt != nil && (j.lostAt == nil || j.lostAt.Less(*o.lostAt)) {
		j.lostAt = o.lostAt
	}
	j.retired = j.retired || o.retired
	return j
}

// union combines two lists of signed statements from the same era (a run of views in one consensus mode). The result
// has only the latest statement if the era has leaders, and all statements otherwise. If the lists disagree about a
// position, its digest becomes zero, which matches no statement.
func union(a, b []mark) []mark {
	out := append([]mark(nil), a...)
	for _, m := range b {
		out = m.mergeInto(out)
	}
	return out
}

func (m mark) mergeInto(list []mark) []mark {
	for i, was := range list {
		switch {
		case was.slot == m.slot:
			if was.digest != m.digest {
				list[i].digest = types.Hash{}
			}
			return list
		case m.slot.Era.Steady():
			if was.slot.View < m.slot.View {
				list[i] = m
			}
			return list
		}
	}
	return append(list, m)
}

// later returns the later of two signed authorizations to restart the L1 light client, with the higher of their L1
// blocks. If they name different blocks at the same height, the result matches neither.
func (r resumed) later(o resumed) resumed {
	switch none := (resumed{}); {
	case r == none:
		return o
	case o == none:
		return r
	}
	at, other := types.Rank{Epoch: r.epoch, Era: types.Era(r.height),
		View: types.View(r.l1)}, types.Rank{Epoch: o.epoch, Era: types.Era(o.height), View: types.View(o.l1)}
	if at.Less(other) {
		r, o = o, r
	}
	if r.epoch == o.epoch && r.height == o.height {
		if r.block != o.block || r.treeRoot != o.treeRoot {
			r.block, r.treeRoot, r.digest = types.Hash{}, types.Hash{}, types.Hash{}
		} else if r.l1 == o.l1 && r.digest != o.digest {
			r.digest = types.Hash{}
		}
	}
	r.l1 = max(r.l1, o.l1)
	return r
}

// OpenForMaintenance opens the vault in dir for Export, Import and Retire. The returned vault never signs. Its file may
// be intact, corrupt, missing, or disabled by Retire.
func OpenForMaintenance(dir string, key *bls.SecretKey, domain types.Domain) (*Vault, error) {
	v, err := openForMaintenance(dir, key, domain)
	if err == nil {
		v.stopped = errMaintenance
	}
	return v, err
}

// Import merges slashing protection data for the same key into a vault that was opened with OpenForMaintenance.
// Afterward, the vault protects everything that either source has signed. The key only resumes immediately if one
// source is intact and the other adds nothing to it. Otherwise the node has to recover as it would from a lost record
// (see Protection.Comeback).
//
// Import returns the state before and after the merge. If write is false, it is a dry run that changes nothing.
func (v *Vault) Import(in Portable, write bool) (before, after Protection, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	before = Protection{v.separator, v.journal, v.recordFile == nil}
	if !errors.Is(v.stopped, errMaintenance) {
		return before, before, errors.New("import: the vault is not open for maintenance")
	}
	if in.Protection.separator != v.separator || !in.key.Equal(v.key.Public()) {
		return before, before, fmt.Errorf("import: %w", ErrOtherKey)
	}
	j, record := v.merged(in)
	after = Protection{v.separator, j, false}
	switch {
	case !write:
		return before, after, nil
	case v.recordFile == nil:
		err = v.writeFirstRecord(j, record)
	default:
		err = v.write(j, record)
	}
	return before, after, err
}

// merged returns the signing history and the consensus state that result from an import. The caller must hold mu.
func (v *Vault) merged(in Portable) (journal, []byte) {
	theirs := keyHistory{in.Protection.journal, in.Record, in.intact}
	if v.recordFile == nil {
		return theirs.resolve()
	}
	own := keyHistory{v.journal, v.record, true}
	own.journal.retired = false // An import declares that the key signs on this machine again.
	return own.merge(theirs).resolve()
}

// equalJournals reports whether two signing histories are equal, ignoring the order of their statements.
func equalJournals(a, b journal) bool {
	w, x := types.Writer{}, types.Writer{}
	a.sorted().encode(&w)
	b.sorted().encode(&x)
	return bytes.Equal(w.Bytes(), x.Bytes())
}

func (j journal) sorted() journal {
	for _, list := range []*[]mark{&j.votes, &j.proposals, &j.timeouts} {
		*list = slices.SortedFunc(slices.Values(*list), func(a, b mark) int { return a.slot.Compare(b.slot) })
	}
	return j
}

// Retire marks the vault as retired, so that it signs nothing until data is imported into it. Use it with Export when
// the key moves to another machine, so that restarting the old node by accident cannot cause double signing.
func (v *Vault) Retire() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !errors.Is(v.stopped, errMaintenance) {
		return errors.New("retire: the vault is not open for maintenance")
	}
	j := v.journal
	j.retired = true
	return v.write(j, v.record)
}

// Export returns the data that another machine needs to resume exactly where this one stopped. It returns ErrNoRecord
// if there is nothing to export.
func (v *Vault) Export() (Portable, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.recordFile == nil {
		return Portable{}, ErrNoRecord
	}
	j := v.journal
	j.retired = false
	return Portable{Protection{v.separator, j, false}, append([]byte(nil), v.record...), v.key.Public(), true}, nil
}
