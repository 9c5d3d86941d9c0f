package deploy_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

func TestAVSRegistersWithEigenLayer(t *testing.T) {
	l1, signer := chain(t)
	client := dial(t, l1)
	begin := time.Now()
	d, err := deploy.Dev(t.Context(), client, signer)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("core, token, strategy and AVS deployed in %v", time.Since(begin))
	if err := d.Validate(); err != nil {
		t.Fatal(err)
	}
	if err := d.Verify(t.Context(), client); err != nil {
		t.Fatal(err)
	}
	am, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, client)
	if err != nil {
		t.Fatal(err)
	}
	opts := &bind.CallOpts{Context: t.Context()}
	set := AllocationManager.OperatorSet{Avs: d.EspressoAVS}
	if registrar, err := am.GetAVSRegistrar(opts, d.EspressoAVS); err != nil || registrar != d.EspressoAVS {
		t.Errorf("registrar %s, %v", registrar, err)
	}
	if slasher, err := am.GetSlasher(opts, set); err != nil || slasher != d.Slasher {
		t.Errorf("slasher of set 0 is %s, %v, want %s", slasher, err, d.Slasher)
	}
	strategies, err := am.GetStrategiesInOperatorSet(opts, set)
	if err != nil || len(strategies) != 1 || strategies[0] != d.Strategies[0] {
		t.Errorf("strategies of set 0: %v, %v", strategies, err)
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, client)
	if err != nil {
		t.Fatal(err)
	}
	if owner, err := avs.Owner(opts); err != nil || owner != d.Timelock {
		t.Errorf("owner %s, %v, want the timelock %s", owner, err, d.Timelock)
	}
	if steward, err := avs.Steward(opts); err != nil || steward != signer.From {
		t.Errorf("steward %s, %v", steward, err)
	}
	lc, err := bindings.NewLightClientCaller(d.LightClient, client)
	if err != nil {
		t.Fatal(err)
	}
	if domain, err := lc.DOMAIN(opts); err != nil || domain != d.Domain().Separator() {
		t.Errorf("EIP-712 domain on chain %x, %v, ours %x", domain, err, d.Domain().Separator())
	}
}

func TestGenesisNeedsOperators(t *testing.T) {
	l1, signer := chain(t)
	d, err := deploy.Dev(t.Context(), l1.Client(), signer)
	if err != nil {
		t.Fatal(err)
	}
	if err := deploy.Genesis(t.Context(), l1.Client(), signer, d, 0); err == nil || !strings.Contains(err.Error(),
		"register operators first") {
		t.Fatalf("got %v", err)
	}
}

func TestStrategyReturnsExistingStrategy(t *testing.T) {
	l1, signer := chain(t)
	d, err := deploy.Dev(t.Context(), l1.Client(), signer)
	if err != nil {
		t.Fatal(err)
	}
	again, err := deploy.Strategy(t.Context(), l1.Client(), signer, d.StrategyFactory, d.Token)
	if err != nil || again != d.Strategies[0] {
		t.Fatalf("%s, %v, want %s", again, err, d.Strategies[0])
	}
}

func TestDeploymentFilesRoundTrip(t *testing.T) {
	l1, signer := chain(t)
	d, err := deploy.Dev(t.Context(), l1.Client(), signer)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "new", "devnet.json")
	if err := d.Save(path); err != nil {
		t.Fatal(err)
	}
	read, err := deploy.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	want, err := d.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := read.Encode(); err != nil || string(got) != string(want) {
		t.Fatalf("read %s, wrote %s", got, want)
	}

	wrong := *d
	wrong.LightClient, wrong.Slasher = d.Slasher, d.LightClient
	if err := wrong.Verify(t.Context(), l1.Client()); err == nil || !strings.Contains(err.Error(), "does not match") {
		t.Errorf("exchanged contracts: %v", err)
	}
	wrong = *d
	wrong.KeyRegistrar = common.Address{1}
	if err := wrong.Verify(t.Context(), l1.Client()); err == nil || !strings.Contains(err.Error(), "no contract at") {
		t.Errorf("an address without code: %v", err)
	}
	wrong = *d
	wrong.ChainID = 1
	if err := wrong.Verify(t.Context(), l1.Client()); err == nil || !strings.Contains(err.Error(), "right chain") {
		t.Errorf("another chain id: %v", err)
	}
}

// Every committed file must decode. A file without the AVS's contracts must report which ones are missing.
func TestCommittedDeploymentFiles(t *testing.T) {
	for name, complete := range map[string]bool{"devnet": true, "mainnet": false, "sepolia": false, "hoodi": false} {
		_, err := deploy.Load(filepath.Join("../../config-files/deployments", name+".json"))
		if complete && err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if !complete && (err == nil || !strings.Contains(err.Error(), "espresso_avs is missing")) {
			t.Errorf("%s: %v", name, err)
		}
		if (name == "hoodi") != (err != nil && strings.Contains(err.Error(), "key_registrar is missing")) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDecodeRejectsMisspelledKey(t *testing.T) {
	if _,
		err := deploy.Decode(
		[]byte(`{"chain_id": 1, "light_cleint": "0x0000000000000000000000000000000000000001"}`)); err == nil {
		t.Fatal("a spelling mistake was read as nothing")
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"chain_id": 31337, "espresso_avs": "0x0000000000000000000000000000000000000001", "strategies": []}`))
	f.Add([]byte(`{"chain_id": -1}`))
	f.Add([]byte(`[]`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		d, err := deploy.Decode(raw)
		if err != nil {
			return
		}
		once, err := d.Encode()
		if err != nil {
			t.Fatal(err)
		}
		again, err := deploy.Decode(once)
		if err != nil {
			t.Fatal(err)
		}
		if twice, err := again.Encode(); err != nil || string(once) != string(twice) {
			t.Fatalf("%s became %s, %v", once, twice, err)
		}
	})
}

// BenchmarkSetUp measures the start of a devnet, including the chain, EigenLayer and the AVS.
func BenchmarkSetUp(b *testing.B) {
	for b.Loop() {
		l1, signer := chain(b)
		if _, err := deploy.Dev(b.Context(), dial(b, l1), signer); err != nil {
			b.Fatal(err)
		}
	}
}
