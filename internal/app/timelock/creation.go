package timelock

import (
	"bytes"
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/revert"
)

// recentNonces is how many of an account's latest transactions are searched for a contract that it deployed.
const recentNonces = 64

// maxChildren is the most contracts that one constructor creates. The slasher creates an auditor and a verifier.
const maxChildren = 2

// contract is one of this binary's contracts, with the arguments of its constructor.
type contract struct {
	name string
	meta *bind.MetaData
	args []any
	// usable reports whether an existing contract with the same code can be used. If it is nil, any can.
	usable func(common.Address) (bool, error)
}

func (c *contract) creationCode() ([]byte, error) {
	args, err := pack(c.meta, "", c.args...)
	return append(common.FromHex(c.meta.Bin), args...), err
}

// runtimeCode returns the code that the contract's creation leaves on the chain. The constructor is run in an eth_call,
// because it writes the addresses of other contracts into the code.
func (t *Timelock) runtimeCode(ctx context.Context, c *contract) ([]byte, error) {
	creation, err := c.creationCode()
	if err != nil {
		return nil, err
	}
	code, err := t.client.CallContract(ctx, ethereum.CallMsg{Data: creation}, nil)
	if err != nil {
		return nil, fmt.Errorf("simulate the creation of the %s: %w", c.name, revert.Explain(err))
	}
	if len(code) == 0 {
		return nil, fmt.Errorf("the RPC endpoint returns no code for the simulated creation of the %s; use another "+
			"endpoint", c.name)
	}
	return code, nil
}

// hasCode reports whether an address holds the code want. If the constructor has created other contracts, the code
// contains their addresses, which differ in every deployment and are not compared.
func (t *Timelock) hasCode(ctx context.Context, address common.Address, want []byte) (bool, error) {
	code, err := t.client.CodeAt(ctx, address, nil)
	if err != nil {
		return false, fmt.Errorf("read the code at %s: %w", address, err)
	}
	if len(code) != len(want) {
		return false, nil
	}
	for nonce := range uint64(maxChildren) {
		child := crypto.CreateAddress(address, 1+nonce)
		for i := range code {
			if bytes.HasPrefix(code[i:], child[:]) {
				copy(code[i:i+len(child)], want[i:])
			}
		}
	}
	return bytes.Equal(code, want), nil
}

// isDeployedAt reports whether an address holds exactly this contract.
func (t *Timelock) isDeployedAt(ctx context.Context, c *contract, address common.Address) (bool, error) {
	code, err := t.runtimeCode(ctx, c)
	if err != nil {
		return false, err
	}
	return t.hasCode(ctx, address, code)
}

// creations plans the deployment of contracts from one account. It reuses the contracts that the account has recently
// deployed, so that a repeated command needs no local record.
type creations struct {
	t              *Timelock
	from           common.Address
	mined, pending uint64 // the account's nonce without and with its pending transactions
	steps          []deploy.Step
}

func (t *Timelock) newCreations(ctx context.Context, from common.Address) (p *creations, err error) {
	p = &creations{t: t, from: from}
	if p.pending, err = t.client.PendingNonceAt(ctx, from); err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	if p.mined, err = t.client.NonceAt(ctx, from, nil); err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	return p, nil
}

// add returns the address of a contract, and plans its creation unless it is at one of the known addresses or the
// account has recently deployed it. A contract is not searched for if an earlier one is missing, because its
// constructor may need that one.
func (p *creations) add(ctx context.Context, c *contract, known ...common.Address) (common.Address, error) {
	if len(p.steps) == 0 {
		if found, err := p.find(ctx, c, known); err != nil || found != none {
			return found, err
		}
	}
	if p.pending > p.mined {
		return none, fmt.Errorf("%s has a pending transaction, which may be this deployment; run the command again "+
			"when it is mined", p.from)
	}
	code, err := c.creationCode()
	if err != nil {
		return none, err
	}
	at := crypto.CreateAddress(p.from, p.mined+uint64(len(p.steps)))
	p.steps = append(p.steps, deploy.Step{Name: "create " + c.name, At: &at, Data: code})
	return at, nil
}

func (p *creations) find(ctx context.Context, c *contract, candidates []common.Address) (common.Address, error) {
	code, err := p.t.runtimeCode(ctx, c)
	if err != nil {
		return none, err
	}
	for back := range min(p.mined, recentNonces) {
		candidates = append(candidates, crypto.CreateAddress(p.from, p.mined-1-back))
	}
	for _, address := range candidates {
		found, err := p.t.hasCode(ctx, address, code)
		if err == nil && found && c.usable != nil {
			found, err = c.usable(address)
		}
		if err != nil || found {
			return address, err
		}
	}
	return none, nil
}
