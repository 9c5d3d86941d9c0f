// Package certparts posts contract calls whose certificates are too large for one transaction. It moves the
// certificates' non-signers into parts, which are recorded in the CertificateVerifier contract before the call is sent.
// Progress is read from that contract, so a caller that restarts only sends the parts that are still missing.
package certparts

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// rowsPerBudget is the number of non-signers that cost about as much gas as a checkpoint without any.
const rowsPerBudget = 40

// ErrUnsupported means that a call needs parts, but the contract has no verifier.
var ErrUnsupported = errors.New("the certificate does not fit into one transaction, and this version of the contract " +
	"cannot verify it in parts: the contract must be replaced (see docs/admin/replacing.md)")

// Certificate points to a certificate among the arguments of a call.
type Certificate struct {
	Table *committee.Committee
	Value *bindings.QuorumCertificate
}

// Part is one transaction to the verifier. It can be stored as JSON.
type Part struct {
	ID       common.Hash    `json:"id"` // See calldata.Part.
	Verifier common.Address `json:"verifier"`
	Data     hexutil.Bytes  `json:"data"`
	Rows     int            `json:"rows"`
}

// Job returns the transaction that records the part. Its fee budget grows with the number of non-signers.
func (p *Part) Job() poster.Job {
	id := types.Keccak([]byte("espresso/certificate-part/v1"), p.Verifier[:], p.ID[:])
	return poster.Job{ID: common.Hash(id), To: p.Verifier, Data: p.Data, Deeds: uint64(1 + p.Rows/rowsPerBudget)}
}

// Fit returns the calldata of a call to a light client or slasher contract, and the parts that must be recorded first.
// encode must pack the call from the certificates' current values. If the result fits into a transaction, Fit makes no
// request and returns no parts. Otherwise, it overwrites the certificates with their short forms and encodes again.
func Fit(ctx context.Context, l1 bind.ContractCaller, contract common.Address, encode func() ([]byte, error),
	certificates ...Certificate) (data []byte, parts []Part, err error) {
	if data, err = encode(); err != nil || len(data) <= poster.MaxData {
		return data, nil, err
	}
	verifier, err := verifierOf(ctx, l1, contract)
	if err != nil {
		return nil, nil, err
	}
	seen := map[types.Hash]bool{}
	for _, c := range certificates {
		var split []calldata.Part
		*c.Value, split = calldata.Split(c.Table, *c.Value)
		for _, p := range split {
			if seen[p.ID] {
				continue
			}
			seen[p.ID] = true
			packed, err := p.Pack()
			if err != nil {
				return nil, nil, fmt.Errorf("encode a part of the certificate: %w", err)
			}
			parts = append(parts, Part{ID: common.Hash(p.ID), Verifier: verifier, Data: packed, Rows: len(p.Rows)})
		}
	}
	data, err = encode()
	return data, parts, err
}

// verifierOf returns the verifier of a light client or a slasher. Both have the same function for it.
func verifierOf(ctx context.Context, l1 bind.ContractCaller, contract common.Address) (common.Address, error) {
	caller, err := bindings.NewLightClientCaller(contract, l1)
	if err != nil {
		return common.Address{}, fmt.Errorf("bind contract %s: %w", contract, err)
	}
	verifier, err := caller.VERIFIER(&bind.CallOpts{Context: ctx})
	if err != nil && strings.Contains(strings.ToLower(err.Error()), "revert") {
		return common.Address{}, fmt.Errorf("contract %s: %w", contract, ErrUnsupported)
	}
	if err != nil {
		return common.Address{}, fmt.Errorf("read the certificate verifier of contract %s: %w", contract, err)
	}
	return verifier, nil
}

// Missing returns the parts that are not recorded as of an L1 block, or as of the latest one if block is nil.
func Missing(ctx context.Context, l1 bind.ContractCaller, parts []Part, block *big.Int) (missing []Part, err error) {
	for _, p := range parts {
		verifier, err := bindings.NewCertificateVerifierCaller(p.Verifier, l1)
		if err != nil {
			return nil, fmt.Errorf("bind the certificate verifier: %w", err)
		}
		recorded, err := verifier.Recorded(&bind.CallOpts{Context: ctx, BlockNumber: block}, p.ID)
		if err != nil {
			return nil, fmt.Errorf("check whether a part of the certificate is recorded: %w", err)
		}
		if !recorded {
			missing = append(missing, p)
		}
	}
	return missing, nil
}

// Poster is the part of the transaction manager that Submit needs.
type Poster interface {
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
}

// Submit submits the parts that are not recorded as of the L1 block head and are not pending yet. It returns the number
// of parts that are not recorded. factor multiplies their fee budgets, and must be at most 30.
func Submit(ctx context.Context, l1 bind.ContractCaller, p Poster, parts []Part, head, factor uint64) (int, error) {
	missing, err := Missing(ctx, l1, parts, new(big.Int).SetUint64(head))
	if err != nil {
		return 0, err
	}
	for _, part := range missing {
		job := part.Job()
		job.Deeds *= factor
		o, known := p.Outcome(job.ID)
		// A part that was confirmed but is not recorded was removed by a deep reorg. It needs a new job ID, because the
		// transaction manager ignores a job that it has confirmed.
		for known && o.State == poster.Confirmed && o.Block <= head {
			job.ID = common.Hash(types.Keccak(job.ID[:], o.Tx[:]))
			o, known = p.Outcome(job.ID)
		}
		if known && (!o.State.Final() || o.State == poster.Confirmed) {
			continue
		}
		if err := p.Submit(ctx, job); err != nil {
			return 0, fmt.Errorf("submit a part of the certificate to the transaction manager: %w", err)
		}
	}
	return len(missing), nil
}
