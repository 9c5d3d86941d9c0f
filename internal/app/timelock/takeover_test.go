package timelock_test

import (
	"errors"
	"math/big"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// newOldNetwork deploys EspressoAVS, the light client and the slasher of version 0.2.0.
func newOldNetwork(t *testing.T, o avstest.Options) *network {
	t.Helper()
	for file, meta := range map[string]*bind.MetaData{
		"testdata/EspressoAVS-0.2.0.hex":                            bindings.EspressoAVSMetaData,
		"../../../contracts/testdata/0.2.0/LightClient.hex":         bindings.LightClientMetaData,
		"../../../contracts/testdata/0.2.0/EquivocationSlasher.hex": bindings.LinkedSlasherMetaData,
	} {
		released, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		defer func(current string) { meta.Bin = current }(meta.Bin)
		meta.Bin = strings.TrimSpace(string(released))
	}
	o.PlainCheckpoints = true
	return newNetworkOf(t, o)
}

// replace deploys the replacement of a contract, and checks that a second run finds it instead of deploying another.
func (n *network) replace(name string) timelock.Replacement {
	n.t.Helper()
	r, steps, err := n.lock.Replace(n.t.Context(), n.proposer.From, name, false)
	n.must(err)
	if len(steps) == 0 {
		n.t.Fatalf("nothing is deployed to replace the %s", name)
	}
	n.send(steps[:1], nil) // The run is interrupted after its first transaction.
	for _, left := range []int{len(steps) - 1, 0} {
		again, steps, err := n.lock.Replace(n.t.Context(), n.proposer.From, name, false)
		if err != nil || again != r || len(steps) != left {
			n.t.Fatalf("the next run plans %d steps for %+v, want %d for %+v: %v", len(steps), again, left, r, err)
		}
		n.send(steps, nil)
	}
	return r
}

func takeover(r timelock.Replacement) timelock.Changes {
	return timelock.Changes{LightClient: r.LightClient, Implementation: r.Implementation, Slasher: r.Slasher,
		MinTotal: 1}
}

func (n *network) refuse(c timelock.Changes, want string) {
	n.t.Helper()
	_, err := n.lock.Propose(n.t.Context(), n.proposer.From, c, n.find(c, timelock.NotProposed))
	if err == nil || !strings.Contains(err.Error(), want) {
		n.t.Errorf("proposing %+v: %v, want %q", c, err, want)
	}
}

// blocks returns a chain of empty blocks from the genesis block up to a height.
func (n *network) blocks(height int) []*types.Words {
	chain, tree := []*types.Words{&n.Start.Block.Words}, types.EmptyTree()
	for range height {
		parent := chain[len(chain)-1]
		slot := parent.Slot
		slot.View++
		tree = tree.Append(parent.Hash())
		chain = append(chain, &types.Words{Slot: slot, Height: parent.Height + 1, Parent: parent.Hash(),
			Justify: parent.Slot, Header: types.Header{Payload: n.Start.Genesis.EmptyPayload, L1: n.Start.Genesis.L1,
				TimestampMs: parent.Header.TimestampMs + 1, TreeRoot: tree.Root()}})
	}
	return chain
}

// certify returns a valid proof that a block is final. Its child is that of the chain that blocks returns, except for
// the parent hash.
func (n *network) certify(b *types.Words) *types.Checkpoint {
	child := n.blocks(int(b.Height) + 1)[b.Height+1]
	child.Parent = b.Hash()
	vote := types.Vote{Slot: child.Slot, Block: child.Hash(), Justify: child.Justify.Rank()}
	return &types.Checkpoint{Child: *child, Parent: *b, Cert: types.QC{Slot: vote.Slot, Block: vote.Block,
		Justify: vote.Justify, Signers: types.NewBitmap(0), Sig: n.Key(0).Sign(n.Start.Domain.Digest(vote))}}
}

// checkpoint returns the step that posts the block at a height to a light client.
func (n *network) checkpoint(light common.Address, height int) []deploy.Step {
	n.t.Helper()
	table, err := n.Start.Committee(0)
	n.must(err)
	call, err := calldata.Checkpoint(n.Start.Domain, table, n.certify(n.blocks(height)[height]))
	n.must(err)
	parsed, err := bindings.LightClientMetaData.GetAbi()
	n.must(err)
	data, err := parsed.Pack("checkpoint", call.Child, call.Parent, call.Certificate)
	n.must(err)
	return []deploy.Step{{Name: "checkpoint", To: &light, Data: data}}
}

// mineTogether includes the steps in one block, in order.
func (n *network) mineTogether(steps []deploy.Step) {
	n.t.Helper()
	n.must(n.L1.Fast(false))
	opts := *n.proposer
	opts.GasLimit = 5_000_000
	for i, step := range steps {
		opts.Nonce = new(big.Int).SetUint64(n.Nonce(n.t, 0) + uint64(i))
		_, err := bind.NewBoundContract(*step.To, abi.ABI{}, nil, n.L1.Client(), nil).RawTransact(&opts, step.Data)
		n.must(err)
	}
	avstest.Until(n.t, func() bool {
		pending, err := n.L1.Client().PendingNonceAt(n.t.Context(), opts.From)
		return err == nil && pending > opts.Nonce.Uint64()
	})
	n.Mine(n.t, 1)
	n.must(n.L1.Fast(true))
}

// requireCheckpoints checks that readers find the same checkpoints, whichever L1 blocks since from they pause at.
func (n *network) requireCheckpoints(from uint64, want ...types.Height) {
	n.t.Helper()
	ctx := n.t.Context()
	n.Mine(n.t, int(n.L1.Finality())+1)
	final, err := n.Chain.Finalized(ctx)
	n.must(err)
	for _, stride := range []uint64{1, 2, 3, final.Number} {
		var got []types.Height
		for cursor, end := (registry.CheckpointCursor{}), from; cursor.Next <= final.Number; end += stride {
			to, err := n.Chain.Number(ctx, min(end, final.Number))
			n.must(err)
			var found []registry.Checkpoint
			found, cursor, err = registry.CheckpointsAfter(ctx, n.Chain, n.Deployment, cursor, to)
			n.must(err)
			for _, c := range found {
				got = append(got, c.Height)
			}
		}
		if !slices.Equal(got, want) {
			n.t.Errorf("reading %d L1 blocks at a time finds the checkpoints %v, want %v", stride, got, want)
		}
	}
	last, err := registry.LightClient(ctx, n.Chain, n.Deployment, final)
	if err != nil || last.Height != want[len(want)-1] {
		n.t.Errorf("the light client is at height %d, want %d: %v", last.Height, want[len(want)-1], err)
	}
	start, err := registry.Genesis(ctx, n.Chain, n.Deployment)
	if err != nil || start.Block.Hash() != n.Start.Block.Hash() || start.Protocol != n.Start.Protocol {
		n.t.Errorf("a new node reads a different genesis: %v", err)
	}
	n.must(n.Deployment.Verify(ctx, n.L1.Client()))
	n.requireSyncFrom(last.Height)
}

func TestTakeoverSwitchesAllReadersAtTheSameTransaction(t *testing.T) {
	testsize.Slow(t)
	n := newOldNetwork(t, avstest.Options{Window: 160})
	old := n.Deployment.LightClient
	n.send(n.checkpoint(old, 1), nil)
	r := n.replace("light-client")
	n.propose(takeover(r))
	n.waitForDelay()
	op := n.find(takeover(r), timelock.Ready)
	n.must(n.lock.CheckStillValid(t.Context(), op))
	execute, err := n.lock.Execute(op)
	n.must(err)
	from, err := n.L1.Client().BlockNumber(t.Context())
	n.must(err)
	// The old light client keeps accepting checkpoints, but only those before the takeover count.
	n.mineTogether(slices.Concat(n.checkpoint(old, 2), execute, n.checkpoint(old, 8)))
	n.requireCheckpoints(from, 1, 2)
	n.send(slices.Concat(n.checkpoint(r.LightClient, 3), n.checkpoint(old, 9)), nil)
	if done := n.find(takeover(r), timelock.Done); done.ID != op.ID {
		t.Errorf("the executed operation has the id %s instead of %s", done.ID, op.ID)
	}

	// The second successor starts at an anchor, and does not know the first epoch's table from its predecessor.
	chain, second := n.blocks(1), n.replace("light-client")
	changes := takeover(second)
	table, err := n.Start.Committee(0)
	n.must(err)
	changes.Anchor, err = timelock.NewAnchor(n.Start.Params,
		timelock.AnchorTable{Commitment: common.Hash(table.Commitment()), L1Block: from}, 0,
		func(h types.Height) (*types.Words, error) { return chain[h], nil })
	n.must(err)
	n.apply(changes)
	n.send(slices.Concat(n.checkpoint(r.LightClient, 7), n.checkpoint(second.LightClient, 4)), nil)
	n.requireCheckpoints(from, 1, 2, 3, 1, 4)

	edited := *n.Deployment
	edited.LightClient, edited.Slasher = second.LightClient, second.Slasher
	if err := edited.Verify(t.Context(), n.L1.Client()); !errors.Is(err, deploy.ErrWrongFile) {
		t.Errorf("a file that names the successor instead of the first light client: %v", err)
	}
}

// shortWindow makes a new slasher wait for more than half of the slashable window, as on mainnet.
const shortWindow = 3

func TestTakeoverWaitsOnlyForASlasherThatCannotFollowIt(t *testing.T) {
	n := newOldNetwork(t, avstest.Options{Window: shortWindow})
	r := n.replace("light-client")
	n.refuse(takeover(r), "propose and execute --slasher alone")
	n = newNetworkWith(t, shortWindow)
	n.apply(takeover(n.replace("light-client")))
}

func TestTakeoverRejectsChangesThatWouldMissOrRepeatASlash(t *testing.T) {
	n := newNetworkWith(t, shortWindow)
	r, rival := n.replace("light-client"), n.replace("slasher")
	alone := takeover(r)
	alone.Slasher = common.Address{}
	n.refuse(alone, "could not punish forks")
	n.refuse(timelock.Changes{LightClient: r.LightClient, MinTotal: 1}, "requires --upgrade")
	n.refuse(timelock.Changes{Implementation: r.Implementation}, "is not this release's EspressoAVS")
	used := takeover(r)
	used.LightClient = n.Deployment.LightClient
	n.refuse(used, "is not an unused light client")

	// Two operations are valid when they are proposed, and become harmful through the replacement.
	implementation, _, err := n.lock.Implementation(t.Context(), n.proposer.From)
	n.must(err)
	outdated := map[string]timelock.Changes{
		"without a takeover":           {Implementation: implementation, Capacity: new(uint32(9))},
		"could slash an offense again": {Slasher: rival.Slasher},
	}
	for _, c := range outdated {
		n.propose(c)
	}
	n.apply(timelock.Changes{Slasher: r.Slasher})
	n.apply(alone)
	for want, c := range outdated {
		err := n.lock.CheckStillValid(t.Context(), n.find(c, timelock.Ready))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("executing %+v: %v, want %q", c, err, want)
		}
	}
}

