package vault

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// An interchange file moves the slashing protection data of a key from one machine to another. It is modeled on
// EIP-3076: it is JSON, numbers are decimal strings, and each key has one entry. Every mark includes its full slot.
// Entries and marks may appear in any order, repeat and overlap. The highest values take effect.
//
//	{
//	  "metadata": {"interchange_format": "espresso-protection", "interchange_format_version": "1",
//	               "chain_id": "1", "avs": "0x…"},
//	  "data": [{
//	    "pubkey": "0x…",                  the G1 point, as `keys list` prints it
//	    "epoch": "3", "era": "0",         the epoch and era of the latest statement
//	    "signed_votes": [{"epoch": "3", "era": "0", "view": "17", "lane": "0", "digest": "0x…"}],
//	    "signed_proposals": […],
//	    "signed_timeouts": […],           view 18446744073709551615 denotes an era timeout
//	    "highest_justify": {"epoch": "3", "era": "0", "view": "16"},
//	    "elected_lanes": ["3", "1"],      the winners of the epoch's fallback eras, starting with protocol 4
//	    "last_resume": {"epoch", "height", "l1_number", "block", "tree_root", "digest"},
//	    "record_lost_at": {"epoch", "era", "view"},
//	    "record": "…"                     the state machine's safety record, in base64
//	  }]
//	}
//
// A file is rejected if it lacks pubkey, epoch, era or one of the three lists, or if it contains a null. An import is
// treated as a lost record in each of these cases:
//
//   - The file lacks the record, a mark or a digest, or was put together from two files.
//   - The file and the database each contain something that the other does not.
//   - The file contains no signature, because it cannot be told apart from a file whose signatures were removed.
//
// An outdated but complete export cannot be told apart from a current one. To guard against that, a node asks its peers
// what they have seen from its key before it signs.
const (
	interchangeFormat  = "espresso-protection"
	interchangeVersion = "1"
	// MaxInterchange is the maximum size of a file with exported slashing protection data, in bytes.
	MaxInterchange = 2*MaxRecord + 16<<20
)

// Portable is the slashing protection data of one key, as it is exported and imported.
type Portable struct {
	Protection Protection
	Record     []byte // Record is the saved voting state. If it is empty, the node must recover with its peers.
	key        *bls.PublicKey
	intact     bool
}

// Whole reports whether the data is complete, so that the key can resume exactly where the exporting vault stopped.
// Importing incomplete data is treated like a lost signing history.
func (p *Portable) Whole() bool { return p.intact }

// ErrInterchange is wrapped by every error that rejects a file with exported slashing protection data.
var ErrInterchange = errors.New("interchange file rejected")

func interchangeError(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInterchange, fmt.Sprintf(format, args...))
}

type interchangeFile struct {
	Metadata interchangeMeta    `json:"metadata"`
	Data     []interchangeEntry `json:"data"`
}

type interchangeMeta struct {
	Format  string        `json:"interchange_format"`
	Version string        `json:"interchange_format_version"`
	ChainID number        `json:"chain_id"`
	AVS     types.Address `json:"avs"`
}

type interchangeEntry struct {
	Pubkey    string             `json:"pubkey"`
	Epoch     number             `json:"epoch"` // The epoch of the latest statement.
	Era       number             `json:"era"`
	Votes     []interchangeMark  `json:"signed_votes"`
	Proposals []interchangeMark  `json:"signed_proposals"`
	Timeouts  []interchangeMark  `json:"signed_timeouts"`
	Justify   *interchangeRank   `json:"highest_justify,omitempty"`
	Elected   []number           `json:"elected_lanes,omitempty"`
	Resume    *interchangeResume `json:"last_resume,omitempty"`
	Lost      *interchangeRank   `json:"record_lost_at,omitempty"`
	Record    string             `json:"record,omitempty"` // Encoded in base64.
}

type interchangeMark struct {
	Epoch number `json:"epoch"`
	Era   number `json:"era"`
	View  number `json:"view"`
	Lane  number `json:"lane,omitempty"`
	// Digest is the EIP-712 digest of the statement. If it is missing, no statement of this type can be signed at this
	// position.
	Digest *types.Hash `json:"digest,omitempty"`
}

type interchangeRank struct {
	Epoch number `json:"epoch"`
	Era   number `json:"era"`
	View  number `json:"view"`
}

type interchangeResume struct {
	Epoch    number     `json:"epoch"`
	Height   number     `json:"height"`
	L1       number     `json:"l1_number"`
	Block    types.Hash `json:"block"`
	TreeRoot types.Hash `json:"tree_root"`
	Digest   types.Hash `json:"digest"`
}

// number is a uint64 that is encoded as a decimal string, because a view can be 2^64-1, which many JSON parsers cannot
// represent as a number.
type number uint64

// MarshalJSON writes a decimal string.
func (n number) MarshalJSON() ([]byte, error) {
	return []byte(`"` + strconv.FormatUint(uint64(n), 10) + `"`), nil
}

