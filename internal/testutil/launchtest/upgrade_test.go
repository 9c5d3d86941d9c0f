//go:build unix

package launchtest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// releasedCheckout returns the directory that holds the sources and the binary of an earlier release.
func releasedCheckout(t *testing.T, target string) string {
	t.Helper()
	if os.Getenv("RELEASED") == "" {
		t.Skipf("takes several minutes: run `make %s`", target)
	}
	return os.Getenv("RELEASED")
}

func firstStep(steps []step, heading string) int {
	return slices.IndexFunc(steps, func(s step) bool { return strings.HasSuffix(s.heading, heading) })
}

// releasedLaunchGuide returns an earlier release's launch guide, which was directly in docs until version 0.3.0.
func releasedLaunchGuide(t *testing.T, checkout string) []step {
	t.Helper()
	if _, err := os.Stat(filepath.Join(checkout, "docs", "admin")); err != nil {
		return readGuideIn(t, checkout, "launch.md")
	}
	return readGuideIn(t, checkout, "admin/launch.md")
}

// An earlier release follows its own launch guide, except that this release deploys the AVS from the old sample.
func TestReleasedProgramsUseNewContracts(t *testing.T) {
	old := releasedCheckout(t, "released-test")
	steps := releasedLaunchGuide(t, old)
	s := &steps[firstStep(steps, "Deploy the AVS")]
	s.commands = fmt.Sprintf("(PATH=%q:$PATH\n%s)", buildBinary(t), s.commands)
	sample, err := os.ReadFile(filepath.Join(old, "config-files", "deploy-private.yaml"))
	must(t, err)
	if !strings.Contains(string(sample), "strict_checkpoints: true") {
		s.output = "warning: … strict_checkpoints…\nwarning: … cannot audit stake tables…\n" + s.output
	}
	l := newLaunch(t, old, old, startGeth(t, devl1.Config{}))
	runSteps(t, l.sh, steps, l.prepare)
	l.checkContracts()
}

// Version 0.3.0 launches a network, which is upgraded under load as docs/running/upgrading.md describes. Two of its
// four operators then fork it.
func TestUpgradedNetworkSlashesAFork(t *testing.T) {
	u := startUpgrade(t, releasedCheckout(t, "upgrade-test"), 32)
	u.run("Choose the guide's values", "MIN_TOTAL=100 RELEASE=v0.4.0 DEADLINE=$(date -u +%%F)")
	guide := readGuide(t, "running/upgrading.md")
	older := firstStep(guide, "Deploy the new contracts")
	runSteps(t, u.sh, guide[older:], u.prepareUpgrade)
	u.run("Post through the fund", `sed -i.old "/^fund:/,/address:/s|address:.*|address: \"$FUND\"|" aggregator.yaml
		stop aggregator; start aggregator`)
	runSteps(t, u.sh, guide[firstStep(guide, "Move the contracts that read the light client"):older], u.prepareUpgrade)
	u.checkUpgrade()
	await(t, "a payment from the new fund", func() bool {
		balance, err := u.l1.client.BalanceAt(t.Context(), u.printed("fund.txt", ""), nil)
		must(t, err)
		return balance.Sign() > 0 && balance.Uint64() < 1e18
	})
	u.endLoad()
	u.checkForkIsSlashed()
}

// startUpgrade launches a network with the binary and the guide of an earlier release, and puts it under load.
func startUpgrade(t *testing.T, old string, epochBlocks int) *upgrade {
	u := &upgrade{bin: buildBinary(t)}
	// Ethereum's clock stays in the past until all delays have been skipped.
	u.launch = newLaunch(t, old, old, startGeth(t, devl1.Config{Age: 2 * time.Hour}))
	steps := releasedLaunchGuide(t, old)
	// Short epochs and a short L1 delay let the stake tables keep up while Ethereum runs through EigenLayer's delay.
	faster := strings.NewReplacer("consensus: {", "consensus: {l1_delay: 2s, ",
		"> deploy.yaml", fmt.Sprintf("> deploy.yaml; echo '  epoch_blocks: %d' >> deploy.yaml", epochBlocks))
	for i := range steps {
		steps[i].commands = faster.Replace(steps[i].commands)
	}
	runSteps(t, u.sh, steps[:firstStep(steps, "Rehearse a slash")], u.prepareLaunch)
	services, err := filepath.Abs("testdata/services.sh")
	must(t, err)
	// Later stake tables then need an audit, and operator 4 keeps the minimum stake after a slash.
	u.run("Change the stake", `source %q
		send_as operator4 deploy mint --amount 4
		send_as operator4 operator stake --deposit 36`, services)
	u.load = startLoad(t, u.nodes(1, 2, 3, 4), u.verifier())
	u.load.moveTo(u.nodes(1))
	return u
}

// endLoad stops the load once all of its transactions are decided.
func (u *upgrade) endLoad() {
	count := u.load.moveTo(nil)
	if u.load.stop(); count < loadPerSecond {
		u.t.Fatalf("only %d transactions were submitted", count)
	}
	u.t.Logf("each of the %d transactions was submitted once and decided once", count)
}

// upgrade is one run of the procedure in docs/running/upgrading.md.
type upgrade struct {
	*launch
	bin    string // the directory of this release's binary
	load   *load
	second *ethereum
}

func (u *upgrade) opts() *bind.CallOpts { return &bind.CallOpts{Context: u.t.Context()} }

func (u *upgrade) nodes(operators ...int) *client.Client {
	var urls []string
	for _, i := range operators {
		urls = append(urls, fmt.Sprint("http://127.0.0.1:", u.apiPort+i))
	}
	nodes, err := client.New(urls)
	must(u.t, err)
	return nodes
}

