package main

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/signer"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// signerFlags returns the flags that select an Ethereum account without a keystore.
func signerFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "web3signer",
			Usage: "`URL` of web3signer or another signer that serves eth_signTransaction, instead of a keystore"},
		&cli.StringFlag{Name: "kms-key",
			Usage: "AWS KMS `KEY` to sign with (ID, alias/… or ARN); credentials come from the AWS_* environment " +
				"variables"},
		&cli.StringFlag{Name: "account", Usage: "`ADDRESS` of the sending account, if no keystore is given"},
	}
}

// openWallet returns the Ethereum account that the flags select. If sign is false, it avoids unlocking a keystore whose
// address can be read without the password.
func openWallet(c *cli.Context, sign bool) (enroll.Wallet, error) {
	return openAccount(c, sign, common.Address{})
}

// openAccount is like openWallet, but takes the address from the parameter from if --account is not given.
func openAccount(c *cli.Context, sign bool, from common.Address) (w enroll.Wallet, err error) {
	if sign && printsCalldata(c) {
		return w, errors.New("--calldata and --safe-file export the transactions for another wallet: leave " +
			"--broadcast out")
	}
	if c.String("account") != "" {
		if from, err = address(c, "account"); err != nil {
			return w, err
		}
	}
	url, path, kms := c.String("web3signer"), c.Path("ecdsa-keystore"), c.String("kms-key")
	w.Address = from
	switch {
	case kms != "" && (url != "" || path != ""):
		return w, errors.New("--kms-key cannot be combined with --ecdsa-keystore or --web3signer: choose one")
	case kms != "":
		w.Address, w.Sign, err = signer.KMS(c.Context, kms)
	case url != "" && path != "":
		return w, errors.New("--ecdsa-keystore cannot be combined with --web3signer: choose one")
	case url == "" && path == "" && !sign && from != (common.Address{}):
		return w, nil
	case url != "" && from == (common.Address{}):
		return w, errors.New("--account is missing: --web3signer requires the address to sign for")
	case url != "":
		w.Sign = signer.Remote(url, from)
		return w, nil
	case path != "":
		w, err = openKeystore(c, path, sign)
	case printsCalldata(c):
		return w, errors.New("--account is missing: pass the address of the wallet that will send the transactions")
	default:
		return w, errors.New("--ecdsa-keystore is missing: pass the keystore of an Ethereum account (create one with " +
			"`espresso keys new --kind ecdsa …`), or use --web3signer or --kms-key")
	}
	if err == nil && c.String("account") != "" && w.Address != from {
		return w, fmt.Errorf("--account is %s, but the key belongs to %s", from, w.Address)
	}
	return w, err
}

func openKeystore(c *cli.Context, path string, sign bool) (enroll.Wallet, error) {
	info, err := keystore.Inspect(path)
	if err != nil {
		return enroll.Wallet{}, err
	}
	if info.Kind != keystore.ECDSA {
		return enroll.Wallet{}, fmt.Errorf("%s holds a %s key, but --ecdsa-keystore requires an Ethereum (ecdsa) key",
			path,
			info.Kind)
	}
	if address := common.HexToAddress(info.Public); !sign && address != (common.Address{}) {
		return enroll.Wallet{Address: address}, nil
	}
	password, err := askPassword(c, "ecdsa-password-file", "Password for "+path, false)
	if err != nil {
		return enroll.Wallet{}, err
	}
	key, err := keystore.LoadECDSA(path, password)
	if err != nil {
		return enroll.Wallet{}, err
	}
	account, signs := signer.Key(key)
	return enroll.Wallet{Address: account, Sign: signs}, nil
}

// openOperator opens the sending account and determines the operator that it acts for. By default, the sender is the
// operator.
func (e *operatorSession) openOperator(c *cli.Context) (err error) {
	var operator common.Address
	if c.String("operator") != "" {
		if operator, err = address(c, "operator"); err != nil {
			return err
		}
	}
	if e.cfg.Wallet, err = openAccount(c, broadcast(c), operator); err != nil {
		return err
	}
	e.cfg.Operator, e.cfg.Observe = operator, observer(c)
	e.cfg.Sender, err = newSender(c, e.client, e.cfg.Wallet)
	return err
}
