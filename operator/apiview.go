package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/admission"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
	"github.com/espresso-avs/espresso/operator/internal/resumption"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// apiView implements the API's view of the node. It only exposes blocks that are decided, retrieved and indexed.
type apiView struct {
	name            string
	version         string
	self            types.Address
	domain          types.Domain
	params          types.Params
	tables          *epochs.Tables
	planned         func(types.Epoch) (*committee.Committee, error)
	disk            *store.Store
	dir             string // The data directory.
	retain          store.Retention
	isMissing       func(*types.Block) (bool, error)
	now             func() time.Time
	data            *availability.Layer
	readPayload     func(context.Context, *types.Block) (*availability.Data, error)
	soundness       *soundness.Collector
	pool            *proposer.Pool
	batches         *batches.Exchange
	decryption      *decryption.Service
	fairOrder       *fairorder.Service
	dealing         func(types.Hash) ([]byte, error)
	admitNamespace  func(types.NamespaceID) error
	evidence        *cases.Store
	fallbackFile    string
	conflictFile    string
	halted          func() bool
	progress        *progress.Progress
	admission       *admission.Gate
	resumptions     *resumption.Service
	peers           func() []types.Address // Returns the connected operators.
	upgrade         *upgrade.Coordinator
	l1Events        *l1reader.Events
	account         *l1reader.Account
	operatorMetrics *l1reader.Metrics
	links           func() []p2p.Status // Returns the state of the connections to other operators.
	clockOffset     func() time.Duration
	socket          func() string // Describes any problem with the registered socket.
	socketConfirmed func() bool
	blobService     func() api.Service
	names           names
	stallAfter      time.Duration // The health check fails after this long without a new block.
	// Reports whether the node cannot sign because its saved voting state is lost or outdated.
	signer    Signer
	observing func() bool

	archive *history.Archive
}

var _ api.Node = (*apiView)(nil)

func (n *Node) newAPIView() *apiView {
	return &apiView{
		name: n.cfg.Name, version: n.deps.Version, self: n.self, domain: n.deps.Start.Domain,
		params: n.deps.Start.Params, tables: n.tables, disk: n.disk, dir: n.cfg.DataDir, data: n.data,
		soundness: n.soundness, pool: n.pool, batches: n.batches, evidence: n.evidence, progress: n.progress,
		resumptions: n.resumption, retain: n.retain,
		observing: n.mustObserve, upgrade: n.upgrade, l1Events: n.l1Events, account: n.account, signer: n.signer,
		operatorMetrics: n.operatorMetrics, readPayload: n.readPayload, fairOrder: n.fairOrder,
		admitNamespace: n.admission.AdmitNamespace, admission: n.admission,
		decryption: n.decryption, dealing: n.epochs.Dealing, fallbackFile: n.cfg.fallbackFile(),
		peers: n.connectedPeers, links: n.network.Peers, clockOffset: n.network.ClockOffset,
		isMissing: n.indexer.IsMissing, now: n.deps.Now, planned: n.epochs.PlannedCommittee,
		conflictFile: n.cfg.conflictFile(), halted: n.halted.Load, archive: n.archive, blobService: n.blobService,
		socket: n.network.SocketProblem, socketConfirmed: n.network.SocketConfirmed,
		stallAfter: max(health.ChainTimeout, 4*n.cfg.Consensus.ViewTimeout),
	}
}

// Submit implements api.Node.
func (v *apiView) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	return v.admission.Submit(ctx, tx)
}

func (v *apiView) enqueue(tx payload.Transaction, h types.Hash, claim *reservations.Claim) error {
	return v.admission.Enqueue(tx, h, claim)
}

// Tip implements api.Node.
func (v *apiView) Tip() types.Height { return v.progress.IndexedHeight() }

// Await implements api.Node.
func (v *apiView) Await(ctx context.Context, h types.Height) error {
	return v.progress.AwaitIndexed(ctx, h)
}

// Block implements api.Node.
func (v *apiView) Block(_ context.Context, h types.Height) (*types.Block, error) {
	if h > v.progress.IndexedHeight() {
		return nil, api.ErrNotFound
	}
	b, err := v.disk.BlockAt(h)
	return b, v.explainMissing(h, err)
}

