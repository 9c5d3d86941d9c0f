//go:build unix

package launchtest

import (
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// recipient receives 1 ETH on the rollup after each kill.
var recipient = common.Address{0xee}

// startRollup creates a rollup with an encrypted mempool, and starts a node for it.
func (r *encryptionRun) startRollup() {
	args := slices.Concat([]string{"rollup", "new", "--encrypted", "--chain-id", "9001", "--dir", "rollup",
		"--listen", r.address(rollupRPC), "--deployment", "net/deployment.json", "--l1-rpc", r.l1(),
		"--fund", r.addressOf("net/keys/builder.json").Hex() + "=100"}, r.onlineURLs(),
		accountFlags("net/keys/builder"))
	for i := range 4 {
		args = append(args, "--attester", r.addressOf(fmt.Sprintf("net/operator-%d/account.json", i)).Hex())
	}
	r.espresso(args...)
	r.start("rollup", "rollup", "run", "--config", "rollup/rollup.yaml")
	r.until("the rollup node", func() bool {
		_, err := dial(r.t, r.address(rollupRPC)).BlockNumber(r.t.Context())
		return err == nil
	})
}

// compareRollups requires that the rollup has executed every transfer, and that a new node derives the same blocks
// from the full node that replays the archive.
func (r *encryptionRun) compareRollups() {
	files, err := filepath.Glob(r.path("rollup/*.json"))
	must(r.t, err)
	must(r.t, os.Mkdir(r.path("replay-rollup"), 0o700))
	for _, file := range files {
		r.write("replay-rollup/"+filepath.Base(file), "%s", r.read("rollup/"+filepath.Base(file)))
	}
	config := regexp.MustCompile(`(?m)^(listen|operators):.*`).ReplaceAll(r.read("rollup/rollup.yaml"), nil)
	r.write("replay-rollup/rollup.yaml", "%s\nlisten: %s\noperators: [%q]\n", config, r.address(replayRollupRPC),
		r.api(replayNodeAPI))
	r.start("replay-rollup", "rollup", "run", "--config", "replay-rollup/rollup.yaml")

	ctx, live, replayed := r.t.Context(), dial(r.t, r.address(rollupRPC)), dial(r.t, r.address(replayRollupRPC))
	want, err := live.HeaderByNumber(ctx, nil)
	must(r.t, err)
	balance, err := live.BalanceAt(ctx, recipient, want.Number)
	must(r.t, err)
	if sent := new(big.Int).Mul(big.NewInt(int64(len(r.confirmed))), big.NewInt(1e18)); balance.Cmp(sent) != 0 {
		r.t.Errorf("the recipient on the rollup has %v wei, want %v", balance, sent)
	}
	var got *gethtypes.Header
	r.until("the new rollup node", func() bool {
		got, err = replayed.HeaderByNumber(ctx, want.Number)
		return err == nil
	})
	if got.Hash() != want.Hash() {
		r.t.Errorf("rollup block %d is %s on the live node, and %s on the new one", want.Number, want.Hash(),
			got.Hash())
	}
}
