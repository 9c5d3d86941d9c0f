package daemon

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/builders"
)

func TestBuilderHasDefaultLossLimitAndReportsItsUse(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	d, err := deploy.Load("../../../config-files/deployments/devnet.json")
	check(err)
	d.Vouchers = common.Address{1}
	cfg := builders.DefaultConfig()
	cfg.Deployment, cfg.Bids.VoucherDir = filepath.Join(t.TempDir(), "deployment.json"), t.TempDir()
	check(d.Save(cfg.Deployment))
	l1 := httptest.NewServer(http.NotFoundHandler())
	defer l1.Close()
	cfg.L1RPC = []string{l1.URL}
	key, err := crypto.GenerateKey()
	check(err)
	p, err := openPayments(&cfg, vouchers.Key(key), zerolog.Nop())
	check(err)
	defer p.close()

	problems := p.check(func() []health.Problem { return nil })
	_, err = p.Payer.Pay(types.Address{1}, vouchers.Received{}, 89_999_999)
	if check(err); len(problems()) > 0 {
		t.Errorf("below 90%% of 0.1 ETH: %v", problems())
	}
	_, err = p.Payer.Pay(types.Address{2}, vouchers.Received{}, 1)
	if check(err); len(problems()) != 1 || !strings.Contains(problems()[0].Detail, "bids.max_loss_gwei") {
		t.Errorf("at 90%% of 0.1 ETH: %v", problems())
	}
}

func TestBuilderRejectsALossLimitOfZero(t *testing.T) {
	cfg := builders.DefaultConfig()
	cfg.Bids.VoucherDir, cfg.Bids.MaxLossGwei = t.TempDir(), 0
	if _, err := openPayments(&cfg, nil, zerolog.Nop()); err == nil || !strings.Contains(err.Error(), "max_loss_gwei") {
		t.Errorf("got %v, want an error that names the setting", err)
	}
}
