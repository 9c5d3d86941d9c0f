package contracts_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
)

// opening prepares the checkpoint of an epoch's last block with its root. The child is in a lane that the chain does
// not continue. A quorum signs it after the optional change.
func (c *chain) opening(e avs.Epoch, change func(parent, child *avs.Words),
	absent ...avs.OperatorIndex) bindings.LightClientCommit {
	last, root := params.Last(e), params.Root(e)
	parent, child := *c.to(last), *c.to(last + 1)
	child.Slot.Era, child.Slot.Lane = 3, 2
	if change != nil {
		change(&parent, &child)
	}
	return c.prepare(&child, &parent, absent...).Commit(
		calldata.RootByTree(c.to(root), avs.TreeProof(c.leaves[:last], uint64(root))))
}

func TestLightClientRejectsFalseOpenings(t *testing.T) {
	w, c := strictChain(t)
	c.tableFor(2, 5)
	c.tableFor(3, 4)
	tx, err := w.post(c.at(3))
	w.sent("checkpoint", tx, err)
	rewritten := c.rewritten(2)
	for _, bad := range []struct {
		reason string
		change func(parent, child *avs.Words)
	}{
		{"ParentMismatch", func(p, _ *avs.Words) { p.Header.TimestampMs++ }},
		{"ParentMismatch", func(_, k *avs.Words) { k.Height++ }},
		{"JustifyMismatch", func(_, k *avs.Words) { k.Justify.Epoch-- }},
		{"JustifyMismatch", func(_, k *avs.Words) { k.Justify.Era++ }},
		{"JustifyMismatch", func(_, k *avs.Words) { k.Justify.View++ }},
		{"JustifyMismatch", func(_, k *avs.Words) { k.Justify.Lane++ }},
		{"EpochMismatch", func(_, k *avs.Words) { k.Slot.Epoch, k.Justify.Epoch = 2, 2 }},
		{"EpochMismatch", func(p, k *avs.Words) { p.Height--; k.Height--; k.Parent = p.Hash() }},
		{"HeightOutsideEpoch", func(p, k *avs.Words) { p.Height++; k.Height++; k.Parent = p.Hash() }},
		{"ClosingParent", func(p, k *avs.Words) { p.Header.Flags = avs.FlagClosing; k.Parent = p.Hash() }},
	} {
		tx, err := w.postAll(c.opening(0, bad.change))
		w.wantRevert(bad.reason, tx, err)
	}
	for reason, commit := range map[string]bindings.LightClientCommit{
		"QuorumMissing": c.opening(0, nil, 0, 1), "RootSkipped": c.at(params.Last(0)).Commit(),
		"UnknownEpoch": c.opening(1, nil), "NotAnExtension": rewritten.opening(0, nil),
	} {
		tx, err := w.postAll(commit)
		w.wantRevert(reason, tx, err)
	}
	oldSigners := c.fork()
	oldSigners.later = map[avs.Epoch]*committee.Committee{2: c.of(1)}
	tx, err = w.postAll(c.opening(0, nil), oldSigners.opening(1, nil))
	w.wantRevert("WrongTable", tx, err)
	tx, err = w.postAll(c.opening(0, nil), c.opening(1, nil, 0))
	w.sent("two openings", tx, err)
	w.wantNextRoot(2)
	tx, err = w.post(c.at(params.First(2)))
	w.sent("another first block than the opening's", tx, err)
}

// Epoch 2 has a new table, which epoch 3 keeps.
func TestLightClientAppliesTheSignersExpiryToAnOpening(t *testing.T) {
	w, c := strictChain(t)
	c.later[3] = c.tableFor(2, 4).WithEpoch(3, avs.Hash{})
	expire := func(epoch uint64) {
		age, err := w.light.EpochAge(w.call(), epoch)
		must(t, err)
		must(t, w.l1.Mine(int(age.Expires-w.latest().Number.Uint64())+1))
	}
	must(t, w.l1.Mine(10))
	tx, err := w.postAll(c.opening(0, nil))
	w.sent("opening of epoch 1", tx, err)
	expire(1)
	tx, err = w.post(c.at(params.First(1)))
	w.wantRevert("TableExpired", tx, err)
	c.to(params.Root(1) - 1)
	c.nextWith(func(root *avs.Words) { root.Header.NextTable = avs.Hash{} })
	tx, err = w.postAll(c.opening(1, nil))
	w.sent("opening of epoch 2", tx, err)
	expire(2)
	tx, err = w.postAll(c.opening(2, nil))
	w.wantRevert("TableExpired", tx, err)
}

func TestFundPaysForAnOpening(t *testing.T) {
	w, c := strictChain(t)
	c.tableFor(2, 4)
	_, tx, fund, err := bindings.DeployCheckpointFund(w.owner, w.client, w.avsAt, common.Address{},
		bindings.CheckpointFundTerms{Interval: 30, ExtraGas: 120_000, MaxGas: 600_000, MaxGasPrice: 20e9,
			MaxTip: 2e9}, w.owner.From)
	w.sent("deploy the fund", tx, err)
	tx, err = fund.Fill(paying(w.owner, big.NewInt(1e18)))
	w.sent("fill the fund", tx, err)
	e := w.withProofs(c.opening(0, nil))
	if used, paid := w.callThrough(fund, "extend", e.list, e.previous, e.paths); paid < used {
		t.Errorf("the opening used %d gas, and the fund paid for %d", used, paid)
	}
}
