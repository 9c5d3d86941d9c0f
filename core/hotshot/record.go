package hotshot

import (
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrRecord is wrapped by every error of DecodeRecord. A node whose safety record cannot be read must go through
// recovery (docs/internals/protocol.md, section 7). Starting with a new record instead could get the operator slashed.
var ErrRecord = errors.New("bad safety record")

// ErrNotCovered means that the persisted record does not contain a statement, so the statement must not be signed.
var ErrNotCovered = errors.New("statement not covered by the safety record")

// Record is the safety record: the state that prevents a key from signing conflicting messages
// (docs/internals/protocol.md, section 7). It is written and synced before every signature. The machine never changes a
// Record that it has returned.
type Record struct {
	Epoch          types.Epoch
	Era            types.Era
	Voted          types.View // highest view of this era in which the key voted
	TimedOut       types.View // highest view of this era that the key timed out
	EraTimedOut    bool       // the key asked for the fallback, and signs nothing more in this era (Rule R7)
	HighQC         types.QC   // highest certificate, ignoring fallback chains that the coin did not elect
	HighTC         *types.TC
	HighestJustify types.Rank     // highest QC that a voted block extends, the minimum for timeouts (Rule R4)
	Vote           *types.Vote    // last vote outside fallback eras
	Timeout        *SignedTimeout // last timeout
	Proposed       *types.Block   // last proposal outside fallback eras
	// Lanes holds the two blocks that this node proposed as its own chain (lane) in the fallback era (Rule R9).
	Lanes     [2]*types.Block
	LaneVotes []types.Vote // votes in the fallback era, at most one per proposer and height (Rule R9)
	LaneQCs   []types.QC   // QCs of the fallback blocks whose child the key voted for (Rule R9)
	Coins     []types.CoinCert
	HandOver  *types.HandOverMsg // proof that the previous epoch has ended, or nil in epoch 0
	// Elected lists the known winners of this epoch's fallback eras (Rule R14). It is empty before protocol 4.
	Elected types.ElectedLanes
	// ElectedTC is a TC from the latest era for which this node has seen one that names lanes. It proves those lanes to
	// lagging peers, even after their coins have been dropped.
	ElectedTC *types.TC
}

// SignedTimeout is a timeout with the certificate that it reports, so that it can be resent unchanged after a restart.
type SignedTimeout struct {
	Body types.Timeout
	Cert types.QC
}

// NewRecord returns the safety record of a key that has never signed. genesis is the hash of block 0.
func NewRecord(genesis types.Hash) *Record { return &Record{HighQC: types.HandOverQC(0, genesis)} }

// Covers returns ErrNotCovered unless the record contains the statement as the latest of its kind. The simulator and
// the tests check this for every signature. The real signer keeps its own slashing protection journal as a second,
// independent check.
func (r *Record) Covers(s types.Statement) error {
	covered := false
	switch s := s.(type) {
	case types.Vote:
		covered = r.Vote != nil && *r.Vote == s || r.coversLane(s)
	case types.Timeout:
		covered = r.Timeout != nil && r.Timeout.Body == s
	case types.Proposal:
		covered = isProposalOf(r.Proposed, s) || isProposalOf(r.Lanes[0], s) || isProposalOf(r.Lanes[1], s)
	case types.Election:
		return r.Covers(types.Coin{Epoch: s.Epoch, Era: s.Era})
	case types.Complaint:
		covered = s.Epoch == r.Epoch && s.Era == r.Era
	case types.Toss:
		return r.Covers(types.Coin(s))
	case types.Coin:
		// Each fallback era has only one statement to sign for its common coin.
		covered = !s.Era.Steady() && s.Epoch == r.Epoch && s.Era == r.Era
	}
	if !covered {
		return fmt.Errorf("%w: %T %v", ErrNotCovered, s, s)
	}
	return nil
}

func (r *Record) coversLane(v types.Vote) bool {
	for _, o := range r.LaneVotes {
		if o == v {
			return true
		}
	}
	return false
}

func isProposalOf(b *types.Block, s types.Proposal) bool {
	return b != nil && b.Slot == s.Slot && b.Hash() == s.Block
}

// The first byte of an encoded record is its version. The older version is written whenever it can represent the
// record, so that an operator can downgrade until protocol 4 is active.
const (
	recordVersion = 2
	recordElected = 3 // adds Elected, ElectedTC and the root in the timeout
)

// MaxRecord is the maximum size of an encoded record in bytes. It allows for three blocks, the certificates and the
// votes of a fallback era.
const MaxRecord = 32 << 20

const maxLanes = 2 * types.MaxOperators

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// EncodeRecord returns the canonical encoding: the version, the fields, and a CRC-32C of both.
func EncodeRecord(r *Record) []byte {
	w := types.Writer{}
	w.Grow(512)
	elected := len(r.Elected) > 0
	if elected {
		w.U8(recordElected)
		w.ElectedLanes(r.Elected)
	} else {
		w.U8(recordVersion)
	}
	w.Rank(types.Rank{Epoch: r.Epoch, Era: r.Era, View: r.Voted})
	w.U64(uint64(r.TimedOut))
	w.Option(r.EraTimedOut)
	w.QC(&r.HighQC)
	if w.Option(r.HighTC != nil) {
		w.TC(r.HighTC)
	}
	w.Rank(r.HighestJustify)
	if w.Option(r.Vote != nil) {
		writeVote(&w, *r.Vote)
	}
	if w.Option(r.Timeout != nil) {
		t := r.Timeout.Body
		w.Rank(types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View})
		w.Rank(t.High)
		w.QC(&r.Timeout.Cert)
	}
	for _, b := range []*types.Block{r.Proposed, r.Lanes[0], r.Lanes[1]} {
		if w.Option(b != nil) {
			w.Block(b)
		}
	}
	writeLanes(&w, r)
	if elected {
		writeElected(&w, r)
	}
	sum := crc32.Checksum(w.Bytes(), castagnoli)
	w.U32(sum)
	return w.Bytes()
}

