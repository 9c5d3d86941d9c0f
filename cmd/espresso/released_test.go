package main

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// The current code must resume a devnet from the data directory of each release and produce new blocks, both in one
// process and with a process per service. Every operator must still prove the earlier transactions, and the stored
// evidence must survive.
func TestDevnetOfEveryReleaseResumes(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for i, r := range released.All {
		for name, processes := range map[string]bool{"one process": false, "processes": true} {
			t.Run(r.Release+" in "+name, func(t *testing.T) {
				// The tests of each package open the files of all releases on every change. The oldest release is
				// the only one whose slashed stake is a token.
				if i > 0 && i < len(released.All)-1 || !processes {
					testsize.FullOnly(t)
				}
				dir := r.Unpack(t, ".")
				awaitSockets(t, dir)
				cfg := testDevnet(func(c *devnet.Config) {
					c.DataDir, c.Processes, c.Timeout = dir, processes, time.Second
					// Payloads are retained for fewer than 300 L1 blocks, so faster blocks could expire them on a busy
					// machine.
					c.BlockTime = time.Second
				})
				resumed(t, cfg, func(ctx context.Context, out *events) error {
					return provesAll(ctx, t, r, dir, out, out.values("endpoint", "api"))
				})
				for _, path := range []string{"operator-0/data/evidence", "slasher/data/docket"} {
					if stored, err := cases.Read(filepath.Join(dir, path)); err != nil || len(stored) != r.Cases {
						t.Errorf("%s has %d cases, %v", path, len(stored), err)
					}
				}
			})
		}
	}
}

// Hubs and leaves must continue from their data, and the archive must still prove the earlier transactions. The other
// operators prune the oldest ones during the test.
func TestDevnetWithHubsOfAReleaseResumes(t *testing.T) {
	testsize.FullOnly(t)
	dir, recorded := released.Hubs050.Unpack(t, "."), released.Devnet{Height: 361, Transactions: 157}
	awaitSockets(t, dir)
	cfg := testDevnet(func(c *devnet.Config) {
		c.DataDir, c.Hubs, c.Operators, c.Processes, c.BlockTime = dir, true, 8, true, time.Second
	})
	resumed(t, cfg, func(ctx context.Context, out *events) error {
		urls := out.values("endpoint", "api")
		for i, role := range []string{"hub", "hub", "hub", "hub", "leaf", "leaf", "leaf", "leaf"} {
			node, err := client.New(urls[i : i+1])
			if err != nil {
				return err
			}
			avstest.Until(t, func() bool {
				s, err := node.Status(ctx)
				return err == nil && s.Role == role && s.Epoch > 11 // The recording ends in epoch 11.
			})
		}
		return provesAll(ctx, t, recorded, dir, out, urls[:1])
	})
}

// awaitSockets waits until the ports of the old devnet's operators are free. The ports are registered on its Ethereum
// chain and cannot change, so two runs of this test on one machine take turns.
func awaitSockets(t *testing.T, dir string) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "sockets.json"))
	var sockets []string
	if err = errors.Join(err, json.Unmarshal(raw, &sockets)); err != nil {
		t.Fatal(err)
	}
	for _, s := range sockets {
		if s == enroll.NoSocket {
			continue
		}
		avstest.Until(t, func() bool {
			l, err := net.Listen("tcp", s)
			return err == nil && l.Close() == nil
		})
	}
}

// resumed runs a devnet until it has produced blocks and posted one to L1, calls checked, and then stops it.
func resumed(t *testing.T, cfg devnet.Config, checked func(context.Context, *events) error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out, started := &events{}, make(chan struct{})
	out.watch = func(e map[string]any) {
		if e["event"] == "started" {
			close(started)
		}
	}
	ended := make(chan error, 1)
	go func() { ended <- liveDevnet(ctx, cfg, out) }()
	select {
	case <-started:
	case err := <-ended:
		t.Fatalf("the devnet ended before it had started: %v", err)
	}
	err := checked(ctx, out)
	cancel()
	if err := errors.Join(err, <-ended); err != nil {
		t.Fatal(err)
	}
}

// provesAll fetches the transactions in an old release's devnet data from each of the URLs, and verifies their proofs.
func provesAll(ctx context.Context, t *testing.T, r released.Devnet, dir string, out *events, urls []string) error {
	verifier, err := follower(ctx, filepath.Join(dir, "deployment.json"), out.last(t, "l1")["http"].(string))
	if err != nil {
		return err
	}
	for _, url := range urls {
		node, err := client.New([]string{url})
		if err != nil {
			return err
		}
		avstest.Until(t, func() bool {
			h, err := node.Height(ctx)
			return err == nil && uint64(h) > r.Height
		})
		found := 0
		for h := range types.Height(r.Height + 1) {
			txs, err := devnet.Transactions(ctx, verifier, node, h)
			if err != nil {
				return err
			}
			found += len(txs)
		}
		if found != r.Transactions {
			t.Errorf("%s proves %d transactions, want %d", url, found, r.Transactions)
		}
	}
	return nil
}

// follower returns a verifier that trusts the genesis stake table on Ethereum.
func follower(ctx context.Context, deployment, l1 string) (*client.Verifier, error) {
	d, err := deploy.Load(deployment)
	if err != nil {
		return nil, err
	}
	eth, err := chain.New(chain.Config{URLs: []string{l1}, ChainID: d.ChainID})
	if err != nil {
		return nil, err
	}
	defer eth.Close()
	start, err := registry.Genesis(ctx, eth, d)
	if err != nil {
		return nil, err
	}
	first, err := start.Committee(0)
	if err != nil {
		return nil, err
	}
	return client.NewFollower(client.NewChain(start.Domain, start.Params, first)), nil
}

// values returns the given field of every event with the given name.
func (e *events) values(name, field string) (out []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, o := range e.all {
		if v, ok := o[field].(string); ok && o["event"] == name {
			out = append(out, v)
		}
	}
	return out
}
