package registry

import (
	"errors"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// row is the data of one operator. It only depends on the results of the operator's rowCalls, so it is true for every
// block at which those have the same digest.
type row struct {
	digest         common.Hash // Zero if a call reverted.
	isMember       bool        // Whether the operator is in operator set 0. If it is not, the fields below are empty.
	member         committee.Member
	socket         string
	leftOutBecause string // Empty if the member belongs in the stake table.
}

// The positions of the calls in rowCalls.
const (
	membershipCall = iota
	weightCall
	keyCall
	keyHashCall
	socketCall
	callsPerRow
)

// rowCalls are the calls that read one operator.
type rowCalls [callsPerRow]operatorCall

func newRowCalls(d *deployment.Deployment) (*rowCalls, error) {
	var calls rowCalls
	var errs [callsPerRow]error
	set := func(i int, to common.Address, meta *bind.MetaData, method string, args ...any) {
		calls[i], errs[i] = newOperatorCall(to, meta, method, args...)
	}
	set(membershipCall, d.AllocationManager, AllocationManager.AllocationManagerMetaData, "isMemberOfOperatorSet",
		anyOperator, AllocationManager.OperatorSet{Avs: d.EspressoAVS})
	set(weightCall, d.EspressoAVS, bindings.EspressoAVSMetaData, "weights", []common.Address{anyOperator})
	set(keyCall, d.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "getBN254Key",
		KeyRegistrar.OperatorSet{Avs: d.EspressoAVS}, anyOperator)
	set(keyHashCall, d.EspressoAVS, bindings.EspressoAVSMetaData, "currentKey", anyOperator)
	set(socketCall, d.EspressoAVS, bindings.EspressoAVSMetaData, "socketOf", anyOperator)
	return &calls, errors.Join(errs[:]...)
}

func (c *rowCalls) templates() []chain.Template {
	templates := make([]chain.Template, len(c))
	for i := range c {
		templates[i] = c[i].Template
	}
	return templates
}

// row builds an operator's row from the results of its calls. If a contract reverts for a member, that member is left
// out of the stake table.
func (c *rowCalls) row(operator common.Address, results []chain.Result) (row, error) {
	o := row{digest: chain.Digest(results), member: committee.Member{Operator: types.Address(operator)}}
	var values [callsPerRow][]any
	for i, result := range results {
		var err error
		switch _, reverted := chain.Reverted(result.Err); {
		case !reverted || i == membershipCall:
			if values[i], err = c[i].decode(result); err != nil {
				return row{}, err
			}
		case i == weightCall:
			o.leftOutBecause = "its weight cannot be computed: " + result.Err.Error()
		case o.leftOutBecause == "":
			o.leftOutBecause = "a contract call for the operator reverted: " + result.Err.Error()
		}
	}
	if o.isMember = values[membershipCall][0] == true; !o.isMember || o.leftOutBecause != "" {
		return o, nil
	}
	err := o.complete(&values)
	return o, err
}

// complete fills in a member's weight, BLS key and network address, or sets the reason to leave it out of the stake
// table. A member needs stake and a valid key. That key must be the current one in EspressoAVS, because the operator
// could not be slashed otherwise. All nodes reach the same result, because these rules only depend on one block.
func (o *row) complete(values *[callsPerRow][]any) error {
	g1 := *abi.ConvertType(values[keyCall][0], new(bindings.G1Point)).(*bindings.G1Point) //nolint:forcetypeassert // ConvertType returns its argument's type
	g2 := *abi.ConvertType(values[keyCall][1], new(bindings.G2Point)).(*bindings.G2Point) //nolint:forcetypeassert // ConvertType returns its argument's type
	gwei, _ := values[weightCall][0].([]uint64)
	known, isHash := values[keyHashCall][0].([32]byte)
	socket, isText := values[socketCall][0].(string)
	if len(gwei) != 1 || !isHash || !isText {
		return fmt.Errorf("%w: a weight, a key hash or a socket has an unexpected type", ErrMismatch)
	}
	key, err := publicKey(g1, g2)
	switch {
	case err != nil:
		o.leftOutBecause = "it has no usable BLS key: " + err.Error()
	case key.Hash() != types.Hash(known):
		o.leftOutBecause = "its BLS key is not the one it joined with"
	case gwei[0] == 0:
		o.leftOutBecause = "it has no stake"
	default:
		o.member.Weight, o.member.Key, o.socket = types.Weight(gwei[0]), key, dialable(socket)
	}
	return nil
}

// dialable returns a registered socket, or an empty string if the operator has registered without one.
func dialable(socket string) string {
	if socket == deployment.NoSocket {
		return ""
	}
	return socket
}
