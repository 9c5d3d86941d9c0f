package vault

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// journalVersion is the format in which this release writes the key's signing history (the journal). A new format must
// be readable for one full release before any release writes it, so that an operator can always downgrade by one
// release.
const journalVersion = 2

// journalElected is the format of a journal with elected lanes. It is only written under protocol 4, which no release
// without this format supports.
const journalElected = 3

// readers holds a decoder for every format of the signing history that any release has written. Entries are never
// removed. Opening a vault rewrites an older format in the current one.
var readers = map[uint8]func(*types.Reader) journal{journalVersion: readJournal, journalElected: readElectedJournal}

func (j journal) encode(w *types.Writer) {
	if len(j.elected) > 0 {
		w.U8(journalElected)
		w.ElectedLanes(j.elected)
	} else {
		w.U8(journalVersion)
	}
	w.U64(uint64(j.epoch))
	w.U64(uint64(j.era))
	for _, list := range [][]mark{j.votes, j.proposals, j.timeouts} {
		w.U32(uint32(len(list)))
		for _, m := range list {
			w.U64(uint64(m.slot.View))
			w.U32(uint32(m.slot.Lane))
			w.Raw(m.digest[:])
		}
	}
	w.Rank(j.justify)
	j.resumed.encode(w)
	if w.Option(j.lostAt != nil) {
		w.Rank(*j.lostAt)
	}
	w.Option(j.retired)
}

func (r *resumed) encode(w *types.Writer) {
	w.U64(uint64(r.epoch))
	w.U64(uint64(r.height))
	w.Raw(r.block[:])
	w.Raw(r.treeRoot[:])
	w.U64(r.l1)
	w.Raw(r.digest[:])
}

// decodeJournal reads a key's signing history in any known format version. It returns ErrVersion for an unknown
// version. Such a history may be intact, so the caller must not treat it as lost.
func decodeJournal(r *types.Reader) (journal, error) {
	v := r.U8()
	if err := r.Err(); err != nil {
		return journal{}, err
	}
	read, known := readers[v]
	if !known {
		return journal{}, fmt.Errorf("%w (the journal has version %d, this release reads up to %d)", ErrVersion, v,
			journalElected)
	}
	return read(r), r.Err()
}

func readElectedJournal(r *types.Reader) journal {
	lanes := r.ElectedLanes()
	if len(lanes) == 0 {
		r.Fail("journal version %d without elected lanes", journalElected)
	}
	j := readJournal(r)
	j.elected = lanes
	return j
}

func readJournal(r *types.Reader) (j journal) {
	j.epoch, j.era = types.Epoch(r.U64()), types.Era(r.U64())
	for i, list := range []*[]mark{&j.votes, &j.proposals, &j.timeouts} {
		limit := maxMarks
		if i == 2 || j.era.Steady() {
			limit = 1 // For timeouts, and while one leader proposes per view, only the latest statement is stored.
		}
		for range r.Count(limit, 8+4+32) {
			s := types.Slot{Epoch: j.epoch, Era: j.era, View: types.View(r.U64()), Lane: types.Lane(r.U32())}
			*list = append(*list, mark{s, r.Hash()})
		}
	}
	j.justify = r.Rank()
	j.resumed = resumed{types.Epoch(r.U64()), types.Height(r.U64()), r.Hash(), r.Hash(), r.U64(), r.Hash()}
	if r.Option() {
		lostAt := r.Rank()
		j.lostAt = &lostAt
	}
	j.retired = r.Option()
	return j
}
