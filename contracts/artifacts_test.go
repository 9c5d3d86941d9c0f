package contracts_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IAVSRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

type artifact struct {
	ABI      json.RawMessage `json:"abi"`
	Bytecode string          `json:"bytecode"`
}

func readArtifact(t *testing.T, name string) (a artifact) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("artifacts", name+".json"))
	must(t, err)
	must(t, json.Unmarshal(raw, &a))
	return a
}

func parse(t *testing.T, raw []byte) abi.ABI {
	t.Helper()
	parsed, err := abi.JSON(bytes.NewReader(raw))
	must(t, err)
	return parsed
}

func TestBindingsMatchArtifacts(t *testing.T) {
	for name, meta := range map[string]*bind.MetaData{
		"EspressoAVS": bindings.EspressoAVSMetaData, "LightClient": bindings.LightClientMetaData,
		"EquivocationSlasher":         bindings.EquivocationSlasherMetaData,
		"StrictLightClient":           bindings.StrictLightClientMetaData,
		"TableAuditor":                bindings.TableAuditorMetaData,
		"DevToken":                    bindings.DevTokenMetaData,
		"TransparentUpgradeableProxy": bindings.TransparentUpgradeableProxyMetaData,
		"ProxyAdmin":                  bindings.ProxyAdminMetaData,
		"UpgradeableBeacon":           bindings.UpgradeableBeaconMetaData,
		"TimelockController":          bindings.TimelockControllerMetaData,
	} {
		a := readArtifact(t, name)
		if !bytes.Equal(common.FromHex(a.Bytecode), common.FromHex(meta.Bin)) {
			t.Errorf("%s: the binding's bytecode is not the artifact's: run contracts/build.sh", name)
		}
		squeezed := bytes.ReplaceAll(a.ABI, []byte(" "), nil) // abigen also removes spaces.
		if !reflect.DeepEqual(parse(t, squeezed), parse(t, []byte(meta.ABI))) {
			t.Errorf("%s: the binding's ABI is not the artifact's: run contracts/build.sh", name)
		}
	}
}

// The test compares our EigenLayer interfaces with the ABI of the pinned core module.
func TestInterfacesMatchEigenLayerCore(t *testing.T) {
	for name, meta := range map[string]*bind.MetaData{
		"IAllocationManager":    AllocationManager.AllocationManagerMetaData,
		"IDelegationManager":    DelegationManager.DelegationManagerMetaData,
		"IKeyRegistrar":         KeyRegistrar.KeyRegistrarMetaData,
		"IPermissionController": PermissionController.PermissionControllerMetaData,
		"IRewardsCoordinator":   RewardsCoordinator.RewardsCoordinatorMetaData,
		"IAVSRegistrar":         IAVSRegistrar.IAVSRegistrarMetaData,
	} {
		ours := parse(t, readArtifact(t, name).ABI)
		theirs, err := meta.GetAbi()
		must(t, err)
		// AllocationManager serves its view functions through a fallback, but its ABI includes them.
		for _, m := range ours.Methods {
			core, err := theirs.MethodById(m.ID)
			if err != nil {
				t.Errorf("%s: the core has no %s", name, m.Sig)
				continue
			}
			if m.Name == "slashOperator" && len(m.Outputs) == 0 {
				// Our interface declares no outputs for this function, so that it also works with older EigenLayer
				// versions.
				continue
			}
			if got, want := signature(m.Outputs), signature(core.Outputs); got != want {
				t.Errorf("%s: %s returns %s, in the core %s", name, m.Sig, got, want)
			}
			if m.StateMutability != core.StateMutability {
				t.Errorf("%s: %s is %s, in the core %s", name, m.Sig, m.StateMutability, core.StateMutability)
			}
		}
	}
	// EspressoAVS must implement every function that EigenLayer's core contracts call on an AVS registrar.
	registrar := parse(t, readArtifact(t, "IAVSRegistrar").ABI)
	own := parse(t, readArtifact(t, "EspressoAVS").ABI)
	for _, m := range registrar.Methods {
		if _, err := own.MethodById(m.ID); err != nil {
			t.Errorf("EspressoAVS has no %s", m.Sig)
		}
	}
}

func signature(list abi.Arguments) (s string) {
	for _, a := range list {
		s += a.Type.String() + ","
	}
	return s
}

func TestLockFileHasNoRegistryURL(t *testing.T) {
	lock, err := os.ReadFile("package-lock.json")
	must(t, err)
	if bytes.Contains(lock, []byte(`"resolved"`)) {
		t.Error("package-lock.json contains registry URLs: npm ignored omit-lockfile-registry-resolved in .npmrc")
	}
}
