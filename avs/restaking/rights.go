package restaking

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Right is a permission to call one contract function on an operator's behalf.
type Right struct {
	Name     string         `json:"name,omitempty"` // Its name in Rights, or empty for any other function.
	Target   common.Address `json:"target"`
	Selector string         `json:"selector"` // 0x followed by eight hex digits.
}

func (r Right) selector() (s [4]byte) {
	raw, _ := hex.DecodeString(strings.TrimPrefix(r.Selector, "0x")) // Rights or ParseRight has validated it.
	copy(s[:], raw)
	return s
}

// String returns the permission's name, or its contract and selector if it has no name.
func (r Right) String() string {
	if r.Name != "" {
		return r.Name
	}
	return r.Target.Hex() + ":" + r.Selector
}

// Rights returns the named permissions that operators of this AVS commonly grant.
func Rights(d *deploy.Deployment) []Right {
	var all []Right
	add := func(name string, target common.Address, contract *bind.MetaData, method string) {
		parsed, err := contract.GetAbi()
		if err != nil || target == (common.Address{}) {
			return
		}
		selector := "0x" + hex.EncodeToString(parsed.Methods[method].ID)
		all = append(all, Right{Name: name, Target: target, Selector: selector})
	}
	allocation := AllocationManager.AllocationManagerMetaData
	add("allocate", d.AllocationManager, allocation, "modifyAllocations")
	add("allocation-delay", d.AllocationManager, allocation, "setAllocationDelay")
	add("join", d.AllocationManager, allocation, "registerForOperatorSets")
	add("leave", d.AllocationManager, allocation, "deregisterFromOperatorSets")
	add("metadata", d.DelegationManager, DelegationManager.DelegationManagerMetaData, "updateOperatorMetadataURI")
	add("register-key", d.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "registerKey")
	add("remove-key", d.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "deregisterKey")
	add("socket", d.EspressoAVS, bindings.EspressoAVSMetaData, "updateSocket")
	add("contest", d.EspressoAVS, bindings.EspressoAVSMetaData, "contestEjection")
	add("claimer", d.RewardsCoordinator, RewardsCoordinator.RewardsCoordinatorMetaData, "setClaimerFor0")
	add("split", d.RewardsCoordinator, RewardsCoordinator.RewardsCoordinatorMetaData, "setOperatorSetSplit")
	return all
}

// ParseRight parses a name from Rights, or a contract address and a selector in the form 0x…:0x12345678.
func ParseRight(d *deploy.Deployment, text string) (Right, error) {
	text = strings.TrimSpace(text)
	known := Rights(d)
	if i := slices.IndexFunc(known, func(r Right) bool { return strings.EqualFold(r.Name, text) }); i >= 0 {
		return known[i], nil
	}
	target, selector, found := strings.Cut(text, ":")
	raw, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(selector), "0x"))
	if !found || err != nil || len(raw) != 4 || !common.IsHexAddress(target) {
		var names []string
		for _, r := range known {
			names = append(names, r.Name)
		}
		return Right{}, fmt.Errorf("%q is not a valid permission: choose from %s, or give a contract and a selector "+
			"as 0x…:0x12345678", text, strings.Join(names, ", "))
	}
	return named(known, common.HexToAddress(target), [4]byte(raw)), nil
}

func named(known []Right, target common.Address, selector [4]byte) Right {
	r := Right{Target: target, Selector: "0x" + hex.EncodeToString(selector[:])}
	for _, k := range known {
		if k.Target == r.Target && k.Selector == r.Selector {
			return k
		}
	}
	return r
}