func TestSuccessorOfAStrictLightClientIsStrict(t *testing.T) {
	testsize.Slow(t)
	n := newNetworkOf(t, avstest.Options{Window: window, PlainCheckpoints: true})
	plain := n.replace("light-client")
	strict, steps, err := n.lock.Replace(t.Context(), n.proposer.From, "light-client", true)
	n.send(steps, err)
	n.apply(takeover(strict))
	n.Mine(t, 2) // EigenLayer delays the new slasher.
	next := n.replace("light-client")
	for r, want := range map[timelock.Replacement]bool{plain: false, strict: true, next: true} {
		got, err := deploy.IsStrict(&bind.CallOpts{Context: t.Context()}, n.L1.Client(), r.LightClient)
		if err != nil || got != want || r.Strict != want {
			t.Errorf("%+v is strict: %t, want %t: %v", r, got, want, err)
		}
	}
	plain.Slasher = common.Address{}
	n.refuse(takeover(plain), "is not an unused light client")
	n.propose(takeover(next))
}

func TestProposeRejectsASlasherWithoutItsVerifier(t *testing.T) {
	n := newNetwork(t)
	d := n.Deployment
	steps, err := deploy.Standalone(t.Context(), n.L1.Client(), n.proposer.From, "slasher",
		bindings.LinkedSlasherMetaData, d.EspressoAVS, d.AllocationManager, d.DelegationManager, d.LightClient,
		d.Treasury, big.NewInt(1e17), d.Market)
	n.send(steps, err)
	n.refuse(timelock.Changes{Slasher: *steps[0].At}, "check the verifier")
}

