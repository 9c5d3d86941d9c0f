package main

import (
	"encoding/hex"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/sidecartest"
)

// claimShell has a chain and a mock of EigenLayer's sidecar, the service that serves reward proofs. The keystore N.json
// holds account N. Account 0 is the AVS admin and publishes EigenLayer's reward Merkle roots.
type claimShell struct {
	*shell
	l1          *devl1.L1
	d           *deploy.Deployment
	owner       *bind.TransactOpts
	token       *bindings.DevToken
	coordinator *RewardsCoordinator.RewardsCoordinator
	sidecar     *sidecartest.Server
}

func newClaimShell(t *testing.T) *claimShell {
	t.Helper()
	s := &claimShell{shell: newShell(t), sidecar: sidecartest.Start(t)}
	s.l1, s.d = timedDevChain(t, deploy.DevConfig{}, 0)
	var err error
	s.owner, err = s.l1.Signer(0)
	s.check(err)
	s.check(s.d.Save(s.path("deployment.json")))
	s.token, err = bindings.NewDevToken(s.d.Token, s.l1.Client())
	s.check(err)
	s.coordinator, err = RewardsCoordinator.NewRewardsCoordinator(s.d.RewardsCoordinator, s.l1.Client())
	s.check(err)
	for i := range 3 {
		s.write("secret", hex.EncodeToString(crypto.FromECDSA(s.l1.Account(i).Key)))
		s.must(fmt.Sprintf("keys import --kind ecdsa --keystore @%d.json --password-file @password "+
			"--secret-file @secret", i))
	}
	s.mined(s.token.Mint(s.owner, s.d.RewardsCoordinator, big.NewInt(9e18)))
	return s
}

func (s *claimShell) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *claimShell) mined(tx *gethtypes.Transaction, err error) {
	s.t.Helper()
	s.check(err)
	devl1test.Mined(s.t, s.l1, tx)
}

func (s *claimShell) chainFlags() string {
	return " --rpc " + s.l1.HTTP() + " --deployment @deployment.json"
}

func (s *claimShell) as(account int) string {
	return fmt.Sprintf("%s --ecdsa-keystore @%d.json --ecdsa-password-file @password", s.chainFlags(), account)
}

func (s *claimShell) publish(active, pending sidecartest.Earnings) {
	s.t.Helper()
	s.sidecar.Publish(active, pending)
	s.mined(s.coordinator.SubmitRoot(s.owner, active.Root(), 1_700_000_000))
}

func (s *claimShell) wantBalance(owner common.Address, want int64) {
	s.t.Helper()
	if got, err := s.token.BalanceOf(nil, owner); err != nil || got.Cmp(big.NewInt(want)) != 0 {
		s.t.Fatalf("%s has %v, want %d: %v", owner, got, want, err)
	}
}

func TestRewardsClaimReadsTheSidecarsFileAndSkipsAFailingToken(t *testing.T) {
	s := newClaimShell(t)
	alwaysReverts := common.FromHex("625f5ffd5f526003601df3")
	paused, tx, _, err := bind.DeployContract(s.owner, abi.ABI{}, alwaysReverts, s.l1.Client())
	s.mined(tx, err)
	earner, earnings := s.l1.Account(1).Address, sidecartest.Earnings{}
	earnings.Add(earner, s.d.Token, big.NewInt(5e18))
	earnings.Add(earner, paused, common.Big1)
	s.publish(earnings, nil)
	file := fmt.Sprintf(`{"rewards":[{"earner":%[1]q,"token":%[2]q,"amount":"5000000000000000000"},
		{"earner":%[1]q,"token":%[3]q,"amount":"1","snapshot":"2026-12-24T00:00:00Z"}]}`, earner, s.d.Token, paused)
	s.write("sidecar.json", file)
	s.write("edited.json", strings.Replace(file, `"5000`, `"7000`, 1))

	s.prints("operator rewards show --earnings @sidecar.json"+s.as(1), "index 0", "earned    5 STAKE")
	s.refused("operator rewards show --earnings @edited.json"+s.as(1), "no distribution with these earnings")
	s.refused("operator rewards claim"+s.as(1), "--sidecar URL or --earnings FILE is required")
	claim := "operator rewards claim --broadcast --earnings @sidecar.json" + s.as(1)
	s.refused(claim+" --token "+paused.Hex(), "the claim fails for token "+paused.Hex())
	s.refused(claim+" --token "+earner.Hex(), "no claimable earnings in token")
	s.prints(claim+" --dry-run --token "+s.d.Token.Hex(), "in 1 tokens")
	s.wantBalance(earner, 0)
	if out, log, err := s.run(claim); err != nil || !strings.Contains(out+log, "transfer fails: token "+paused.Hex()) {
		t.Fatalf("%v\n%s%s", err, out, log)
	}
	s.wantBalance(earner, 5e18)
	s.refused(claim, "the claim fails for token "+paused.Hex())
}

