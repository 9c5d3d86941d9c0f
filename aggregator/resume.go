package aggregator

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
	"github.com/espresso-avs/espresso/internal/failover"
)

// Recovery resumes a light client whose stake tables have all expired, which happens if no checkpoint is posted for
// half of the slashable window (see docs/admin/deploying.md). It takes a new snapshot of the operators' stake, and then
// posts a statement of the chain's position that a quorum of that snapshot has signed. Anyone can run it, because the
// contract verifies both steps.
type Recovery struct {
	Deployment *deploy.Deployment
	L1         RecoveryL1
	Poster     RecoveryPoster
	Sources    []Endorser
	// Returns the operators' current keys and stake from L1.
	Now func(context.Context) (*committee.Committee, error)
	Log zerolog.Logger
	// TableCheck compares the statement's stake tables with EigenLayer. It is optional.
	TableCheck *tablecheck.Checker
}

// RecoveryL1 is the part of an Ethereum client that a Recovery needs. *ethclient.Client implements it.
type RecoveryL1 interface {
	bind.ContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*gethtypes.Header, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error)
}

// RecoveryPoster is the part of the transaction manager that a Recovery needs. The caller must run it.
type RecoveryPoster interface {
	Submit(ctx context.Context, job poster.Job) error
	Wait(ctx context.Context, id common.Hash) (poster.Outcome, error)
}

// Endorser is an operator that provides a statement of where the light client should resume, with the signatures that
// it has collected for it. Recovery verifies the signatures.
type Endorser interface {
	Resumption(ctx context.Context) (types.Resume, map[types.Address]types.Signature, error)
	String() string
}

// ErrNotExpired means that the light client still has a valid stake table, so ordinary checkpoints still work.
var ErrNotExpired = errors.New("the light client needs no recovery")

// Endorsed is a statement of the chain position at which an expired light client should resume, and the members of a
// stake table that signed it.
type Endorsed struct {
	Statement types.Resume
	Signers   types.Bitmap
	Weight    types.Weight
	Total     types.Weight
	sigs      []types.Signature
	resumed   *types.Words // The header of the statement's block, or nil if the light client is not strict.
	link      link         // The proof that resumed extends the light client's latest block.
}

// Look checks that the light client's stake tables have expired, and returns the statement of where to resume that a
// quorum of the current operators has signed. It sends no transactions.
func (r *Recovery) Look(ctx context.Context) (*Endorsed, error) {
	if err := r.checkExpired(ctx); err != nil {
		return nil, err
	}
	now, err := r.Now(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the current stake table: %w", err)
	}
	return r.prepare(ctx, now)
}

// Run resumes the light client. It takes a snapshot of the operators' stake on L1, collects signatures from a quorum of
// that snapshot, and posts them. It calls Look first, so that it spends nothing unless a quorum is signing.
func (r *Recovery) Run(ctx context.Context) (*Endorsed, error) {
	if _, err := r.Look(ctx); err != nil {
		return nil, err
	}
	snapshot, err := r.takeSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	e, err := r.prepare(ctx, snapshot)
	if err != nil {
		return nil, err
	}
	sig, err := bls.Aggregate(e.sigs)
	if err != nil {
		return nil, fmt.Errorf("aggregate the signatures: %w", err)
	}
	call, err := calldata.Resume(r.Deployment.Domain(), snapshot, e.Statement, e.Signers, sig)
	if err != nil {
		return nil, err
	}
	return e, r.postResume(ctx, snapshot, call, e)
}

