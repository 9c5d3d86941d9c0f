package ethereumtest

import (
	"os"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/keystore"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/core/types"
)

// window is the slashable window in blocks, and also EigenLayer's withdrawal delay. Stake tables are valid for half of
// it, which must outlast the loss of finality.
const window = 1200

func TestGuidesWorkOnGethAndLodestar(t *testing.T) {
	if os.Getenv("ETHEREUM_TEST") == "" {
		t.Skip("needs geth and Lodestar, and takes several minutes: run `make ethereum-test`")
	}
	s := newScenario(t)
	s.deploy()

	t.Log("== Fulu: the EigenPod guide")
	s.initStaker()
	s.restake()
	s.consolidate()
	s.exitAndQueueWithdrawal()
	s.offerRounds()

	t.Log("== Fulu: the operator guide")
	s.startSequencer()
	s.join()
	s.watchPods()
	s.checkOperators()

	t.Log("== loss of finality")
	s.restartWithoutFinality()

	t.Log("== Gloas")
	s.forkToGloas()
	s.requireProgress()
	s.checkOperators()
	s.stopServices()
	s.retryExitUnderGloas()
	s.takeRound()
	s.completeWithdrawal()

	s.operatorGuide.requireAllUsed()
	s.podGuide.requireAllUsed()
}

// scenario is the state of the test.
type scenario struct {
	t          *testing.T
	l1         *ethereum
	deployment *deployment.Deployment

	operatorGuide, podGuide, marketGuide *page

	admin    *user     // launches the network, runs the aggregator, and sells and buys rounds
	staker   *user     // restakes validators, and runs the first operator on the same machine
	newcomer *user     // joins the running network with tokens
	server   *terminal // runs the newcomer's node

	pod      pod
	nodes    []*node
	services []*service
}

// user is a machine with a funded Ethereum account.
type user struct {
	*terminal
	devl1.Account
}

func newUser(t *testing.T, root, name string) *user {
	u := &user{newTerminal(t, root, name), devl1.NewAccount(name, 0)}
	encrypted, err := keystore.EncryptKey(&keystore.Key{Address: u.Address, PrivateKey: u.Key}, name,
		keystore.LightScryptN, keystore.LightScryptP)
	must(t, err)
	u.write("keys/operator.json", encrypted)
	u.write("keys/operator.password", []byte(name))
	return u
}

// operatorSections leaves out the section for validators, because the EigenPod guide has the same commands.
var operatorSections = []string{"Try it first", "1. Set up the server", "With a liquid staking token",
	"With delegated or existing stake", "3. Start the node"}

func newScenario(t *testing.T) *scenario {
	root := t.ArtifactDir()
	s := &scenario{
		t:             t,
		operatorGuide: readPage(t, "operators/operator.md", operatorSections...),
		podGuide:      readPage(t, "operators/eigenpods.md"),
		marketGuide:   readPage(t, "markets/market.md"),
		admin:         newUser(t, root, "admin"),
		staker:        newUser(t, root, "staker"),
		newcomer:      newUser(t, root, "newcomer"),
		server:        newTerminal(t, root, "server"),
	}
	s.l1 = startEthereum(newTerminal(t, root, "ethereum"), s.admin.Address, s.staker.Address, s.newcomer.Address)
	for _, u := range []*user{s.admin, s.staker, s.newcomer} {
		u.set("beacon", s.l1.beacon.url)
		u.set("on", "(--rpc "+s.l1.url+" --deployment deployment.json "+
			"--ecdsa-keystore keys/operator.json --ecdsa-password-file keys/operator.password)")
	}
	return s
}

// deploy creates the contracts, and gives every machine the deployment file.
func (s *scenario) deploy() {
	s.admin.run(commandf(`espresso deploy core --window %d "${on[@]}" --broadcast`, window))
	core, err := deployment.Decode(s.admin.read("deployment.json"))
	must(s.t, err)

	// `espresso deploy` requires a VDF that would occupy one core for each operator, so this step uses its library.
	parameters := deploy.ChainParameters(types.Params{EpochBlocks: types.MinEpochBlocks, RootLag: 128,
		BeaconSteps: 1000, MinWeight: 1, MaxPayload: 16 << 20, DADraws: 20, DAPercent: 80})
	signer, err := s.admin.Signer(chainID)
	must(s.t, err)
	d, err := deploy.AVS(s.t.Context(), s.l1.client, signer, deploy.AVSConfig{
		Core:              core.CoreAddresses,
		Strategies:        append(core.Strategies, deploy.NativeETH),
		Owner:             s.admin.Address,
		MinimumStake:      32e9,
		Parameters:        &parameters,
		StrictCheckpoints: true,
	})
	must(s.t, err)
	d.Token = core.Token
	must(s.t, d.Save(s.admin.path("deployment.json")))

	s.admin.run(s.market("deploy") + " --round 1 --period 128 --lead 10")
	s.deployment, err = deployment.Load(s.admin.path("deployment.json"))
	must(s.t, err)
	for _, m := range []*terminal{s.staker.terminal, s.newcomer.terminal, s.server} {
		m.write("deployment.json", s.admin.read("deployment.json"))
	}
	s.l1.finalize()
}
