//go:build unix

package launchtest

import (
	"encoding/json"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Version 0.4.0 launches a network, which is upgraded under load as docs/running/upgrading.md describes. Its aggregator
// and its slasher keep running the old binary. Operators 3 and 4 then queue their exits, hide the stake table of an
// epoch from the light client, and fork that epoch.
func TestForkOfAHiddenEpochIsSlashedAfterTheUpgrade(t *testing.T) {
	old := releasedCheckout(t, "fork-test")
	a := &attack{bin: buildOffender(t, old), params: types.Params{EpochBlocks: types.MinEpochBlocks}}
	u := startUpgrade(t, old, types.MinEpochBlocks)
	a.upgrade = u
	u.run("Choose the guide's values", "MIN_TOTAL=100")
	guide := readGuide(t, "running/upgrading.md")
	runSteps(t, u.sh, guide[:firstStep(guide, "Deploy the new contracts")], u.prepareUpgrade)
	u.checkUpgrade() // The released aggregator is the only one.
	u.checkDoubleVoteIsSlashed()
	u.endLoad()
	u.run("Upgrade the slasher, which only reaches the honest operators",
		`sed -i.old "s|, $(api 3), $(api 4)||" slasher.yaml; stop slasher; start slasher`)

	a.hideEpoch()
	a.fork()
	await(t, "both offenders to lose their whole stake", func() bool { return slices.Max(u.magnitudes()[2:]) == 0 })
	a.checkCasesEnd()
	u.run("List the cases", "espresso slasher list --config slasher.yaml")
	if got := u.magnitudes()[:2]; slices.Min(got) != 1e18 {
		t.Errorf("the honest operators have the magnitudes %d", got)
	}
	a.checkTableIsUnknown()
}

// buildOffender builds the sources of version 0.4.0 with testdata/offender.go, and returns the directory of the
// binary. Those sources never change, so the patch keeps applying.
func buildOffender(t *testing.T, checkout string) string {
	const step = "effects, err := l.machine.Step(queue[0])\n"
	bin, pkg := t.TempDir(), filepath.Join(checkout, "operator", "consensus")
	loop, err := os.ReadFile(filepath.Join(pkg, "loop.go"))
	must(t, err)
	if !strings.Contains(string(loop), step) {
		t.Fatalf("%s does not have the sources of version 0.4.0", checkout)
	}
	patched := strings.Replace(string(loop), step, step+"effects = misbehave(effects)\n", 1)
	must(t, os.WriteFile(filepath.Join(bin, "loop.go"), []byte(patched), 0o600))
	added, err := filepath.Abs("testdata/offender.go")
	must(t, err)
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {
		filepath.Join(pkg, "loop.go"):     filepath.Join(bin, "loop.go"),
		filepath.Join(pkg, "offender.go"): added,
	}})
	must(t, err)
	must(t, os.WriteFile(filepath.Join(bin, "overlay.json"), overlay, 0o600))
	build := exec.CommandContext(t.Context(), "go", "build", "-C", checkout, "-overlay",
		filepath.Join(bin, "overlay.json"), "-o", filepath.Join(bin, "espresso"), "./cmd/espresso")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the offenders' binary: %v\n%s", err, output)
	}
	return bin
}

// checkDoubleVoteIsSlashed signs twice with the key of operator 4, whose node it stops first.
func (u *upgrade) checkDoubleVoteIsSlashed() {
	u.run("Sign twice", `stop operator4
		espresso slasher drill --url "$API" --bls-keystore operator4/bls.json \
			--bls-password-file operator4/bls.password "${chain[@]}"`)
	slasher, err := bindings.NewEquivocationSlasherFilterer(u.printed("new.txt", "EquivocationSlasher"), u.l1.client)
	must(u.t, err)
	convicted, err := slasher.FilterConvicted(&bind.FilterOpts{Start: u.deployment().DeployedAtBlock}, nil,
		[]common.Address{u.address("operator4")}, nil)
	must(u.t, err)
	if got := u.magnitudes(); !convicted.Next() || !slices.Equal(got, []uint64{1e18, 1e18, 1e18, 9e17}) {
		u.t.Fatalf("the new contract has not slashed the double vote, and the magnitudes are %d", got)
	}
}

// attack is a fork by operators 3 and 4. Operators 1 and 2 run this release, and keep all of their files.
type attack struct {
	*upgrade
	bin    string // the directory of the offenders' binary
	params types.Params
	epoch  types.Epoch // the epoch that is forked
}

// startOffenders starts their nodes. They allow no steady commit in the two epochs before the fork.
func (a *attack) startOffenders(haltAt types.Epoch) {
	a.run("Start the offenders", "PATH=%q:$PATH FALLBACK_FROM=%d HALT_AT=%d start operator3 operator4", a.bin,
		a.epoch-2, haltAt)
}

func (a *attack) status(operator int) *schema.Status {
	status, err := a.nodes(operator).Status(a.t.Context())
	must(a.t, err)
	return status
}

