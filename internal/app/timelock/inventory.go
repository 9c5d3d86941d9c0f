package timelock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/vm"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Status describes how a deployed contract compares with this release.
type Status string

// These are the values of Status.
const (
	Current  Status = "current"  // It has the code of this release.
	Outdated Status = "outdated" // It has other code.
	Stranded Status = "stranded" // It has the code of this release, but reads a light client that was replaced.
)

// Installed is a deployed contract with its status.
type Installed struct {
	Name    string         `json:"name"`
	Address common.Address `json:"address"`
	Status  Status         `json:"status"`
	// InChargeFrom is the L1 block in which EigenLayer's delay ends. It is only set for a pending slasher.
	InChargeFrom uint64 `json:"in_charge_from_block,omitzero"`
}

// builds lists this release's variants of each contract.
var builds = map[string][]*bind.MetaData{
	"EspressoAVS":         {bindings.EspressoAVSMetaData},
	"LightClient":         {bindings.StrictLightClientMetaData, bindings.LightClientMetaData},
	"EquivocationSlasher": {bindings.LinkedSlasherMetaData, bindings.EquivocationSlasherMetaData},
	"TableAuditor":        {bindings.TableAuditorMetaData},
	"CaseVerifier":        {bindings.CaseVerifierMetaData},
	"BountyTreasury":      {bindings.BountyTreasuryMetaData},
	"BuilderEscrow":       {bindings.BuilderEscrowMetaData, bindings.SuccessorEscrowMetaData},
	"SequencingMarket":    {bindings.SequencingMarketMetaData},
	"Marketplace":         {bindings.PaddedMarketplaceMetaData, bindings.MarketplaceMetaData},
	"Vouchers":            {bindings.VouchersMetaData},
	"CheckpointFund":      {bindings.CheckpointFundMetaData},
	"LightClientView":     {bindings.LightClientViewMetaData},
	"NamespaceReader":     {bindings.NamespaceReaderMetaData},
	"RollupBridge":        {bindings.RollupBridgeMetaData},
}

// unlisted has the contracts that any account deploys for itself, so that the deployment file does not list them. Each
// is recognized by functions that it has had in every release. Rollup is the predecessor of RollupBridge.
var unlisted = []struct {
	name      string
	meta      *bind.MetaData
	functions []string
}{
	{"CheckpointFund", bindings.CheckpointFundMetaData, []string{"fill", "post"}},
	{"LightClientView", bindings.LightClientViewMetaData, []string{"LIGHT_CLIENT", "finalizedState"}},
	{"NamespaceReader", bindings.NamespaceReaderMetaData, []string{"LIGHT_CLIENT", "read"}},
	{"RollupBridge", bindings.RollupBridgeMetaData, []string{"OUTBOX", "BRIDGE_ID"}},
	{"Rollup", bindings.RollupMetaData, []string{"OUTBOX", "attest"}},
}

