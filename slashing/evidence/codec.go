package evidence

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// MaxBytes is the maximum size of encoded Evidence. It fits two votes with the signer bitmaps of the largest committee.
const MaxBytes = 5120

// The version is the first byte of encoded evidence. It is independent of the network protocol version, because
// evidence is stored for the whole slashable window and is passed between different programs. Only evidence that names
// elected lanes has versionElected, so that earlier releases can read all other evidence.
const (
	versionBase    = 1
	versionElected = 2
)

func writeVersion(w *types.Writer, namesLanes bool) {
	if namesLanes {
		w.U8(versionElected)
	} else {
		w.U8(versionBase)
	}
}

func readVersion(r *types.Reader) (namesLanes bool) {
	v := r.U8()
	if v != versionBase && v != versionElected {
		r.Fail("evidence of version %d, this release reads %d and %d", v, versionBase, versionElected)
	}
	return v == versionElected
}

// finish returns an error unless r was read completely, and its version fits the evidence.
func finish(r *types.Reader, versionFits bool) error {
	if err := r.Finish(); err != nil {
		return &verify.Error{Reason: Malformed, Detail: err}
	}
	if !versionFits {
		return reject(Malformed, "evidence of version %d must name elected lanes", versionElected)
	}
	return nil
}

// Encode returns the canonical encoding, which consists of the version, the kind, the accused operator, and both
// statements with their signers.
func (e *Evidence) Encode() []byte {
	w := types.Writer{}
	writeVersion(&w, e.NamesLanes())
	w.U8(uint8(e.Kind))
	w.U32(uint32(e.Operator))
	writeStatement(&w, &e.A)
	writeStatement(&w, &e.B)
	if e.NamesLanes() {
		writeElected(&w, &e.B)
		writePath(&w, e.ElectionPath)
	}
	return w.Bytes()
}

func writeStatement(w *types.Writer, t *SignedStatement) {
	switch s := t.Statement.(type) {
	case types.Vote:
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
		w.Rank(s.Justify)
	case types.Proposal:
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
	case types.Timeout:
		w.Rank(types.Rank{Epoch: s.Epoch, Era: s.Era, View: s.View})
		w.Rank(s.High)
	}
	w.Bitmap(t.Signers)
	w.Raw(t.Sig[:])
}

// Decode parses the output of Encode, and rejects any other input. It checks the structure of the evidence but does not
// verify it. Errors are of type *verify.Error.
func Decode(b []byte) (*Evidence, error) {
	r := types.NewReader(b)
	if len(b) > MaxBytes {
		return nil, reject(Malformed, "%d bytes, limit %d", len(b), MaxBytes)
	}
	namesLanes := readVersion(r)
	e := &Evidence{Kind: Kind(r.U8()), Operator: types.OperatorIndex(r.U32())}
	e.A = readStatement(r, e.Kind, false)
	e.B = readStatement(r, e.Kind, true)
	if namesLanes {
		readElected(r, &e.B)
		e.ElectionPath = readPath(r)
	}
	if err := finish(r, namesLanes == e.NamesLanes()); err != nil {
		return nil, err
	}
	if err := e.checkShape(); err != nil {
		return nil, err
	}
	return e, nil
}

func readStatement(r *types.Reader, k Kind, second bool) (t SignedStatement) {
	switch {
	case k == TwoVotes, k == LyingTimeout && !second:
		t.Statement = types.Vote{Slot: r.Slot(), Block: r.Hash(), Justify: r.Rank()}
	case k == TwoProposals:
		t.Statement = types.Proposal{Slot: r.Slot(), Block: r.Hash()}
	case k == LyingTimeout:
		at := r.Rank()
		t.Statement = types.Timeout{Epoch: at.Epoch, Era: at.Era, View: at.View, High: r.Rank()}
	default:
		r.Fail("unknown kind %d", k)
	}
	t.Signers = r.Bitmap()
	r.Raw(t.Sig[:])
	return t
}

// writeElected writes the root of the elected lanes if the statement is a timeout.
func writeElected(w *types.Writer, s *SignedStatement) {
	if t, ok := s.Statement.(types.Timeout); ok {
		w.Raw(t.Elected[:])
	}
}

func readElected(r *types.Reader, s *SignedStatement) {
	if t, ok := s.Statement.(types.Timeout); ok {
		t.Elected = r.Hash()
		s.Statement = t
	}
}

func writePath(w *types.Writer, path []types.Hash) {
	w.U32(uint32(len(path)))
	for _, h := range path {
		w.Raw(h[:])
	}
}

func readPath(r *types.Reader) (path []types.Hash) {
	for range r.Count(maxElectionPath, len(types.Hash{})) {
		path = append(path, r.Hash())
	}
	return path
}
