package slasher

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// StakeTables finds the stake table with which a piece of evidence is verified. It is safe for concurrent use.
//
// Certificates need the table that Ethereum confirms, which the embedded Tables returns, or one that a certified epoch
// root names. An operator's own signatures only need its registered key, so a table on Ethereum that is false or
// missing must not affect them.
type StakeTables struct {
	*operatorapi.Tables
	light   *bindings.LightClientCaller
	avs     *bindings.EspressoAVSCaller
	sources *failover.Group[operatorapi.TableSource]
	chains  *failover.Group[Source] // The operators that provide the epoch roots that the light client lacks.
	domain  types.Domain
	params  atomic.Pointer[types.Params] // Set by firstUnknown.
	*tableCaches
}

// tableCaches holds the results that StakeTables would otherwise fetch or verify again.
type tableCaches struct {
	named    cache[chainEpoch, *namedTable]
	fetched  cache[types.Hash, *committee.Committee] // The tables that certified roots name, by commitment.
	verified cache[types.Hash, verdict]              // The results of verifyWith.
}

// verdict is the result of verifying evidence.
type verdict struct{ err error }

// NewStakeTables returns the stake tables of a network. It only uses the fields Domain, Genesis, Tables, Sources,
// Contracts and L1 of d, and makes no requests.
func NewStakeTables(d Deps) (*StakeTables, error) {
	light, err := bindings.NewLightClientCaller(d.Contracts.LightClient, d.L1)
	if err != nil {
		return nil, fmt.Errorf("bind light client: %w", err)
	}
	avs, err := bindings.NewEspressoAVSCaller(common.Address(d.Domain.AVS), d.L1)
	if err != nil {
		return nil, fmt.Errorf("bind the AVS: %w", err)
	}
	chains := d.Sources
	for _, source := range d.Tables {
		if n, ok := source.(*operatorapi.Node); ok && len(d.Sources) == 0 {
			chains = append(chains, Node{n})
		}
	}
	options := failover.Options{Timeout: time.Minute, Skip: failover.DefaultSkip}
	t := &StakeTables{domain: d.Domain, light: light, avs: avs, tableCaches: &tableCaches{},
		sources: failover.Of(options, d.Tables, nil), chains: failover.Of(options, chains, Source.String)}
	t.named.limit, t.fetched.limit, t.verified.limit = maxCertified, maxCertified, cases.MaxCases
	t.Tables = operatorapi.NewTables(d.Genesis, t.commitment, d.Tables...)
	return t, nil
}

// Tables returns a source of stake tables that verifies each table against the light client.
func Tables(l1 L1, lightClient common.Address,
	genesis func(types.Epoch) (*committee.Committee, error), sources []operatorapi.TableSource) (*operatorapi.Tables,
	error) {
	t, err := NewStakeTables(Deps{L1: l1, Contracts: Contracts{LightClient: lightClient}, Genesis: genesis,
		Tables: sources})
	if err != nil {
		return nil, err
	}
	return t.Tables, nil
}

// Verify verifies evidence against one operator, and returns a table that has the offender in row e.Operator. If the
// evidence consists of the offender's own signatures, the other rows are not verified.
func (t *StakeTables) Verify(ctx context.Context, d types.Domain, e *evidence.Evidence) (*committee.Committee, error) {
	return t.find(ctx, e, func(c *committee.Committee) error {
		// The light client has built the table of the first two epochs from the registered keys.
		if err := e.Verify(d, c); err != nil || e.Epoch() <= 1 || !e.Provable() {
			return err
		}
		return t.checkKey(ctx, c.Member(e.Operator))
	})
}

// ofCase is like Verify for stored evidence, whose offender is known. It leaves the check of the key to the contract.
func (t *StakeTables) ofCase(ctx context.Context, d types.Domain, e *evidence.Evidence,
	offender types.Address) (*committee.Committee, error) {
	return t.find(ctx, e, func(c *committee.Committee) error {
		if c.Has(e.Operator) && c.Member(e.Operator).Operator != offender {
			return fmt.Errorf("row %d of the stake table is not operator %s", e.Operator, offender)
		}
		return e.Verify(d, c)
	})
}

// VerifyJoint verifies evidence against several operators, and returns the table of its certificates.
func (t *StakeTables) VerifyJoint(ctx context.Context, j *evidence.Joint) (*committee.Committee, error) {
	table, err := t.ofJoint(ctx, j)
	if err != nil {
		return nil, err
	}
	return table.Committee, nil
}

// ofJoint is like VerifyJoint, and also returns the origin of the table.
func (t *StakeTables) ofJoint(ctx context.Context, j *evidence.Joint) (*namedTable, error) {
	if err := j.Conflict(t.domain); err != nil {
		return nil, err
	}
	return t.ofCertificates(ctx, j.Epoch(), func(c *committee.Committee) error { return t.verifyWith(ctx, j, c) })
}

