// Package restaking is what an operator does with EigenLayer beside joining the AVS (avs/enroll): see where its stake
// is allocated, withdraw it, let other accounts act for it, and claim what it has earned.
//
// It reads the chain at one block and makes the steps that enroll.Operator.Do sends, or that a multisig sends itself.
// It holds no key and no state, and refuses what EigenLayer's contracts would refuse with a sentence that says what to
// do. cmd/espresso calls it.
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

// Amount is a number that may be larger than what JSON's readers take: it is written as a string.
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

func unread(what string, err error) error {
	return fmt.Errorf("read %s: %w", what, revert.Explain(err))
}

// errNoContract is for contracts that a deployment file may leave out.
func errNoContract(name string) error {
	return errors.New("the deployment file has no " + name + ": put EigenLayer's address of it there")
}