func (u *upgrade) verifier() *client.Verifier {
	l1, err := chain.New(chain.Config{URLs: []string{u.l1.url}, ChainID: u.deployment().ChainID})
	must(u.t, err)
	defer l1.Close()
	start, err := registry.Genesis(u.t.Context(), l1, u.deployment())
	must(u.t, err)
	table, err := start.Committee(0)
	must(u.t, err)
	return client.Trust(start.Domain, start.Params, table)
}

// prepareLaunch is like prepare, but keeps Ethereum's clock in the past, and makes the keystores quick to open.
func (u *upgrade) prepareLaunch(note string) {
	if note == "Ethereum follows the wall clock" {
		reencrypt(u.launch, "operator*/bls.json", keystore.LoadBLS, keystore.CreateBLS)
		return
	}
	reencrypt(u.launch, "keys/*.json", keystore.LoadECDSA, keystore.CreateECDSA)
	u.prepare(note)
}

// reencrypt lowers the cost of opening keystores, which would otherwise be most of the test's time on a busy machine.
func reencrypt[K any](l *launch, pattern string, load func(string, keystore.Password) (K, error),
	create func(string, K, keystore.Password, keystore.Cost) error) {
	files, err := filepath.Glob(filepath.Join(l.dir, pattern))
	must(l.t, err)
	for _, file := range files {
		password, err := keystore.ReadPasswordFile(strings.TrimSuffix(file, "json") + "password")
		must(l.t, err)
		key, err := load(file, password)
		must(l.t, err)
		must(l.t, os.Remove(file))
		must(l.t, create(file, key, password, keystore.Light))
	}
}

// lightClient returns the light client that the network uses now.
func (u *upgrade) lightClient() *bindings.LightClientCaller {
	address, err := u.deployment().CurrentLightClient(u.opts(), u.l1.client)
	must(u.t, err)
	light, err := bindings.NewLightClientCaller(address, u.l1.client)
	must(u.t, err)
	return light
}

// awaitNewSlasher mines the blocks of EigenLayer's delay, and pauses whenever a stake table gets close to its expiry.
func (u *upgrade) awaitNewSlasher() {
	t, d := u.t, u.deployment()
	light := u.lightClient()
	await(t, "the new slasher to be in charge", func() bool {
		epoch, epochErr := light.CurrentEpoch(u.opts())
		age, ageErr := light.EpochAge(u.opts(), epoch)
		head, headErr := u.l1.client.BlockNumber(t.Context())
		slasher, slasherErr := d.CurrentSlasher(u.opts(), u.l1.client)
		must(t, errors.Join(epochErr, ageErr, headErr, slasherErr))
		if head+window/8 < age.Expires {
			must(t, u.l1.mine(5))
		}
		return slasher != d.Slasher
	})
}

// prepareUpgrade does what a test comment in the guide asks for.
func (u *upgrade) prepareUpgrade(note string) {
	switch note {
	case "replace the binaries":
		u.replaceOperators()
		u.run(note, "stop aggregator slasher; start aggregator slasher")
	case "replace the operators' binaries":
		u.replaceOperators()
	case "EigenLayer's delay passes":
		u.awaitNewSlasher()
	case "start a second chain":
		u.second = startGeth(u.t, devl1.Config{ChainID: devl1.DefaultChainID + 1, Age: 30 * time.Minute})
		u.second.fund(u.t, []common.Address{u.address("deployer")})
		u.run(note, "REMOTE_RPC=%s", u.second.url)
	default:
		u.prepare(note)
	}
}

// replaceOperators installs this release, restarts the operators with it, and lists them all in the slasher's file.
func (u *upgrade) replaceOperators() {
	u.run("Install this release", "PATH=%q:$PATH", u.bin)
	for i := 1; i <= 4; i++ {
		u.load.moveTo(u.nodes(i%4 + 1))
		u.run("Restart an operator", "stop operator%[1]d; start operator%[1]d; healthy %[1]d", i)
	}
	u.run("List all operators", `sed -i.old "s|^  - $API|  [$API, $(api 2), $(api 3), $(api 4)]|" slasher.yaml`)
}

// printed returns the first address after a label in the output of one of the guide's commands.
func (u *upgrade) printed(file, label string) common.Address {
	text, err := os.ReadFile(filepath.Join(u.dir, file))
	must(u.t, err)
	_, rest, _ := strings.Cut(string(text), label)
	_, rest, _ = strings.Cut(rest, "0x")
	return common.HexToAddress(rest[:2*common.AddressLength])
}

// checkUpgrade reads the results from the chains and the nodes.
func (u *upgrade) checkUpgrade() {
	t := u.t
	address, err := u.deployment().CurrentLightClient(u.opts(), u.l1.client)
	must(t, err)
	remote := u.printed("remote.txt", "light client")
	for on, light := range map[*ethereum]common.Address{u.l1: address, u.second: remote} {
		if strict, err := deploy.IsStrict(u.opts(), on.client, light); err != nil || !strict {
			t.Fatalf("the light client %s is not strict: %v", light, err)
		}
	}
	var height uint64
	for i := 1; i <= 4; i++ {
		await(t, "protocol 4", func() bool {
			status, err := u.nodes(i).Status(t.Context())
			must(t, err)
			height = status.Height
			return status.Upgrade.Protocol == types.ProtocolElected
		})
	}
	await(t, "a checkpoint of protocol 4", func() bool {
		final, err := u.lightClient().Finalized(u.opts())
		must(t, err)
		return final.Height > height
	})
}