// HeightOf implements api.Node.
func (v *apiView) HeightOf(_ context.Context, block types.Hash) (types.Height, error) {
	h, err := v.disk.HeightOf(block)
	if err == nil && h > v.progress.IndexedHeight() {
		return 0, api.ErrNotFound
	}
	return h, apiError(err)
}

// Checkpoint implements api.Node.
func (v *apiView) Checkpoint(_ context.Context, h types.Height) (*types.Checkpoint, error) {
	c, err := v.disk.Checkpoint(h)
	return c, apiError(err)
}

// Path implements api.Node.
func (v *apiView) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	path, err := v.disk.Path(h, anchor)
	return path, apiError(err)
}

// Payload implements api.Node.
func (v *apiView) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	b, err := v.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	if err := v.checkRetention(b); err != nil {
		return nil, err
	}
	data, err := v.readPayload(ctx, b)
	if err != nil {
		return nil, apiError(err)
	}
	return data.Payload, nil
}

// checkRetention returns api.ErrPruned for a block whose payload is past the retention period, so that a request cannot
// make this node search all peers for pruned data. It returns api.ErrUnavailable if the payload is in a gap of the
// index. For any other block, it loads the stake table of the block's epoch.
func (v *apiView) checkRetention(b *types.Block) error {
	expired, err := v.disk.Expired(b, v.retain)
	if err != nil {
		return err
	}
	if expired && b.Header.PayloadSize > 0 {
		return fmt.Errorf("%w: the payload of height %d", api.ErrPruned, b.Height)
	}
	if missing, err := v.isMissing(b); err != nil {
		return err
	} else if missing {
		return fmt.Errorf("%w: this node has not downloaded the payload of height %d yet", api.ErrUnavailable, b.Height)
	}
	v.tables.TableOrStored(b.Slot.Epoch)
	return nil
}

// Prove implements api.Node.
func (v *apiView) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	b, err := v.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	if err := v.checkRetention(b); err != nil {
		return nil, err
	}
	data, err := v.readPayload(ctx, b)
	if err != nil {
		return nil, apiError(err)
	}
	proof, _, err := v.data.Prove(b, data, ns)
	return proof, apiError(err)
}

// Soundness implements api.Node.
func (v *apiView) Soundness(_ context.Context, e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	c, err := v.soundness.Certificate(e, commitment)
	return c, apiError(err)
}

// BadEncoding implements api.Node.
func (v *apiView) BadEncoding(_ context.Context, e types.Epoch, commitment types.Hash) ([]byte, error) {
	return v.data.BadEncoding(e, commitment)
}

// Transaction implements api.Node.
func (v *apiView) Transaction(_ context.Context, tx types.Hash) (*api.Location, error) {
	p, err := v.disk.Transaction(tx)
	if err != nil {
		return nil, apiError(err)
	}
	return &api.Location{Height: p.Height, Namespace: p.Namespace, Index: int(p.Index)}, nil
}

// Committee implements api.Node.
func (v *apiView) Committee(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	if c, ok := v.tables.TableOrStored(e); ok {
		return c, nil
	}
	return nil, v.explainMissing(v.params.Last(min(e, v.progress.Epoch())), store.ErrNotFound)
}

var _ renewal.Planner = (*apiView)(nil)

// PlannedCommittee implements renewal.Planner.
func (v *apiView) PlannedCommittee(e types.Epoch) (*committee.Committee, error) {
	c, err := v.planned(e)
	return c, apiError(err)
}

// Resumption implements api.Node.
func (v *apiView) Resumption(ctx context.Context) (*api.Resumption, error) {
	r, err := v.resumptions.Collect(ctx)
	return r, apiError(err)
}

// Evidence implements api.Node.
func (v *apiView) Evidence(context.Context) ([]api.Evidence, error) {
	return evidenceList(v.evidence.Cases())
}

// NewEvidence implements api.Node.
func (v *apiView) NewEvidence(ctx context.Context, n int) ([]api.Evidence, error) {
	for {
		cases, more := v.evidence.News(n)
		if len(cases) > 0 {
			return evidenceList(cases)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-more:
		}
	}
}

var _ api.FallbackReader = (*apiView)(nil)

// FallbackCommit implements api.FallbackReader.
func (v *apiView) FallbackCommit() (commit schema.FallbackCommit, err error) {
	content, err := os.ReadFile(v.fallbackFile)
	if errors.Is(err, os.ErrNotExist) {
		return commit, fmt.Errorf("%w: this node has committed no block in a fallback era", api.ErrNotFound)
	}
	if err == nil {
		err = json.Unmarshal(content, &commit)
	}
	return commit, err
}

