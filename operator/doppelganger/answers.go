package doppelganger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Question asks a peer how far the sender's own key may have signed. The random challenge prevents the replay of an old
// answer.
type Question struct {
	Asker     types.Address
	Challenge types.Hash
}

// Answer is a peer's response to a Question, which it repeats. Signed is the highest rank (epoch, era and view) at
// which the peer has signed itself, or nil if it does not know. Seen is the highest rank at which the peer has seen a
// signature from the asker, or nil.
type Answer struct {
	Question
	Signed *types.Rank
	Seen   *types.Rank
}

// These constants define the wire format.
const (
	MaxQuestion = 1 + 20 + 32
	MaxAnswer   = MaxQuestion + 2*(1+24)

	questionVersion = 1
)

var (
	// ErrNotAsker means that a peer sent a question about another operator's key.
	ErrNotAsker = errors.New("the request names a different operator than its sender")
	// ErrOtherQuestion means that an answer does not match the question that was sent.
	ErrOtherQuestion = errors.New("the response does not match the request")
)

// Encode returns the canonical encoding of the question.
func (q *Question) Encode() []byte {
	w := types.Writer{}
	q.encode(&w)
	return w.Bytes()
}

func (q *Question) encode(w *types.Writer) {
	w.U8(questionVersion)
	w.Raw(q.Asker[:])
	w.Raw(q.Challenge[:])
}

func (q *Question) decode(r *types.Reader) {
	if v := r.U8(); v != questionVersion {
		r.Fail("question of version %d, want %d", v, questionVersion)
	}
	r.Raw(q.Asker[:])
	q.Challenge = r.Hash()
}

// DecodeQuestion decodes the result of Question.Encode. It returns an error for any other input.
func DecodeQuestion(b []byte) (q Question, err error) {
	r := types.NewReader(b)
	q.decode(r)
	return q, r.Finish()
}

// Encode returns the canonical encoding of the answer.
func (a *Answer) Encode() []byte {
	w := types.Writer{}
	a.encode(&w)
	for _, r := range []*types.Rank{a.Signed, a.Seen} {
		if w.Option(r != nil) {
			w.Rank(*r)
		}
	}
	return w.Bytes()
}

// DecodeAnswer decodes the result of Answer.Encode. It returns an error for any other input.
func DecodeAnswer(b []byte) (a Answer, err error) {
	r := types.NewReader(b)
	a.decode(r)
	for _, to := range []**types.Rank{&a.Signed, &a.Seen} {
		if r.Option() {
			rank := r.Rank()
			*to = &rank
		}
	}
	return a, r.Finish()
}

// Respond returns the encoded answer to a peer that asks how far its key may have signed, given this node's own
// slashing protection state. If this node has lost that state or moved its key away, it leaves Signed empty, because it
// does not know how far it has signed.
func Respond(question []byte, from types.Address, own vault.Protection, w *SeenRanks) ([]byte, error) {
	q, err := DecodeQuestion(question)
	if err != nil {
		return nil, err
	}
	if q.Asker != from {
		return nil, ErrNotAsker
	}
	a := Answer{Question: q}
	if _, back := own.Comeback(); !back && !own.Observing() && !own.Retired() {
		top, _ := own.Top()
		a.Signed = &top
	}
	if saw, ok := w.Highest(from); ok {
		a.Seen = &saw
	}
	return a.Encode(), nil
}

// Committee is the part of a stake table that a Tally needs. It is implemented by *committee.Committee.
type Committee interface {
	Index(types.Address) (types.OperatorIndex, bool)
	Weight(types.Bitmap) (types.Weight, error)
	Quorum() types.Weight
}

// Tally collects the peers' answers about how far this node's key may have signed. It is not safe for concurrent use.
type Tally struct {
	self    types.Address
	answers map[types.Address]types.Rank  // The latest view that each peer has signed in, if the peer knows it.
	seen    map[types.Address]*types.Rank // The latest view in which each peer has seen this key sign, or nil.
}

// NewTally returns an empty tally for the given operator, whose own answer never counts.
func NewTally(self types.Address) *Tally {
	return &Tally{self, map[types.Address]types.Rank{}, map[types.Address]*types.Rank{}}
}

// Add records a peer's answer to a question. An answer without Signed does not count toward Max. It returns an error if
// the answer is malformed or belongs to another question.
func (t *Tally) Add(from types.Address, asked Question, answer []byte) error {
	a, err := DecodeAnswer(answer)
	if err != nil {
		return fmt.Errorf("response from %s: %w", from, err)
	}
	if a.Question != asked || asked.Asker != t.self || from == t.self {
		return fmt.Errorf("response from %s: %w", from, ErrOtherQuestion)
	}
	if saw, again := t.seen[from]; !again || saw == nil || a.Seen != nil && saw.Less(*a.Seen) {
		t.seen[from] = a.Seen
	}
	if a.Signed == nil {
		return nil
	}
	highest := *a.Signed
	if a.Seen != nil && highest.Less(*a.Seen) {
		highest = *a.Seen
	}
	if before, ok := t.answers[from]; !ok || before.Less(highest) {
		t.answers[from] = highest
	}
	return nil
}

// Max returns the rank m from section 7 of docs/internals/protocol.md, or false if there are not enough answers yet. It
// is the lowest rank such that the answers up to m hold a quorum in both m's epoch and the next one.
//
// Suppose that this key had signed beyond the eras that the vault excludes for m. A quorum of one of those two
// committees would then have signed in a later era than m. That quorum shares an honest operator with the quorum that
// answered at most m, which is a contradiction. Answers above m are ignored, so a lying peer can neither inflate m nor
// block recovery.
func (t *Tally) Max(table func(types.Epoch) (Committee, bool)) (types.Rank, bool) {
	operators := make([]types.Address, 0, len(t.answers))
	for a := range t.answers {
		operators = append(operators, a)
	}
	slices.SortFunc(operators, func(a, b types.Address) int { return t.answers[a].Compare(t.answers[b]) })
	for i, a := range operators {
		m := t.answers[a]
		if i+1 < len(operators) && t.answers[operators[i+1]] == m {
			continue // Count all answers that report the same view before evaluating it.
		}
		if m.Epoch+1 > m.Epoch && haveQuorum(table, m.Epoch, operators[:i+1]) && haveQuorum(table, m.Epoch+1,
			operators[:i+1]) {
			return m, true
		}
	}
	return types.Rank{}, false
}

// haveQuorum reports whether the operators hold a quorum of the stake in epoch e.
func haveQuorum(table func(types.Epoch) (Committee, bool), e types.Epoch, operators []types.Address) bool {
	c, ok := table(e)
	if !ok {
		return false
	}
	var signers types.Bitmap
	for _, a := range operators {
		if i, member := c.Index(a); member {
			signers = signers.With(i)
		}
	}
	w, err := c.Weight(signers)
	return err == nil && w >= c.Quorum()
}
