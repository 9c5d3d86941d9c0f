package registry

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Start is where a chain begins: what every node must agree on, and where the first operators listen.
type Start struct {
	Domain  types.Domain
	Params  types.Params // of the chain, for ever
	Window  uint64       // slashable window in L1 blocks, at the block that was read; a table counts for half of it
	Genesis types.GenesisParams
	// Protocol is that of epochs 0 and 1.
	Protocol types.Protocol
	Block    *types.Block // block 0, rebuilt here
	Table    []committee.Member
	Sockets  []string // of Table, as they are at the block that was read

	first  *committee.Committee
	record *Record
}

// Record is what the start was read from, for a file.
func (s *Start) Record() *Record { return s.record }

// Committee of an epoch that the genesis table serves: 0 and 1. It counts from the block in which its snapshot was
// opened.
func (s *Start) Committee(epoch types.Epoch) (*committee.Committee, error) {
	if epoch > 1 {
		return nil, fmt.Errorf("the genesis table serves epochs 0 and 1, not %d", epoch)
	}
	return s.first.WithEpoch(epoch, s.Genesis.Seed), nil
}

// Genesis is Recall without files.
func Genesis(ctx context.Context, c *chain.Chain, d *deploy.Deployment) (*Start, error) {
	return LoadStart(ctx, c, d)
}

// LoadStart rebuilds the start of the chain at the finalized block, from the first of the files that the light client's
// state confirms, or from the events of the start, which most nodes forget. What it finds it keeps in the other files;
// one that cannot be written is left alone. ErrNotStarted while the start is not final.
func LoadStart(ctx context.Context, c *chain.Chain, d *deploy.Deployment, files ...string) (*Start, error) {
	at, err := c.Finalized(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the genesis: %w", err)
	}
	var start *Start
	o, err := openStart(ctx, c, d, at)
	if err == nil {
		start, err = loadStartAt(ctx, o, files)
	}
	if err != nil {
		return nil, fmt.Errorf("read the genesis at L1 block %d: %w", at.Number, err)
	}
	return start, nil
}

func loadStartAt(ctx context.Context, o *startContext, files []string) (*Start, error) {
	start, err := o.loadStart(ctx, files)
	if err != nil {
		return nil, err
	}
	for _, path := range files {
		start.record.saveIfMissing(path)
	}
	if err := o.completeTerms(ctx, start); err != nil {
		return nil, err
	}
	start.Sockets, err = sockets(ctx, o.contracts, start.Table)
	return start, err
}

// startContext is what the light client's state says about its start, and where it was announced.
type startContext struct {
	*contracts
	params   types.Params
	table    types.Hash // commitment of epoch 0's
	from, to uint64     // L1 blocks: the snapshot was opened in the first, the start came by the last
	expires  uint64
}

func openStart(ctx context.Context, c *chain.Chain, d *deploy.Deployment, at types.L1Ref) (*startContext, error) {
	r, err := open(ctx, c, d, at)
	if err != nil {
		return nil, err
	}
	o := &startContext{contracts: r}
	age, err := r.light.EpochAge(options(ctx), 0)
	if err != nil {
		return nil, fmt.Errorf("read the age of epoch 0: %w", err)
	}
	if !age.Known {
		return nil,
			fmt.Errorf("%w as of this finalized block: wait until the start is final, or let its owner start it",
				ErrNotStarted)
	}
	life, err := r.light.SNAPSHOTBLOCKS(options(ctx))
	if err != nil {
		return nil, fmt.Errorf("read the life of a snapshot: %w", err)
	}
	o.from, o.to, o.expires = age.L1Block, min(at.Number, age.L1Block+life.Uint64()), age.Expires
	if o.table, err = r.light.TableOf(options(ctx), 0); err != nil {
		return nil, fmt.Errorf("read the table of epoch 0: %w", err)
	}
	o.params, err = parameters(ctx, r)
	return o, err
}

// archiveAdvice goes before the name of a file.
const archiveAdvice = "Nodes forget old logs. Give an RPC that has them (an archive node) for this one start; or " +
	"take the " +
	"file that `espresso client table` prints there, or the one of anybody who runs this chain, and put it at"

