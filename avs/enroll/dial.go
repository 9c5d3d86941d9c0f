package enroll

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// dialTimeout is how long Dial waits for the first RPC, including rate limits. dialGrace is how long it then waits for
// the others.
const (
	dialTimeout = 15 * time.Second
	dialGrace   = 3 * time.Second
)

// Tolerances for the heads of honest RPCs, which usually differ by a few blocks.
const (
	tipBlocks = 3  // The number of recent blocks that may differ between RPCs.
	maxBehind = 64 // An RPC that is further behind the best one is not used.
)

// candidate is an RPC that responds, with its latest block number.
type candidate struct {
	*ethrpc.Endpoint
	head uint64
}

func (c *candidate) client() *ethclient.Client { return ethclient.NewClient(c.RPC()) }

// Dial connects to several RPCs and checks that they agree on a recent block. The returned client prefers the most
// up-to-date RPC and fails over to the others. RPCs that do not respond, lag or serve a different chain are skipped and
// reported in warnings. Dial returns an error if two RPCs disagree, because a plan could then be based on false data.
func Dial(ctx context.Context, urls []string, chainID uint64) (_ *ethclient.Client, warnings []error, err error) {
	found, errs := checkRPCs(ctx, urls, chainID)
	for _, err := range errs {
		if err != nil {
			warnings = append(warnings, err)
		}
	}
	all := slices.DeleteFunc(found, func(c *candidate) bool { return c == nil })
	slices.SortStableFunc(all, func(a, b *candidate) int { return int(int64(b.head) - int64(a.head)) })
	if len(all) == 0 {
		return nil, nil, errors.Join(append([]error{errors.New("no Ethereum RPC can be used")}, warnings...)...)
	}
	if all, err = compareRPCs(ctx, all, &warnings); err != nil {
		return nil, nil, err
	}
	var ends []*ethrpc.Endpoint
	for _, c := range all {
		if c.head+maxBehind < all[0].head {
			warnings = append(warnings, fmt.Errorf("RPC %s: it lags at block %d, while another RPC is at %d",
				c.Name(), c.head, all[0].head))
			continue
		}
		ends = append(ends, c.Endpoint)
	}
	pool, err := ethrpc.NewPool(ends...)
	if err != nil {
		return nil, nil, err
	}
	return ethclient.NewClient(pool.RPC()), warnings, nil
}

// checkRPCs concurrently requests the chain ID and head of every RPC. It returns a candidate or an error for each.
func checkRPCs(parent context.Context, urls []string, chainID uint64) ([]*candidate, []error) {
	ctx, cancel := context.WithTimeout(parent, dialTimeout)
	defer cancel()
	found, errs := make([]*candidate, len(urls)), make([]error, len(urls))
	var all sync.WaitGroup
	var grace sync.Once
	for i, url := range urls {
		all.Go(func() {
			c, err := checkRPC(ctx, url, chainID)
			if errors.Is(err, context.Canceled) && parent.Err() == nil {
				err = errors.New("request timed out")
			}
			if err != nil {
				errs[i] = fmt.Errorf("RPC %s: %w", ethrpc.Redact(url), err)
				return
			}
			found[i] = c
			grace.Do(func() { time.AfterFunc(dialGrace, cancel) })
		})
	}
	all.Wait()
	return found, errs
}

func checkRPC(ctx context.Context, url string, chainID uint64) (*candidate, error) {
	e, err := ethrpc.New(url, ethrpc.Options{})
	if err != nil {
		return nil, err
	}
	c := &candidate{Endpoint: e}
	id, err := c.client().ChainID(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the chain ID: %w", err)
	}
	if !id.IsUint64() || id.Uint64() != chainID {
		return nil, fmt.Errorf("it serves chain %v and the deployment file is for chain %d", id, chainID)
	}
	if c.head, err = c.client().BlockNumber(ctx); err != nil {
		return nil, fmt.Errorf("read the latest block number: %w", err)
	}
	return c, nil
}

// compareRPCs returns the RPCs that have a common recent block, or an error if they disagree on its hash.
func compareRPCs(ctx context.Context, all []*candidate, warnings *[]error) ([]*candidate, error) {
	if len(all) == 1 {
		return all, nil
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	lowest := all[len(all)-1].head
	number := lowest - min(lowest, tipBlocks)
	var first common.Hash
	var same []*candidate
	for _, c := range all {
		header, err := c.client().HeaderByNumber(ctx, new(big.Int).SetUint64(number))
		switch {
		case err != nil:
			*warnings = append(*warnings, fmt.Errorf("RPC %s: read block %d to compare it: %w", c.Name(), number, err))
			continue
		case same == nil:
			first = header.Hash()
		case header.Hash() != first:
			return nil, fmt.Errorf("the RPCs disagree about block %d (%s and %s): at least one is faulty or on a "+
				"fork, so find out which before you send anything", number, first, header.Hash())
		}
		same = append(same, c)
	}
	if same == nil {
		return nil, errors.Join(append([]error{errors.New("no Ethereum RPC can be used")}, *warnings...)...)
	}
	return same, nil
}
