package remote

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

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
