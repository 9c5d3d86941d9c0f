package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

const l1RPCUsage = "Ethereum JSON-RPC `URL`; for several independent providers, repeat the flag or use commas"

// l1RPCFlag returns the flag for Ethereum's endpoints. Read it by its first name.
func l1RPCFlag(required bool) cli.Flag {
	return &cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"}, Required: required, Usage: l1RPCUsage}
}

// rollupL1Flag is like l1RPCFlag for the rollup commands, in which --rpc is the rollup node.
func rollupL1Flag() cli.Flag {
	return &cli.StringSliceFlag{Name: "l1-rpc", Value: cli.NewStringSlice("http://127.0.0.1:8545"), Usage: l1RPCUsage}
}

func ethers(c *cli.Context, flag string) (*big.Int, error) {
	wei, err := enroll.ParseUnits(c.String(flag), 18)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return wei, nil
}

func address(c *cli.Context, flag string) (common.Address, error) {
	a, err := parse.Address(c.String(flag))
	if err != nil {
		return common.Address{}, fmt.Errorf("--%s: %w", flag, err)
	}
	return a, nil
}

// addressFlag is like address, but returns otherwise if the flag is empty.
func addressFlag(c *cli.Context, flag string, otherwise common.Address) (common.Address, error) {
	if c.String(flag) == "" {
		return otherwise, nil
	}
	return address(c, flag)
}

// boundedFlag returns the value of a numeric flag, or an error if it exceeds limit.
func boundedFlag(c *cli.Context, name string, limit uint64) (uint64, error) {
	if c.Uint64(name) > limit {
		return 0, fmt.Errorf("--%s %d is too large: the maximum is %d", name, c.Uint64(name), limit)
	}
	return c.Uint64(name), nil
}

// uint32Flag returns the value of a numeric flag, or otherwise if it is not given.
func uint32Flag(c *cli.Context, name string, otherwise uint32) (uint32, error) {
	if !c.IsSet(name) {
		return otherwise, nil
	}
	value, err := boundedFlag(c, name, math.MaxUint32)
	return uint32(value), err
}

// flagReader parses flags into the fields of a parameter struct, and collects all errors in err. A value must not be
// acted on before err has been checked.
type flagReader struct {
	c   *cli.Context
	err error
}

func (f *flagReader) check(err error) { f.err = errors.Join(f.err, err) }

// ether returns an amount of ETH in wei. The result is never nil.
func (f *flagReader) ether(name string) *big.Int {
	wei, err := ethers(f.c, name)
	f.check(err)
	return cmp.Or(wei, new(big.Int))
}

func (f *flagReader) address(name string) common.Address {
	a, err := address(f.c, name)
	f.check(err)
	return a
}

func (f *flagReader) addressOr(name string, otherwise common.Address) common.Address {
	a, err := addressFlag(f.c, name, otherwise)
	f.check(err)
	return a
}

// addresses returns the values of a repeatable flag.
func (f *flagReader) addresses(name string) (list []common.Address) {
	for _, text := range f.c.StringSlice(name) {
		a, err := parse.Address(text)
		if err != nil {
			f.check(fmt.Errorf("--%s: %w", name, err))
		}
		list = append(list, a)
	}
	return list
}

func (f *flagReader) uint32(name string) uint32 {
	n, err := uint32Flag(f.c, name, 0)
	f.check(err)
	return n
}

// optional returns the value that read returns for a flag, or nil if the flag is not given.
func optional[T any](c *cli.Context, name string, read func(string) T) *T {
	if !c.IsSet(name) {
		return nil
	}
	value := read(name)
	return &value
}
