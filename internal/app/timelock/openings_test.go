package timelock_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestTakeoverGivesAReleasedNetworkOpenings(t *testing.T) {
	testsize.Slow(t)
	var n *network
	avstest.WithoutOpenings(func() { n = newNetworkOf(t, avstest.Options{Window: 160, EpochBlocks: 16}) })
	r := n.replace("light-client")
	n.apply(takeover(r))
	for light, want := range map[common.Address]bool{n.Deployment.LightClient: false, r.LightClient: true} {
		got, err := deployment.AcceptsOpenings(&bind.CallOpts{Context: t.Context()}, n.L1.Client(), light)
		if n.must(err); got != want {
			t.Errorf("the light client %s accepts openings: %t", light, got)
		}
	}
	n.send([]deploy.Step{{Name: "opening", To: &r.LightClient, Data: n.firstOpening()}}, nil)
	light, err := bindings.NewLightClientCaller(r.LightClient, n.L1.Client())
	n.must(err)
	if final, err := light.Finalized(nil); err != nil || final.Height != 16 {
		t.Errorf("the successor has %+v: %v", final, err)
	}
}

// firstOpening returns the call that extends the genesis block by all of epoch 0.
func (n *network) firstOpening() []byte {
	chain, root := n.blocks(17), n.Start.Params.Root(0)
	var leaves []types.Hash
	for _, b := range chain[:16] {
		leaves = append(leaves, b.Hash())
	}
	c := &types.Checkpoint{Parent: *chain[16], Child: *chain[17]}
	c.Child.Slot, c.Child.Justify = types.Slot{Epoch: 1, Era: 1, View: 1, Lane: 1}, types.HandOverSlot(1)
	c.Cert = types.QC{Slot: c.Child.Slot, Block: c.Child.Hash(), Justify: c.Child.Justify.Rank(),
		Signers: types.NewBitmap(0)}
	c.Cert.Sig = n.Key(0).Sign(n.Start.Domain.Digest(c.Cert.Vote()))
	table, err := n.Start.Committee(1)
	n.must(err)
	call, err := calldata.Checkpoint(n.Start.Domain, table, c)
	n.must(err)
	parsed, err := bindings.LightClientMetaData.GetAbi()
	n.must(err)
	commit := call.Commit(calldata.RootByTree(chain[root], types.TreeProof(leaves, uint64(root))))
	genesis := calldata.Below(0, chain[0], types.TreeProof(leaves, 0))
	data, err := parsed.Pack("extend", []bindings.LightClientCommit{commit}, genesis.Anchor, [][][32]byte{genesis.Path})
	n.must(err)
	return data
}
