package verify

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
)

// Config holds the settings of a Verifier.
type Config struct {
	Domain     types.Domain
	Genesis    types.Hash // hash of block 0
	Committees Committees
	Crypto     Crypto
	Params     types.Params
	// Mascarpone returns an epoch's DA committee. If it is nil, blocks with a DA certificate are rejected.
	Mascarpone func(types.Epoch) (*mascarpone.Committee, bool)
}

// Verifier checks consensus messages. It is safe for concurrent use.
type Verifier struct {
	cfg       Config
	separator types.Hash
	good      *cache
	tosses    coinCache
	rules     ruleset
}

// New returns a Verifier with empty caches.
func New(cfg Config) *Verifier {
	return &Verifier{cfg: cfg, separator: cfg.Domain.Separator(), good: newCache(cacheSize),
		rules: defaultRules}
}

// Message verifies a message completely, including its signatures. Use Claim for aggregates and vote requests. Errors
// are of type *Error. The result omits attachments that the message does not need, which are not verified.
func (v *Verifier) Message(m types.Message) (Verified[types.Message], error) {
	m = trimMessage(m)
	if err := v.run(func(c *check) error { return c.message(m) }); err != nil {
		return Verified[types.Message]{}, err
	}
	return Verified[types.Message]{m}, nil
}

// Signed checks only that a proposal was signed by its proposer. A relay server (Cocoa) checks no more than that before
// it forwards a proposal.
func (v *Verifier) Signed(m *types.ProposalMsg) error {
	return v.run(func(c *check) error {
		return c.signed(m.Statement(), m.Block.Slot.Epoch, m.Block.Header.Proposer, m.Sig)
	})
}

func (c *check) message(m types.Message) error {
	switch m := m.(type) {
	case *types.ProposalMsg:
		return c.proposal(m)
	case *types.TimeoutMsg:
		return c.timeout(m)
	case *types.TCMsg:
		return c.tc(&m.TC)
	case *types.TimeoutPartMsg:
		return c.timeoutPart(&m.Part)
	case *types.QCMsg:
		return c.qcMsg(m)
	case *types.LaneDoneMsg:
		return c.laneDone(&m.Cert)
	case *types.CoinShareMsg:
		return c.coinShare(m)
	case *types.CoinMsg:
		return c.coinMsg(m)
	case *types.HandOverMsg:
		return c.handOver(m.Into, &m.HandOver)
	case *types.AvailabilityMsg:
		return c.signed(m.Body, m.Body.Epoch, m.Signer, m.Sig)
	case *types.VoteMsg:
		return c.voteMsg(m)
	case *types.SumMsg:
		return c.sum(m)
	case *types.TossesMsg:
		return c.tosses(m)
	case *types.OverdueMsg:
		return c.overdue(m.Signed, m.Size)
	}
	return rejectf(Malformed, "unexpected message kind %d", m.Kind())
}

// Block verifies a block that was fetched by its hash. It does not need the leader's signature, because a certificate
// or a descendant already vouches for that hash. The result omits attachments that the block does not need.
func (v *Verifier) Block(b *types.Block) (Verified[*types.Block], error) {
	b = trimBlock(b)
	if err := v.run(func(c *check) error { return c.block(b) }); err != nil {
		return Verified[*types.Block]{}, err
	}
	return Verified[*types.Block]{b}, nil
}

// QC verifies a certificate.
func (v *Verifier) QC(q *types.QC) (Verified[*types.QC], error) {
	if err := v.run(func(c *check) error { return c.qc(q) }); err != nil {
		return Verified[*types.QC]{}, err
	}
	return Verified[*types.QC]{q}, nil
}

// Soundness verifies a payload's soundness certificate, which needs availability signatures from more than one third of
// the stake. At least one honest operator has then checked the whole encoding (docs/internals/tiramisu.md).
func (v *Verifier) Soundness(a *types.AvailabilityCert) error {
	return v.run(func(c *check) error {
		com, err := c.committee(a.Epoch)
		if err != nil {
			return err
		}
		return c.aggregate(com, com.Blocking(), types.Availability{Epoch: a.Epoch, Payload: a.Payload}, a.Signers,
			a.Sig)
	})
}

