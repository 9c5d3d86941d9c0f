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

// signerFlags are the ways to sign without a keystore.
func signerFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "web3signer",
			Usage: "`URL` of web3signer, or of another signer that serves eth_signTransaction, instead of a keystore"},
		&cli.StringFlag{Name: "kms-key",
			Usage: "sign with this `KEY` of AWS KMS (id, alias/… or ARN); credentials come from AWS_PROFILE or AWS_…"},
		&cli.StringFlag{Name: "account", Usage: "`ADDRESS` of the account that sends, where no keystore names it"},
	}
}

// openWallet unlocks the Ethereum account, or takes only its address when that is enough.
func openWallet(c *cli.Context, sign bool) (enroll.Wallet, error) {
	return openAccount(c, sign, common.Address{})
}

// openAccount is openWallet for somebody who may be named by another flag than --account.
func openAccount(c *cli.Context, sign bool, from common.Address) (w enroll.Wallet, err error) {
	if c.String("account") != "" {
		if from, err = address(c, "account"); err != nil {
			return w, err
		}
	}
	url, path, kms := c.String("web3signer"), c.Path("ecdsa-keystore"), c.String("kms-key")
	w.Address = from
	switch {
	case kms != "" && (url != "" || path != ""):
		return w, errors.New("--kms-key, --ecdsa-keystore and --web3signer are three ways to sign: choose one")
	case kms != "":
		w.Address, w.Sign, err = signer.KMS(c.Context, kms)
	case url != "" && path != "":
		return w, errors.New("--ecdsa-keystore and --web3signer are two ways to sign: choose one")
	case url == "" && path == "" && !sign && from != (common.Address{}):
		return w, nil
	case url != "" && from == (common.Address{}):
		return w, errors.New("--account is missing: the account that the signer signs for")
	case url != "":
		w.Sign = signer.Remote(url, from)
		return w, nil
	case path != "":
		w, err = openKeystore(c, path, sign)
	default:
		return w, errors.New("--ecdsa-keystore is missing: the Ethereum account (make one with `espresso keys new " +
			"--kind ecdsa`), or --web3signer or --kms-key")
	}
	if err == nil && c.String("account") != "" && w.Address != from {
		return w, fmt.Errorf("--account is %s, and the key is that of %s", from, w.Address)
	}
	return w, err
}

func openKeystore(c *cli.Context, path string, sign bool) (enroll.Wallet, error) {
	info, err := keystore.Inspect(path)
	if err != nil {
		return enroll.Wallet{}, err
	}
	if info.Kind != keystore.ECDSA {
		return enroll.Wallet{}, fmt.Errorf("%s holds a %s key: --ecdsa-keystore is the Ethereum account", path,
			info.Kind)
	}
	if address := common.HexToAddress(info.Public); !sign && address != (common.Address{}) {
		return enroll.Wallet{Address: address}, nil
	}
	password, err := askPassword(c, "ecdsa-password-file", "Password of "+path, false)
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

// openOperator reads who sends, and for which operator: by default for itself.
func (e *enrolment) openOperator(c *cli.Context) (err error) {
	var operator common.Address
	if c.String("operator") != "" {
		if operator, err = address(c, "operator"); err != nil {
			return err
		}
	}
	if printsCalldata(c) {
		switch {
		case broadcast(c):
			return errors.New("--calldata is for an account that sends by itself: leave --broadcast out")
		case operator == (common.Address{}) && c.String("account")+c.Path("ecdsa-keystore")+c.String("kms-key") == "":
			return errors.New("--operator is missing: the address of the account that will send the transactions")
		}
	}
	if e.cfg.Wallet, err = openAccount(c, broadcast(c), operator); err != nil {
		return err
	}
	e.cfg.Operator, e.cfg.Observe = operator, observer(c)
	e.cfg.Sender, err = newSender(c, e.client, e.cfg.Wallet)
	return err
}
