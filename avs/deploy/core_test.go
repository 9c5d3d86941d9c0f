package deploy_test

import (
	"context"
	"errors"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// chain starts an embedded Ethereum that mines instantly, and returns the signer of its first account.
func chain(tb testing.TB) (*devl1.L1, *bind.TransactOpts) {
	tb.Helper()
	begin := time.Now()
	l1 := devl1test.Start(tb, devl1.Config{BlockTime: -1, Fast: true, Seed: "deploy", Accounts: 8})
	tb.Logf("L1 up in %v", time.Since(begin))
	signer, err := l1.Signer(0)
	if err != nil {
		tb.Fatal(err)
	}
	return l1, signer
}

func dial(tb testing.TB, l1 *devl1.L1) *ethclient.Client {
	tb.Helper()
	client, err := ethclient.DialContext(tb.Context(), l1.HTTP())
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(client.Close)
	return client
}

func TestCoreLinksItsContracts(t *testing.T) {
	l1, signer := chain(t)
	client := dial(t, l1) // Connect over HTTP, as a deployment to a real chain would.
	begin := time.Now()
	core, err := deploy.CoreWith(t.Context(), client, signer, deploy.Delays{Deallocation: 7, Configuration: 2,
		Withdrawal: 9})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("core deployed in %v", time.Since(begin))
	am, err := AllocationManager.NewAllocationManager(core.AllocationManager, client)
	if err != nil {
		t.Fatal(err)
	}
	dm, err := DelegationManager.NewDelegationManager(core.DelegationManager, client)
	if err != nil {
		t.Fatal(err)
	}
	sm, err := StrategyManager.NewStrategyManager(core.StrategyManager, client)
	if err != nil {
		t.Fatal(err)
	}
	kr, err := KeyRegistrar.NewKeyRegistrar(core.KeyRegistrar, client)
	if err != nil {
		t.Fatal(err)
	}
	opts := &bind.CallOpts{Context: t.Context()}
	points := map[string]struct {
		read func(*bind.CallOpts) (common.Address, error)
		want common.Address
	}{
		"AM.delegation":           {am.Delegation, core.DelegationManager},
		"AM.permissionController": {am.PermissionController, core.PermissionController},
		"DM.allocationManager":    {dm.AllocationManager, core.AllocationManager},
		"DM.strategyManager":      {dm.StrategyManager, core.StrategyManager},
		"DM.eigenPodManager":      {dm.EigenPodManager, core.EigenPodManager},
		"SM.delegation":           {sm.Delegation, core.DelegationManager},
		"SM.strategyWhitelister":  {sm.StrategyWhitelister, core.StrategyFactory},
		"SM.owner":                {sm.Owner, signer.From},
		"KR.allocationManager":    {kr.AllocationManager, core.AllocationManager},
	}
	for name, p := range points {
		if got, err := p.read(opts); err != nil || got != p.want {
			t.Errorf("%s is %s, %v, want %s", name, got, err, p.want)
		}
	}
	if delay, err := am.DEALLOCATIONDELAY(opts); err != nil || delay != 7 {
		t.Errorf("deallocation delay %d, %v, want 7", delay, err)
	}
	if delay, err := am.ALLOCATIONCONFIGURATIONDELAY(opts); err != nil || delay != 2 {
		t.Errorf("configuration delay %d, %v, want 2", delay, err)
	}
	if delay, err := dm.MinWithdrawalDelayBlocks(opts); err != nil || delay != 9 {
		t.Errorf("withdrawal delay %d, %v, want 9", delay, err)
	}
}

func TestCoreWithoutFundsNamesTheContract(t *testing.T) {
	l1, _ := chain(t)
	poor, err := l1.Signer(1000) // This account has no ETH.
	if err != nil {
		t.Fatal(err)
	}
	_, err = deploy.Core(t.Context(), l1.Client(), poor)
	if err == nil || !strings.Contains(err.Error(), "PauserRegistry") || !strings.Contains(err.Error(),
		"insufficient funds") {
		t.Fatalf("got %v", err)
	}
}

func TestCoreStopsWhenContextEnds(t *testing.T) {
	l1, signer := chain(t)
	if err := l1.Fast(false); err != nil { // Stop mining.
		t.Fatal(err)
	}
	// The test cancels instead of using a deadline, because go-ethereum's pipe can time out just before the context
	// does.
	ctx, cancel := context.WithCancel(t.Context())
	defer time.AfterFunc(50*time.Millisecond, cancel).Stop()
	if _, err := deploy.Core(ctx, l1.Client(), signer); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v", err)
	}
}

// laggingClient serves state from an older block than its receipts, as a load balancer can. It catches up after the
// next request for the head.
type laggingClient struct {
	*ethclient.Client
	shown uint64
}

func (l *laggingClient) BlockNumber(ctx context.Context) (uint64, error) {
	old := l.shown
	var err error
	l.shown, err = l.Client.BlockNumber(ctx)
	return old, err
}

func (l *laggingClient) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	if number == nil {
		number = new(big.Int).SetUint64(l.shown)
		defer l.BlockNumber(ctx) // Catch up after this request.
	}
	return l.Client.HeaderByNumber(ctx, number)
}

func (l *laggingClient) CallContract(ctx context.Context, msg ethereum.CallMsg, block *big.Int) ([]byte, error) {
	if block == nil {
		block = new(big.Int).SetUint64(l.shown)
	}
	return l.Client.CallContract(ctx, msg, block)
}

// A receipt can be visible before its state is. The deployment must still find the contract that it just created.
func TestDeploymentWaitsForTheStateOfItsReceipts(t *testing.T) {
	l1, signer := chain(t)
	d, err := deploy.Dev(t.Context(), l1.Client(), signer)
	if err != nil {
		t.Fatal(err)
	}
	signer.Context = t.Context()
	token, _, _, err := bindings.DeployDevToken(signer, l1.Client(), "Second", "TWO")
	if err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(0); err != nil { // This returns once the pool is empty.
		t.Fatal(err)
	}
	late := &laggingClient{Client: l1.Client()}
	if late.shown, err = l1.Client().BlockNumber(t.Context()); err != nil {
		t.Fatal(err)
	}
	made, err := deploy.Strategy(t.Context(), late, signer, d.StrategyFactory, token)
	if err != nil || made == (common.Address{}) {
		t.Fatalf("the new strategy is %s, %v", made, err)
	}
}