// check collects the signature checks of one message, so that they run together after all cheap checks have passed.
type check struct {
	v               *Verifier
	claims          []Claim
	afterSignatures []func() error // the most expensive checks
	verified        []types.Hash   // cache keys to add if all checks pass
}

func (v *Verifier) run(rules func(*check) error) error {
	c := check{v: v}
	if err := rules(&c); err != nil {
		return err
	}
	if len(c.claims) > 0 {
		if err := v.cfg.Crypto.Verify(c.claims...); err != nil {
			return &Error{BadSignature, err}
		}
	}
	return c.finish()
}

// finish runs the remaining checks after the signatures have been verified. Only then does it update the cache.
func (c *check) finish() error {
	for _, f := range c.afterSignatures {
		if err := f(); err != nil {
			return err
		}
	}
	c.v.good.add(c.verified...)
	return nil
}

func (c *check) committee(e types.Epoch) (Committee, error) {
	com, ok := c.v.cfg.Committees.Committee(e)
	if !ok {
		return nil, rejectf(UnknownEpoch, "epoch %d", e)
	}
	return com, nil
}

func (c *check) member(e types.Epoch, i types.OperatorIndex) error {
	com, err := c.committee(e)
	if err != nil {
		return err
	}
	if uint64(i) >= uint64(com.N()) {
		return rejectf(UnknownSigner, "index %d in a committee of %d", i, com.N())
	}
	return nil
}

// claim queues the check of a signature, unless the same one has been verified before. All signatures of a message pass
// through here, so a repeated message costs no pairing.
func (c *check) claim(com Committee, signers types.Bitmap, s types.Statement, sig types.Signature) {
	if digest := types.Digest(c.v.separator, s); !c.isVerified(digest[:], sig[:], signers) {
		c.claims = append(c.claims, Claim{com, signers, digest, sig})
	}
}

// isVerified reports whether the cache has the signature, toss or VDF proof with the given bytes. If it does not, they
// are added once all checks have passed. A signature's digest includes the epoch, so it also determines the committee.
func (c *check) isVerified(parts ...[]byte) bool {
	id := types.Keccak(parts...)
	c.verified = append(c.verified, id)
	return c.v.good.has(id)
}

// signed queues the check of one operator's signature.
func (c *check) signed(s types.Statement, e types.Epoch, i types.OperatorIndex, sig types.Signature) error {
	if err := c.member(e, i); err != nil {
		return err
	}
	com, err := c.committee(e)
	if err != nil {
		return err
	}
	c.claim(com, types.NewBitmap(i), s, sig)
	return nil
}

// aggregate checks that the signers have at least the threshold's stake, and queues the check of their signature.
func (c *check) aggregate(com Committee, threshold types.Weight, s types.Statement, signers types.Bitmap,
	sig types.Signature) error {
	w, err := com.Weight(signers)
	if err != nil {
		return &Error{UnknownSigner, err}
	}
	if w < threshold {
		return rejectf(NoQuorum, "the signers have weight %d, but %d is required", w, threshold)
	}
	c.claim(com, signers, s, sig)
	return nil
}

// ReasonOf returns the reason of an *Error, and Malformed for any other error.
func ReasonOf(err error) Reason {
	var e *Error
	if errors.As(err, &e) {
		return e.Reason
	}
	return Malformed
}

// Bytes decodes and checks a frame. It returns votes, aggregates and vote requests as claim, and all other messages as
// m. If err is nil, exactly one of the two is set.
func (v *Verifier) Bytes(frame []byte) (m Verified[types.Message], claim *Claimed[types.Message], err error) {
	raw, err := types.DecodeMessage(frame)
	if err != nil {
		return m, nil, &Error{Malformed, fmt.Errorf("decode frame: %w", err)}
	}
	switch raw.(type) {
	case *types.VoteMsg, *types.PartMsg, *types.GroupVotesMsg, *types.VoteRequestMsg:
		claimed, err := v.Claim(raw)
		if err != nil {
			return m, nil, err
		}
		return m, &claimed, nil
	}
	m, err = v.Message(raw)
	return m, nil, err
}