func TestDelegatorAndAVSAdminClaimThroughTheSidecar(t *testing.T) {
	s := newClaimShell(t)
	admin, delegator, claimer := s.l1.Account(0).Address, s.l1.Account(1).Address, s.l1.Account(2).Address
	active, pending := sidecartest.Earnings{}, sidecartest.Earnings{}
	active.Add(delegator, s.d.Token, big.NewInt(3e18))
	active.Add(s.d.EspressoAVS, s.d.Token, big.NewInt(2e18))
	active.Add(common.Address{1}, s.d.Token, big.NewInt(1e18))
	pending.Add(delegator, s.d.Token, big.NewInt(1e18))
	s.publish(active, pending)
	sidecar, earner := " --sidecar "+s.sidecar.URL, " --earner "+delegator.Hex()

	show := "delegator rewards show" + earner + sidecar + s.chainFlags()
	s.prints(show, "earned    3 STAKE, unclaimed 3 STAKE", "pending   1 STAKE")
	s.refused("delegator rewards claim"+earner+sidecar+s.as(2), "can claim for")
	s.refused("delegator rewards claimer --claimer "+claimer.Hex()+earner+s.as(2), "only its own account")
	s.must("delegator rewards claimer --broadcast --claimer " + claimer.Hex() + s.as(1))
	s.must("delegator rewards claim --broadcast" + earner + sidecar + s.as(2))
	s.wantBalance(delegator, 3e18)
	s.prints(show, "unclaimed 0 STAKE")
	s.prints("delegator rewards claim --broadcast"+earner+sidecar+s.as(2), "nothing is left to claim")

	avs := s.d.EspressoAVS.Hex()
	s.refused("operator rewards claim --broadcast --operator "+avs+sidecar+s.as(0), "espresso admin refund")
	s.refused("steward refund --broadcast --recipient "+avs+sidecar+s.as(0), "cannot pay tokens out")
	s.refused("steward refund --broadcast"+sidecar+s.as(1), "can claim for")
	s.prints("steward refund"+sidecar+s.as(0), "Nothing was sent")
	s.must("steward refund --broadcast" + sidecar + s.as(0))
	s.wantBalance(admin, 2e18)
	s.wantBalance(s.d.EspressoAVS, 0)
	s.prints("steward refund --broadcast"+sidecar+s.as(0), "there is no refund to claim")
}

func TestRewardsSplitChangesBothSetsAndReportsAPendingChange(t *testing.T) {
	s := newClaimShell(t)
	split := "operator rewards split --broadcast" + s.as(1)
	s.refused(split+" --percent 5", "is not an EigenLayer operator")
	s.mined(s.token.Mint(s.owner, s.l1.Account(1).Address, new(big.Int).Mul(big.NewInt(40), big.NewInt(1e18))))
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40" + s.as(1))
	s.refused(split+" --percent 100.01", "from 0 to 100")
	s.must(split + " --percent 12.5%")
	s.prints("operator rewards show"+s.as(1), "keeps 12.5% in operator set 0", "keeps 12.5% in operator set 1")

	s.mined(s.coordinator.SetActivationDelay(s.owner, 7*86_400))
	s.must(split + " --percent 3 --set 1")
	s.prints("operator rewards show"+s.as(1), "in operator set 0\n", "12.5% in operator set 1, and 3% from")
	s.refused(split+" --percent 4", "cannot be changed again")
	s.must(split + " --percent 3")
	s.prints(split+" --percent 3", "nothing to do")
	s.prints("operator rewards show"+s.as(1), "12.5% in operator set 0, and 3% from")
}
