package beaconchain

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Indices of the BeaconState fields that this package reads. They have not changed since the fields were introduced.
const (
	slotField            = 2
	historicalRootsField = 7 // The first field with a variable size.
	validatorsField      = 11
	balancesField        = 12
	participationField   = 15 // Participation in the previous epoch. Field 16 is for the current one.
	inactivityField      = 21
	payloadHeaderField   = 24
	pendingDepositsField = 34
	payloadBidField      = 43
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

	builder           = container(b48, fixed(1), b20, u64, u64, u64)
	builderWithdrawal = container(b20, u64, u64)
	payloadBid        = []schema{b32, b32, b32, b32, b20, u64, u64, u64, u64, u64, progressiveList(b48), b32}

	gloas = gloasSchema()
)

func gloasSchema() []schema {
	fields := slices.Clone(fulu)
	for field, element := range map[int]schema{
		validatorsField:          validatorSchema,
		balancesField:            u64,
		participationField:       fixed(1),
		participationField + 1:   fixed(1),
		inactivityField:          u64,
		pendingDepositsField:     pendingDeposit,
		pendingDepositsField + 1: container(u64, u64, u64), // pending_partial_withdrawals
		pendingDepositsField + 2: container(u64, u64),      // pending_consolidations
	} {
		fields[field] = progressiveList(element)
	}
	fields[payloadHeaderField] = b32 // latest_block_hash
	return append(fields,
		progressiveList(builder), // builders
		u64,                      // next_withdrawal_builder_index
		fixed(8192/8),            // execution_payload_availability
		vector(container(u64, builderWithdrawal, u64), 2*epochSlots), // builder_pending_payments
		progressiveList(builderWithdrawal),                           // builder_pending_withdrawals
		progressiveContainer(payloadBid...),                          // latest_execution_payload_bid
		progressiveList(container(u64, u64, b20, u64)),               // payload_expected_withdrawals
		vector(vector(u64, 512), 3*epochSlots),                       // ptc_window
	)
}

// forks holds the state schemas by their names in the beacon node API.
var forks = map[string][]schema{"electra": electra, "fulu": fulu, "gloas": gloas}

const stateDepth = 6 // The depth of the tree over a state's fields before Gloas.

// CheckFork returns an error unless the deployed EigenPods accept proofs from the fork. name is the fork's name in the
// beacon node API.
func CheckFork(name string) error {
	if name = strings.ToLower(name); name == "gloas" {
		return errors.New("the beacon chain is at fork gloas, which changes the state's Merkle trees (EIP-7688), and " +
			"EigenLayer has published no EigenPod that verifies them (core v1.13.0 supports up to fulu). Restaked " +
			"ETH stays restaked. Upgrade this binary after EigenLayer has upgraded its pods")
	}
	return checkReadable(name)
}

// checkReadable returns an error unless this package can parse the fork's states.
func checkReadable(name string) error {
	switch {
	case forks[name] != nil:
		return nil
	case name == "phase0" || name == "altair" || name == "bellatrix" || name == "capella" || name == "deneb":
		return fmt.Errorf("the beacon node is at fork %s: it has not caught up, or its chain is too old for this "+
			"binary", name)
	default:
		return fmt.Errorf("the beacon chain is at fork %q, but this binary only supports electra, fulu and gloas: "+
			"update it", name)
	}
}

// forkPrefix is the length of an encoded state up to the end of its first offset.
var forkPrefix = fixedPart(electra[:historicalRootsField+1])

// detectFork returns the fork of a state from its first forkPrefix bytes, or "" if the fork is unknown. The first
// offset is the size of the state's fixed part, which each fork has changed.
func detectFork(prefix []byte) string {
	for name, fields := range forks {
		if fixedPart(fields) == int(binary.LittleEndian.Uint32(prefix[forkPrefix-4:])) {
			return name
		}
	}
	return ""
}
