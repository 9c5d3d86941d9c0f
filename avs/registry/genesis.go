package registry

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/keycache"
)

// Start describes the genesis of a chain. It holds the values that all nodes must agree on, and the network addresses
// of the first operators.
type Start struct {
	Domain  types.Domain
	Params  types.Params // The chain's parameters, which never change.
	Window  uint64       // Current slashable window, in L1 blocks. A stake table is valid for half of it.
	Genesis types.GenesisParams
	// Protocol is the protocol version of epochs 0 and 1.
	Protocol types.Protocol
	Block    *types.Block // Block 0, rebuilt locally.
	Table    []committee.Member
	Sockets  []string // The current socket of each member of Table.

	first  *committee.Committee
	record *Record
}

// Record returns the proof from which the genesis was loaded, so that it can be saved to a file.
func (s *Start) Record() *Record { return s.record }

// Committee returns the committee of epoch 0 or 1, which both use the genesis stake table. It returns an error for any
// other epoch. The table's validity starts at the L1 block in which the light client began to record the operators'
// stake.
func (s *Start) Committee(epoch types.Epoch) (*committee.Committee, error) {
	if epoch > 1 {
		return nil, fmt.Errorf("the genesis stake table is for epochs 0 and 1, not %d", epoch)
	}
	return s.first.WithEpoch(epoch, s.Genesis.Seed), nil
}

// Genesis rebuilds the chain's genesis from L1 like LoadStart, but neither reads nor saves a local copy.
func Genesis(ctx context.Context, c *chain.Chain, d *deployment.Deployment) (*Start, error) {
	return LoadStart(ctx, c, d)
}

