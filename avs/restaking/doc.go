// Package restaking implements an operator's EigenLayer actions other than joining the AVS, which avs/enroll handles.
// It lists allocations, withdraws stake, manages admins and appointees, and claims rewards.
//
// It reads the chain at one block, and returns steps that enroll.Operator.Do or a multisig can send. It holds no keys
// and no state. If EigenLayer's contracts would revert, it returns an error that explains what to do. cmd/espresso uses
// it.
package restaking

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Account is an operator on EigenLayer, seen at one block. The methods for rewards accept any earner as the Operator,
// including a delegator and the AVS.
type Account struct {
	Deployment *deploy.Deployment
	Chain      bind.ContractBackend
	Operator   common.Address
	At         *bind.CallOpts
}

// Amount is an integer that is encoded as a JSON string, because many JSON parsers would round a large number.
type Amount struct{ *big.Int }

// MarshalJSON writes the decimal digits in quotes.
func (a Amount) MarshalJSON() ([]byte, error) {
	if a.Int == nil {
		return []byte(`"0"`), nil
	}
	return []byte(`"` + a.String() + `"`), nil
}

func refused(text string, a ...any) error {
	return fmt.Errorf("%w: %s", enroll.ErrRefused, fmt.Sprintf(text, a...))
}

func readError(what string, err error) error {
	return fmt.Errorf("read %s: %w", what, revert.Explain(err))
}

// errNoContract returns the error for an optional contract that the deployment file lacks.
func errNoContract(name string) error {
	return errors.New("the deployment file has no " + name + ": add the address of that EigenLayer contract")
}