// loadStart is the start that a file has, or else the logs.
func (o *startContext) loadStart(ctx context.Context, files []string) (*Start, error) {
	var faults []error
	for _, path := range files {
		record, err := readRecord(path)
		if err == nil && record != nil {
			var start *Start
			if start, err = o.confirm(ctx, record); err == nil {
				return start, nil
			}
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("\n  file %s: %w", path, err))
		}
	}
	start, err := o.searchLogs(ctx)
	if errors.Is(err, ErrForgotten) && len(files) > 0 {
		err = fmt.Errorf("%w\n%s %s", err, archiveAdvice, files[len(files)-1])
	}
	if err != nil {
		return nil, errors.Join(append([]error{err}, faults...)...)
	}
	return start, nil
}

// confirm checks a record against what the light client stored and what L1's headers commit to.
func (o *startContext) confirm(ctx context.Context, record *Record) (*Start, error) {
	if record.Started.Block < o.from || record.Started.Block > o.to {
		return nil, fmt.Errorf("%w: a start in L1 block %d, it was in %d to %d",
			ErrMismatch, record.Started.Block, o.from, o.to)
	}
	rows, err := record.Committee()
	if err != nil {
		return nil, err
	}
	at, err := o.chain.Number(ctx, record.Started.Block)
	if err != nil {
		return nil, fmt.Errorf("read the L1 block of the start: %w", err)
	}
	header, err := o.chain.Header(ctx, at.Hash)
	if err != nil {
		return nil, err
	}
	announced, err := record.startedEvent(header, o.d.LightClient)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	s := &Start{Domain: o.d.Domain(), Params: o.params, Table: rows.Members(), record: record}
	if s.first, err = committee.New(0, types.Hash(announced.Seed), s.Table); err != nil {
		return nil, fmt.Errorf("the snapshot is no committee: %w", err)
	}
	if err := s.check(ctx, o, announced); err != nil {
		return nil, err
	}
	return s, nil
}

// Snapshot is the table that the light client read in a snapshot, in its order, from the events of the chunks.
func Snapshot(rows []*bindings.LightClientMemberRead, id *big.Int) ([]committee.Member, error) {
	var members []committee.Member
	for _, row := range rows {
		if row.SnapshotId.Cmp(id) != 0 {
			continue
		}
		if int(row.Index) != len(members) {
			return nil, fmt.Errorf("%w: member %d of the snapshot came at place %d", ErrMismatch, row.Index,
				len(members))
		}
		key, err := publicKey(row.G1, row.G2)
		if err != nil {
			return nil, fmt.Errorf("key of operator %s: %w", row.Operator, err)
		}
		members = append(members, committee.Member{Operator: types.Address(row.Operator), Key: key,
			Weight: types.Weight(row.Weight)})
	}
	return members, nil
}

// publicKey checks the points.
func publicKey(g1 bindings.G1Point, g2 bindings.G2Point) (*bls.PublicKey, error) {
	a, b := words(g1, g2)
	return bls.ParsePublicKey(a, b)
}

// words are the points' bytes. The contract's G2 has the imaginary part first, as the EVM's precompile and package bls.
func words(g1 bindings.G1Point, g2 bindings.G2Point) (a [64]byte, b [128]byte) {
	for _, w := range []struct {
		from *big.Int
		to   []byte
	}{{g1.X, a[:32]}, {g1.Y, a[32:]}, {g2.X[0], b[:32]}, {g2.X[1], b[32:64]}, {g2.Y[0], b[64:96]}, {g2.Y[1], b[96:]}} {
		w.from.FillBytes(w.to) // uint256 by its ABI type
	}
	return a, b
}

