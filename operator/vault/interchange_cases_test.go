package vault

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// document builds a slashing protection export by hand, as another program would.
func document(t testing.TB, entries ...string) string {
	t.Helper()
	const metadata = `"interchange_format":"espresso-protection","interchange_format_version":"1","chain_id":"31337"`
	return fmt.Sprintf(`{"metadata":{%s,"avs":%q},"data":[%s]}`, metadata, domain.AVS, strings.Join(entries, ","))
}

// joined returns a file with the entries of both files.
func joined(a, b string) string {
	_, entries, _ := strings.Cut(b, `"data":[`)
	return strings.TrimSuffix(a, "]}") + "," + entries
}

// entry returns the JSON entry for one key, with the extra fields in rest. Lists that are not in rest are empty.
func entry(t testing.TB, seed byte, epoch, era int, rest ...string) string {
	t.Helper()
	for _, list := range []string{"signed_votes", "signed_proposals", "signed_timeouts"} {
		if !strings.Contains(strings.Join(rest, ""), list) {
			rest = append(rest, marks(list))
		}
	}
	return fmt.Sprintf(`{"pubkey":%q,"epoch":"%d","era":"%d",%s}`, newKey(t, seed).Public(), epoch, era,
		strings.Join(rest, ","))
}

func marks(name string, list ...string) string {
	return fmt.Sprintf(`%q:[%s]`, name, strings.Join(list, ","))
}

// markJSON returns the JSON that lists a signed statement in an export, including its digest.
func markJSON(s types.Statement) string {
	slot := types.Slot{}
	switch s := s.(type) {
	case types.Vote:
		slot = s.Slot
	case types.Proposal:
		slot = s.Slot
	case types.Timeout:
		slot = types.Slot{Epoch: s.Epoch, Era: s.Era, View: s.View}
	}
	return fmt.Sprintf(`{"epoch":"%d","era":"%d","view":"%d","lane":"%d","digest":%q}`, slot.Epoch, slot.Era, slot.View,
		slot.Lane, domain.Digest(s))
}

func markWithoutDigest(epoch, era, view string) string {
	return fmt.Sprintf(`{"epoch":%q,"era":%q,"view":%q}`, epoch, era, view)
}

// safetyRecord returns encoded consensus state (a safety record) whose latest signed statements are the given ones. The
// label distinguishes records from each other.
func safetyRecord(label byte, at types.Rank, signed ...types.Statement) []byte {
	r := hotshot.NewRecord(types.Hash{label})
	r.Epoch, r.Era = at.Epoch, at.Era
	for _, s := range signed {
		switch s := s.(type) {
		case types.Vote:
			if s.Slot.Lane != 0 {
				r.LaneVotes = append(r.LaneVotes, s)
				continue
			}
			r.Vote, r.Voted, r.HighestJustify = &s, s.Slot.View, s.Justify
			r.HighQC.Slot = types.Slot{Epoch: s.Justify.Epoch, Era: s.Justify.Era, View: s.Justify.View}
		case types.Timeout:
			r.Timeout = &hotshot.SignedTimeout{Body: s, Cert: r.HighQC}
		case types.Proposal:
			r.Proposed = blockAt(s.Slot)
		}
	}
	return hotshot.EncodeRecord(r)
}

// blockAt returns the block that this key proposes at position s.
func blockAt(s types.Slot) *types.Block { return &types.Block{Words: types.Words{Slot: s}} }

func proposed(view types.View) types.Proposal {
	return types.Proposal{Slot: steady(view), Block: blockAt(steady(view)).Hash()}
}

// These labels tell apart the copies of the consensus state (safety records) in the exported files.
const (
	ours   = 1
	theirs = 2
)

func recordOf(signed ...types.Statement) string { return recordAt(types.Rank{}, signed...) }

func recordAt(at types.Rank, signed ...types.Statement) string {
	return fmt.Sprintf(`"record":%q`, base64.StdEncoding.EncodeToString(safetyRecord(theirs, at, signed...)))
}

func votes(list ...types.Statement) string     { return listed("signed_votes", list) }
func proposals(list ...types.Statement) string { return listed("signed_proposals", list) }
func timeouts(list ...types.Statement) string  { return listed("signed_timeouts", list) }

func listed(name string, list []types.Statement) string {
	var out []string
	for _, s := range list {
		out = append(out, markJSON(s))
	}
	return marks(name, out...)
}

func justified(epoch, era, view int) string {
	return fmt.Sprintf(`"highest_justify":{"epoch":"%d","era":"%d","view":"%d"}`, epoch, era, view)
}