// prepare returns the statement that a quorum of table has signed, with the proof that a strict light client requires.
// It returns an error if the statement has a false stake table, or does not extend that light client's latest block.
func (r *Recovery) prepare(ctx context.Context, table *committee.Committee) (*Endorsed, error) {
	e, err := r.collectSignatures(ctx, table)
	if err != nil {
		return nil, err
	}
	if err := r.checkStatement(ctx, e.Statement); err != nil {
		return nil, err
	}
	if e.Weight < table.Quorum() {
		return nil, fmt.Errorf("operators with %d of %d gwei have signed, but %d are needed: try again when more "+
			"operators are connected, and provide the URLs of several. If the chain has halted, more operators must "+
			"run `espresso operator approve-resume`", e.Weight, e.Total, table.Quorum())
	}
	if err := r.TableCheck.Reject(ctx, tablecheck.OfResume(e.Statement)...); err != nil {
		return nil, err
	}
	if err := r.proveExtension(ctx, e); err != nil {
		return nil, err
	}
	return e, nil
}

func (r *Recovery) proveExtension(ctx context.Context, e *Endorsed) error {
	light, err := r.lightClient()
	if err != nil {
		return err
	}
	at, from := &bind.CallOpts{Context: ctx}, r.sources()
	if strict, err := deploy.IsStrict(at, r.L1, r.Deployment.LightClient); err != nil || !strict {
		return err
	}
	final, err := light.Finalized(at)
	if err != nil {
		return fmt.Errorf("read the light client's finalized block: %w", err)
	}
	if e.resumed, err = fetchHeader(ctx, from, e.Statement.Height, e.Statement.Block); err != nil {
		return fmt.Errorf("get the header of block %d: %w", e.Statement.Height, err)
	}
	if e.Statement.Block == final.BlockHash {
		e.link = link{previous: e.resumed}
		return nil
	}
	e.link, err = fetchLink(ctx, from, types.Height(final.Height), final.BlockHash, e.resumed)
	return err
}

func (r *Recovery) sources() *failover.Group[Endorser] {
	return failover.Of(failover.Options{Timeout: time.Minute}, r.Sources, Endorser.String)
}

func (r *Recovery) lightClient() (*bindings.LightClientCaller, error) {
	light, err := bindings.NewLightClientCaller(r.Deployment.LightClient, r.L1)
	if err != nil {
		return nil, fmt.Errorf("bind light client: %w", err)
	}
	return light, nil
}

func (r *Recovery) l1Head(ctx context.Context) (uint64, error) {
	head, err := r.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return 0, fmt.Errorf("read L1 head: %w", err)
	}
	return head.Number.Uint64(), nil
}

// checkExpired returns ErrNotExpired unless all of the light client's stake tables have expired.
func (r *Recovery) checkExpired(ctx context.Context) error {
	light, err := r.lightClient()
	if err != nil {
		return err
	}
	at := &bind.CallOpts{Context: ctx}
	next, err := light.NextRoot(at)
	if err != nil {
		return fmt.Errorf("read the light client's next epoch root: %w", err)
	}
	current, err := light.CurrentEpoch(at)
	if err != nil {
		return fmt.Errorf("read the light client's epoch: %w", err)
	}
	head, err := r.l1Head(ctx)
	if err != nil {
		return err
	}
	for _, epoch := range []uint64{next.Epoch + 1, next.Epoch, current} {
		age, err := light.EpochAge(at, epoch)
		if err != nil {
			return fmt.Errorf("read the age of epoch %d from the light client: %w", epoch, err)
		}
		if head <= age.Expires {
			return fmt.Errorf("%w: the stake table of epoch %d is valid until L1 block %d, and the current block is %d",
				ErrNotExpired, epoch, age.Expires, head)
		}
	}
	return nil
}

