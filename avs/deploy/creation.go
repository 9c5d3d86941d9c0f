package deploy

import (
	"context"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// creation is one contract to create. The addresses of all creations are stored in their at fields before any argument
// is evaluated, so contracts can refer to each other in both directions. An argument of type *common.Address or lazy is
// resolved at that point.
type creation struct {
	at   *common.Address
	name string
	meta *bind.MetaData
	args args
}

type (
	args []any
	lazy func() any
)

// Step is one transaction of a deployment.
type Step struct {
	Name string          `json:"step"`
	To   *common.Address `json:"to,omitempty"`      // Nil for a contract creation.
	At   *common.Address `json:"creates,omitempty"` // The address of the created contract.
	Data hexutil.Bytes   `json:"data"`
	Gas  uint64          `json:"gas"` // The gas limit according to Simulate, or 0.
	// Simulated reports that the step succeeded on the state that the previous step leaves.
	Simulated bool `json:"simulated,omitempty"`

	nonce *uint64 // The nonce that determines the created contract's address, or nil if any nonce can be used.
	id    string  // The ID under which the transaction manager records the step (see SendOnce).
}

// creations computes the address of every contract from its nonce, and then encodes the creation steps.
func creations(from common.Address, nonce uint64, all []creation) ([]Step, error) {
	for k, c := range all {
		*c.at = crypto.CreateAddress(from, nonce+uint64(k))
	}
	steps := make([]Step, len(all))
	for k, c := range all {
		code, err := c.code()
		if err != nil {
			return nil, fmt.Errorf("create %s: %w", c.name, err)
		}
		own := nonce + uint64(k)
		steps[k] = Step{Name: "create " + c.name, At: c.at, Data: code, nonce: &own}
	}
	return steps, nil
}

// createAll creates the contracts in order, starting with the account's next nonce.
func (de *Deployer) createAll(ctx context.Context, all []creation) error {
	begun, err := de.resume(ctx, nil)
	if err != nil {
		return err
	}
	steps, err := creations(de.from, begun.Nonce, all)
	if err == nil {
		_, err = de.run(ctx, steps)
	}
	return err
}

// call returns the step that calls a contract's method.
func call(name string, to common.Address, meta *bind.MetaData, method string, arguments ...any) (Step, error) {
	data, err := pack(meta, method, arguments...)
	return Step{Name: name, To: &to, Data: data}, err
}

// sendCall calls a contract's method in a transaction.
func (de *Deployer) sendCall(ctx context.Context, to common.Address, meta *bind.MetaData, method string,
	arguments ...any) error {
	step, err := call(method, to, meta, method, arguments...)
	if err != nil {
		return err
	}
	return de.Send(ctx, []Step{step})
}

func (c *creation) code() ([]byte, error) {
	parsed, err := c.meta.GetAbi()
	if err != nil {
		return nil, err
	}
	if strings.Contains(c.meta.Bin, "__$") {
		return nil, fmt.Errorf("bytecode has unlinked libraries")
	}
	values, err := c.args.values()
	if err != nil {
		return nil, err
	}
	input, err := parsed.Pack("", values...)
	if err != nil {
		return nil, fmt.Errorf("encode constructor arguments: %w", err)
	}
	return append(common.FromHex(c.meta.Bin), input...), nil
}

func (a args) values() ([]any, error) {
	out := make([]any, len(a))
	for k, v := range a {
		switch v := v.(type) {
		case *common.Address:
			out[k] = *v
		case lazy:
			out[k] = v()
			if err, ok := out[k].(error); ok {
				return nil, err
			}
		default:
			out[k] = v
		}
	}
	return out, nil
}

// pack encodes a call.
func pack(meta *bind.MetaData, method string, arguments ...any) ([]byte, error) {
	parsed, err := meta.GetAbi()
	if err != nil {
		return nil, err
	}
	values, err := args(arguments).values()
	if err != nil {
		return nil, err
	}
	data, err := parsed.Pack(method, values...)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", method, err)
	}
	return data, nil
}

// proxy returns the creation of a TransparentUpgradeableProxy, which calls its implementation once in its constructor.
// OpenZeppelin 5 rejects empty calldata, so a contract without an initializer is given a harmless view call.
func proxy(at *common.Address, name string, implementation *common.Address, admin common.Address, meta *bind.MetaData,
	method string, arguments ...any) creation {
	first := lazy(func() any {
		data, err := pack(meta, method, arguments...)
		if err != nil {
			return err
		}
		return data
	})
	return creation{at, name, bindings.TransparentUpgradeableProxyMetaData, args{implementation, admin, first}}
}