type interchangeCase struct {
	name    string
	before  []types.Statement // Signed by the vault before the import.
	missing bool              // Set if no vault exists before the import.
	file    string
	refused string // A substring of the expected error.
	record  byte   // The label of the consensus state that is stored after the import, or 0 for none.
	back    bool   // Set if the import is treated as a lost signing history.
	signs   []types.Statement
	never   []types.Statement
}

func interchangeCases(t *testing.T) []interchangeCase {
	return slices.Concat(movedVaults(t), oddVaults(t), oddFiles(t), refusedFiles(t))
}

type stmts = []types.Statement

// These statements are signed before or after an import. They are in view 5 of epoch 0, or in the first view of a later
// epoch.
var (
	signed5  = stmts{vote(5, 1)}
	inEpoch1 = types.Vote{Slot: types.Slot{Epoch: 1, View: 1}, Block: types.Hash{1}, Justify: types.Rank{Epoch: 1}}
	inEpoch3 = types.Vote{Slot: types.Slot{Epoch: 3, View: 1}, Block: types.Hash{1}, Justify: types.Rank{Epoch: 3}}
	era1     = types.Rank{Era: 1}
	era3     = types.Rank{Era: 3}
)

// newerFile returns an export with a vote in view 9. The export from olderFile has a vote in view 3.
func newerFile(t *testing.T) string {
	return document(t, entry(t, 1, 0, 0, votes(vote(9, 1)), justified(0, 0, 8), recordOf(vote(9, 1))))
}

func olderFile(t *testing.T) string {
	return document(t, entry(t, 1, 0, 0, votes(vote(3, 2)), recordOf(vote(3, 2))))
}

func swapped(t *testing.T, text, old, new string) string {
	t.Helper()
	if !strings.Contains(text, old) {
		t.Fatalf("no %q in %s", old, text)
	}
	return strings.Replace(text, old, new, 1)
}