// check compares what was rebuilt with what the light client stored and announced. The commitment binds root, size,
// total and aggregate key.
func (s *Start) check(ctx context.Context, o *startContext, announced *bindings.LightClientStarted) error {
	s.Genesis = types.GenesisParams{
		L1:           types.L1Ref{Number: announced.L1Number, Hash: types.Hash(announced.L1Hash)},
		TimestampMs:  announced.TimestampMs,
		Table:        s.first.Commitment(),
		Seed:         types.GenesisSeed(types.Hash(announced.L1Hash), s.first.Commitment()),
		EmptyPayload: savoiardi.EmptyCommitment,
	}
	s.Block = types.Genesis(s.Genesis)
	for _, c := range []struct {
		what      string
		got, want any
	}{
		{"stored table", s.first.Commitment(), o.table},
		{"announced table", s.first.Commitment(), types.Hash(announced.Table)},
		{"seed", s.Genesis.Seed, types.Hash(announced.Seed)},
		{"genesis block", s.Block.Hash(), types.Hash(announced.Genesis)},
		{"block of the start", announced.Raw.BlockNumber, announced.L1Number + 1},
	} {
		if c.got != c.want {
			return fmt.Errorf("%w: %s is %v by the events and %v in the contract", ErrMismatch, c.what, c.got, c.want)
		}
	}
	header, err := o.chain.Header(ctx, s.Genesis.L1.Hash)
	if err != nil {
		return fmt.Errorf("read the L1 block that the genesis names: %w", err)
	}
	if header.Number.Uint64() != s.Genesis.L1.Number {
		return fmt.Errorf("%w: L1 block %s is number %v, the genesis says %d", ErrMismatch, s.Genesis.L1.Hash,
			header.Number, s.Genesis.L1.Number)
	}
	return nil
}

// completeTerms completes what the chain's rules need from L1: the window, and how long the first table counts.
func (o *startContext) completeTerms(ctx context.Context, s *Start) (err error) {
	if s.Window, err = window(ctx, o.view, o.d); err != nil {
		return err
	}
	if s.Protocol, err = firstProtocol(ctx, o.contracts); err != nil {
		return err
	}
	at, err := o.chain.Number(ctx, o.from)
	if err != nil {
		return fmt.Errorf("read the L1 block in which the snapshot was opened: %w", err)
	}
	s.first = s.first.WithTerms(committee.Terms{ReadAt: at, Expires: o.expires, CoinSeed: s.Block.Header.CoinSeed,
		Protocol: s.Protocol})
	return nil
}

// firstProtocol is that of epochs 0 and 1. Light clients deployed by version 0.1.0 do not name it: they have no such
// function, which their code shows.
func firstProtocol(ctx context.Context, r *contracts) (types.Protocol, error) {
	parsed, err := bindings.LightClientMetaData.GetAbi()
	if err != nil {
		return 0, err
	}
	code, err := r.view.CodeAt(ctx, r.d.LightClient, nil)
	if err != nil {
		return 0, fmt.Errorf("read the code of the light client: %w", err)
	}
	const push4 = 0x63
	if !bytes.Contains(code, append([]byte{push4}, parsed.Methods["PROTOCOL"].ID...)) {
		return types.ProtocolBase, nil
	}
	p, err := r.light.PROTOCOL(options(ctx))
	if err != nil {
		return 0, fmt.Errorf("read LightClient.PROTOCOL: %w", err)
	}
	return types.Protocol(p), nil
}

// parameters are what the chain was made with; the light client holds them and nobody can change them.
func parameters(ctx context.Context, r *contracts) (types.Params, error) {
	p, err := r.light.Parameters(options(ctx))
	if err != nil {
		return types.Params{}, fmt.Errorf("read LightClient.parameters: %w", err)
	}
	out := types.Params{
		EpochBlocks: p.EpochBlocks, RootLag: p.RootLag, BeaconSteps: p.BeaconSteps,
		MinWeight:  types.Weight(p.MinWeight),
		MaxPayload: p.MaxPayload, DADraws: p.DaDraws, DAPercent: p.DaPercent,
	}
	if err := out.Validate(); err != nil {
		return types.Params{}, fmt.Errorf("%w: the light client has parameters that no chain can have: %w", ErrMismatch,
			err)
	}
	return out, nil
}

// sockets asks EspressoAVS where the members listen.
func sockets(ctx context.Context, r *contracts, members []committee.Member) ([]string, error) {
	calls := make([]contractCall, len(members))
	for i, m := range members {
		calls[i] = contractCall{r.d.EspressoAVS, bindings.EspressoAVSMetaData, "socketOf",
			[]any{common.Address(m.Operator)}}
	}
	values, reverts, err := callAll(ctx, r.view, calls)
	if err = errors.Join(append(reverts, err)...); err != nil {
		return nil, fmt.Errorf("read the sockets of operators: %w", err)
	}
	out := make([]string, len(members))
	for i := range members {
		socket, ok := values[i][0].(string)
		if !ok {
			return nil, fmt.Errorf("%w: a socket that is no text", ErrMismatch)
		}
		out[i] = socket
	}
	return out, nil
}
