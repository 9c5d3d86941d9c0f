//go:build unix

package servicetest

import (
	"context"
	"errors"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

// openPodWatch runs the only watcher of a network. It must prove a validator's loss, so that the pod's shares fall.
func openPodWatch(l *lane) program {
	n := l.useOwnNetwork(networkConfig{})
	owned, validator := n.restake(l.workspace)
	flags := func(r *trial) []string {
		return r.sending("--every=3s", "--deployment=deployment.json",
			"--rpc", strings.Join(r.urls(ethereum.name, n.l1.HTTP()), ","),
			"--beacon", r.urls(beaconNode.name, n.l1.Beacon())[0])
	}
	return program{flags: flags, job: func(r *trial) []step {
		before, err := owned.Status(r.t.Context(), nil)
		must(r.t, err)
		n.l1.SlashValidator(validator, 0.05e9)
		return []step{func(ctx context.Context) error {
			after, err := owned.Status(ctx, nil)
			if err != nil {
				return err
			}
			return require(after.Shares.Int().Cmp(before.Shares.Int()) < 0, "the loss has not been proven")
		}}
	}}
}

// restake gives the first operator an EigenPod with one validator.
func (n *network) restake(w *workspace) (*pod.Pod, beaconchain.Pubkey) {
	t, ctx := w.t, w.t.Context()
	owner := enroll.FromKey(n.members[0].Key)
	p, err := pod.Open(ctx, n.l1.Client(), pod.Config{Deployment: n.deployment, Wallet: owner})
	must(t, err)
	_, err = p.Create(ctx, true)
	must(t, err)
	deposit, err := beaconchain.SignDeposit(common.Big1, beaconchain.Credentials(1, p.Address), 32e9, devl1.GenesisFork)
	must(t, err)
	node, err := beaconchain.NewNode(n.l1.Beacon(), nil)
	must(t, err)
	entries := []beaconchain.DepositEntry{{Deposit: *deposit, Fork: devl1.GenesisFork}}
	deposits := pod.Deposits{Entries: entries, Fork: devl1.GenesisFork, Journal: w.newPath(), Node: node}
	_, err = p.Stake(ctx, deposits, true)
	must(t, errors.Join(err, n.l1.Mine(1))) // Only the next block has the root of the deposit's beacon block.
	_, _, err = p.Verify(ctx, pod.Source{Node: node}, true)
	must(t, err)
	return p, deposit.Pubkey
}
