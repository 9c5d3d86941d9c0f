package registry

import (
	"context"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// row is the data of one member of the operator set. leftOutBecause is empty if the member belongs in the stake table.
type row struct {
	member         committee.Member
	socket         string
	leftOutBecause string
}

// contractCall is a call to a contract method, before ABI encoding.
type contractCall struct {
	to     common.Address
	meta   *bind.MetaData
	method string
	args   []any
}

// callAll encodes the calls, executes them in batches and decodes the results. If a call reverts with data, the revert
// is returned at its index in the second result.
func callAll(ctx context.Context, v chain.View, calls []contractCall) ([][]any, []error, error) {
	raw := make([]chain.Call, len(calls))
	parsed := make([]*abi.ABI, len(calls))
	for i, q := range calls {
		var err error
		if parsed[i], err = q.meta.GetAbi(); err != nil {
			return nil, nil, err
		}
		data, err := parsed[i].Pack(q.method, q.args...)
		if err != nil {
			return nil, nil, fmt.Errorf("encode %s: %w", q.method, err)
		}
		raw[i] = chain.Call{To: q.to, Data: data}
	}
	results, err := v.CallAll(ctx, raw)
	if err != nil {
		return nil, nil, err
	}
	values, reverts := make([][]any, len(calls)), make([]error, len(calls))
	for i, r := range results {
		if _, reverted := chain.Reverted(r.Err); reverted {
			reverts[i] = r.Err
			continue
		}
		if r.Err != nil {
			return nil, nil, fmt.Errorf("call %s of %s: %w", calls[i].method, calls[i].to, r.Err)
		}
		if values[i], err = parsed[i].Unpack(calls[i].method, r.Data); err != nil {
			return nil, nil, fmt.Errorf("decode the result of %s from %s: %w", calls[i].method, calls[i].to, err)
		}
	}
	return values, reverts, nil
}

// rows reads the weight, BLS key and network address of each of the given operators.
func (r *Reader) rows(ctx context.Context, v chain.View, members []common.Address) ([]row, error) {
	weights, err := r.weights(ctx, v, members)
	if err != nil {
		return nil, fmt.Errorf("read weights: %w", err)
	}
	set := KeyRegistrar.OperatorSet{Avs: r.d.EspressoAVS}
	var calls []contractCall
	for _, m := range members {
		calls = append(calls,
			contractCall{r.d.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "getBN254Key", []any{set, m}},
			contractCall{r.d.EspressoAVS, bindings.EspressoAVSMetaData, "currentKey", []any{m}},
			contractCall{r.d.EspressoAVS, bindings.EspressoAVSMetaData, "socketOf", []any{m}})
	}
	values, reverts, err := callAll(ctx, v, calls)
	if err != nil {
		return nil, fmt.Errorf("read keys and sockets: %w", err)
	}
	out := make([]row, len(members))
	for i, m := range members {
		out[i] = row{member: committee.Member{Operator: types.Address(m), Weight: types.Weight(weights[i].gwei)},
			leftOutBecause: weights[i].leftOutBecause}
		if err := r.completeRow(&out[i], values[3*i:3*i+3], reverts[3*i:3*i+3]); err != nil {
			return nil, fmt.Errorf("operator %s: %w", m, err)
		}
	}
	return out, nil
}

// completeRow fills in an operator's BLS key and network address, or sets the reason to leave it out of the stake
// table. An operator needs stake and a valid key. That key must be the current one in EspressoAVS, because the operator
// could not be slashed otherwise. All nodes reach the same result, because these rules only depend on one block.
func (r *Reader) completeRow(o *row, values [][]any, reverts []error) error {
	for _, revert := range reverts {
		if revert != nil && o.leftOutBecause == "" {
			o.leftOutBecause = "a contract call for the operator reverted: " + revert.Error()
		}
	}
	if o.leftOutBecause != "" {
		return nil
	}
	g1 := *abi.ConvertType(values[0][0], new(bindings.G1Point)).(*bindings.G1Point) //nolint:forcetypeassert // ConvertType returns its argument's type
	g2 := *abi.ConvertType(values[0][1], new(bindings.G2Point)).(*bindings.G2Point) //nolint:forcetypeassert // ConvertType returns its argument's type
	known, ok := values[1][0].([32]byte)
	socket, isText := values[2][0].(string)
	if !ok || !isText {
		return fmt.Errorf("%w: a key hash or a socket has an unexpected type", ErrMismatch)
	}
	key, err := r.key(g1, g2)
	switch {
	case err != nil:
		o.leftOutBecause = "it has no usable BLS key: " + err.Error()
	case key.Hash() != types.Hash(known):
		o.leftOutBecause = "its BLS key is not the one it joined with"
	case o.member.Weight == 0:
		o.leftOutBecause = "it has no stake"
	default:
		o.member.Key, o.socket = key, socket
	}
	return nil
}

// memberWeight is the weight of one member.
type memberWeight struct {
	gwei           uint64
	leftOutBecause string
}

// weights reads the members' weights from EspressoAVS in one call. If that reverts because one weight overflows, it
// reads each weight separately.
func (r *Reader) weights(ctx context.Context, v chain.View, members []common.Address) ([]memberWeight, error) {
	ask := func(m []common.Address) contractCall {
		return contractCall{r.d.EspressoAVS, bindings.EspressoAVSMetaData, "weights", []any{m}}
	}
	values, reverts, err := callAll(ctx, v, []contractCall{ask(members)})
	if err != nil {
		return nil, err
	}
	out := make([]memberWeight, len(members))
	if reverts[0] == nil {
		gwei, ok := values[0][0].([]uint64)
		if !ok || len(gwei) != len(members) {
			return nil, fmt.Errorf("%w: the number of weights differs from the number of operators", ErrMismatch)
		}
		for i := range out {
			out[i].gwei = gwei[i]
		}
		return out, nil
	}
	var each []contractCall
	for _, m := range members {
		each = append(each, ask([]common.Address{m}))
	}
	if values, reverts, err = callAll(ctx, v, each); err != nil {
		return nil, err
	}
	for i := range out {
		if reverts[i] != nil {
			out[i].leftOutBecause = "its weight cannot be computed: " + reverts[i].Error()
			continue
		}
		gwei, ok := values[i][0].([]uint64)
		if !ok || len(gwei) != 1 {
			return nil, fmt.Errorf("%w: the number of weights differs from the number of operators", ErrMismatch)
		}
		out[i].gwei = gwei[0]
	}
	return out, nil
}
