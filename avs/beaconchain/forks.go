package beaconchain

import (
	"fmt"
	"slices"
	"strings"
)

// Indices of the BeaconState fields that this package reads. They have not changed since the fields were introduced.
const (
	slotField            = 2
	validatorsField      = 11
	balancesField        = 12
	participationField   = 15 // Participation in the previous epoch. Field 16 is for the current one.
	inactivityField      = 21
	payloadHeaderField   = 24
	pendingDepositsField = 34
)

const registryLimit = 1 << 40 // The SSZ limit of the lists that have one element per validator.

var (
	u64, b4, b20, b32, b48, b96 = fixed(8), fixed(4), fixed(20), fixed(32), fixed(48), fixed(96)

	validatorSchema = schema{size: validatorSize, root: validatorRoot}

	header         = container(u64, u64, b32, b32, b32)
	eth1Data       = container(b32, u64, b32)
	checkpoint     = container(u64, b32)
	syncCommittee  = container(vector(b48, 512), b48)
	pendingDeposit = container(b48, b32, u64, b96, u64)
	payloadHeader  = []schema{b32, b20, b32, b32, fixed(256), b32, u64, u64, u64, u64, list(fixed(1), 32), b32, b32,
		b32,
		b32, u64, u64}

	electra = []schema{
		u64, b32, u64, container(b4, b4, u64), header, vector(b32, 8192), vector(b32, 8192), list(b32, 1<<24),
		eth1Data, list(eth1Data, 2048), u64, list(validatorSchema, registryLimit), list(u64, registryLimit),
		vector(b32, 65536), vector(u64, 8192), list(fixed(1), registryLimit), list(fixed(1), registryLimit), fixed(1),
		checkpoint, checkpoint, checkpoint, list(u64, registryLimit), syncCommittee, syncCommittee,
		container(payloadHeader...), u64, u64, list(container(b32, b32), 1<<24), u64, u64, u64, u64, u64, u64,
		list(pendingDeposit, 1<<27), list(container(u64, u64, u64), 1<<27), list(container(u64, u64), 1<<18),
	}
	fulu = append(slices.Clone(electra), vector(u64, 64))
)

// forks holds the state schemas of the forks that the deployed EigenPods support. Both have a field tree with 64
// leaves.
var forks = map[string][]schema{"electra": electra, "fulu": fulu}

const stateDepth = 6

// CheckFork returns an error unless the deployed EigenPods accept proofs from the fork. name is the fork's name in the
// beacon node API.
func CheckFork(name string) error {
	switch name = strings.ToLower(name); {
	case forks[name] != nil:
		return nil
	case name == "phase0" || name == "altair" || name == "bellatrix" || name == "capella" || name == "deneb":
		return fmt.Errorf("the beacon node is at fork %s: it has not caught up, or its chain is too old for native "+
			"restaking with this binary", name)
	case name == "gloas":
		return fmt.Errorf("the beacon chain is at fork gloas, which changes the state's Merkle trees (EIP-7688), and " +
			"EigenLayer has published no EigenPod that verifies them (core v1.13.0 supports up to fulu). Restaked " +
			"ETH stays restaked. Upgrade this binary after EigenLayer has upgraded its pods")
	default:
		return fmt.Errorf("the beacon chain is at fork %q, but this binary only supports electra and fulu: update it",
			name)
	}
}
