package contracts_test

import (
	"math/big"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/fundgas"
)

// announceLightClient upgrades EspressoAVS to an implementation that names the fixture's light client.
func (w *fixture) announceLightClient() {
	w.t.Helper()
	next, tx, _, err := bindings.DeployEspressoAVS(w.owner, w.client, w.core.AllocationManager, w.core.KeyRegistrar,
		w.core.PermissionController, w.core.RewardsCoordinator, w.lightClientAt)
	w.sent("deploy an implementation", tx, err)
	admin, err := bindings.NewProxyAdmin(w.slot(w.avsAt, adminSlot), w.client)
	must(w.t, err)
	tx, err = admin.UpgradeAndCall(w.owner, w.avsAt, next, nil)
	w.sent("upgrade", tx, err)
}

// postThrough posts the checkpoint of a height through a fund. It returns the gas that the transaction used, and the
// gas that the fund paid for.
func (c *chain) postThrough(fund *bindings.CheckpointFund, height avs.Height,
	absent ...avs.OperatorIndex) (used, paid uint64) {
	w := c.w
	w.t.Helper()
	return w.postCallThrough(fund, c.at(height, absent...))
}

func (w *fixture) postCallThrough(fund *bindings.CheckpointFund, call calldata.CheckpointCall) (used, paid uint64) {
	w.t.Helper()
	if w.strict {
		e := w.withProofs(call.Commit())
		return w.callThrough(fund, "extend", e.list, e.previous, e.paths)
	}
	return w.callThrough(fund, "checkpoint", call.Child, call.Parent, call.Certificate)
}

func (w *fixture) callThrough(fund *bindings.CheckpointFund, method string, args ...any) (used, paid uint64) {
	w.t.Helper()
	data := w.change(method, w.lightClientAt, bindings.LightClientMetaData, args...).data
	sender := *w.owner
	sender.GasLimit = 5_000_000
	tx, err := fund.Post(&sender, data)
	receipt := w.sent("post through the fund", tx, err)
	for _, log := range receipt.Logs {
		if event, err := fund.ParseReimbursed(*log); err == nil && event.Amount.Sign() > 0 {
			paid = event.Gas.Uint64()
		}
	}
	w.t.Logf("gas of %s: %d used, %d reimbursed", method, receipt.GasUsed, paid)
	return receipt.GasUsed, paid
}

func TestFundServesTheReleasedLightClientAndItsSuccessor(t *testing.T) {
	const interval = 30
	w := newFixture(t, 1)
	w.nextLightClient("LightClient")
	w.announceLightClient()
	c := w.run(100, 100, 100, 100)
	c.tableFor(2, 4)
	c.tableFor(3, 4)
	_, tx, fund, err := bindings.DeployCheckpointFund(w.owner, w.client, w.avsAt, common.Address{},
		bindings.CheckpointFundTerms{Interval: interval, ExtraGas: 120_000, MaxGas: 600_000, MaxGasPrice: 20e9,
			MaxTip: 2e9}, w.owner.From)
	w.sent("deploy the fund", tx, err)
	tx, err = fund.Fill(paying(w.owner, big.NewInt(1e18)))
	w.sent("fill the fund", tx, err)
	wantPaid := func(height avs.Height, useful bool, absent ...avs.OperatorIndex) {
		t.Helper()
		if used, paid := c.postThrough(fund, height, absent...); useful && paid < used || !useful && paid != 0 {
			t.Errorf("height %d (useful: %t) used %d gas, and the fund paid for %d", height, useful, used, paid)
		}
	}
	wantPaid(params.Root(0), true)
	wantPaid(params.Root(0)+1, false)

	// The successor starts before the root that the fund has paid for.
	table := c.table.Commitment()
	read := c.blocks[0].Header.L1.Number
	previous := w.nextLightClient("")
	tx, err = w.light.TakeOverAt(w.owner, previous, bindings.LightClientAnchor{Height: 1, BlockHash: c.leaves[1],
		Table: table, TableL1Block: read, NextTable: table, NextTableL1Block: read}, 1)
	w.sent("take over", tx, err)
	w.announceLightClient()
	wantPaid(params.Root(0), false)
	w.wantNextRoot(1)
	must(t, w.l1.Mine(interval))
	wantPaid(params.Root(0)+1, true)
	must(t, w.l1.Mine(interval))
	wantPaid(params.Root(0)+2, true, 3)
	wantPaid(params.Root(1), true)
}