var _ branches.Server = (*apiView)(nil)

// Certificates implements branches.Server.
func (v *apiView) Certificates(h types.Height, committed types.Slot) ([]types.Message, error) {
	blocks, err := v.disk.BlocksAt(h)
	if err != nil {
		return nil, apiError(err)
	}
	var handOver *types.HandOverMsg
	if e := v.params.EpochOf(h); h == v.params.Last(e) {
		if handOver, err = v.disk.HandOver(e + 1); err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, apiError(err)
		}
	}
	return branches.Select(blocks, handOver, committed), nil
}

func evidenceList(cases []cases.Case) ([]api.Evidence, error) {
	var out []api.Evidence
	for _, c := range cases {
		e, err := evidence.Decode(c.Evidence)
		if err != nil {
			return nil, fmt.Errorf("stored evidence %s: %w", c.ID, err)
		}
		out = append(out, api.Evidence{ID: c.ID, Kind: e.Kind.String(), Operator: c.Operator, Slot: e.Slot(),
			Bytes: c.Evidence})
	}
	return out, nil
}

// Status implements api.Node.
func (v *apiView) Status() api.Status {
	s := api.Status{Name: v.name, Version: v.version, Operator: v.self, Domain: v.domain, Params: v.params,
		Peers: len(v.peers())}
	epoch := v.progress.Epoch()
	versions := v.upgrade.Status()
	s.Upgrade = upgradeStatus(versions)
	s.Services = append(v.progress.Health.Services(v.conditions(epoch, s.Upgrade.Outdated)),
		reachServices(v.clockOffset(), v.socketConfirmed(), v.socket())...)
	markSigner(s.Services, v.signer, v.observing())
	markProtocolAdvisory(s.Services, versions)
	if v.halted() {
		markHalted(s.Services)
	}
	s.Services = append(s.Services, v.chainService(), progress.StorageService(v.disk.Problem()))
	s.Services = append(s.Services, v.progress.MempoolService(v.pool.PendingSince(), v.stallAfter/2), v.blobService())
	s.Services = append(s.Services, v.archive.Services()...)
	s.Health = progress.Overall(s.Services)
	v.progress.NoteServices(s.Services)
	v.progress.FillStatus(&s)
	membership := v.tables.Membership(s.Rank.Epoch)
	s.Index, s.Member = membership.Index, membership.Member
	if table, ok := v.tables.Table(s.Rank.Epoch); ok && membership.Member {
		s.Weight = table.Member(membership.Index).Weight
	}
	s.Pending, s.PendingBytes = v.pool.Size()
	s.ClockOffset, s.DiskFree = v.clockOffset(), store.FreeSpace(v.dir)
	return s
}

// conditions returns the facts that determine the node's health in epoch e.
func (v *apiView) conditions(e types.Epoch, outdated bool) progress.Conditions {
	c := progress.Conditions{Signing: !v.observing(), Protocol: !outdated, Member: v.tables.Membership(e).Member,
		TableLasts: true}
	if com, ok := v.tables.Table(e); ok {
		c.Quorum = membership.FormQuorum(com, append(v.peers(), v.self))
		c.TableLasts = v.progress.Health.TableLasts(com)
	}
	for next := e + 1; !c.Member && c.JoinsIn == 0 && next <= e+tableLookahead; next++ {
		if first := v.params.First(next); v.tables.Membership(next).Member {
			c.Joins, c.JoinsIn = next, uint64(first-min(first-1, v.progress.IndexedHeight()))
		}
	}
	return c
}

// tableLookahead is the number of future epochs whose stake tables can be known.
const tableLookahead = 2

// apiError wraps errors from the store and the availability layer in the matching API errors.
func apiError(err error) error {
	var refused *availability.Refusal
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrNotFound):
		return fmt.Errorf("%w: %w", api.ErrNotFound, err)
	// ErrUnknownEpoch means that the epoch's stake table was dropped from memory during the request.
	case errors.Is(err, availability.ErrUnavailable), errors.Is(err, availability.ErrUnknownEpoch):
		return fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	case errors.As(err, &refused) && refused.Reason == availability.BadEncoding:
		return fmt.Errorf("%w: %w", api.ErrBadEncoding, err)
	default:
		return err
	}
}
