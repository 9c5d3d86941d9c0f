package slasher

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

type tableFunc = func(types.Epoch) (*committee.Committee, error)

// certifiedCall is a contract call with certificates, in the form that certparts.Fit takes.
type certifiedCall struct {
	encode       func() ([]byte, error)
	certificates []certparts.Certificate
}

func (c *certifiedCall) add(table *committee.Committee, values ...*bindings.QuorumCertificate) *certifiedCall {
	for _, v := range values {
		c.certificates = append(c.certificates, certparts.Certificate{Table: table, Value: v})
	}
	return c
}

// JointCalldata returns the contract calls that prove verified evidence against several operators: one for its
// certificates, and a second one if it is a fork. It does not split large certificates into parts, and leaves out
// the calls of `weigh` that a fork may need in between.
func JointCalldata(d types.Domain, tables func(types.Epoch) (*committee.Committee, error),
	j *evidence.Joint) ([][]byte, error) {
	table, err := tables(j.Epoch())
	if err != nil {
		return nil, fmt.Errorf("find the stake table of epoch %d: %w", j.Epoch(), err)
	}
	t, err := newJointCase(d, tables, &namedTable{Committee: table}, j)
	if err != nil {
		return nil, err
	}
	builders := []func() (*certifiedCall, error){t.proofCall}
	if j.Branches != nil {
		builders = append(builders, t.finalityCall)
	}
	if !j.ForkTable.IsZero() {
		builders = append(builders, func() (*certifiedCall, error) {
			return &certifiedCall{encode: func() ([]byte, error) { return t.abi.Pack("escalate", t.proof) }}, nil
		})
	}
	out := make([][]byte, len(builders))
	for i, build := range builders {
		call, err := build()
		if err != nil {
			return nil, err
		}
		if out[i], err = call.encode(); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// proofCall returns the call that proves the two conflicting certificates.
func (j *jointCase) proofCall() (*certifiedCall, error) {
	certificate := func(x *evidence.SignedStatement) *types.QC {
		v, _ := x.Statement.(types.Vote) // Verify has already checked the type.
		return &types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: x.Signers, Sig: x.Sig}
	}
	out := &certifiedCall{}
	if timeout, ok := j.j.B.Statement.(types.Timeout); ok {
		c, err := calldata.LyingCertificates(j.domain, j.table.Committee, certificate(&j.j.A), timeout, j.j.B.Signers,
			j.j.B.Sig)
		out.encode = func() ([]byte, error) {
			if timeout.Elected.IsZero() {
				return j.abi.Pack("proveLyingCertificates", c.Slot, c.Vote, c.Timeout, c.Certificate, c.Group)
			}
			return j.abi.Pack("proveLyingCertificatesAfterFallback", c.Slot, c.Vote, c.Timeout,
				calldata.Election(timeout, j.j.ElectionPath), c.Certificate, c.Group)
		}
		return out.add(j.table.Committee, &c.Certificate, &c.Group), err
	}
	c, err := calldata.TwoCertificates(j.domain, j.table.Committee, certificate(&j.j.A), certificate(&j.j.B))
	out.encode = func() ([]byte, error) {
		return j.abi.Pack("proveCertificates", c.Slot, c.A, c.B, c.CertificateA, c.CertificateB)
	}
	return out.add(j.table.Committee, &c.CertificateA, &c.CertificateB), err
}

// fit returns the calldata of a call, and the parts that it needs if it is too large for one transaction.
func (s *Slasher) fit(ctx context.Context, build func() (*certifiedCall, error)) ([]byte, []certparts.Part, error) {
	call, err := build()
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	return certparts.Fit(ctx, s.d.L1, s.d.Contracts.Slasher, call.encode, call.certificates...)
}

// postParts submits the parts of large certificates that are not on L1 yet. They go to the public pool, because they
// contain no signature that another reporter could commit to.
func (s *Slasher) postParts(ctx context.Context, parts []certparts.Part) error {
	head, err := s.l1Head(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	_, err = certparts.Submit(ctx, s.d.L1, s.d.Poster, parts, head, 1)
	return err
}
