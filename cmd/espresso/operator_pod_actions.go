package main

import (
	"encoding/hex"
	"fmt"
	"io"
	"math/big"
	"os"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

func podCreate(c *cli.Context) error {
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	steps, err := s.pod.Create(c.Context, broadcast(c))
	if err != nil {
		return err
	}
	if err := s.report(c, steps, nil, "nothing to do: the pod already exists"); err != nil || c.Bool("json") {
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "\nYour EigenPod: %s\nUse it as the withdrawal address in the deposit tool.\n",
		s.pod.Address)
	return err
}

func podStake(c *cli.Context) error {
	file := c.Path("deposit-data")
	raw, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("--deposit-data: %w", err)
	}
	entries, err := beaconchain.ParseDeposits(raw)
	if err != nil {
		return fmt.Errorf("--deposit-data %s: %w", file, err)
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	// The user will send the printed calldata, so a beacon node is required to check for earlier deposits.
	if printsCalldata(c) && s.node == nil {
		return errNoBeacon
	}
	fork, err := s.genesisFork(c)
	if err != nil {
		return err
	}
	result, err := s.pod.Deposit(c.Context, pod.Deposits{Entries: entries, Fork: fork, Journal: file + ".sent",
		Node: s.node, TopUp: c.Bool("top-up")}, broadcast(c))
	if err == nil && len(result.Steps) > 0 && broadcast(c) {
		err = s.pod.AwaitNext(c.Context) // Wait so that `pod verify` sees the deposits.
	}
	if err != nil {
		return err
	}
	return s.reportResult(c, result, "nothing to send: every deposit in the file was skipped")
}

// genesisFork returns the genesis fork version that deposits must be signed for.
func (s *podSession) genesisFork(c *cli.Context) ([4]byte, error) {
	id := s.cfg.Deployment.ChainID
	fork, known := beaconchain.GenesisFork(id)
	if !known && id == devl1.DefaultChainID {
		fork, known = devl1.GenesisFork, true
	}
	if s.node == nil && !known {
		return fork, fmt.Errorf("the fork version of chain %d is unknown: %w", id, errNoBeacon)
	}
	if s.node == nil {
		return fork, nil
	}
	reported, err := s.node.Genesis(c.Context)
	if err == nil && known && reported != fork {
		err = fmt.Errorf("--beacon is on another chain: its fork version is %x, but chain %d has %x", reported, id,
			fork)
	}
	return reported, err
}

func (s *podSession) source(c *cli.Context) pod.Source {
	return pod.Source{Node: s.node, File: c.Path("proofs")}
}

// validatorKeys returns the public keys that a repeatable flag lists.
func validatorKeys(c *cli.Context, flag string) (keys []beaconchain.Pubkey, err error) {
	for _, text := range c.StringSlice(flag) {
		key, err := parseValidatorKey(flag, text)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

func parseValidatorKey(flag, text string) (key beaconchain.Pubkey, err error) {
	raw, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(text)), "0x"))
	if err != nil || len(raw) != len(key) {
		return key, fmt.Errorf("--%s %.20q: expected a validator's public key, 96 hexadecimal digits", flag, text)
	}
	return beaconchain.Pubkey(raw), nil
}

func podVerify(c *cli.Context) error {
	keys, err := validatorKeys(c, "validator")
	if err != nil {
		return err
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	from := s.source(c)
	from.Validators = keys
	steps, others, err := s.pod.Verify(c.Context, from, broadcast(c))
	if err != nil {
		return err
	}
	nothing := "no validator is ready to be verified"
	if len(others) == 0 && s.node != nil {
		nothing = "no validator withdraws to the pod " + s.pod.Address.Hex() + ", and no deposit for one is queued"
	}
	return s.report(c, steps, others, nothing)
}

func podCheckpoint(c *cli.Context) error {
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	run := s.pod.Checkpoint
	if c.Bool("wait") {
		if s.node == nil {
			return errNoBeacon
		}
		if err := s.pod.AwaitCheckpoint(c.Context, s.node); err != nil {
			return err
		}
		run = s.pod.FinishCheckpoint
	}
	steps, err := run(c.Context, s.source(c), broadcast(c))
	if err != nil {
		return err
	}
	return s.report(c, steps, nil, "the checkpoint is finished")
}

func podStatus(c *cli.Context) error {
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	status, err := s.pod.Status(c.Context, s.node)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, status)
	}
	_, err = io.WriteString(c.App.Writer, status.String())
	return err
}

func podWithdraw(c *cli.Context) error {
	amount := new(big.Int)
	if text := c.String("amount"); text == "all" {
		amount.Lsh(common.Big1, 200)
	} else if text != "" {
		var err error
		if amount, err = enroll.ParseUnits(text, 18); err != nil {
			return fmt.Errorf("--amount: %w, or all", err)
		}
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	steps, err := s.pod.Withdraw(c.Context, amount, broadcast(c))
	if err != nil {
		return err
	}
	return s.report(c, steps, nil, "no withdrawal is due: `espresso operator pod status` lists the queued ones, and "+
		"--amount queues a new one")
}

func podSubmitter(c *cli.Context) error {
	if !common.IsHexAddress(c.String("address")) {
		return fmt.Errorf("--address %q is not a valid address", c.String("address"))
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	steps, err := s.pod.SetSubmitter(c.Context, common.HexToAddress(c.String("address")), broadcast(c))
	if err != nil {
		return err
	}
	return s.report(c, steps, nil, "this account is already the proof submitter")
}
