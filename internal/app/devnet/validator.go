package devnet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"slices"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

// hasValidators reports whether native ETH counts as stake, which it does not in devnets of early releases.
func (d *Network) hasValidators() bool {
	return slices.Contains(d.deployment.Strategies, pod.Strategy)
}

// isValidator reports whether an operator restakes beacon chain ETH instead of the test token. With the sample's
// sets, all operators do. Otherwise the last genesis operator does, if there are several.
func (d *Network) isValidator(index int) bool {
	return d.hasSampleSets() || d.cfg.Operators > 1 && index == d.cfg.Operators-1 && d.hasValidators()
}

// deposit returns the deposit data for a validator that withdraws to p. Unless the amount is 32 ETH, the validator has
// compounding credentials, so that it can hold any stake.
func (d *Network) deposit(account int, p *pod.Pod, gwei uint64) (beaconchain.DepositEntry, error) {
	kind := byte(1)
	if gwei != 32e9 {
		kind = 2
	}
	secret := new(big.Int).SetBytes(d.l1.Account(account).Address.Bytes())
	signed, err := beaconchain.SignDeposit(secret, beaconchain.Credentials(kind, p.Address), gwei, devl1.GenesisFork)
	if err != nil {
		return beaconchain.DepositEntry{}, err
	}
	return beaconchain.DepositEntry{Deposit: *signed, Fork: devl1.GenesisFork, Network: "devnet"}, nil
}

func (d *Network) openPod(ctx context.Context, account int) (*pod.Pod, error) {
	return pod.Open(ctx, d.l1.Client(),
		pod.Config{Deployment: d.deployment, Wallet: enroll.FromKey(d.account(account))})
}

// restake deposits an operator's ETH on the beacon chain and verifies the validator in its EigenPod. It does nothing if
// the pod already has shares.
func (d *Network) restake(ctx context.Context, index int, stake *big.Int) error {
	account := accountOperators + index
	p, err := d.openPod(ctx, account)
	if err != nil {
		return err
	}
	now, err := p.Status(ctx, nil)
	if err != nil || now.Shares.Int().Sign() > 0 {
		return err
	}
	if _, err := p.Create(ctx, true); err != nil {
		return err
	}
	entry, err := d.deposit(account, p, new(big.Int).Div(stake, big.NewInt(1e9)).Uint64())
	if err != nil {
		return err
	}
	node, err := beaconchain.NewNode(d.l1.Beacon(), nil)
	if err != nil {
		return err
	}
	d.depositing.Lock()
	_, err = p.Stake(ctx, pod.Deposits{Entries: []beaconchain.DepositEntry{entry}, Fork: devl1.GenesisFork,
		Journal: d.path("operator-"+fmt.Sprint(index), "deposit.sent"), Node: node}, true)
	d.depositing.Unlock()
	if err != nil {
		return err
	}
	// The proof needs the root of the deposit's beacon block, which only the next block exposes.
	if err := d.l1.Mine(1); err != nil {
		return err
	}
	_, _, err = p.Verify(ctx, pod.Source{Node: node}, true)
	if err == nil {
		d.events.emit("restaked", map[string]any{"operator": d.l1.Account(account).Address, "pod": p.Address},
			"%s restakes a validator through EigenPod %s", d.operators[index].name, p.Address)
	}
	return err
}

// writeSpareDeposit writes a deposit data file for the account in keys/operator.json. It describes a validator with 32
// ETH that withdraws to the account's future pod.
func (d *Network) writeSpareDeposit(ctx context.Context) error {
	file := d.path("keys", "deposit_data.json")
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) || !d.hasValidators() {
		return nil
	}
	p, err := d.openPod(ctx, accountSpare)
	if err != nil {
		return err
	}
	entry, err := d.deposit(accountSpare, p, 32e9)
	if err != nil {
		return err
	}
	raw, err := beaconchain.WriteDeposits(entry)
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(raw, '\n'), 0o600)
}
