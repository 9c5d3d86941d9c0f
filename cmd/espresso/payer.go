package main

import (
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// newPayer returns the wallet's account on a chain, which pays for a command's transactions. The parameter contracts
// identifies the contracts that the command calls, as in newSenderFor.
func newPayer(c *cli.Context, chain *ethclient.Client, wallet enroll.Wallet, contracts string) (txplan.Account, error) {
	sender, err := newSenderFor(c, chain, wallet, contracts)
	return txplan.Account{Chain: chain, Address: wallet.Address, Sender: sender}, err
}