// hideEpoch leads the chain to the start of an epoch whose stake table the light client cannot learn, and halts it.
func (a *attack) hideEpoch() {
	t := a.t
	a.run("Halt the chain", "stop operator3")
	// Operator 4 may need two epochs to recover, because its key has signed elsewhere.
	a.epoch = a.status(1).Epoch + 4
	a.startOffenders(a.epoch)
	await(t, "the first epoch of fallback eras", func() bool { return a.status(1).Epoch >= a.epoch-2 })
	a.deallocate("operator3")
	a.deallocate("operator4")
	await(t, "the epoch of the fork", func() bool { return min(a.status(1).Epoch, a.status(2).Epoch) == a.epoch })
	for height := a.params.First(a.epoch - 2); height <= a.params.Last(a.epoch-1); height++ {
		header, err := a.nodes(1).Header(t.Context(), height)
		if must(t, err); header.Words().Slot.Era.Steady() {
			t.Fatalf("block %d is from a steady era", height)
		}
	}
	a.checkTableIsUnknown()
}

// deallocate queues the deallocation of an operator's whole stake, which no command does for a member.
func (a *attack) deallocate(name string) {
	t, d := a.t, a.deployment()
	password, err := keystore.ReadPasswordFile(filepath.Join(a.dir, "keys", name+".password"))
	must(t, err)
	key, err := keystore.LoadECDSA(filepath.Join(a.dir, "keys", name+".json"), password)
	must(t, err)
	signer, err := bind.NewKeyedTransactorWithChainID(key, new(big.Int).SetUint64(d.ChainID))
	must(t, err)
	signer.GasLimit = 1_000_000
	manager, err := AllocationManager.NewAllocationManagerTransactor(d.AllocationManager, a.l1.client)
	must(t, err)
	_, err = manager.ModifyAllocations(signer, signer.From, []AllocationManager.IAllocationManagerTypesAllocateParams{{
		OperatorSet: AllocationManager.OperatorSet{Avs: d.EspressoAVS}, Strategies: d.Strategies[:1],
		NewMagnitudes: []uint64{0}}})
	must(t, err)
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, a.l1.client)
	must(t, err)
	await(t, name+" to lose its weight", func() bool {
		weights, err := avs.Weights(a.opts(), []common.Address{signer.From})
		must(t, err)
		return weights[0] == 0
	})
}

// fork finalizes one branch with operator 1, restores the offenders' files, and finalizes another branch with operator
// 2. Each honest operator is offline while the other one's branch grows. Both restart at the end, so that they forget
// the offenders' individual signatures.
func (a *attack) fork() {
	a.run("Save the offenders' files", `stop operator2 operator3 operator4
		mkdir backup; cp -Rp operator3 operator4 backup`)
	one := a.growBranch(1)
	a.run("Restore the offenders' files", "rm -r operator3 operator4; mv backup/* .; start operator2")
	if other := a.growBranch(2); other == one {
		a.t.Fatalf("both honest operators have decided the block %s", one)
	}
	a.run("Restart the honest operators", "start operator1 operator2")
}

// growBranch decides four blocks of the epoch with the offenders and one honest operator, and then stops all three. It
// returns the hash of the fourth block.
func (a *attack) growBranch(honest int) types.Hash {
	a.startOffenders(a.epoch + 1)
	var words types.Words
	await(a.t, fmt.Sprint("the branch of operator ", honest), func() bool {
		header, err := a.nodes(honest).Header(a.t.Context(), a.params.First(a.epoch)+3)
		if err == nil {
			words = header.Words()
		}
		return err == nil
	})
	a.run("End the branch", "stop operator3 operator4 operator%d", honest)
	return words.Hash()
}

func (a *attack) checkTableIsUnknown() {
	for name, tableOf := range map[string]func(*bind.CallOpts, uint64) ([32]byte, error){
		"light client": a.lightClient().TableOf,
		"auditor":      a.auditor().TableOf,
	} {
		if table, err := tableOf(a.opts(), uint64(a.epoch)); err != nil || !types.Hash(table).IsZero() {
			a.t.Fatalf("the %s has the final stake table %x for epoch %d: %v", name, table, a.epoch, err)
		}
	}
}

// checkCasesEnd waits until the slasher has ended its cases against several operators. It also checks that the fork has
// left no evidence that could convict a single offender without a stake table.
func (a *attack) checkCasesEnd() {
	var list []cases.Case
	await(a.t, "the slasher to end its cases", func() bool {
		var err error
		list, err = cases.Read(filepath.Join(a.dir, "data", "slasher", "docket"))
		return err == nil && !slices.ContainsFunc(list, func(c cases.Case) bool {
			return evidence.IsJoint(c.Evidence) && !c.State.Ended()
		})
	})
	for _, c := range list {
		if e, err := evidence.Decode(c.Evidence); err == nil && e.Epoch() == a.epoch && e.Provable() {
			a.t.Errorf("the slasher has two signatures of one offender for the slot %s", e.Slot())
		}
	}
}
