package devnet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/rollup"
)

// attestBlocks is the time between two attestations, in L1 blocks.
const attestBlocks = 3

// startAttesters starts and returns one service for each operator that reports a rollup's state roots to its bridge.
// The services do not coordinate with each other. To save CPU time they share the named rollup node, which real
// attesters must not do.
func (d *Network) startAttesters(ctx context.Context, group *errgroup.Group, node string) ([]*runningProgram, error) {
	cfg, err := rollup.LoadConfig(d.path(node, "rollup.yaml"))
	if err != nil {
		return nil, err
	}
	started := make([]*runningProgram, d.attesterCount())
	for i := range started {
		p := d.attester(i, node, "http://"+cfg.Listen)
		started[i] = d.launch(ctx, group, p)
		d.running[p.name] = started[i]
	}
	return started, nil
}

// attester returns the service with which operator i reports state roots to a bridge. The operator's services for the
// two rollups share a transaction journal, because they send from the same account.
func (d *Network) attester(i int, node, url string) program {
	name, dir := fmt.Sprintf("%s-attester-%d", node, i), d.operators[i].dir
	journal, every := filepath.Join(dir, "espresso-journal"), attestBlocks*max(d.cfg.BlockTime, time.Second)
	return program{
		name: name,
		args: []string{"rollup", "attest", "--every", every.String(), "--broadcast", "--rpc", url,
			"--l1-rpc", d.l1.HTTP(), "--ecdsa-keystore", filepath.Join(dir, "account.json"),
			"--ecdsa-password-file", filepath.Join(dir, "account.password"), "--journal-dir", journal},
		run: func(ctx context.Context) error {
			l2, err := ethdial.Client(ctx, url)
			if err != nil {
				return err
			}
			defer l2.Close()
			log := daemon.NewLogger(os.Stderr, d.cfg.LogLevel).With().Str("attester", name).Logger()
			return bridge.RunAttester(ctx, bridge.AttesterConfig{Node: l2, L1: d.l1.Client(),
				Signer: d.signer(accountOperators + i), Every: every, Dir: journal, Log: log})
		},
	}
}
