package remote

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// These are the request types. The type follows the version byte.
const (
	requestHello   = 1
	requestPersist = 2
	requestSign    = 3
	requestReturn  = 4
	requestDecrypt = 5
)

// These are the response statuses. The status follows the version byte.
const (
	replyOK      = 0
	replyRefused = 1 // Slashing protection rejected the request. A reason and a detail follow.
	replyBusy    = 2 // Another node is using the signer.
	replyFenced  = 3 // Another node has stored its consensus state since this node did.
	replyBroken  = 4 // The vault has failed, and the signer is stopping.
	replyBad     = 5 // The request is malformed or not allowed.
)

// These are the statement types in the wire format.
const (
	kindVote         = 1
	kindProposal     = 2
	kindTimeout      = 3
	kindAvailability = 4
	kindCoin         = 5
	kindResume       = 6
	kindPeerAuth     = 7
	kindToss         = 8
	kindDealing      = 9
	kindReady        = 10
	kindReceived     = 11
	kindComplete     = 12
	// kindElectedTimeout is a timeout that names elected lanes (protocol 4).
	kindElectedTimeout = 13
	// kindElectedReady is like kindReady, for protocol 4 and later. A signer that lacks kindElectedTimeout rejects it,
	// so its node does not report readiness for a protocol in which it could not sign.
	kindElectedReady = 14
	kindBlobReceipt  = 15
	kindHubsReady    = 16 // A Ready statement that selects hubs.
	kindComplaint    = 17
	kindOverdue      = 18
	kindElection     = 19
)

const (
	wireVersion   = 1
	maxFrame      = vault.MaxRecord + 4<<20
	maxStatements = 2*types.MaxOperators + 16 // The limit for one Persist request.
	minStatement  = 1 + 16
	maxDetail     = 1024
)

// unknownKind is part of the response of every release to a statement type that it does not support.
const unknownKind = "unknown kind of statement"

// ErrProtocol means that the node and the signer use different protocol versions. Retrying does not help.
var ErrProtocol = errors.New("the node and the signer use incompatible protocol versions: run the same release on both")

// checkVersion checks the version in the first byte of a frame. A release that adds a version must also support the
// previous one.
func checkVersion(b []byte) error {
	if len(b) > 0 && b[0] != wireVersion {
		return fmt.Errorf("%w (the peer uses version %d, this side uses %d)", ErrProtocol, b[0], wireVersion)
	}
	return nil
}

// hello is the first request on a connection. A newly started node sets fresh to receive its saved consensus state (the
// safety record). A reconnecting node sends the hashes of the last confirmed record and of the record that it was
// writing.
type hello struct {
	session types.Hash
	fresh   bool
	base    types.Hash
	pending types.Hash
}

// welcome is the response to hello. It describes the key and its slashing protection state.
type welcome struct {
	g1         [64]byte
	g2         [128]byte
	separator  types.Hash
	protection vault.Protection
	record     []byte // The saved consensus state. It is only sent to a newly started node.
}

// request is a decoded request. Its kind determines which other fields are used.
type request struct {
	kind       uint8
	hello      hello
	record     []byte
	statements []types.Statement // The statements to persist, or the single statement to sign.
	returning  types.Rank
	sealed     sealedShare
}

func encodeRequest(q *request) ([]byte, error) {
	w := types.Writer{}
	w.U8(wireVersion)
	w.U8(q.kind)
	switch q.kind {
	case requestHello:
		w.Raw(q.hello.session[:])
		w.Option(q.hello.fresh)
		w.Raw(q.hello.base[:])
		w.Raw(q.hello.pending[:])
	case requestPersist:
		w.Var(q.record)
		w.U32(uint32(len(q.statements)))
		for _, s := range q.statements {
			if err := writeStatement(&w, s); err != nil {
				return nil, err
			}
		}
	case requestSign:
		if err := writeStatement(&w, q.statements[0]); err != nil {
			return nil, err
		}
	case requestReturn:
		w.Rank(q.returning)
	case requestDecrypt:
		w.Raw(q.sealed.public[:])
		w.Raw(q.sealed.encrypted[:])
	}
	return w.Bytes(), nil
}

func decodeRequest(b []byte) (*request, error) {
	if err := checkVersion(b); err != nil {
		return nil, err
	}
	r := types.NewReader(b)
	r.U8()
	q := &request{kind: r.U8()}
	switch q.kind {
	case requestHello:
		q.hello = hello{r.Hash(), r.Option(), r.Hash(), r.Hash()}
	case requestPersist:
		q.record = r.Var(vault.MaxRecord)
		for range r.Count(maxStatements, minStatement) {
			q.statements = append(q.statements, readStatement(r))
		}
	case requestSign:
		q.statements = []types.Statement{readStatement(r)}
	case requestReturn:
		q.returning = r.Rank()
	case requestDecrypt:
		r.Raw(q.sealed.public[:])
		r.Raw(q.sealed.encrypted[:])
	default:
		r.Fail("unknown request %d", q.kind)
	}
	return q, r.Finish()
}

