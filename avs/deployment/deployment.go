// Package deployment reads and writes the deployment file, which lists the addresses of a network's contracts. It also
// verifies the file against the chain, and finds the contracts that have replaced the listed ones.
//
// It sends no transactions, so nodes and clients can import it. Package deploy creates the contracts.
package deployment

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Deployment lists the addresses of the contracts on one chain: config-files/deployments/<chain>.json. A zero address
// means that the contract does not exist.
//
// LightClient and Slasher name the network's first contracts, and do not change when the timelock replaces them. See
// CurrentLightClient and CurrentSlasher.
//
// Releases 0.1.0 and 0.2.0 reject a file with a key that they do not know. Do not write a new key while networks may
// still have operators on those releases.
type Deployment struct {
	ChainID     uint64         `json:"chain_id"`
	EspressoAVS common.Address `json:"espresso_avs"` // The AVS, and the EIP-712 verifying contract.
	LightClient common.Address `json:"light_client"`
	Slasher     common.Address `json:"slasher"`
	Treasury    common.Address `json:"treasury"`          // Holds the rewards for reporting slashable offenses.
	Escrow      common.Address `json:"builder_escrow"`    // Holds the deposits of block builders.
	Market      common.Address `json:"sequencing_market"` // Auctions the right to order a rollup's transactions.
	Timelock    common.Address `json:"timelock"`          // The owner of EspressoAVS.
	CoreAddresses
	Strategies     []common.Address `json:"strategies"`               // The strategies of operator set 0.
	Redistributing []common.Address `json:"redistributing,omitempty"` // The strategies of operator set 1.
	// Token is the test token, if EigenLayer is a private copy.
	Token           common.Address `json:"token"`
	DeployedAtBlock uint64         `json:"deployed_at_block"` // The contracts have no earlier logs.

	// Marketplace sells the right to order rollups' transactions, and Vouchers settles data fees. Their keys are only
	// written if the contracts exist.
	Marketplace common.Address `json:"marketplace,omitzero"`
	Vouchers    common.Address `json:"vouchers,omitzero"`

	unknown map[string]json.RawMessage // Keys from a later release, which Encode preserves.
}

// CoreAddresses are the addresses of the EigenLayer core contracts. For an upgradeable contract, it is that of the
// proxy.
type CoreAddresses struct {
	AllocationManager    common.Address `json:"allocation_manager"`
	DelegationManager    common.Address `json:"delegation_manager"`
	StrategyManager      common.Address `json:"strategy_manager"`
	EigenPodManager      common.Address `json:"eigen_pod_manager"`
	AVSDirectory         common.Address `json:"avs_directory"`
	RewardsCoordinator   common.Address `json:"rewards_coordinator"`
	PermissionController common.Address `json:"permission_controller"`
	KeyRegistrar         common.Address `json:"key_registrar"`
	StrategyFactory      common.Address `json:"strategy_factory"`
}

// MainnetID is the chain id of Ethereum's mainnet.
const MainnetID = 1

// PrivateCore reports whether the deployment runs on a private copy of the EigenLayer core, whose stake has no value.
//
// The marker is the test token, which only a private core has. A separate key would stop releases 0.1.0 and 0.2.0 from
// loading the file, because they reject unknown keys. A file for mainnet never counts as private.
func (d *Deployment) PrivateCore() bool {
	return d.Token != (common.Address{}) && d.ChainID != MainnetID
}

// Domain returns the EIP-712 domain of all signatures on this deployment.
func (d *Deployment) Domain() types.Domain {
	return types.Domain{ChainID: d.ChainID, AVS: types.Address(d.EspressoAVS)}
}

// Inherit copies the values that deploying an AVS does not determine from the deployment file of the EigenLayer core:
// the test token, and the JSON keys that this release does not know.
func (d *Deployment) Inherit(core *Deployment) { d.Token, d.unknown = core.Token, core.unknown }

// optional lists the fields that may be empty in a valid deployment.
var optional = map[string]bool{
	"token": true, "treasury": true, "timelock": true, "builder_escrow": true, "sequencing_market": true,
	"eigen_pod_manager": true, "avs_directory": true, "rewards_coordinator": true, "permission_controller": true,
	"strategy_factory": true, "marketplace": true, "vouchers": true,
}

// Validate returns one error that lists every missing field that operators and aggregators require.
func (d *Deployment) Validate() error {
	var errs []error
	if d.ChainID == 0 {
		errs = append(errs, errors.New("chain_id is missing"))
	}
	for _, c := range d.contracts() {
		if c.at == (common.Address{}) && !optional[c.name] {
			errs = append(errs, fmt.Errorf("%s is missing: this project or EigenLayer is not deployed on chain %d",
				c.name, d.ChainID))
		}
	}
	if len(d.Strategies) == 0 {
		errs = append(errs, errors.New("strategies is empty: nothing counts as stake"))
	}
	if slices.Contains(d.Strategies, common.Address{}) {
		errs = append(errs, errors.New("strategies contains the zero address, which is not a valid strategy"))
	}
	if d.DeployedAtBlock == 0 {
		errs = append(errs, errors.New("deployed_at_block is missing: logs would be searched from the first block"))
	}
	return errors.Join(errs...)
}

