// Package consensus benchmarks CometBFT under the same conditions as BenchmarkViews and BenchmarkThroughput in package
// operator. Complete nodes run in one process, with encrypted loopback connections, and with signing state and
// write-ahead logs on disk. The same process generates the load. CometBFT's timeouts are tuned for its best result in
// this setup. `make bench-consensus` runs both benchmarks. See docs/internals/performance.md.
package consensus

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	db "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/abci/example/kvstore"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/types"
)

// BenchmarkViews measures small blocks, with one pending 16-byte transaction at each node.
func BenchmarkViews(b *testing.B) { run(b, 1, 16) }

// BenchmarkThroughput saturates the chain with 512-byte transactions.
func BenchmarkThroughput(b *testing.B) { run(b, 4096, 512) }

func run(b *testing.B, depth, size int) {
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			nodes := start(b, n)
			stop := feed(nodes, depth, size)
			defer stop()
			measure(b, nodes[0])
		})
	}
}

// start starts n connected validators with equal voting power.
func start(b *testing.B, n int) []*node.Node {
	b.Helper()
	genesis := &types.GenesisDoc{ChainID: "bench", GenesisTime: time.Now(),
		ConsensusParams: types.DefaultConsensusParams()}
	genesis.ConsensusParams.Block.MaxBytes = 1 << 20 // On two cores, 4 MB blocks make rounds time out.
	var configs []*config.Config
	var signers []*privval.FilePV
	var keys []*p2p.NodeKey
	var peers []string
	for i, address := range free(b, n) {
		c := configure(tempDir(b), address)
		signer := privval.GenFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
		signer.Save()
		public, err := signer.GetPubKey()
		must(b, err)
		key, err := p2p.LoadOrGenNodeKey(c.NodeKeyFile())
		must(b, err)
		genesis.Validators = append(genesis.Validators, types.GenesisValidator{Address: public.Address(),
			PubKey: public, Power: 10, Name: fmt.Sprint(i)})
		configs, signers, keys = append(configs, c), append(signers, signer), append(keys, key)
		peers = append(peers, string(key.ID())+"@"+address)
	}
	var nodes []*node.Node
	for i, c := range configs {
		c.P2P.PersistentPeers = strings.Join(append(append([]string(nil), peers[:i]...), peers[i+1:]...), ",")
		nd, err := node.NewNode(c, signers[i], keys[i], proxy.NewLocalClientCreator(kvstore.NewInMemoryApplication()),
			func() (*types.GenesisDoc, error) { return genesis, nil }, openForever,
			node.DefaultMetricsProvider(c.Instrumentation), log.NewNopLogger())
		must(b, err)
		must(b, nd.Start())
		b.Cleanup(func() {
			must(b, nd.Stop())
			nd.Wait()
		})
		nodes = append(nodes, nd)
	}
	return nodes
}

// tempDir is like b.TempDir, but tolerates databases that are still writing while the directory is removed.
func tempDir(b *testing.B) string {
	b.Helper()
	dir := b.TempDir()
	b.Cleanup(func() {
		for try := 0; try < 10 && os.RemoveAll(dir) != nil; try++ {
			time.Sleep(100 * time.Millisecond)
		}
	})
	return dir
}

// lasting is a database that ignores Close. CometBFT's goroutines still read it after a node has stopped, and would
// crash the process if it were closed.
type lasting struct{ db.DB }

func (lasting) Close() error { return nil }

func openForever(c *config.DBContext) (db.DB, error) {
	d, err := config.DefaultDBProvider(c)
	return lasting{d}, err
}

func configure(home, address string) *config.Config {
	c := config.DefaultConfig()
	c.SetRoot(home)
	config.EnsureRoot(home)
	c.RPC.ListenAddress = ""
	c.P2P.ListenAddress = "tcp://" + address
	c.P2P.AllowDuplicateIP, c.P2P.AddrBookStrict, c.P2P.PexReactor = true, false, false
	c.P2P.FlushThrottleTimeout = time.Millisecond
	c.P2P.SendRate, c.P2P.RecvRate = 1<<30, 1<<30
	c.Consensus.TimeoutCommit, c.Consensus.SkipTimeoutCommit = 0, true
	c.Consensus.PeerGossipSleepDuration = time.Millisecond
	c.Consensus.TimeoutPropose = 10 * time.Second
	c.Mempool.Size, c.Mempool.CacheSize = 100_000, 200_000
	c.TxIndex.Indexer = "kv"
	c.DBPath = filepath.Join(home, "data")
	return c
}

// free returns n unused local addresses.
func free(b *testing.B, n int) []string {
	b.Helper()
	out := make([]string, n)
	for i := range out {
		l, err := (&net.ListenConfig{}).Listen(context.Background(), "tcp", "127.0.0.1:0")
		must(b, err)
		defer func() { must(b, l.Close()) }()
		out[i] = l.Addr().String()
	}
	return out
}

// feed keeps about depth transactions pending at every node, until stop is called.
func feed(nodes []*node.Node, depth, size int) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for k := uint64(0); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			for _, nd := range nodes {
				for pool := nd.Mempool(); pool.Size() < depth; k++ {
					if pool.CheckTx(transaction(k, size), nil, mempool.TxInfo{}) != nil {
						break
					}
				}
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// transaction returns a transaction in the "key=value" format that CometBFT's example application requires.
func transaction(k uint64, size int) types.Tx {
	key := hex.EncodeToString(binary.BigEndian.AppendUint64(nil, k))
	key = key[len(key)-min(len(key), size-2):]
	return types.Tx(key + "=" + strings.Repeat("v", size-1-len(key)))
}

// measure lets the chain run for b.N heights after a warm-up.
func measure(b *testing.B, nd *node.Node) {
	b.Helper()
	await(nd, 5)
	from, began, cpu := nd.BlockStore().Height(), time.Now(), processor(b)
	b.ResetTimer()
	await(nd, from+int64(b.N))
	b.StopTimer()
	to, took := nd.BlockStore().Height(), time.Since(began).Seconds()
	cpu = processor(b) - cpu
	transactions := 0
	for h := from + 1; h <= to; h++ {
		transactions += nd.BlockStore().LoadBlockMeta(h).NumTxs
	}
	b.ReportMetric(float64(to-from)/took, "views/s")
	b.ReportMetric(float64(transactions)/took, "tx/s")
	b.ReportMetric(float64(cpu.Microseconds())/1000/float64(to-from), "cpu-ms/view")
}

func await(nd *node.Node, height int64) {
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for nd.BlockStore().Height() < height {
		<-tick.C
	}
}

// processor returns the CPU time that this process has used on all cores.
func processor(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
