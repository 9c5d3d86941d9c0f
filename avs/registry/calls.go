package registry

import (
	"bytes"
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
)

// anyOperator marks the argument of an operatorCall that is replaced with each operator's address.
var anyOperator = common.MaxAddress

// operatorCall is a call to a contract method that can be made for any operator.
type operatorCall struct {
	chain.Template
	method abi.Method
}

// newOperatorCall encodes a call. Exactly one of its arguments must contain anyOperator.
func newOperatorCall(to common.Address, meta *bind.MetaData, method string, args ...any) (operatorCall, error) {
	parsed, err := meta.GetAbi()
	if err != nil {
		return operatorCall{}, err
	}
	data, err := parsed.Pack(method, args...)
	if err != nil {
		return operatorCall{}, fmt.Errorf("encode %s: %w", method, err)
	}
	offset := bytes.Index(data, common.LeftPadBytes(anyOperator[:], common.HashLength))
	return operatorCall{chain.Template{Call: chain.Call{To: to, Data: data}, Offset: offset}, parsed.Methods[method]},
		nil
}

// decode returns the values that the call returned.
func (c *operatorCall) decode(result chain.Result) ([]any, error) {
	if result.Err != nil {
		return nil, fmt.Errorf("call %s of %s: %w", c.method.Name, c.To, result.Err)
	}
	values, err := c.method.Outputs.Unpack(result.Data)
	if err != nil {
		return nil, fmt.Errorf("decode the result of %s from %s: %w", c.method.Name, c.To, err)
	}
	return values, nil
}

// callForEach makes all calls for each operator. The results of one operator are consecutive.
func callForEach(ctx context.Context, v chain.View, operators []common.Address,
	calls ...operatorCall) ([]chain.Result, error) {
	all := make([]chain.Call, 0, len(operators)*len(calls))
	for _, operator := range operators {
		for i := range calls {
			all = append(all, calls[i].For(operator))
		}
	}
	return v.CallAll(ctx, all)
}