// movedVaults returns cases that import real exports.
func movedVaults(t *testing.T) []interchangeCase {
	own := func(rest ...string) string { return document(t, entry(t, 1, 0, 0, rest...)) }
	newer, older := newerFile(t), olderFile(t)
	return []interchangeCase{
		{name: "moved with its record", missing: true, file: newer, record: theirs,
			signs: stmts{vote(9, 1), vote(10, 1)}, never: stmts{vote(8, 1), vote(9, 2), timeout(10, 7)}},
		{name: "moved without its record", missing: true, file: own(votes(vote(9, 1))), back: true,
			never: stmts{vote(9, 1), vote(10, 1), inEpoch1}, signs: stmts{inEpoch3}},
		{name: "nothing was signed", missing: true, file: own(), back: true, never: stmts{vote(1, 1), inEpoch1},
			signs: stmts{inEpoch3}},
		{name: "nothing was signed, the machine ran", missing: true, file: own(recordOf()), back: true,
			never: stmts{vote(1, 1)}, signs: stmts{inEpoch3}},
		{name: "the same data again", before: signed5,
			file: own(votes(vote(5, 1)), justified(0, 0, 4), recordOf(vote(5, 1))), record: ours,
			signs: stmts{vote(5, 1), vote(6, 1)}, never: stmts{vote(5, 2)}},
		{name: "older data", before: signed5, file: older, record: ours, signs: stmts{vote(5, 1), vote(6, 1)},
			never: stmts{vote(3, 2), vote(4, 1)}},
		{name: "nothing, into a vault that signed", before: signed5, file: own(), back: true,
			never: stmts{vote(5, 1), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "newer data", before: signed5, file: newer, record: theirs, signs: stmts{vote(9, 1), vote(10, 2)},
			never: stmts{vote(5, 1), vote(9, 2)}},
		{name: "newer data without a record", before: signed5, file: own(votes(vote(9, 1))), back: true,
			never: stmts{vote(9, 1), vote(10, 1), inEpoch1}, signs: stmts{inEpoch3}},
		{name: "a newer epoch", before: signed5,
			file: document(t, entry(t, 1, 1, 0, votes(inEpoch1), justified(1, 0, 0),
				recordAt(types.Rank{Epoch: 1}, inEpoch1))),
			record: theirs, signs: stmts{inEpoch1}, never: stmts{vote(9, 1)}},
		{name: "an older epoch", before: stmts{inEpoch1}, file: own(votes(vote(99, 1))), record: ours,
			signs: stmts{inEpoch1}, never: stmts{vote(100, 1)}},
		{name: "votes there, timeouts here", before: stmts{timeout(7, 4)},
			file: own(votes(vote(6, 1)), recordOf(vote(6, 1))), back: true,
			never: stmts{vote(7, 1), vote(8, 1), timeout(8, 6)}, signs: stmts{inEpoch3}},
		{name: "another vote in the slot", before: signed5, file: own(votes(vote(5, 2)), recordOf(vote(5, 2))),
			back: true, never: stmts{vote(5, 1), vote(5, 2), vote(6, 1)}},
		{name: "an era that was given up", missing: true,
			file: own(timeouts(timeout(types.ViewEra, 3)), recordOf(timeout(types.ViewEra, 3))), record: theirs,
			never: stmts{vote(9, 1), proposal(9, 1)}, signs: stmts{timeout(types.ViewEra, 3), lane(1, 1, 1, 1)}},
		{name: "a coin", missing: true, file: document(t, entry(t, 1, 0, 3, recordAt(era3))), back: true,
			never: stmts{vote(9, 1), types.Coin{Era: 1}, lane(3, 1, 1, 1)}, signs: stmts{inEpoch3}},
		{name: "lanes", before: stmts{lane(1, 1, 1, 1)},
			file: document(t, entry(t, 1, 0, 1, votes(lane(1, 1, 2, 1), lane(1, 1, 1, 1)),
				recordAt(era1, lane(1, 1, 1, 1), lane(1, 1, 2, 1)))),
			record: theirs, never: stmts{lane(1, 1, 1, 2), lane(1, 1, 2, 2)},
			signs: stmts{lane(1, 1, 1, 1), lane(1, 1, 2, 1), lane(1, 1, 3, 1)}},
		{name: "lanes of both", before: stmts{lane(1, 1, 1, 1)},
			file: document(t, entry(t, 1, 0, 1, votes(lane(1, 1, 2, 1)), recordAt(era1, lane(1, 1, 2, 1)))),
			back: true, never: stmts{lane(1, 1, 3, 1), types.Timeout{Era: 2, View: 0}}, signs: stmts{inEpoch3}},
		{name: "proposals", missing: true, file: own(proposals(proposed(4)), recordOf(proposed(4))), record: theirs,
			signs: stmts{proposed(4), proposal(5, 1)}, never: stmts{proposal(4, 2), proposal(3, 1)}},
		{name: "a record that was lost before", missing: true,
			file: document(t, entry(t, 1, 2, 2, `"record_lost_at":{"epoch":"2","era":"2","view":"7"}`)), back: true,
			never: stmts{inEpoch3, inEpoch1}},
		{name: "a Resume", missing: true,
			file: own(`"last_resume":{"epoch":"1","height":"5","l1_number":"7","block":"` + types.Hash{1}.String() +
				`","tree_root":"` + types.Hash{}.String() + `","digest":"` +
				domain.Digest(resume(1, 5, 7, 1)).String() + `"}`),
			back: true, signs: stmts{resume(1, 5, 7, 1), resume(1, 6, 8, 2)},
			never: stmts{resume(1, 4, 9, 1), resume(1, 5, 6, 1)}},
	}
}

// oddVaults returns cases whose files are incomplete or inconsistent.
func oddVaults(t *testing.T) []interchangeCase {
	own := func(rest ...string) string { return document(t, entry(t, 1, 0, 0, rest...)) }
	return []interchangeCase{
		{name: "a slot without a digest", missing: true,
			file: own(marks("signed_votes", markWithoutDigest("0", "0", "5")), recordOf(vote(5, 1))), back: true,
			never: stmts{vote(5, 1), vote(5, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "the vote is missing", missing: true, file: own(recordOf(vote(5, 1))), back: true,
			never: stmts{vote(5, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "an older vote", missing: true, file: own(votes(vote(4, 1)), justified(0, 0, 4), recordOf(vote(5, 1))),
			back: true, never: stmts{vote(5, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "an older record", missing: true,
			file: own(votes(vote(5, 1)), justified(0, 0, 4), recordOf(vote(4, 1))), back: true,
			never: stmts{vote(5, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "a vote that only the justify shows", missing: true, file: own(justified(0, 0, 4), recordOf()),
			back: true, never: stmts{vote(5, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "a vote that only the epoch shows", missing: true,
			file: document(t, entry(t, 1, 1, 0, recordAt(types.Rank{Epoch: 1}))), back: true, never: stmts{inEpoch1}},
		{name: "a vote that only the era shows", missing: true,
			file: document(t, entry(t, 1, 0, 2, recordAt(types.Rank{Era: 2}))), back: true,
			never: stmts{types.Vote{Slot: types.Slot{Era: 2, View: 1}}}, signs: stmts{inEpoch3}},
		{name: "a lane is missing", missing: true,
			file: document(t, entry(t, 1, 0, 1, votes(lane(1, 1, 1, 1)),
				recordAt(era1, lane(1, 1, 1, 1), lane(1, 1, 2, 1)))),
			back: true, never: stmts{lane(1, 1, 2, 2), lane(1, 1, 3, 1)}, signs: stmts{inEpoch3}},
		{name: "the record of a later era", missing: true,
			file: own(votes(vote(5, 1)), recordAt(era1, lane(1, 1, 1, 1))), back: true,
			never: stmts{lane(1, 1, 1, 2), vote(6, 1)}, signs: stmts{inEpoch3}},
		{name: "an era that the machine has entered", missing: true, file: own(votes(vote(5, 1)), recordAt(era1)),
			record: theirs, never: stmts{vote(6, 1)}, signs: stmts{lane(1, 1, 1, 1)}},
		{name: "no digests, the last view", missing: true,
			file: own(marks("signed_timeouts", markWithoutDigest("0", "0", "18446744073709551615"))), back: true,
			never: stmts{vote(9, 1), lane(1, 1, 1, 1)}, signs: stmts{inEpoch3}},
		{name: "the last epoch", missing: true,
			file: own(marks("signed_votes", markWithoutDigest("18446744073709551615", "0", "1"))), back: true,
			never: stmts{vote(9, 1), inEpoch3}},
	}
}

// oddFiles returns cases whose files are valid exports in an unusual form.
func oddFiles(t *testing.T) []interchangeCase {
	own := func(rest ...string) string { return document(t, entry(t, 1, 0, 0, rest...)) }
	newer, older := newerFile(t), olderFile(t)
	return []interchangeCase{
		{name: "marks of a whole life, in no order", missing: true,
			file: own(votes(vote(2, 1), vote(9, 1), vote(4, 1), vote(9, 1), vote(1, 2)), justified(0, 0, 8),
				recordOf(vote(9, 1))),
			record: theirs, signs: stmts{vote(9, 1)}, never: stmts{vote(4, 1), vote(9, 2)}},
		{name: "marks of several epochs", missing: true,
			file:   own(votes(vote(99, 1), inEpoch1, vote(5, 1)), recordAt(types.Rank{Epoch: 1}, inEpoch1)),
			record: theirs, signs: stmts{inEpoch1}, never: stmts{vote(99, 1), vote(100, 1)}},
		{name: "the key twice", missing: true, file: joined(older, newer), record: theirs, signs: stmts{vote(9, 1)},
			never: stmts{vote(8, 1)}},
		{name: "the key twice, the newer one first", missing: true, file: joined(newer, older), record: theirs,
			signs: stmts{vote(9, 1)}, never: stmts{vote(8, 1)}},
		{name: "the key twice, each with a part", missing: true,
			file: joined(newer, own(timeouts(timeout(12, 9)), recordOf(timeout(12, 9)))), back: true,
			never: stmts{vote(11, 1), vote(13, 1)}, signs: stmts{inEpoch3}},
		{name: "the key twice, the newer one emptied", missing: true, file: joined(older, own()), back: true,
			never: stmts{vote(4, 1)}, signs: stmts{inEpoch3}},
		{name: "another key too", missing: true, file: joined(document(t, entry(t, 2, 8, 0)), newer), record: theirs,
			signs: stmts{vote(9, 1)}, never: stmts{vote(8, 1)}},
		{name: "two votes in one slot of the file", missing: true,
			file: own(votes(vote(9, 1), vote(9, 2)), recordOf(vote(9, 1))), back: true,
			never: stmts{vote(9, 1), vote(9, 2), vote(10, 1)}, signs: stmts{inEpoch3}},
	}
}

// refusedFiles returns cases whose files must be rejected without changing the vault.
func refusedFiles(t *testing.T) []interchangeCase {
	own := func(rest ...string) string { return document(t, entry(t, 1, 0, 0, rest...)) }
	swap := func(text, old, new string) string { return swapped(t, text, old, new) }
	return []interchangeCase{
		{name: "another chain", file: swap(own(), `"31337"`, `"1"`), refused: "for chain 1"},
		{name: "another AVS", file: swap(own(), domain.AVS.String(), types.Address{1}.String()), refused: "AVS 0x01"},
		{name: "another key", file: document(t, entry(t, 2, 0, 0)), refused: "no data for key"},
		{name: "no key at all", file: document(t), refused: "no data for key"},
		{name: "a newer version", file: swap(own(`"news":1`), `version":"1"`, `version":"2"`), refused: `version "2"`},
		{name: "Ethereum's format",
			file:    `{"metadata":{"interchange_format_version":"5","genesis_validators_root":"0x00"}}`,
			refused: "format"},
		{name: "cut off", file: own(votes(vote(9, 1)))[:150], refused: "truncated JSON"},
		{name: "empty", file: "", refused: "invalid or truncated JSON"},
		{name: "an entry without its votes", file: swap(own(), `"signed_votes":[],`, ""),
			refused: `lacks the field "signed_votes"`},
		{name: "null for a list", file: swap(own(), `"signed_timeouts":[]`, `"signed_timeouts":null`),
			refused: `"signed_timeouts" is null`},
		{name: "an entry without its epoch", file: swap(own(), `"epoch":"0",`, ""), refused: `lacks the field "epoch"`},
		{name: "an entry without its era", file: swap(own(), `"era":"0",`, ""), refused: `lacks the field "era"`},
		{name: "a timeout without its view", file: own(marks("signed_timeouts", `{"epoch":"0","era":"0"}`)),
			refused: `lacks the field "view"`},
		{name: "torn record", file: swap(newerFile(t), `"record":"`, `"record":"AAAA`), refused: "bad safety record"},
		{name: "more behind it", file: own() + own(), refused: "invalid or truncated JSON"},
		{name: "an unknown field", file: own(`"signed_attestations":[]`), refused: "signed_attestations"},
		{name: "a list twice", file: own(votes(vote(9, 1)), votes()), refused: "duplicate field"},
		{name: "a list twice, in other letters", file: own(votes(vote(9, 1)), marks("Signed_Votes")),
			refused: "invalid field name"},
		{name: "a negative number", file: own(marks("signed_votes", markWithoutDigest("0", "0", "-1"))),
			refused: "decimal digits"},
		{name: "a number above 2^64", file: own(marks("signed_votes", markWithoutDigest("0", "0",
			"18446744073709551616"))), refused: "below 2^64"},
		{name: "a bare number", file: swap(own(), `"epoch":"0"`, `"epoch":0`), refused: "decimal string"},
		{name: "a leading zero", file: own(marks("signed_votes", markWithoutDigest("0", "0", "07"))),
			refused: "decimal digits"},
		{name: "an exponent", file: own(marks("signed_votes", markWithoutDigest("0", "0", "1e3"))),
			refused: "decimal digits"},
		{name: "a vote for no slot", file: own(marks("signed_votes", markWithoutDigest("0", "0", "0"))),
			refused: "not a valid slot"},
		{name: "a vote for the era", file: own(marks("signed_votes", markWithoutDigest("0", "0",
			"18446744073709551615"))), refused: "not a valid slot"},
		{name: "a timeout in a fallback era", file: own(marks("signed_timeouts", markWithoutDigest("0", "1", "1"))),
			refused: "not a valid slot"},
		{name: "a lane in a steady era",
			file:    own(marks("signed_votes", `{"epoch":"0","era":"0","view":"1","lane":"1"}`)),
			refused: "not a valid slot"},
		{name: "a lane that nobody has",
			file:    own(marks("signed_votes", `{"epoch":"0","era":"1","view":"1","lane":"4294967297"}`)),
			refused: "lane 4294967297"},
		{name: "a justify from the future", file: own(justified(7, 0, 1)), refused: "above every signed"},
		{name: "a record that is no base64", file: own(`"record":"???"`), refused: "base64"},
		{name: "a short public key", file: swap(own(), newKey(t, 1).Public().String(), "0x12"), refused: "128 hex"},
		{name: "a short digest",
			file:    own(marks("signed_votes", `{"epoch":"0","era":"0","view":"1","digest":"0x12"}`)),
			refused: "64 hex digits"},
		{name: "more marks than a key can sign",
			file: document(t, entry(t, 1, 0, 1, marks("signed_votes",
				slices.Repeat([]string{`{"epoch":"0","era":"1","view":"1","lane":"1"}`}, 2*maxMarks+1)...))),
			refused: "marks in one list"},
		{name: "a huge file", file: strings.Repeat(" ", MaxInterchange) + own(), refused: "limit"},
	}
}