func writeLanes(w *types.Writer, r *Record) {
	w.U32(uint32(len(r.LaneVotes)))
	for _, v := range r.LaneVotes {
		writeVote(w, v)
	}
	w.U32(uint32(len(r.LaneQCs)))
	for i := range r.LaneQCs {
		w.QC(&r.LaneQCs[i])
	}
	w.U32(uint32(len(r.Coins)))
	for i := range r.Coins {
		w.CoinCert(&r.Coins[i])
	}
	if w.Option(r.HandOver != nil) {
		w.Var(types.EncodeHandOver(r.HandOver))
	}
}

// DecodeRecord decodes the output of EncodeRecord. Every error wraps ErrRecord.
func DecodeRecord(b []byte) (*Record, error) {
	if len(b) < 5 || len(b) > MaxRecord {
		return nil, fmt.Errorf("%w: invalid length of %d bytes", ErrRecord, len(b))
	}
	body, tail := b[:len(b)-4], types.NewReader(b[len(b)-4:])
	if crc32.Checksum(body, castagnoli) != tail.U32() {
		return nil, fmt.Errorf("%w: checksum mismatch", ErrRecord)
	}
	rd := types.NewReader(body)
	var r *Record
	switch v := rd.U8(); v {
	case recordVersion:
		r = readRecord(rd)
	case recordElected:
		r = readElectedRecord(rd)
	default:
		return nil, fmt.Errorf("%w: version %d, want %d or %d", ErrRecord, v, recordVersion, recordElected)
	}
	if err := rd.Finish(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	return r, nil
}

// RecordedLanes returns the epoch of an encoded record, and the lanes that timeouts name in the record's era. It only
// reads the start of b, and returns no lanes if they are not all there.
func RecordedLanes(b []byte) (types.Epoch, types.ElectedLanes) {
	rd := types.NewReader(b)
	if rd.U8() != recordElected {
		return 0, nil
	}
	all, at := rd.ElectedLanes(), rd.Rank()
	lanes, _ := all.Before(at.Era)
	return at.Epoch, lanes
}

func writeElected(w *types.Writer, r *Record) {
	if r.Timeout != nil {
		w.Raw(r.Timeout.Body.Elected[:])
	}
	if w.Option(r.ElectedTC != nil) {
		w.TC(r.ElectedTC)
	}
}

func readElectedRecord(rd *types.Reader) *Record {
	lanes := rd.ElectedLanes()
	if len(lanes) == 0 {
		rd.Fail("version %d without elected lanes", recordElected)
	}
	r := readRecord(rd)
	r.Elected = lanes
	if r.Timeout != nil {
		r.Timeout.Body.Elected = rd.Hash()
	}
	if rd.Option() {
		r.ElectedTC = rd.TC()
	}
	return r
}

func readRecord(rd *types.Reader) *Record {
	k := rd.Rank()
	r := &Record{Epoch: k.Epoch, Era: k.Era, Voted: k.View, TimedOut: types.View(rd.U64()), EraTimedOut: rd.Option(),
		HighQC: rd.QC()}
	if rd.Option() {
		r.HighTC = rd.TC()
	}
	r.HighestJustify = rd.Rank()
	if rd.Option() {
		v := readVote(rd)
		r.Vote = &v
	}
	if rd.Option() {
		t, high := rd.Rank(), rd.Rank()
		r.Timeout = &SignedTimeout{types.Timeout{Epoch: t.Epoch, Era: t.Era, View: t.View, High: high}, rd.QC()}
	}
	for _, b := range []**types.Block{&r.Proposed, &r.Lanes[0], &r.Lanes[1]} {
		if rd.Option() {
			*b = rd.Block()
		}
	}
	readLanes(rd, r)
	return r
}

func readLanes(rd *types.Reader, r *Record) {
	for range rd.Count(maxLanes, 84) {
		r.LaneVotes = append(r.LaneVotes, readVote(rd))
	}
	for range rd.Count(maxLanes, 150) {
		r.LaneQCs = append(r.LaneQCs, rd.QC())
	}
	for range rd.Count(maxLanes, 26) {
		r.Coins = append(r.Coins, rd.CoinCert())
	}
	if rd.Option() {
		h, err := types.DecodeHandOver(rd.Var(types.MaxMessage))
		if err != nil {
			rd.Fail("hand-over in the record: %v", err)
			return
		}
		r.HandOver = h
	}
}

func writeVote(w *types.Writer, v types.Vote) {
	w.Slot(v.Slot)
	w.Raw(v.Block[:])
	w.Rank(v.Justify)
}

func readVote(rd *types.Reader) types.Vote {
	return types.Vote{Slot: rd.Slot(), Block: rd.Hash(), Justify: rd.Rank()}
}