// LoadStart rebuilds the genesis as of the finalized L1 block. It uses the first of the files whose saved copy of the
// genesis (see Record) matches the light client's state. If there is none, it reads the light client's events, which
// most nodes prune eventually. It then saves the record to the other files, and ignores write errors. It returns
// ErrNotStarted until the light client's start is finalized. It also works if the finalized state has been pruned.
func LoadStart(ctx context.Context, c *chain.Chain, d *deployment.Deployment, files ...string) (*Start, error) {
	start, err := readFinalized(ctx, c, func(state, final types.L1Ref) (*Start, error) {
		o, err := openStart(ctx, c, d, state)
		if err != nil {
			return nil, err
		}
		if o.to = min(o.to, final.Number); o.from > o.to {
			return nil, ErrNotStarted
		}
		return loadStartAt(ctx, o, files)
	})
	if err != nil {
		return nil, fmt.Errorf("read the genesis: %w", err)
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

// startContext holds the light client's stored genesis values, and the range of L1 blocks that contains its start.
type startContext struct {
	*contracts
	params   types.Params
	table    types.Hash // Commitment to the stake table of epoch 0.
	from, to uint64     // The stake snapshot began in L1 block from, and the light client started by block to.
	expires  uint64
}

func openStart(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (*startContext, error) {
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
			fmt.Errorf("%w as of this finalized block: wait until its start is finalized, or have its owner start it",
				ErrNotStarted)
	}
	life, err := r.light.SNAPSHOTBLOCKS(options(ctx))
	if err != nil {
		return nil, fmt.Errorf("read the lifetime of a snapshot: %w", err)
	}
	o.from, o.to, o.expires = age.L1Block, min(at.Number, age.L1Block+life.Uint64()), age.Expires
	if o.table, err = r.light.TableOf(options(ctx), 0); err != nil {
		return nil, fmt.Errorf("read the table of epoch 0: %w", err)
	}
	o.params, err = parameters(ctx, r)
	return o, err
}

// archiveAdvice tells the user what to do if Ethereum nodes have pruned the logs of the light client's start
// (ErrForgotten). A file path follows it.
const archiveAdvice = "Ethereum nodes prune old logs. Use an RPC that has them (an archive node) for this first " +
	"start. Alternatively, run `espresso client table` against such an RPC, or copy the file from any node of this " +
	"chain, and save it as"

// loadStart returns the genesis from the first valid file, or otherwise from the logs.
func (c *startContext) loadStart(ctx context.Context, files []string) (*Start, error) {
	var errs []error
	for _, path := range files {
		record, err := readRecord(path)
		if err == nil && record != nil {
			var start *Start
			if start, err = c.confirm(ctx, record); err == nil {
				return start, nil
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("\n  file %s: %w", path, err))
		}
	}
	start, err := c.searchLogs(ctx)
	if errors.Is(err, ErrForgotten) && len(files) > 0 {
		err = fmt.Errorf("%w\n%s %s", err, archiveAdvice, files[len(files)-1])
	}
	if err != nil {
		return nil, errors.Join(append([]error{err}, errs...)...)
	}
	return start, nil
}

// confirm verifies a saved copy of the genesis against the light client's state and the L1 header, and returns the
// genesis.
func (c *startContext) confirm(ctx context.Context, record *Record) (*Start, error) {
	if record.Started.Block < c.from || record.Started.Block > c.to {
		return nil, fmt.Errorf("%w: the record has the start in L1 block %d, but it was in blocks %d to %d",
			ErrMismatch, record.Started.Block, c.from, c.to)
	}
	rows, err := record.Committee()
	if err != nil {
		return nil, err
	}
	at, err := c.chain.Number(ctx, record.Started.Block)
	if err != nil {
		return nil, fmt.Errorf("read the L1 block of the start: %w", err)
	}
	header, err := c.chain.Header(ctx, at.Hash)
	if err != nil {
		return nil, err
	}
	announced, err := record.startedEvent(header, c.d.LightClient)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	s := &Start{Domain: c.d.Domain(), Params: c.params, Table: rows.Members(), record: record}
	if s.first, err = committee.New(0, types.Hash(announced.Seed), s.Table); err != nil {
		return nil, fmt.Errorf("the snapshot is not a valid committee: %w", err)
	}
	if err := s.check(ctx, c, announced); err != nil {
		return nil, err
	}
	return s, nil
}

// Snapshot rebuilds a stake table that the light client recorded, given its ID and the light client's MemberRead
// events. The events must be in order.
func Snapshot(rows []*bindings.LightClientMemberRead, id *big.Int) ([]committee.Member, error) {
	var members []committee.Member
	for _, row := range rows {
		if row.SnapshotId.Cmp(id) != 0 {
			continue
		}
		if int(row.Index) != len(members) {
			return nil, fmt.Errorf("%w: member %d of the snapshot is at position %d", ErrMismatch, row.Index,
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

// publicKey converts the contract's points to a validated BLS key.
func publicKey(g1 bindings.G1Point, g2 bindings.G2Point) (*bls.PublicKey, error) {
	a, b := pointBytes(g1, g2)
	return keycache.Parse(a, b)
}

// pointBytes serializes the points. The contract's G2 coordinates have the imaginary part first, as do the EVM
// precompile and package bls.
func pointBytes(g1 bindings.G1Point, g2 bindings.G2Point) (a [64]byte, b [128]byte) {
	for _, w := range []struct {
		from *big.Int
		to   []byte
	}{{g1.X, a[:32]}, {g1.Y, a[32:]}, {g2.X[0], b[:32]}, {g2.X[1], b[32:64]}, {g2.Y[0], b[64:96]}, {g2.Y[1], b[96:]}} {
		w.from.FillBytes(w.to) // The ABI type is uint256, so the value fits.
	}
	return a, b
}

// check compares the rebuilt genesis with what the light client stored and emitted. The table's commitment covers its
// root, size, total weight and aggregate key.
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
			return fmt.Errorf("%w: %s is %v according to the events, but %v in the contract", ErrMismatch, c.what,
				c.got, c.want)
		}
	}
	header, err := o.chain.Header(ctx, s.Genesis.L1.Hash)
	if err != nil {
		return fmt.Errorf("read the L1 block that the genesis refers to: %w", err)
	}
	if header.Number.Uint64() != s.Genesis.L1.Number {
		return fmt.Errorf("%w: L1 block %s has number %v, but the genesis has %d", ErrMismatch, s.Genesis.L1.Hash,
			header.Number, s.Genesis.L1.Number)
	}
	return nil
}

// completeTerms reads the remaining values that the protocol needs from L1: the slashable window, the protocol version
// and the validity period of the first stake table.
func (c *startContext) completeTerms(ctx context.Context, s *Start) (err error) {
	if s.Window, err = window(ctx, c.view, c.d); err != nil {
		return err
	}
	if s.Protocol, err = firstProtocol(ctx, c.contracts); err != nil {
		return err
	}
	at, err := c.chain.Number(ctx, c.from)
	if err != nil {
		return fmt.Errorf("read the L1 block in which the snapshot was opened: %w", err)
	}
	s.first = s.first.WithTerms(committee.Terms{ReadAt: at, Expires: c.expires, CoinSeed: s.Block.Header.CoinSeed,
		Protocol: s.Protocol})
	return nil
}

// firstProtocol returns the protocol version of epochs 0 and 1. A light client that was deployed by version 0.1.0 has
// no PROTOCOL function, which is detected by searching its code for the selector.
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

// parameters reads the chain's immutable parameters from the light client.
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
		return types.Params{}, fmt.Errorf("%w: the light client has invalid chain parameters: %w", ErrMismatch,
			err)
	}
	return out, nil
}

// sockets reads the members' network addresses from EspressoAVS.
func sockets(ctx context.Context, r *contracts, members []committee.Member) ([]string, error) {
	call, err := newOperatorCall(r.d.EspressoAVS, bindings.EspressoAVSMetaData, "socketOf", anyOperator)
	if err != nil {
		return nil, err
	}
	operators := make([]common.Address, len(members))
	for i, m := range members {
		operators[i] = common.Address(m.Operator)
	}
	results, err := callForEach(ctx, r.view, operators, call)
	if err != nil {
		return nil, fmt.Errorf("read the sockets of operators: %w", err)
	}
	out := make([]string, len(members))
	for i, result := range results {
		values, err := call.decode(result)
		if err != nil {
			return nil, fmt.Errorf("read the sockets of operators: %w", err)
		}
		socket, ok := values[0].(string)
		if !ok {
			return nil, fmt.Errorf("%w: a socket is not a string", ErrMismatch)
		}
		out[i] = dialable(socket)
	}
	return out, nil
}