func writeStatement(w *types.Writer, s types.Statement) error {
	switch s := s.(type) {
	case types.Vote:
		w.U8(kindVote)
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
		w.Rank(s.Justify)
	case types.Proposal:
		w.U8(kindProposal)
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
	case types.Timeout:
		writeTimeout(w, s)
	case types.Availability:
		w.U8(kindAvailability)
		w.U64(uint64(s.Epoch))
		w.Raw(s.Payload[:])
	case types.Coin:
		w.U8(kindCoin)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Toss:
		w.U8(kindToss)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Dealing:
		w.U8(kindDealing)
		w.U64(uint64(s.Epoch))
		w.Raw(s.Secret[:])
	case types.Ready:
		writeReady(w, s)
	case types.Resume:
		w.U8(kindResume)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Height))
		for _, h := range []types.Hash{s.Block, s.TreeRoot, s.Table, s.NextTable, s.L1.Hash} {
			w.Raw(h[:])
		}
		w.U64(s.L1.Number)
	case types.PeerAuth:
		w.U8(kindPeerAuth)
		w.Raw(s.PeerIDHash[:])
		w.U64(uint64(s.Epoch))
		w.U64(s.Expiry)
		w.Raw(s.Challenge[:])
	default:
		return writeDataStatement(w, s)
	}
	return nil
}

func readyKind(s types.Ready) uint8 {
	switch {
	case s.HubsFrom != 0:
		return kindHubsReady
	case s.Protocol < types.ProtocolElected:
		return kindReady
	}
	return kindElectedReady
}

func writeReady(w *types.Writer, s types.Ready) {
	w.U8(readyKind(s))
	w.U64(uint64(s.Epoch))
	w.U64(uint64(s.Protocol))
	if s.HubsFrom != 0 {
		w.U16(s.HubsFrom)
	}
}

// optionalKind returns the type of a statement that a node can work without and that an older signer does not support.
// It returns 0 for any other statement.
func optionalKind(s types.Statement) uint8 {
	switch s := s.(type) {
	case blob.Receipt:
		return kindBlobReceipt
	case types.Ready:
		if s.HubsFrom != 0 {
			return kindHubsReady
		}
	}
	return 0
}

func writeTimeout(w *types.Writer, t types.Timeout) {
	if t.Elected.IsZero() {
		w.U8(kindTimeout)
	} else {
		w.U8(kindElectedTimeout)
		w.Raw(t.Elected[:])
	}
	w.Rank(types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View})
	w.Rank(t.High)
}

// writeDataStatement writes a statement about the ordering or storage of data, and rejects any other.
func writeDataStatement(w *types.Writer, s types.Statement) error {
	switch s := s.(type) {
	case types.Complaint:
		w.U8(kindComplaint)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Election:
		w.U8(kindElection)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
		w.U32(uint32(s.Lane))
	case types.Overdue:
		w.U8(kindOverdue)
		w.U64(uint64(s.Epoch))
		w.U64(s.Round)
		w.Raw(s.Payload[:])
	case blob.Receipt:
		w.U8(kindBlobReceipt)
		s.Write(w)
	case fair.Received:
		w.U8(kindReceived)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Namespace))
		w.Raw(s.Transactions[:])
		w.U64(s.TimeMs)
	case fair.Complete:
		w.U8(kindComplete)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Namespace))
		w.U64(s.TimeMs)
		w.U64(s.WindowMs)
	default:
		return &vault.Refusal{Reason: vault.RefusedKind, Detail: fmt.Sprintf("unsupported statement type %T", s)}
	}
	return nil
}