// UnmarshalJSON reads a decimal string without a sign, spaces or leading zeros.
func (n *number) UnmarshalJSON(b []byte) error {
	var text string
	if err := json.Unmarshal(b, &text); err != nil {
		return fmt.Errorf("number %.40s: want a decimal string such as \"17\"", b)
	}
	v, err := strconv.ParseUint(text, 10, 64)
	if err != nil || strconv.FormatUint(v, 10) != text {
		return fmt.Errorf("number %.40q: want decimal digits below 2^64", text)
	}
	*n = number(v)
	return nil
}

// EncodeInterchange returns an interchange file with the slashing protection data of one key.
func EncodeInterchange(p Portable, domain types.Domain) ([]byte, error) {
	j := &p.Protection.journal
	e := interchangeEntry{
		Pubkey: p.key.String(), Epoch: number(j.epoch), Era: number(j.era),
		Votes: exportMarks(j.votes), Proposals: exportMarks(j.proposals), Timeouts: exportMarks(j.timeouts),
		Justify: exportRank(&j.justify), Lost: exportRank(j.lostAt),
		Record: base64.StdEncoding.EncodeToString(p.Record),
	}
	if r := j.resumed; r != (resumed{}) {
		e.Resume = &interchangeResume{number(r.epoch), number(r.height), number(r.l1), r.block, r.treeRoot, r.digest}
	}
	for _, lane := range j.elected {
		e.Elected = append(e.Elected, number(lane))
	}
	if j.justify == (types.Rank{}) {
		e.Justify = nil
	}
	meta := interchangeMeta{interchangeFormat, interchangeVersion, number(domain.ChainID), domain.AVS}
	b, err := json.MarshalIndent(interchangeFile{meta, []interchangeEntry{e}}, "", "  ")
	return append(b, '\n'), err
}

func exportMarks(list []mark) []interchangeMark {
	out := []interchangeMark{}
	for _, m := range list {
		i := interchangeMark{Epoch: number(m.slot.Epoch), Era: number(m.slot.Era), View: number(m.slot.View),
			Lane: number(m.slot.Lane)}
		if !m.digest.IsZero() {
			i.Digest = &m.digest
		}
		out = append(out, i)
	}
	return out
}

func exportRank(r *types.Rank) *interchangeRank {
	if r == nil {
		return nil
	}
	return &interchangeRank{number(r.Epoch), number(r.Era), number(r.View)}
}

func (r *interchangeRank) rank() types.Rank {
	return types.Rank{Epoch: types.Epoch(r.Epoch), Era: types.Era(r.Era), View: types.View(r.View)}
}

// DecodeInterchange reads the slashing protection data of one key and domain from an interchange file. It skips the
// entries of other keys and returns their number. Every error wraps ErrInterchange.
func DecodeInterchange(b []byte, key *bls.PublicKey, domain types.Domain) (p Portable, others int, err error) {
	file, err := parseInterchange(b)
	if err != nil {
		return p, 0, err
	}
	if m := file.Metadata; m.ChainID != number(domain.ChainID) || m.AVS != domain.AVS {
		return p, 0, interchangeError("the file is for chain %d and AVS %s, not for chain %d and AVS %s",
			m.ChainID, m.AVS, domain.ChainID, domain.AVS)
	}
	var all *keyHistory
	for i := range file.Data {
		e := &file.Data[i]
		if same, err := samePubkey(e.Pubkey, key); err != nil {
			return p, 0, interchangeError("entry %d: %v", i, err)
		} else if !same {
			others++
			continue
		}
		k, err := e.keyHistory(domain.Separator())
		if err != nil {
			return p, 0, interchangeError("entry %d: %v", i, err)
		}
		if all != nil {
			k = all.merge(k)
		}
		all = &k
	}
	if all == nil {
		return p, others, interchangeError("the file has no data for key %s", key)
	}
	protection := Protection{separator: domain.Separator(), journal: all.journal}
	return Portable{protection, all.record, key, all.intact}, others, nil
}

// keyHistory validates one key's entry in an export and returns its history. The history is intact if the saved
// consensus state matches the list of signed statements. It is also intact if the key was still recovering from a lost
// history, because it has signed nothing since.
func (e *interchangeEntry) keyHistory(separator types.Hash) (keyHistory, error) {
	j, record, err := e.journal()
	if err != nil {
		return keyHistory{}, err
	}
	if _, back := (Protection{journal: j}).Comeback(); back || len(record) == 0 {
		return keyHistory{journal: j, intact: back}, nil
	}
	r, err := hotshot.DecodeRecord(record)
	if err != nil {
		return keyHistory{},
			fmt.Errorf("decode the safety record: %w: use a release that is at least as new as the one that wrote "+
				"the file, or remove the \"record\" field so that the key recovers as it would from a lost record", err)
	}
	joined, intact := j.matchRecord(separator, r)
	if !intact {
		return keyHistory{journal: joined}, nil
	}
	return keyHistory{joined, record, true}, nil
}