// verifyWith verifies evidence with one table of its epoch. It remembers the result, because every step of a case
// looks for its table again.
func (t *StakeTables) verifyWith(ctx context.Context, j *evidence.Joint, table *committee.Committee) error {
	commitment := table.Commitment()
	key := types.Keccak(commitment[:], j.Encode())
	if result, known := t.verified.get(key); known {
		return result.err
	}
	err := j.Verify(t.domain, t.besides(ctx, table))
	if err == nil || j.Branches == nil { // The table of a branch may have been unavailable.
		t.verified.put(key, verdict{err})
	}
	return err
}

// besides returns a function that returns table for its epoch, and the final tables for all other epochs.
func (t *StakeTables) besides(ctx context.Context, table *committee.Committee) tableFunc {
	return func(epoch types.Epoch) (*committee.Committee, error) {
		if epoch == table.Epoch() {
			return table, nil
		}
		return t.Committee(ctx, epoch)
	}
}

// ofFinal returns the final table of an epoch, if it passes check.
func (t *StakeTables) ofFinal(ctx context.Context, epoch types.Epoch,
	check func(*committee.Committee) error) (*namedTable, error) {
	table, err := t.final(ctx, epoch)
	if err != nil {
		return nil, fmt.Errorf("%w: find the stake table of epoch %d: %w", evidencesource.ErrUnverified, epoch, err)
	}
	return table, check(table.Committee)
}

// ofCertificates is like ofFinal, and also tries the tables that certified roots name.
func (t *StakeTables) ofCertificates(ctx context.Context, epoch types.Epoch,
	check func(*committee.Committee) error) (*namedTable, error) {
	table, err := t.ofFinal(ctx, epoch, check)
	if err == nil {
		return table, nil
	}
	if epoch > 1 {
		if table, other := t.firstCertified(ctx, epoch, check); other == nil {
			return table, nil
		}
	}
	return nil, err
}

// servedWith returns a request for an epoch's table, which fails unless the table has this commitment.
func servedWith(epoch types.Epoch,
	commitment types.Hash) failover.Request[operatorapi.TableSource, *committee.Committee] {
	return func(ctx context.Context, source operatorapi.TableSource) (*committee.Committee, error) {
		table, err := source.Table(ctx, epoch)
		if err == nil && table.Commitment() != commitment {
			return nil, operatorapi.ErrNoTable
		}
		return table, err
	}
}

// find returns a table of the evidence's epoch that passes check. For an operator's own signatures, it also tries the
// tables that operators serve.
func (t *StakeTables) find(ctx context.Context, e *evidence.Evidence,
	check func(*committee.Committee) error) (*committee.Committee, error) {
	search := t.ofCertificates
	if e.Provable() {
		search = t.ofFinal
	}
	table, err := search(ctx, e.Epoch(), check)
	if err == nil {
		return table.Committee, nil
	}
	if e.Epoch() <= 1 || !e.Provable() {
		return nil, err
	}
	var found *committee.Committee
	tried, served := map[types.Hash]bool{}, 0
	request := func(limited context.Context, source operatorapi.TableSource) (*committee.Committee, error) {
		c, err := source.Table(limited, e.Epoch())
		if err != nil {
			return nil, err
		}
		if found == nil && !tried[c.Commitment()] && check(c) == nil {
			found = c
		}
		tried[c.Commitment()] = true
		// The epoch must exist. Otherwise, an offender could make the slasher pay for any number of invented epochs.
		if served++; found != nil && (3*served > len(t.sources.Ordered()) || t.isReached(ctx, e.Epoch())) {
			return found, nil
		}
		return nil, operatorapi.ErrNoTable
	}
	if c, err := failover.First(ctx, t.sources, request); err == nil {
		return c, nil
	}
	return nil, err
}

// isReached reports whether the light client is known to have an epoch's table, or to have skipped the epoch.
func (t *StakeTables) isReached(ctx context.Context, epoch types.Epoch) bool {
	age, err := t.light.EpochAge(&bind.CallOpts{Context: ctx}, uint64(epoch))
	return err == nil && (age.Known || age.Expires == 0)
}

// checkKey returns an error unless a row has its operator's registered key. Evidence with a different key would take
// the case ID of the real evidence, and the contract would reject it.
func (t *StakeTables) checkKey(ctx context.Context, m committee.Member) error {
	registered, err := t.avs.CurrentKey(&bind.CallOpts{Context: ctx}, common.Address(m.Operator))
	if err != nil {
		return fmt.Errorf("%w: read the key of operator %s: %w", evidencesource.ErrUnverified, m.Operator, err)
	}
	k := calldata.Key(m.Key)
	if types.Keccak(encodeWords(k.G1.X, k.G1.Y, k.G2.X[0], k.G2.X[1], k.G2.Y[0], k.G2.Y[1])) != registered {
		return fmt.Errorf("%w %s", errOtherKey, m.Operator)
	}
	return nil
}

var errOtherKey = errors.New("the signatures are not from the registered key of operator")
