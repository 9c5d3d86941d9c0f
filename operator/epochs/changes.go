package epochs

import (
	"errors"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// tableEntry is an operator's entry in a stake table. The zero value means that the operator is not in the table.
type tableEntry struct {
	member bool
	key    types.Hash
	weight types.Weight
}

func entryOf(operator types.Address, members []committee.Member) tableEntry {
	for _, m := range members {
		if m.Operator == operator {
			return tableEntry{true, m.Key.Hash(), m.Weight}
		}
	}
	return tableEntry{}
}

// Change is a type of difference between two stake table entries of one operator: "joins", "leaves", "key" or "stake".
type Change string

// changes maps each type of change to the function that detects it.
var changes = map[Change]func(from, to tableEntry) bool{
	"joins":  func(from, to tableEntry) bool { return !from.member && to.member },
	"leaves": func(from, to tableEntry) bool { return from.member && !to.member },
	"key":    func(from, to tableEntry) bool { return from.member && to.member && from.key != to.key },
	"stake":  func(from, to tableEntry) bool { return from.member && to.member && from.weight != to.weight },
}

// Changes returns this operator's changes that are on Ethereum but not yet in the current epoch's stake table. Each has
// the number of epochs until it takes effect, which is a lower bound if no planned table includes it yet. The result is
// nil until Ethereum has been read.
func (e *Epochs) Changes(now types.Epoch) (map[Change]int, error) {
	registered := e.RegisteredMembers()
	used, open := e.tables.Table(now)
	if registered == nil || !open {
		return nil, nil
	}
	var planned []tableEntry
	for next := now + 1; ; next++ {
		p, err := e.plan(next)
		if errors.Is(err, store.ErrNotFound) {
			break // The chain has not fixed this epoch's stake table yet.
		}
		if err != nil {
			return nil, err
		}
		rows, err := e.storedTable(p.Table)
		if errors.Is(err, store.ErrNotFound) {
			break // The table has not been fetched from peers yet.
		}
		if err != nil {
			return nil, err
		}
		planned = append(planned, entryOf(e.tables.self, rows.members))
	}
	return epochsLeft(entryOf(e.tables.self, used.Members()), planned, entryOf(e.tables.self, registered)), nil
}

// epochsLeft returns, for each difference between the current and the wanted entry, the number of epochs until a stake
// table includes it.
func epochsLeft(used tableEntry, planned []tableEntry, wanted tableEntry) map[Change]int {
	left := map[Change]int{}
	for name, differs := range changes {
		if !differs(used, wanted) {
			continue
		}
		left[name] = 1
		for _, next := range planned {
			if !differs(next, wanted) {
				break
			}
			left[name]++
		}
	}
	return left
}
