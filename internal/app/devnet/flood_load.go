package devnet

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator"
)

// The flood is about four times the capacity of a devnet with --flood. Its namespaces are below those of the rollups.
const (
	junkPerSecond  = 250
	junkBytes      = 4000
	junkNamespaces = 4096
)

// FloodResult is the JSON output of `espresso devnet flood`.
type FloodResult struct {
	Submitted    uint64       `json:"submitted"`
	Accepted     uint64       `json:"accepted"`
	Transactions []types.Hash `json:"transactions"` // The hashes of the accepted submissions.
}

func (r *FloodResult) String() string {
	return fmt.Sprintf("flood: %d of %d submissions accepted, with %d bytes each in up to %d namespaces", r.Accepted,
		r.Submitted, junkBytes, junkNamespaces)
}

// Flood submits junk to the operators of the running devnet in dir, for the given time.
func Flood(ctx context.Context, dir string, length time.Duration) (*FloodResult, error) {
	nodes, err := floodTargets(ctx, dir)
	if err != nil {
		return nil, err
	}
	var out FloodResult
	var mu sync.Mutex // Guards out.
	var running errgroup.Group
	running.SetLimit(submitters)
	for n, began := 0, time.Now(); time.Since(began) < length; n++ {
		if clock.Sleep(ctx, time.Duration(n)*time.Second/junkPerSecond-time.Since(began)) != nil {
			break
		}
		running.Go(func() error {
			data := make([]byte, junkBytes)
			copy(data, rand.Text())
			hash, err := nodes[n%len(nodes)].Submit(ctx, types.NamespaceID(1+n%junkNamespaces), data)
			mu.Lock()
			defer mu.Unlock()
			if out.Submitted++; err == nil {
				out.Accepted, out.Transactions = out.Accepted+1, append(out.Transactions, hash)
			}
			return nil
		})
	}
	return &out, running.Wait()
}

// floodTargets returns a client for each operator in dir. It returns an error unless each listens on a loopback
// address and serves that devnet, because another node or a tunnel may have taken over the port.
func floodTargets(ctx context.Context, dir string) (nodes []*client.Client, err error) {
	d, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	if err != nil {
		return nil, err
	}
	if d.ChainID != devl1.DefaultChainID || !d.PrivateCore() {
		return nil, fmt.Errorf("%s is not the directory of a devnet", dir)
	}
	direct := client.WithHTTP(httpx.NewClient(httpx.ClientOptions{Direct: true, CheckRedirect: httpx.NoRedirects}))
	for i := 0; ; i++ {
		if _, err := os.Stat(operatorFile(dir, i)); err != nil && i > 0 {
			return nodes, nil
		}
		cfg, err := operator.LoadConfig(operatorFile(dir, i))
		if err != nil {
			return nil, err
		}
		if address, err := netip.ParseAddrPort(cfg.API.Listen); err != nil || !address.Addr().IsLoopback() {
			return nil, fmt.Errorf("operator %d does not listen on a loopback IP address", i)
		}
		node, err := client.New([]string{"http://" + cfg.API.Listen}, direct)
		if err != nil {
			return nil, err
		}
		table, err := node.StakeTable(ctx, 0)
		if err != nil {
			return nil, fmt.Errorf("operator %d is not running: %w", i, err)
		}
		if table.Domain() != d.Domain() {
			return nil, fmt.Errorf("the node at %s belongs to another network", cfg.API.Listen)
		}
		nodes = append(nodes, node)
	}
}
