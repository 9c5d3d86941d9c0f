package deploy_test

import (
	"context"
	"math/big"
	"testing"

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
