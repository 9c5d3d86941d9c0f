package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Deployment lists the addresses of the contracts on one chain: config-files/deployments/<chain>.json. A zero address
// means that the contract does not exist.
//
// Releases 0.1.0 and 0.2.0 reject a file with a key that they do not know. Do not write a new key while networks may
// still have operators on those releases.
type Deployment struct {
	ChainID     uint64         `json:"chain_id"`
	EspressoAVS common.Address `json:"espresso_avs"` // the AVS of the operator sets, and the EIP-712 verifying contract
	LightClient common.Address `json:"light_client"`
	Slasher     common.Address `json:"slasher"`
	Treasury    common.Address `json:"treasury"`          // of reporters' rewards
	Escrow      common.Address `json:"builder_escrow"`    // of builders' fees
	Market      common.Address `json:"sequencing_market"` // of the right to order a namespace
	Timelock    common.Address `json:"timelock"`          // owner of EspressoAVS
	CoreAddresses
	Strategies      []common.Address `json:"strategies"`               // of operator set 0
	Redistributing  []common.Address `json:"redistributing,omitempty"` // strategies of operator set 1
	Token           common.Address   `json:"token"`                    // test token of a private core
	DeployedAtBlock uint64           `json:"deployed_at_block"`        // no log of ours is older

	unknown map[string]json.RawMessage // keys of a later release, which Encode writes back
}

// Domain is the EIP-712 domain of every signature on this deployment.
func (d *Deployment) Domain() types.Domain {
	return types.Domain{ChainID: d.ChainID, AVS: types.Address(d.EspressoAVS)}
}

// Inherit copies what a new AVS does not determine from the deployment file of its core: the test token, and the keys
// that this release does not know.
func (d *Deployment) Inherit(core *Deployment) { d.Token, d.unknown = core.Token, core.unknown }

// optional are the fields that a usable deployment may leave empty.
var optional = map[string]bool{
	"token": true, "treasury": true, "timelock": true, "builder_escrow": true, "sequencing_market": true,
	"eigen_pod_manager": true, "avs_directory": true, "rewards_coordinator": true, "permission_controller": true,
	"strategy_factory": true,
}

// Validate lists every fault at once: what the operator's and the aggregator's programs cannot do without.
func (d *Deployment) Validate() error {
	var faults []error
	if d.ChainID == 0 {
		faults = append(faults, errors.New("chain_id is missing"))
	}
	for _, c := range d.contracts() {
		if c.at == (common.Address{}) && !optional[c.name] {
			faults = append(faults, fmt.Errorf("%s is missing: this project or EigenLayer is not deployed on chain %d",
				c.name, d.ChainID))
		}
	}
	if len(d.Strategies) == 0 {
		faults = append(faults, errors.New("strategies is empty: nothing counts as stake"))
	}
	if slices.Contains(d.Strategies, common.Address{}) {
		faults = append(faults, errors.New("strategies has address zero: nobody can stake there"))
	}
	if d.DeployedAtBlock == 0 {
		faults = append(faults, errors.New("deployed_at_block is missing: logs would be searched from the first block"))
	}
	return errors.Join(faults...)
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

// ErrWrongFile marks a deployment file that does not fit the chain. It stays wrong, unlike an RPC that does not answer.
var ErrWrongFile = errors.New("wrong deployment file")

// wrongFile is an ErrWrongFile with a sentence of its own.
type wrongFile string

func (m wrongFile) Error() string        { return string(m) }
func (m wrongFile) Is(target error) bool { return target == ErrWrongFile }

func wrongFilef(text string, a ...any) error { return wrongFile(fmt.Sprintf(text, a...)) }

// Verify compares the file with the chain: its id, code at every address, and our contracts pointing at each other.
func (d *Deployment) Verify(ctx context.Context, backend Backend) error {
	id, err := backend.ChainID(ctx)
	if err != nil {
		return fmt.Errorf("ask the RPC for its chain id (is it up?): %w", err)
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

// isUnanswered tells an RPC that gave no answer from a contract that gave another one than ours.
func isUnanswered(err error) bool {
	var connection *url.Error
	var refused rpc.Error
	return errors.As(err, &connection) ||
		errors.As(err, &refused) && !strings.Contains(err.Error(), "execution reverted")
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
	links := []struct {
		name string
		read func(*bind.CallOpts) (common.Address, error)
		want common.Address
	}{
		{"light_client.AVS", client.AVS, d.EspressoAVS},
		{"slasher.AVS", slasher.AVS, d.EspressoAVS},
		{"slasher.LIGHT_CLIENT", slasher.LIGHTCLIENT, d.LightClient},
		{"espresso_avs.LIGHT_CLIENT", avs.LIGHTCLIENT, d.LightClient},
		{"espresso_avs.ALLOCATION_MANAGER", avs.ALLOCATIONMANAGER, d.AllocationManager},
	}
	var faults []string
	for _, l := range links {
		if got, err := l.read(opts); isUnanswered(err) {
			return fmt.Errorf("ask the contracts for %s: %w", l.name, err)
		} else if err != nil {
			faults = append(faults, fmt.Sprintf("%s does not answer: %v", l.name, err))
		} else if got != l.want {
			faults = append(faults, fmt.Sprintf("%s is %s, the file says %s", l.name, got, l.want))
		}
	}
	if len(faults) != 0 {
		return wrongFilef("the deployment file does not fit the contracts on chain %d:\n  %s", d.ChainID,
			strings.Join(faults, "\n  "))
	}
	return nil
}