func TestReplaceKeepsTheSettingsOfOtherContracts(t *testing.T) {
	n := newNetwork(t)
	d, client := n.Deployment, n.L1.Client()
	escrow, err := bindings.NewSuccessorEscrowCaller(n.replace("escrow").Escrow, client)
	n.must(err)
	if previous, err := escrow.PREDECESSOR(nil); err != nil || previous != d.Escrow {
		t.Errorf("the new escrow inherits the settled fees of %s, want %s: %v", previous, d.Escrow, err)
	}
	market, err := bindings.NewSequencingMarketCaller(n.replace("market").Market, client)
	n.must(err)
	if period, err := market.TENURE(nil); err != nil || period != deploy.DefaultAuctionPeriod {
		t.Errorf("the new market has an auction period of %d: %v", period, err)
	}
	r := n.replace("treasury")
	n.apply(timelock.Changes{Slasher: r.Slasher})
	slasher, err := bindings.NewEquivocationSlasherCaller(r.Slasher, client)
	n.must(err)
	if treasury, err := slasher.TREASURY(nil); err != nil || treasury != r.Treasury || treasury == d.Treasury {
		t.Errorf("the new slasher credits rewards in %s, want %s: %v", treasury, r.Treasury, err)
	}
}

func TestNewAnchorSkipsRootsWithoutAStakeTable(t *testing.T) {
	params := types.Params{EpochBlocks: 16}
	block := func(h types.Height) (*types.Words, error) {
		w := &types.Words{Height: h}
		if h == params.Root(1) { // Only this root commits to a table, which is that of epoch 3.
			w.Header.NextTable, w.Header.L1.Number = types.Hash{3}, 30
		}
		return w, nil
	}
	genesis, third := timelock.AnchorTable{Commitment: common.Hash{1}, L1Block: 10},
		timelock.AnchorTable{Commitment: common.Hash{3}, L1Block: 30}
	for epoch, want := range [][2]timelock.AnchorTable{{genesis, genesis}, {genesis, genesis}, {genesis, third},
		{third, third}, {third, third}} {
		a, err := timelock.NewAnchor(params, genesis, types.Epoch(epoch), block)
		if err != nil || a.Height != uint64(16*epoch+1) || [2]timelock.AnchorTable{a.Table, a.NextTable} != want {
			t.Errorf("epoch %d: %+v, %v", epoch, a, err)
		}
	}
}