func readStatement(r *types.Reader) types.Statement {
	switch k := r.U8(); k {
	case kindVote:
		return types.Vote{Slot: r.Slot(), Block: r.Hash(), Justify: r.Rank()}
	case kindProposal:
		return types.Proposal{Slot: r.Slot(), Block: r.Hash()}
	case kindTimeout:
		k, high := r.Rank(), r.Rank()
		return types.Timeout{Epoch: k.Epoch, Era: k.Era, View: k.View, High: high}
	case kindElectedTimeout:
		elected, k, high := r.Hash(), r.Rank(), r.Rank()
		if elected.IsZero() {
			r.Fail("the root of the elected lanes is zero")
		}
		return types.Timeout{Epoch: k.Epoch, Era: k.Era, View: k.View, High: high, Elected: elected}
	case kindAvailability:
		return types.Availability{Epoch: types.Epoch(r.U64()), Payload: r.Hash()}
	case kindCoin:
		return types.Coin{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindToss:
		return types.Toss{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindDealing:
		return types.Dealing{Epoch: types.Epoch(r.U64()), Secret: r.Hash()}
	case kindReady, kindElectedReady, kindHubsReady:
		s := types.Ready{Epoch: types.Epoch(r.U64()), Protocol: types.Protocol(min(r.U64(), 1<<16-1))}
		if k == kindHubsReady {
			s.HubsFrom = r.U16()
		}
		if k != readyKind(s) {
			r.Fail("statement type %d for protocol %d", k, s.Protocol)
		}
		return s
	case kindResume:
		s := types.Resume{Epoch: types.Epoch(r.U64()), Height: types.Height(r.U64()), Block: r.Hash(),
			TreeRoot: r.Hash(), Table: r.Hash(), NextTable: r.Hash()}
		s.L1.Hash = r.Hash()
		s.L1.Number = r.U64()
		return s
	case kindPeerAuth:
		return types.PeerAuth{PeerIDHash: r.Hash(), Epoch: types.Epoch(r.U64()), Expiry: r.U64(), Challenge: r.Hash()}
	default:
		return readDataStatement(r, k)
	}
}

// readDataStatement reads the output of writeDataStatement, after its type.
func readDataStatement(r *types.Reader, k uint8) types.Statement {
	switch k {
	case kindComplaint:
		return types.Complaint{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindElection:
		return types.Election{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64()), Lane: types.Lane(r.U32())}
	case kindOverdue:
		return types.Overdue{Epoch: types.Epoch(r.U64()), Round: r.U64(), Payload: r.Hash()}
	case kindBlobReceipt:
		return blob.ReadReceipt(r)
	case kindReceived:
		return fair.Received{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()),
			Transactions: r.Hash(), TimeMs: r.U64()}
	case kindComplete:
		return fair.Complete{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()), TimeMs: r.U64(),
			WindowMs: r.U64()}
	default:
		r.Fail("%s %d", unknownKind, k)
		return nil
	}
}

// reply is a response. It has a status, and a result that depends on the request type.
type reply struct {
	status  uint8
	reason  string // Set for replyRefused.
	detail  string // Set for every status except replyOK.
	welcome *welcome
	sig     *types.Signature
	share   *[128]byte // It has no presence byte, so that all other responses stay the same for older nodes.
}

func encodeReply(p *reply) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	w.U8(p.status)
	if p.status != replyOK {
		w.Var([]byte(p.reason))
		w.Var([]byte(p.detail[:min(len(p.detail), maxDetail)]))
		return w.Bytes()
	}
	if w.Option(p.welcome != nil) {
		w.Raw(p.welcome.g1[:])
		w.Raw(p.welcome.g2[:])
		w.Raw(p.welcome.separator[:])
		w.Var(p.welcome.protection.Encode())
		w.Var(p.welcome.record)
	}
	if w.Option(p.sig != nil) {
		w.Raw(p.sig[:])
	}
	if p.share != nil {
		w.Raw(p.share[:])
	}
	return w.Bytes()
}

func decodeReply(b []byte) (*reply, error) {
	if err := checkVersion(b); err != nil {
		return nil, err
	}
	r := types.NewReader(b)
	r.U8()
	p := &reply{status: r.U8()}
	switch {
	case p.status > replyBad:
		r.Fail("unknown status %d", p.status)
	case p.status != replyOK:
		p.reason, p.detail = string(r.Var(64)), string(r.Var(maxDetail))
		return p, r.Finish()
	}
	if r.Option() {
		p.welcome = &welcome{}
		r.Raw(p.welcome.g1[:])
		r.Raw(p.welcome.g2[:])
		p.welcome.separator = r.Hash()
		protection, err := vault.DecodeProtection(r.Var(vault.MaxProtection))
		if errors.Is(err, vault.ErrVersion) {
			return nil, fmt.Errorf("%w: the signer's journal has an unknown version", ErrProtocol)
		}
		if err != nil {
			r.Fail("protection: %v", err)
		}
		p.welcome.protection = protection
		p.welcome.record = r.Var(vault.MaxRecord)
	}
	if r.Option() {
		p.sig = new(types.Signature)
		r.Raw(p.sig[:])
	}
	if r.Len() > 0 {
		p.share = new([128]byte)
		r.Raw(p.share[:])
	}
	return p, r.Finish()
}

func writeFrame(w io.Writer, body []byte) error {
	if len(body) > maxFrame {
		return fmt.Errorf("frame of %d bytes, limit %d", len(body), maxFrame)
	}
	b := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(body)), uint32(len(body)))
	_, err := w.Write(append(b, body...))
	return err
}

// readFrame reads a length-prefixed frame. It allocates memory as the data arrives, so a false length cannot force a
// large allocation.
func readFrame(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n > maxFrame {
		return nil, fmt.Errorf("%w: frame of %d bytes, limit %d", types.ErrMalformed, n, maxFrame)
	}
	var b bytes.Buffer
	if _, err := io.CopyN(&b, r, int64(n)); err != nil {
		return nil, fmt.Errorf("read frame of %d bytes: %w", n, err)
	}
	return b.Bytes(), nil
}