// collectSignatures asks every operator where the light client should resume, and returns the statement whose signers
// have the most weight in table.
func (r *Recovery) collectSignatures(ctx context.Context, table *committee.Committee) (*Endorsed, error) {
	found := map[types.Resume]*Endorsed{}
	var best *Endorsed
	var errs []error
	type signed struct {
		statement types.Resume
		sigs      map[types.Address]types.Signature
	}
	request := func(ctx context.Context, from Endorser) (s signed, err error) {
		s.statement, s.sigs, err = from.Resumption(ctx)
		return s, err
	}
	sources := r.sources()
	for _, got := range failover.All(ctx, sources, sources.Ordered(), request) {
		if got.Err != nil {
			errs = append(errs, got.Err)
			continue
		}
		s, sigs := got.Value.statement, got.Value.sigs
		if found[s] == nil {
			found[s] = &Endorsed{Statement: s, Total: table.Total()}
		}
		found[s].addSignatures(r.Deployment.Domain().Digest(s), table, sigs)
		if best == nil || found[s].Weight > best.Weight {
			best = found[s]
		}
	}
	if best == nil {
		return nil, fmt.Errorf("no operator returned a resume statement: %w", errors.Join(errs...))
	}
	return best, nil
}

// addSignatures adds the valid signatures of members that have not been counted yet.
func (e *Endorsed) addSignatures(digest types.Hash, table *committee.Committee,
	sigs map[types.Address]types.Signature) {
	for operator, sig := range sigs {
		i, member := table.Index(operator)
		if !member || e.Signers.Has(i) || table.Verify(i, digest, sig) != nil {
			continue
		}
		e.Signers, e.sigs, e.Weight = e.Signers.With(i), append(e.sigs, sig), e.Weight+table.Member(i).Weight
	}
}

// postResume sends the resume call. If the certificate is too large for it, the parts that are not on L1 yet are sent
// first.
func (r *Recovery) postResume(ctx context.Context, snapshot *committee.Committee, call calldata.ResumeCall,
	e *Endorsed) error {
	encode := func() ([]byte, error) {
		if e.resumed == nil {
			return packCall("resume", call.Resumption, call.Certificate)
		}
		return packCall("resumeFrom", call.Resumption, call.Certificate, calldata.Words(e.link.previous),
			calldata.Words(e.resumed), e.link.path)
	}
	budgets := uint64(1 + len(call.Certificate.NonSigners)*nonSignerGas/checkpointGas)
	data, parts, err := certparts.Fit(ctx, r.L1, r.Deployment.LightClient, encode,
		certparts.Certificate{Table: snapshot, Value: &call.Certificate})
	if err != nil {
		return fmt.Errorf("encode resume: %w", err)
	}
	if parts, err = certparts.Missing(ctx, r.L1, parts, nil); err != nil {
		return err
	}
	jobs := make([]poster.Job, len(parts))
	for i := range parts {
		jobs[i] = parts[i].Job()
	}
	if err := r.post(ctx, "record", jobs...); err != nil {
		return err
	}
	return r.post(ctx, "resume", poster.Job{To: r.Deployment.LightClient, Data: data, Deeds: budgets})
}

// post submits calls of one contract function together, and waits until all of them have ended. It sets their IDs.
func (r *Recovery) post(ctx context.Context, method string, jobs ...poster.Job) error {
	head, err := r.l1Head(ctx)
	if err != nil {
		return err
	}
	for i := range jobs {
		// The job ID includes the L1 block, because a later stake snapshot may need the same call again, and the
		// transaction manager ignores an ID that it has confirmed.
		jobs[i].ID = common.Hash(types.Keccak([]byte("espresso/aggregator/recovery/v1"),
			new(big.Int).SetUint64(head).Bytes(), jobs[i].Data))
		if err := r.Poster.Submit(ctx, jobs[i]); err != nil {
			return fmt.Errorf("submit %s to the transaction manager: %w", method, err)
		}
	}
	var failure error
	for _, job := range jobs {
		o, err := r.Poster.Wait(ctx, job.ID)
		if err != nil {
			return fmt.Errorf("wait for %s: %w", method, err)
		}
		if o.State != poster.Confirmed {
			failure = fmt.Errorf("%s was %s: %s", method, o.State, o.Reason)
			continue
		}
		r.Log.Info().Str("call", method).Stringer("tx", o.Tx).Uint64("l1_block", o.Block).Uint64("gas", o.GasUsed).
			Msg("Ethereum confirmed a transaction that helps to restart the expired light client")
	}
	return failure
}
