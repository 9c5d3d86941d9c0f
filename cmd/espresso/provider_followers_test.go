package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// followers are the nodes that follow the chain without voting in the RPC provider tests: a rollup node and a full
// node.
type followers struct {
	rollupRPC, nodeAPI string
	status             rollup.Status     // the rollup node's status at the end of the previous run
	head               *gethtypes.Header // the rollup's head at the end of the previous run
}

var depositor = common.Address{0xdd}

// createRollup deploys a rollup's contract, deposits 1 ETH, and writes the genesis file.
func (r *providerFixture) createRollup() error {
	w := r.world
	r.rollupRPC, r.nodeAPI = freeAddress(r.t), freeAddress(r.t)
	signer, err := w.L1.Signer(w.Payer())
	if err != nil {
		return err
	}
	start, err := w.L1.Client().BlockNumber(r.t.Context())
	if err != nil {
		return err
	}
	at, tx, contract, err := bindings.DeployRollup(signer, w.L1.Client(), w.Deployment.EspressoAVS,
		w.Deployment.PermissionController, []common.Address{w.L1.Account(1).Address}, common.Big1, common.Address{})
	if err != nil {
		return err
	}
	r.mineTransaction(tx)
	signer.Value = big.NewInt(params.Ether)
	if tx, err = contract.Deposit(signer, depositor); err != nil {
		return err
	}
	r.mineTransaction(tx)
	genesis, err := rollup.BuildGenesis(rollup.GenesisParams{ChainID: 4242, StartL1Block: start,
		Terms: rollup.Terms{Namespace: 4242, Contract: at, L1Chain: w.L1.ChainID(),
			Rules: derive.Rules{Silence: 100_000, FeeRecipient: common.Address{0xfe}}}})
	if err != nil {
		return err
	}
	raw, err := json.Marshal(genesis)
	r.write("rollup.json", string(raw))
	return err
}

func (r *providerFixture) mineTransaction(tx *gethtypes.Transaction) {
	avstest.Until(r.t, func() bool {
		r.world.Mine(r.t, 1)
		_, err := r.world.L1.Client().TransactionReceipt(r.t.Context(), tx.Hash())
		return err == nil
	})
}

func (r *providerFixture) configureFollowers(shared string) {
	shared += "operators: [http://" + r.api + "]\n"
	r.write("rollup.yaml", shared+fmt.Sprintf("genesis: rollup.json\ndata_dir: rollup\nlisten: %q\n", r.rollupRPC))
	r.write("node.yaml", shared+fmt.Sprintf("data_dir: node\napi: {listen: %q}\n", r.nodeAPI))
}

// untilOrEnded waits for a condition, and fails if a program ends first.
func untilOrEnded(t *testing.T, ended <-chan error, condition func() bool) {
	t.Helper()
	avstest.Until(t, func() bool {
		select {
		case err := <-ended:
			t.Fatalf("a program ended: %v", err)
		default:
		}
		return condition()
	})
}

// awaitRollup waits until the rollup node has read the finalized L1 block, and its status meets a condition.
func (r *providerFixture) awaitRollup(t *testing.T, ended <-chan error, condition func(*rollup.Status) bool) (
	*ethclient.Client, rollup.Status) {
	t.Helper()
	head, err := r.world.L1.Client().BlockNumber(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	node, err := ethclient.DialContext(t.Context(), "http://"+r.rollupRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(node.Close)
	var status rollup.Status
	untilOrEnded(t, ended, func() bool {
		return node.Client().CallContext(t.Context(), &status, "espresso_status") == nil &&
			status.L1Block >= head-finality && condition(&status)
	})
	return node, status
}

// updateRollup lets the rollup node read L1 from a provider that has all logs, and then advances L1 a little. A rollup
// node needs the logs since it stopped, so this simulates a short stop before a restart on a provider that prunes.
func (r *providerFixture) updateRollup(t *testing.T) {
	t.Helper()
	r.configure([]string{rpctest.New(t, r.world.L1.HTTP(), rpctest.Behaviour{Finality: finality}).URL})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- daemon.Rollup(ctx, r.path("rollup.yaml")) }()
	r.awaitRollup(t, ended, func(*rollup.Status) bool { return true })
	stop()
	if err := errors.Join(<-ended, r.world.L1.Mine(1)); err != nil {
		t.Fatal(err)
	}
}

// awaitFollowers waits until the rollup node and the full node have new blocks. It checks that the restart has not
// changed the rollup's earlier blocks.
func (r *providerFixture) awaitFollowers(t *testing.T, ended <-chan error) {
	t.Helper()
	node, status := r.awaitRollup(t, ended, func(s *rollup.Status) bool {
		return s.Block > r.status.Block+1 && s.Height > r.status.Height
	})
	if status.Silent || status.Finalized < r.status.Finalized || status.Checkpoint < r.status.Checkpoint {
		t.Errorf("the rollup's status went from %+v to %+v", r.status, status)
	}
	if r.head != nil {
		if again, err := node.HeaderByNumber(t.Context(), r.head.Number); err != nil || again.Hash() != r.head.Hash() {
			t.Errorf("rollup block %d has changed: %v", r.head.Number, err)
		}
	}
	untilOrEnded(t, ended, func() bool {
		balance, err := node.BalanceAt(t.Context(), depositor, nil)
		return err == nil && balance.Cmp(big.NewInt(params.Ether)) == 0
	})
	head, err := node.HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	r.status, r.head = status, head
	full, err := client.New([]string{"http://" + r.nodeAPI})
	if err != nil {
		t.Fatal(err)
	}
	untilOrEnded(t, ended, func() bool {
		height, err := full.Height(t.Context())
		return err == nil && height >= types.Height(status.Height)
	})
}