func parseInterchange(b []byte) (*interchangeFile, error) {
	b = bytes.TrimPrefix(b, []byte("\ufeff")) // Windows editors add a byte-order mark.
	if len(b) > MaxInterchange {
		return nil, interchangeError("the file has %d bytes, the limit is %d", len(b), MaxInterchange)
	}
	var head struct {
		Metadata struct {
			Format  string `json:"interchange_format"`
			Version string `json:"interchange_format_version"`
		} `json:"metadata"`
	}
	if err := json.Unmarshal(b, &head); err != nil {
		return nil, interchangeError("invalid or truncated JSON: %v", err)
	}
	if m := head.Metadata; m.Format != interchangeFormat {
		return nil, interchangeError("format %.40q, want %q", m.Format, interchangeFormat)
	} else if m.Version != interchangeVersion {
		return nil, interchangeError("unsupported version %.40q: this release reads version %s", m.Version,
			interchangeVersion)
	}
	if err := checkNames(b); err != nil {
		return nil, interchangeError("%v", err)
	}
	file := new(interchangeFile)
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	if err := dec.Decode(file); err != nil {
		return nil, interchangeError("%v", err)
	}
	return file, nil
}

func samePubkey(text string, key *bls.PublicKey) (bool, error) {
	b, err := hex.DecodeString(strip0x(text))
	if err != nil || len(b) != 64 {
		return false, fmt.Errorf("pubkey %.40q: want 0x and 128 hex digits", text)
	}
	g1 := key.G1()
	return bytes.Equal(b, g1[:]), nil
}

func strip0x(s string) string {
	if len(s) >= 2 && s[0] == '0' && s[1] == 'x' {
		return s[2:]
	}
	return ""
}

// journal converts one key's entry in an export into its signing history and its saved consensus state. The order of
// the signed statements does not matter.
func (e *interchangeEntry) journal() (j journal, record []byte, err error) {
	j.epoch, j.era = types.Epoch(e.Epoch), types.Era(e.Era)
	if j.elected, err = importLanes(e.Elected); err != nil {
		return j, nil, err
	}
	lists := []*[]mark{&j.votes, &j.proposals, &j.timeouts}
	for i, in := range [][]interchangeMark{e.Votes, e.Proposals, e.Timeouts} {
		if len(in) > 2*maxMarks {
			return j, nil, fmt.Errorf("%d marks in one list, limit %d", len(in), 2*maxMarks)
		}
		marks, err := importMarks(in, i == 2)
		if err != nil {
			return j, nil, err
		}
		for _, m := range marks {
			if (types.Rank{Epoch: j.epoch, Era: j.era}).Less(types.Rank{Epoch: m.slot.Epoch, Era: m.slot.Era}) {
				j = j.advanceTo(m.slot.Epoch, m.slot.Era)
			}
			if m.slot.Epoch == j.epoch && m.slot.Era == j.era {
				*lists[i] = m.mergeInto(*lists[i])
			}
		}
	}
	if e.Justify != nil {
		r := e.Justify.rank()
		if at := (types.Rank{Epoch: j.epoch, Era: j.era, View: types.ViewEra}); at.Less(r) {
			return j, nil, fmt.Errorf("highest justify %s is above every signed statement", r)
		}
		if r.Epoch == j.epoch {
			j.justify = r
		}
	}
	if e.Lost != nil {
		r := e.Lost.rank()
		j.lostAt = &r
	}
	if r := e.Resume; r != nil {
		j.resumed = resumed{types.Epoch(r.Epoch), types.Height(r.Height), r.Block, r.TreeRoot, uint64(r.L1), r.Digest}
	}
	record, err = base64.StdEncoding.Strict().DecodeString(e.Record)
	if err != nil || len(record) > MaxRecord {
		return j, nil, fmt.Errorf("record: invalid base64, or larger than %d bytes", MaxRecord)
	}
	return j, record, nil
}

func importLanes(list []number) (out types.ElectedLanes, err error) {
	if len(list) > types.MaxMessage/4 {
		return nil, fmt.Errorf("%d elected lanes, limit %d", len(list), types.MaxMessage/4)
	}
	for _, lane := range list {
		if lane > types.MaxOperators {
			return nil, fmt.Errorf("elected lane %d, limit %d", lane, types.MaxOperators)
		}
		out = append(out, types.Lane(lane))
	}
	return out, nil
}

// importMarks converts an exported list of signed votes, proposals or timeouts. It returns an error if the position of
// one is not valid under the protocol rules.
func importMarks(list []interchangeMark, timeouts bool) (out []mark, err error) {
	for _, m := range list {
		if m.Lane > types.MaxOperators {
			return nil, fmt.Errorf("lane %d, limit %d", m.Lane, types.MaxOperators)
		}
		s := types.Slot{Epoch: types.Epoch(m.Epoch), Era: types.Era(m.Era), View: types.View(m.View),
			Lane: types.Lane(m.Lane)}
		if !known(s, timeouts) {
			return nil, fmt.Errorf("slot %s is not a valid slot to sign", s)
		}
		var digest types.Hash
		if m.Digest != nil {
			digest = *m.Digest
		}
		out = append(out, mark{s, digest})
	}
	return out, nil
}
