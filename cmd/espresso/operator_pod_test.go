package main

import (
	"encoding/hex"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/pod"
)

// podShell is a shell whose account has 200 ETH and an EigenPod.
type podShell struct {
	*shell
	l1     *devl1.L1
	on     string // the flags for the chain and the account
	beacon string // the flag for the beacon node
	status pod.Status
}

func newPodShell(t *testing.T) *podShell {
	t.Helper()
	s := &podShell{shell: newShell(t)}
	s.must("keys new --kind ecdsa --keystore @owner.json --password-file @password")
	s.l1 = s.chainWith("owner.json", deploy.DevConfig{Native: true,
		Delays: deploy.Delays{Deallocation: 200, Configuration: 1, Withdrawal: 200}})
	s.on = " --rpc " + s.l1.HTTP() + " --deployment @deployment.json --ecdsa-keystore @owner.json " +
		"--ecdsa-password-file @password"
	s.beacon = " --beacon " + s.l1.Beacon() + "/?key=example"
	s.must("operator pod create --broadcast" + s.on)
	s.status = decode[pod.Status](t, s.must("operator pod status --json"+s.on))
	funder := signerOf(t, s.l1, 3)
	tx, err := funder.Signer(funder.From, types.NewTx(&types.LegacyTx{To: &s.status.Owner, Gas: 21_000,
		Value: new(big.Int).Mul(big.NewInt(200), big.NewInt(1e18)), GasPrice: big.NewInt(100e9)}))
	if err == nil {
		err = s.l1.Client().SendTransaction(t.Context(), tx)
	}
	if err != nil {
		t.Fatal(err)
	}
	devl1test.Mined(t, s.l1, tx)
	return s
}

// writeDeposit writes a deposit file for one validator, and returns the validator's public key.
func (s *podShell) writeDeposit(name string, secret int64, kind byte, gwei uint64) string {
	s.t.Helper()
	d, err := beaconchain.SignDeposit(big.NewInt(secret), beaconchain.Credentials(kind, s.status.Pod), gwei,
		devl1.GenesisFork)
	if err != nil {
		s.t.Fatal(err)
	}
	file, err := beaconchain.WriteDeposits(beaconchain.DepositEntry{Deposit: *d, Fork: devl1.GenesisFork})
	if err != nil {
		s.t.Fatal(err)
	}
	s.write(name, string(file))
	return "0x" + hex.EncodeToString(d.Pubkey[:])
}

func (s *podShell) mineEpochs(n int) {
	s.t.Helper()
	if err := s.l1.Mine(32*n + 1); err != nil {
		s.t.Fatal(err)
	}
}

// The test runs the commands that docs/operators/eigenpods.md shows for a validator that is already restaked.
func TestPodCommandsFollowTheManual(t *testing.T) {
	t.Parallel()
	s := newPodShell(t)
	send := s.on + s.beacon + " --broadcast"
	validator, other := s.writeDeposit("one.json", 1, 1, 32e9), s.writeDeposit("two.json", 2, 1, 32e9)
	s.prints("operator pod stake --deposit-data @one.json"+send, "was credited", "done")
	s.prints("operator pod stake --deposit-data @one.json"+send, "skipped", "nothing to send")
	s.must("operator pod stake --deposit-data @two.json" + send)
	s.must("operator pod verify --proofs @verify.json" + send)
	s.refused("operator pod exit --amount 0.5 --broadcast --validator "+validator+s.on, "--beacon is missing")
	s.refused("operator pod exit --amount= --validator "+validator+send, "leave the flag out")
	s.refused("operator pod exit"+send, "or use --all")
	s.refused("operator pod exit --all --amount 1"+send, "cannot be combined")
	s.refused("operator pod exit --max-request-fee 0 --validator "+validator+send, "--max-request-fee")

	expand := strings.NewReplacer("espresso ", "", ` "${on[@]}"`, s.on, " --beacon $beacon", s.beacon,
		"$validator", validator, "$other", other, "pod checkpoint", "pod checkpoint --proofs @checkpoint.json")
	var printed string
	for _, heading := range []string{"## EigenPod checkpoints", "## Compounding and consolidation", "## Withdraw"} {
		for _, command := range commandsIn(t, "operators/eigenpods.md", heading) {
			printed += s.must(expand.Replace(command))
			if s.mineEpochs(2); strings.Contains(command, "--amount all") {
				s.mineEpochs(5) // the rest of the withdrawal delay
			}
		}
	}
	for _, want := range []string{"now has compounding", "its consolidation is", "paid to the pod", "it exits in"} {
		if !strings.Contains(printed, want) {
			t.Errorf("no command printed %q:\n%s", want, printed)
		}
	}
	status := decode[pod.Status](t, s.must("operator pod status --json"+s.on))
	if status.Validators != 0 || status.Shares.Int().Sign() != 0 || status.InPod.Int().Sign() != 0 {
		t.Errorf("the pod is not empty:\n%s", &status)
	}
}

func TestPodExitWithoutABeaconNodeDoesNotReportSuccess(t *testing.T) {
	t.Parallel()
	s := newPodShell(t)
	validator := s.writeDeposit("one.json", 1, 2, 32e9)
	s.must("operator pod stake --deposit-data @one.json --broadcast" + s.on + s.beacon)
	s.must("operator pod verify --proofs @verify.json --broadcast" + s.on + s.beacon)
	s.writeDeposit("more.json", 1, 2, 8e9)
	topUp := "operator pod stake --deposit-data @more.json --broadcast --json" + s.on + s.beacon
	s.refused(topUp, "already exists with 32 ETH")
	if r := decode[podReport](t, s.must(topUp+" --top-up")); r.Confirmed == nil || !*r.Confirmed ||
		r.Validators[0].Gwei != 40e9 {
		t.Errorf("top-up: %+v", r)
	}
	if out := s.must("operator pod exit --broadcast --validator " + validator + s.on); strings.Contains(out, "done") ||
		!strings.Contains(out, "NOT confirmed") {
		t.Errorf("printed %s", out)
	}
}

func TestPodCommandsExplainSmallLossesAndLockedETH(t *testing.T) {
	t.Parallel()
	s := newPodShell(t)
	on := s.on + s.beacon
	validator := s.writeDeposit("one.json", 1, 1, 32e9)
	s.must("operator pod stake --deposit-data @one.json --broadcast" + on)
	s.must("operator pod verify --proofs @verify.json --broadcast" + on)
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"127.0.0.1:9470 --strategy " + pod.Strategy.Hex() + s.on)
	s.l1.SlashValidator(beaconchain.Pubkey(common.FromHex(validator)), 32e9/4096)
	s.mineEpochs(1)
	s.prints("operator pod watch"+on, "its loss of 0.0078125 ETH is below --min-loss")

	if err := s.l1.ForkToGloas(); err != nil {
		t.Fatal(err)
	}
	withdraw := "operator pod withdraw --amount 1" + on
	if _, errs, err := s.run(withdraw); err != nil || !strings.Contains(errs, "is locked") {
		t.Errorf("the dry run printed %q: %v", errs, err)
	}
	s.refused(withdraw+" --broadcast", "add --allow-locked")
	s.refused(withdraw+" --calldata", "add --allow-locked")
	s.must(withdraw + " --broadcast --allow-locked")
	s.prints("operator pod status"+on, "restaked     31 ETH", "Gloas fork is active", "slashed by the beacon chain")
}
