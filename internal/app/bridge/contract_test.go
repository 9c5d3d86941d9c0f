package bridge

import (
	"context"
	"errors"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
)

// fixedCaller gives the same response to every contract call.
type fixedCaller struct {
	result []byte
	err    error
}

func (c fixedCaller) CallContract(context.Context, ethereum.CallMsg, *big.Int) ([]byte, error) {
	return c.result, c.err
}

// busyError is a provider's own failure, with a data field.
type busyError string

func (busyError) Error() string    { return "upstream is busy" }
func (e busyError) ErrorData() any { return string(e) }

func TestFailedRequestIsNotMistakenForAnOrdinaryAccount(t *testing.T) {
	outage := errors.New("connection reset")
	for name, c := range map[string]struct {
		caller fixedCaller
		want   bool
		err    error
	}{
		"rollup contract":      {caller: fixedCaller{result: make([]byte, 32)}, want: true},
		"account without code": {},
		"other contract":       {caller: fixedCaller{err: errors.New("execution reverted")}},
		"outage":               {caller: fixedCaller{err: outage}, err: outage},
		"empty error data":     {caller: fixedCaller{err: busyError("")}, err: busyError("")},
		"numeric error data":   {caller: fixedCaller{err: busyError("30")}, err: busyError("30")},
	} {
		got, err := isRollupContract(t.Context(), c.caller, common.Address{1})
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %v and error %v, want %v and error %v", name, got, err, c.want, c.err)
		}
	}
}
