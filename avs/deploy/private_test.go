package deploy_test

import (
	"context"
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// oneTestToken is a chain on which every contract except the test token has some other code.
type oneTestToken struct {
	deploy.Backend
	token common.Address
}

func (o oneTestToken) CodeAt(ctx context.Context, at common.Address, block *big.Int) ([]byte, error) {
	if at != o.token {
		return []byte{0}, nil
	}
	return o.Backend.CodeAt(ctx, at, block)
}

func TestPlanMintCoversOnlyTestTokens(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 1})
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	d, err := deploy.DeployerFor(l1.Client(), signer).PrivateCore(t.Context(), deploy.CoreConfig{Window: 1000})
	if err != nil {
		t.Fatal(err)
	}
	if _, steps, err := deploy.PlanMint(t.Context(), l1.Client(), d, signer.From, common.Big1); len(steps) != 2 {
		t.Errorf("two test tokens: %d steps, %v", len(steps), err)
	}
	tokens, steps, err := deploy.PlanMint(t.Context(), oneTestToken{l1.Client(), d.Token}, d, signer.From, common.Big1)
	if err != nil || len(tokens) != 1 || len(steps) != 1 || *steps[0].To != d.Token {
		t.Errorf("one test token: %+v, %d steps, %v", tokens, len(steps), err)
	}
	d.ChainID = 1
	if _, steps, err := deploy.PlanMint(t.Context(), l1.Client(), d, signer.From, common.Big1); err == nil {
		t.Errorf("mainnet: %d steps", len(steps))
	}
}

func TestPrivateCoreMatchesItsPlanAndEnablesPods(t *testing.T) {
	const sepolia = 11_155_111
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 1, ChainID: sepolia})
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	cfg := beginCore(t, l1, signer)
	var plans []*deploy.Deployment
	for { // Plan again after each step, as a resumed deployment does. The last plan only reads the chain.
		d, steps, err := deploy.PlanPrivateCore(t.Context(), l1.Client(), signer.From, cfg)
		if plans = append(plans, d); err != nil || len(plans) > 33 {
			t.Fatalf("plan %d: %v", len(plans), err)
		}
		if len(steps) == 0 {
			break
		}
		if err := deploy.Send(t.Context(), l1.Client(), signer, steps[:1]); err != nil {
			t.Fatal(err)
		}
	}
	d := plans[len(plans)-1]
	for i, p := range plans {
		if p.Strategies[0] != d.Strategies[0] || p.Redistributing[0] != d.Redistributing[0] {
			t.Fatalf("plan %d has %v and %v, want %v and %v", i, p.Strategies, p.Redistributing, d.Strategies,
				d.Redistributing)
		}
	}
	manager, err := EigenPodManager.NewEigenPodManagerCaller(d.EigenPodManager, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	if at, err := manager.PectraForkTimestamp(nil); err != nil || at == 0 {
		t.Errorf("the Pectra timestamp is %d, so every proof reverts: %v", at, err)
	}
	if at, err := manager.EthPOS(nil); at != common.HexToAddress("0x7f02c3e3c98b133055b8b348b2ac625669ed295d") {
		t.Errorf("the deposit contract is %s, not Sepolia's: %v", at, err)
	}
}