// The terms of `espresso fund deploy` must pay for a checkpoint of a large committee, and not much more. FUND_OPERATORS
// selects another size.
func TestDefaultFundPaysForALargeCommittee(t *testing.T) {
	n, err := strconv.Atoi(os.Getenv("FUND_OPERATORS"))
	if err != nil {
		n = 1000
	}
	l := newLargeChain(t, options(1, 0, delay), n, 4)
	w := l.w
	terms := bindings.CheckpointFundTerms{Interval: 1, MaxGasPrice: 20e9, MaxTip: 2e9}
	terms.ExtraGas, terms.MaxGas = fundgas.For(uint64(n))
	_, tx, fund, err := bindings.DeployCheckpointFund(w.owner, w.client, w.avsAt, common.Address{}, terms, w.owner.From)
	w.sent("deploy the fund", tx, err)
	tx, err = fund.Fill(paying(w.owner, big.NewInt(1e18)))
	w.sent("fill the fund", tx, err)
	for i, height := range []avs.Height{params.First(2) + 1, params.First(2) + 2, params.Root(2)} {
		must(t, w.l1.Mine(1))
		call, err := calldata.Checkpoint(w.domain, l.large,
			l.finalWithout(height, 0, func(row int) bool { return row%50 == 49 }))
		must(t, err)
		// A fund's first payment also fills a storage slot, which the allowance does not have to cover.
		if used, paid := w.postCallThrough(fund, call); i > 0 && paid < used || paid > used+used/5 {
			t.Errorf("height %d used %d gas, and the fund paid for %d", height, used, paid)
		}
	}
}

// A checkpoint of an old block earns nothing, and does not use up the payment for a current one. An old epoch root is
// paid, and does not use it up either.
func TestFundPaysOnlyForRecentCheckpoints(t *testing.T) {
	w, c := plainChain(t, 100, 100, 100, 100)
	_, tx, fund, err := bindings.DeployCheckpointFund(w.owner, w.client, w.avsAt, common.Address{},
		bindings.CheckpointFundTerms{Interval: 600, ExtraGas: 100_000, MaxGas: 600_000, MaxGasPrice: 20e9,
			MaxTip: 2e9}, w.owner.From)
	w.sent("deploy the fund", tx, err)
	tx, err = fund.Fill(paying(w.owner, big.NewInt(1e18)))
	w.sent("fill the fund", tx, err)
	isPaid := func(method string, from, height avs.Height) bool {
		call, e := c.at(height), c.extension(from, height)
		_, paid := w.callThrough(fund, method, map[string][]any{
			"checkpoints": {e.list},
			"checkpoint":  {call.Child, call.Parent, call.Certificate},
			"extend":      {e.list, e.previous, e.paths},
		}[method]...)
		return paid != 0
	}
	var latest avs.Height
	for i, method := range []string{"checkpoint", "checkpoints", "extend", "extend"} {
		stale := avs.Height(3*i + 2) // The last of these is an epoch root.
		c.to(stale)
		must(t, w.l1.Skip(time.Hour))
		c.nextWith(func(b *avs.Words) { b.Header.TimestampMs = w.latest().Time * 1000 })
		if paid := isPaid(method, latest, stale); paid != (stale == params.Root(0)) {
			t.Errorf("%s of block %d, which is one hour old: paid is %t", method, stale, paid)
		}
		if latest = stale + 1; !isPaid(method, stale, latest) {
			t.Errorf("%s of a current block after an old one earned nothing", method)
		}
	}
}
