package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

func proofFlag() cli.Flag {
	return &cli.PathFlag{Name: "proof", Usage: "`FILE` with the BLS key's proof of possession, instead of " +
		"--bls-keystore; \"espresso operator init\" and \"espresso keys prove\" write it"}
}

// identityIfNeeded loads the identity of an operator that must join set 0. For a member, it only loads what is given.
func (e *operatorSession) identityIfNeeded(c *cli.Context) error {
	if _, err := enroll.New(e.client, e.cfg); err != nil {
		return err
	}
	hasKey := c.IsSet("bls-keystore") || c.IsSet("proof")
	if hasKey && e.cfg.Set == 0 {
		return e.identity(c)
	}
	p, err := e.position(c.Context)
	if err != nil {
		return err
	}
	switch cfg := operatorConfig(c); {
	case !p.Sets[0].Member:
		if !hasKey && cfg != nil && cfg.Key.Keystore != "" {
			err = errors.Join(c.Set("bls-keystore", cfg.Key.Keystore),
				c.Set("bls-password-file", cmp.Or(c.Path("bls-password-file"), cfg.Key.PasswordFile)))
		}
		if err != nil {
			return err
		}
		return e.identity(c)
	case e.cfg.Set == 0 && (c.IsSet("socket") || c.IsSet("replace-key")):
		return e.identity(c)
	}
	for _, name := range []string{"socket", "bls-keystore", "proof", "replace-key"} {
		if c.IsSet(name) {
			note(c, "ignoring --%s, which only applies to operator set 0; run the command without --set to change it\n",
				name)
		}
	}
	return nil
}

// identity loads the BLS key and the network address (socket), which identify an operator in operator set 0.
func (e *operatorSession) identity(c *cli.Context) error {
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	configured, err := e.configuredSocket(c)
	if err != nil {
		return err
	}
	proven, err := e.loadKey(c, op)
	if err != nil {
		return err
	}
	if c.String("socket") == "" {
		if err := e.defaultSocket(c, cmp.Or(configured, proven)); err != nil {
			return err
		}
	}
	e.cfg.Socket, e.cfg.ReplaceKey = strings.TrimSpace(c.String("socket")), c.Bool("replace-key")
	return e.checkChosenSocket(c)
}

// checkChosenSocket checks --socket. The value "none" requires a network with hubs, unless a member already has it.
func (e *operatorSession) checkChosenSocket(c *cli.Context) error {
	if e.cfg.Socket != enroll.NoSocket {
		return checkSocket(c)
	}
	p, err := e.position(c.Context)
	if err != nil || p.Sets[0].Member && p.Socket == enroll.NoSocket {
		return err
	}
	warning, err := onboard.CheckNoSocket(c.Context, e.cfg.Deployment, c.StringSlice("rpc"))
	if err != nil {
		return fmt.Errorf("--socket none: %w", err)
	}
	note(c, "the operator will have no socket, so its node is never a hub and needs no open port with hubs\n")
	if warning != "" {
		note(c, "warning: %s\n", warning)
	}
	return nil
}

// configuredSocket returns the socket in operator.yaml, or "" if that file is for a different operator. It returns an
// error if the command would register that other operator's BLS key, because a key can only be registered once.
func (e *operatorSession) configuredSocket(c *cli.Context) (string, error) {
	cfg, self := operatorConfig(c), cmp.Or(e.cfg.Operator, e.cfg.Wallet.Address)
	switch {
	case cfg == nil:
		return "", nil
	case cfg.Account.Address == "" || common.HexToAddress(cfg.Account.Address) == self:
		return cfg.P2P.Socket, nil
	case cfg.Key.Keystore != "" && c.Path("bls-keystore") == cfg.Key.Keystore:
		return "", fmt.Errorf("the configuration's BLS key is for operator %s, not %s: use that account, name it "+
			"with --operator if the sender acts for it, or change account.address", cfg.Account.Address, self)
	default:
		return "", nil
	}
}

// loadKey reads --proof or --bls-keystore. It returns the socket in the proof, if there is one.
func (e *operatorSession) loadKey(c *cli.Context, op *enroll.Operator) (socket string, err error) {
	path := c.Path("bls-keystore")
	if (path == "") == (c.Path("proof") == "") {
		return "", errors.New("exactly one of --proof and --bls-keystore is required to join operator set 0")
	}
	if path == "" {
		proof, err := enroll.LoadProof(c.Path("proof"))
		if err != nil {
			return "", err
		}
		e.cfg.BLS, err = op.ProvenKey(c.Context, proof)
		return proof.Socket, err
	}
	password, err := askPassword(c, "bls-password-file", "Password for "+path, false)
	if err != nil {
		return "", err
	}
	e.cfg.BLS, err = keystore.LoadBLS(path, password)
	return "", err
}

// defaultSocket sets --socket to the value that a file has saved. A member keeps its registered socket instead, because
// the file may be older.
func (e *operatorSession) defaultSocket(c *cli.Context, saved string) error {
	p, err := e.position(c.Context)
	switch {
	case err != nil:
		return err
	case p.Socket == "" || p.Socket == saved:
	case p.Sets[0].Member:
		note(c, "keeping the registered socket %s; pass --socket to change it\n", p.Socket)
		saved = p.Socket
	case saved != "":
		note(c, "warning: the operator rejoins with the saved socket %s, but it last registered %s; pass --socket to "+
			"choose\n", saved, p.Socket)
	}
	if saved == "" {
		return errors.New("--socket is required to join operator set 0")
	}
	if err := checkSocketSyntax(saved); err != nil && !p.Sets[0].Member {
		return fmt.Errorf("the saved socket is not valid, so pass --socket: %w", err)
	}
	return c.Set("socket", saved)
}

// checkSocket rejects a --socket that peers cannot dial, because an unreachable operator counts toward the total stake
// without helping to reach a quorum. It warns about loopback and private addresses. It accepts "none".
func checkSocket(c *cli.Context) error {
	if strings.TrimSpace(c.String("socket")) == enroll.NoSocket {
		return nil
	}
	socket, err := p2p.ParseSocket(c.String("socket"))
	if err == nil {
		err = socket.Dialable()
	}
	switch {
	case err != nil:
		return fmt.Errorf("--socket: %w", err)
	case socket.Loopback():
		note(c, "warning: --socket %s is only reachable from this machine, which only works on a devnet\n", socket)
	case socket.Private():
		note(c, "warning: --socket %s is only reachable from its private network; operators outside it need a public "+
			"address or host name\n", socket)
	}
	return nil
}