// Inventory returns the status of the contracts that the network uses, followed by that of the unlisted contracts at
// the given addresses. It compares their code, but not the arguments of their constructors. It returns an error if
// an address has none of the unlisted contracts.
func (t *Timelock) Inventory(ctx context.Context, others []common.Address) ([]Installed, error) {
	list, err := t.contractsInUse(ctx)
	if err != nil {
		return nil, err
	}
	for _, address := range others {
		name, err := t.identifyUnlisted(ctx, address)
		if err != nil {
			return nil, err
		}
		list = append(list, Installed{Name: name, Address: address})
	}
	for i := range list {
		if list[i].Status, err = t.StatusOf(ctx, list[i].Name, list[i].Address); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (t *Timelock) contractsInUse(ctx context.Context) (list []Installed, err error) {
	address, slasher, err := t.slasherInCharge(ctx)
	if err != nil {
		return nil, err
	}
	implementation, implementationErr := t.proxySlot(ctx, "implementation")
	light, lightErr := t.currentLightClient(ctx)
	pending, from, pendingErr := t.pendingSlasher(ctx)
	treasury, treasuryErr := slasher.TREASURY(&bind.CallOpts{Context: ctx})
	if err := errors.Join(implementationErr, lightErr, pendingErr, treasuryErr); err != nil {
		return nil, fmt.Errorf("read the addresses of the network's contracts: %w", err)
	}
	for _, c := range []Installed{
		{Name: "EspressoAVS", Address: implementation},
		{Name: "LightClient", Address: light},
		{Name: "EquivocationSlasher", Address: address},
		{Name: "EquivocationSlasher", Address: pending, InChargeFrom: from},
		{Name: "BountyTreasury", Address: treasury},
		{Name: "BuilderEscrow", Address: t.deployment.Escrow},
		{Name: "SequencingMarket", Address: t.deployment.Market},
		{Name: "Marketplace", Address: t.deployment.Marketplace},
		{Name: "Vouchers", Address: t.deployment.Vouchers},
	} {
		if c.Address != none {
			list = append(list, c)
		}
	}
	return list, nil
}

// StatusOf compares the contract at an address with this release's contract of that name.
func (t *Timelock) StatusOf(ctx context.Context, name string, address common.Address) (Status, error) {
	code, err := t.codeAt(ctx, address)
	isInstalled := func(meta *bind.MetaData) bool { return installs(common.FromHex(meta.Bin), code) }
	if err != nil || !slices.ContainsFunc(builds[name], isInstalled) {
		return Outdated, err
	}
	switch name {
	case "EquivocationSlasher":
		return t.statusOfSlasherParts(ctx, address)
	case "BuilderEscrow", "LightClientView", "NamespaceReader":
		return t.statusOfReader(ctx, address)
	}
	return Current, nil
}

// statusOfSlasherParts checks the two contracts that hold the rest of a slasher's code.
func (t *Timelock) statusOfSlasherParts(ctx context.Context, address common.Address) (Status, error) {
	slasher, err := bindings.NewEquivocationSlasherCaller(address, t.client)
	if err != nil {
		return "", err
	}
	opts := &bind.CallOpts{Context: ctx}
	auditor, auditorErr := slasher.AUDITOR(opts)
	verifier, verifierErr := slasher.CASEVERIFIER(opts)
	if err := errors.Join(auditorErr, verifierErr); err != nil {
		return "", fmt.Errorf("read the auditor and the verifier of the slasher %s: %w", address, err)
	}
	if status, err := t.StatusOf(ctx, "TableAuditor", auditor); err != nil || status != Current {
		return status, err
	}
	return t.StatusOf(ctx, "CaseVerifier", verifier)
}

// statusOfReader checks a contract that stores the address of its light client.
func (t *Timelock) statusOfReader(ctx context.Context, address common.Address) (Status, error) {
	reader, err := bindings.NewNamespaceReaderCaller(address, t.client) // All such contracts have the same getter.
	if err != nil {
		return "", err
	}
	light, err := reader.LIGHTCLIENT(&bind.CallOpts{Context: ctx})
	if err != nil {
		return "", fmt.Errorf("read the light client of %s: %w", address, err)
	}
	if inUse, err := t.currentLightClient(ctx); err != nil || light != inUse {
		return Stranded, err
	}
	return Current, nil
}

// identifyUnlisted returns the name of the unlisted contract at an address, which may be from any release.
func (t *Timelock) identifyUnlisted(ctx context.Context, address common.Address) (string, error) {
	code, err := t.codeAt(ctx, address)
	if err != nil {
		return "", err
	}
	for _, c := range unlisted {
		parsed, err := c.meta.GetAbi()
		if err != nil {
			return "", err
		}
		// The compiler omits the leading zeros of a selector.
		isMissing := func(f string) bool { return !bytes.Contains(code, common.TrimLeftZeroes(parsed.Methods[f].ID)) }
		if !slices.ContainsFunc(c.functions, isMissing) {
			return c.name, nil
		}
	}
	return "", fmt.Errorf("the contract at %s is not a bridge, checkpoint fund, namespace reader or light client "+
		"view; check the address", address)
}

// codeAt returns the code at an address, or an error if there is none.
func (t *Timelock) codeAt(ctx context.Context, address common.Address) ([]byte, error) {
	code, err := t.client.CodeAt(ctx, address, nil)
	if err != nil {
		return nil, fmt.Errorf("read the code at %s: %w", address, err)
	}
	if len(code) == 0 {
		return nil, fmt.Errorf("there is no contract at %s on this chain", address)
	}
	return code, nil
}

// installs reports whether creation code contains the runtime code. The compiler puts the runtime code after an INVALID
// instruction.
func installs(creation, runtime []byte) bool {
	for start := 1; start+len(runtime) <= len(creation); start++ {
		if vm.OpCode(creation[start-1]) == vm.INVALID && fills(creation[start:start+len(runtime)], runtime) {
			return true
		}
	}
	return false
}

// fills reports whether code equals a template, except in the placeholders for immutable variables.
func fills(template, code []byte) bool {
	placeholder := [1 + common.HashLength]byte{byte(vm.PUSH32)}
	for i := 0; i < len(code); i++ {
		if code[i] != template[i] {
			return false
		}
		if bytes.HasPrefix(template[i:], placeholder[:]) {
			i += common.HashLength
		}
	}
	return true
}