type named struct {
	name string
	at   common.Address
}

// contracts lists the address fields by their JSON names.
func (d *Deployment) contracts() (out []named) {
	d.eachField(func(name string, value any) {
		if at, ok := value.(common.Address); ok {
			out = append(out, named{name, at})
		}
	})
	return out
}

// eachField calls visit with the JSON name and the value of each field.
func (d *Deployment) eachField(visit func(name string, value any)) {
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		for i := range v.NumField() {
			field, value := v.Type().Field(i), v.Field(i)
			if field.Anonymous {
				walk(value)
			} else if field.IsExported() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				visit(name, value.Interface())
			}
		}
	}
	walk(reflect.ValueOf(*d))
}

// ErrWrongFile means that a deployment file does not match the chain. Unlike an RPC failure, it is permanent.
var ErrWrongFile = errors.New("wrong deployment file")

// wrongFile is an error that matches ErrWrongFile and has its own message.
type wrongFile string

func (w wrongFile) Error() string        { return string(w) }
func (w wrongFile) Is(target error) bool { return target == ErrWrongFile }

func wrongFilef(text string, a ...any) error { return wrongFile(fmt.Sprintf(text, a...)) }

// Backend is the part of an Ethereum client that is needed to deploy the contracts and to verify them.
// *ethclient.Client implements it.
type Backend interface {
	bind.ContractBackend
	ethereum.TransactionReader
	ethereum.ChainIDReader
	BlockNumber(ctx context.Context) (uint64, error)
}

// Verify checks the deployment against the chain. The chain ID must match, every address must have code, and the
// contracts must refer to each other. It returns ErrWrongFile if they do not.
func (d *Deployment) Verify(ctx context.Context, backend Backend) error {
	id, err := backend.ChainID(ctx)
	if err != nil {
		return fmt.Errorf("read the chain ID (check that the RPC is reachable): %w", err)
	}
	if !id.IsUint64() || id.Uint64() != d.ChainID {
		return wrongFilef("the RPC is chain %v, the deployment file is for chain %d: "+
			"use the RPC or the file of the right chain",
			id, d.ChainID)
	}
	for _, c := range d.contracts() {
		if c.at == (common.Address{}) {
			continue
		}
		code, err := backend.CodeAt(ctx, c.at, nil)
		if err != nil {
			return fmt.Errorf("read the code of %s: %w", c.name, err)
		}
		if len(code) == 0 {
			return wrongFilef("there is no contract at %s (%s) on chain %d: check the deployment file",
				c.at, c.name, d.ChainID)
		}
	}
	return d.verifyLinks(&bind.CallOpts{Context: ctx}, backend)
}

// isRPCFailure reports whether err is a failure of the RPC, as opposed to a revert or an unexpected result.
func isRPCFailure(err error) bool {
	var connection *url.Error
	var rpcErr rpc.Error
	return errors.As(err, &connection) ||
		errors.As(err, &rpcErr) && !strings.Contains(err.Error(), "execution reverted")
}

func (d *Deployment) verifyLinks(opts *bind.CallOpts, backend Backend) error {
	client, err := bindings.NewLightClientCaller(d.LightClient, backend)
	if err != nil {
		return err
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(d.Slasher, backend)
	if err != nil {
		return err
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, backend)
	if err != nil {
		return err
	}
	first := func(opts *bind.CallOpts) (common.Address, error) { return d.firstLightClient(opts, backend) }
	links := []struct {
		name string
		read func(*bind.CallOpts) (common.Address, error)
		want common.Address
	}{
		{"light_client.AVS", client.AVS, d.EspressoAVS},
		{"slasher.AVS", slasher.AVS, d.EspressoAVS},
		{"slasher.LIGHT_CLIENT", slasher.LIGHTCLIENT, d.LightClient},
		{"the first light client of espresso_avs", first, d.LightClient},
		{"espresso_avs.ALLOCATION_MANAGER", avs.ALLOCATIONMANAGER, d.AllocationManager},
	}
	var errs []string
	for _, l := range links {
		if got, err := l.read(opts); isRPCFailure(err) {
			return fmt.Errorf("read %s: %w", l.name, err)
		} else if err != nil {
			errs = append(errs, fmt.Sprintf("%s cannot be read: %v", l.name, err))
		} else if got != l.want {
			errs = append(errs, fmt.Sprintf("%s is %s, but the file has %s", l.name, got, l.want))
		}
	}
	if len(errs) != 0 {
		return wrongFilef("the deployment file does not match the contracts on chain %d:\n  %s", d.ChainID,
			strings.Join(errs, "\n  "))
	}
	return nil
}
