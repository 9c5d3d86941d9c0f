package main

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
)

// earlierRelease names the environment variable with the absolute path of an earlier release's binary. If it is set,
// that binary makes the first, interrupted run of every command in TestSpendingCommandsActExactlyOnce. It also records
// the journals of TestCommandsResumeReleasedJournals that are missing.
const earlierRelease = "SPENDING_RELEASE"

// Version 0.3.0 wrote each journal, and was killed after it had sent the command's transaction. There is one for each
// way in which package txplan stores a plan. The journals name the accounts and contracts of this test's chain, so
// delete and record them again if those addresses change.
func TestCommandsResumeReleasedJournals(t *testing.T) {
	t.Parallel()
	w := newSpendingWorld(t, &sharedChain{t: t}, spendingGroup{ownChain: startRecordedChain})
	w.do("marketplace deploy --broadcast $ON")
	for _, row := range []spendingRow{
		{command: "vouchers deposit", args: "$ON --amount 3", after: showing("vouchers show $ON", "deposit of 3 ETH")},
		{command: "marketplace bond", args: "$ON --amount 2", after: showing("marketplace status $ON", "bond  2 ETH")},
		{command: "rollup attesters replace", args: "--contract $BRIDGE --l1-rpc $RPC $KEY $SET"},
		{command: "steward eject", args: "$ON --reason offline --operator " + w.address().Hex(),
			before: func(w *spendingWorld) { w.use(w.l1.Account(0).Key) }},
	} {
		if row.before != nil {
			row.before(w)
		}
		w.startCounting()
		w.restoreJournal(row)
		out := w.do(row.command + " --broadcast " + row.args)
		sent := w.l1Link.nonce(w, w.address()) - w.l1Link.firstNonce
		if sent != 1 || !strings.Contains(out, "not sending again") {
			t.Fatalf("%s was not resumed, and the account executed %d transactions:\n%s", row.command, sent, out)
		}
		if row.after != nil {
			row.after(w)
		}
	}
}

// startRecordedChain repeats the transactions of the chain on which the journals were recorded, so that its addresses
// and nonces are the same. That network has one token strategy, and a light client that version 0.3.0 can use.
func startRecordedChain(w *spendingWorld) *devl1.L1 {
	w.l1 = devl1test.Start(w.t, devl1.Config{BlockTime: -1, Fast: true, Seed: "TestCommandsResumeReleasedJournals"})
	ctx, eth, owner := w.t.Context(), w.l1.Client(), signerOf(w.t, w.l1, 0)
	core, err := deploy.CoreWith(ctx, eth, owner,
		deploy.Delays{Deallocation: 20_000, Configuration: 1, Withdrawal: 20_000})
	w.check(err)
	address, tx, token, err := bindings.DeployDevToken(owner, eth, "Devnet Stake", "STAKE")
	w.mined(tx, err)
	strategy, err := deploy.Strategy(ctx, eth, owner, core.StrategyFactory, address)
	w.check(err)
	d, err := deploy.AVS(ctx, eth, owner, deploy.AVSConfig{Core: core, Strategies: []common.Address{strategy}})
	w.check(err)
	d.Token = address
	for i := 1; i <= 5; i++ {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)}))
		w.check(err)
		w.mined(token.Mint(signerOf(w.t, w.l1, i), w.l1.Account(i).Address, big.NewInt(1e18)))
		o, err := enroll.New(eth, enroll.Config{Deployment: d, Wallet: enroll.FromKey(w.l1.Account(i).Key), BLS: key,
			Socket: fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+i), Deposit: big.NewInt(1e18)})
		w.check(err)
		_, err = o.Run(ctx, true)
		w.check(err)
	}
	w.check(deploy.Genesis(ctx, eth, owner, d, 0))
	w.mine(int(w.l1.Finality()) + 1)
	return deployBridge(w, w.l1, d)
}

// restoreJournal gives the account the journal in which the released binary left the command unfinished.
func (w *spendingWorld) restoreJournal(row spendingRow) {
	journal := fmt.Sprintf("espresso-journal/%d-%s.json", w.l1.ChainID(), w.address())
	fixture := filepath.Join("testdata", "interrupted-0.3.0", strings.ReplaceAll(row.command, " ", "-")+".json")
	raw, err := os.ReadFile(fixture)
	if err == nil || os.Getenv(earlierRelease) == "" {
		w.check(err)
		w.write(journal, string(raw))
		return
	}
	w.l1Link.misbehave(1)
	w.binary = os.Getenv(earlierRelease)
	out, err := w.runRow(row, "--broadcast", false)
	if w.binary = ""; !w.wasInterrupted() {
		w.t.Fatalf("%s was not interrupted: %v\n%s", row.command, err, out)
	}
	w.check(os.MkdirAll(filepath.Dir(fixture), 0o755))
	w.check(os.WriteFile(fixture, []byte(w.read(journal)), 0o644))
}
