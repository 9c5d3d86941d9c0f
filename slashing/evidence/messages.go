package evidence

import "github.com/espresso-avs/espresso/core/types"

// FromMessages returns evidence against each operator that signed both messages. The messages can be two votes or
// certificates (E1), two proposals (E2), or a vote or certificate and a timeout or timeout certificate (E3). It returns
// an error if an honest operator could have signed both. It does not verify the signatures.
func FromMessages(d types.Domain, a, b types.Message) ([]*Evidence, error) {
	return FromMessagesWithLanes(d, a, b, nil)
}

// FromMessagesWithLanes is like FromMessages, given the lanes that won the epoch's fallback eras. They are needed to
// compare a vote for the second block of a lane with a single timeout. A timeout certificate has its own.
func FromMessagesWithLanes(d types.Domain, a, b types.Message, lanes types.ElectedLanes) ([]*Evidence, error) {
	for _, m := range []types.Message{a, b} {
		if c, ok := m.(*types.TCMsg); ok && len(c.Lanes) > 0 {
			lanes = c.Lanes
		}
	}
	as, err := signedStatements(a)
	if err != nil {
		return nil, err
	}
	bs, err := signedStatements(b)
	if err != nil {
		return nil, err
	}
	var cases []*Evidence
	rejection := reject(NoOffence, "one of the messages has no signers")
	for _, ta := range as {
		for _, tb := range bs {
			found, err := accuseCommonSigners(d, ta, tb, lanes)
			if err != nil {
				rejection = err
			}
			cases = append(cases, found...)
		}
	}
	if len(cases) == 0 {
		return nil, rejection
	}
	return cases, nil
}

// accuseCommonSigners returns evidence against each operator that signed both statements, or an error if doing so is
// not an offense.
func accuseCommonSigners(d types.Domain, a, b SignedStatement, lanes types.ElectedLanes) ([]*Evidence, error) {
	kind, err := offence(a.Statement, b.Statement)
	if err != nil {
		return nil, err
	}
	both := a.Signers.And(b.Signers)
	if both.Count() == 0 {
		return nil, reject(NoCommonSigner, "no operator signed both messages")
	}
	var cases []*Evidence
	for i := range both.All() {
		e, err := New(d, kind, i, a, b)
		if err == nil {
			e.ElectionPath = electionPath(e.A.Statement, e.B.Statement, lanes)
			err = e.offence(d.Digest(e.A.Statement), d.Digest(e.B.Statement))
		}
		if err != nil {
			return nil, err
		}
		cases = append(cases, e)
	}
	return cases, nil
}

// signedStatements returns the statements that a message's own signers signed. A timeout certificate has one statement
// for each highest QC that its signers reported. Certificates that are embedded in a message are not included, but
// Transcript handles those.
func signedStatements(m types.Message) ([]SignedStatement, error) {
	switch m := m.(type) {
	case *types.VoteMsg:
		return []SignedStatement{{m.Body, types.NewBitmap(m.Signer), m.Sig}}, nil
	case *types.QCMsg:
		return certificate(&m.QC), nil
	case *types.TimeoutMsg:
		return []SignedStatement{{m.Body, types.NewBitmap(m.Signer), m.Sig}}, nil
	case *types.TCMsg:
		return groups(&m.TC), nil
	case *types.ProposalMsg:
		return []SignedStatement{{m.Statement(), types.NewBitmap(m.Block.Header.Proposer), m.Sig}}, nil
	default:
		return nil, reject(Malformed, "a message of type %T cannot be evidence", m)
	}
}

// certificate returns the statement that the signers of a QC signed. The placeholder QC that starts a new epoch has no
// signers and yields nothing (Rule R12 in docs/internals/protocol.md).
func certificate(q *types.QC) []SignedStatement {
	if q.Signers.Count() == 0 {
		return nil
	}
	return []SignedStatement{{q.Vote(), q.Signers, q.Sig}}
}

func groups(t *types.TC) []SignedStatement {
	out := make([]SignedStatement, 0, len(t.Groups))
	for i := range t.Groups {
		g := &t.Groups[i]
		out = append(out, SignedStatement{t.Timeout(g), g.Signers, g.Sig})
	}
	return out
}

func offence(a, b types.Statement) (Kind, error) {
	_, voteA := a.(types.Vote)
	_, voteB := b.(types.Vote)
	_, propA := a.(types.Proposal)
	_, propB := b.(types.Proposal)
	switch {
	case voteA && voteB:
		return TwoVotes, nil
	case propA && propB:
		return TwoProposals, nil
	case (voteA || voteB) && !propA && !propB:
		return LyingTimeout, nil
	default:
		return 0, reject(NoOffence, "signing both a %T and a %T is not an offense", a, b)
	}
}
