package evmnode

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/node"
	"github.com/ethereum/go-ethereum/p2p"
)

// Settings configure a chain.
type Settings struct {
	Name     string // name of the chain's directory in DataDir
	Version  string // returned by web3_clientVersion
	DataDir  string // if empty, the chain is kept in memory
	Genesis  *core.Genesis
	AnyHost  bool                    // accept requests for any host name, unless Endpoint lists hosts
	Endpoint *Endpoint               // nil: no limits and no restrictions on namespaces, for a devnet's L1
	Change   func(*ethconfig.Config) // changes further go-ethereum settings
	// PrivatePool keeps pending transactions off the disk, and hides them from JSON-RPC clients.
	PrivatePool bool
	// Prune rejects reads of state that go-ethereum would have pruned with its default settings.
	Prune bool
	// CheckTransaction can reject an encoded transaction that a JSON-RPC client sends. It may be nil.
	CheckTransaction func(raw []byte) error
}

// Node is a running chain. Its owner inserts the blocks, and closes it.
type Node struct {
	*eth.Ethereum
	Server *Server // JSON-RPC; it accepts connections after Serve
	stack  *node.Node
}

// Open opens or creates the chain.
func Open(s Settings) (*Node, error) {
	stack, err := node.New(isolated(s))
	if err != nil {
		return nil, fmt.Errorf("open the data directory: %w", err)
	}
	n := &Node{stack: stack}
	if n.Ethereum, err = startEth(stack, s); err == nil {
		n.Server, err = newServer(n.Ethereum, s)
	}
	if err == nil && s.PrivatePool {
		err = n.hidePool()
	}
	if err != nil {
		return nil, errors.Join(err, stack.Close())
	}
	return n, nil
}

// isolated returns the configuration of a go-ethereum node that opens no socket. It disables peers, discovery, port
// mapping and go-ethereum's own JSON-RPC servers.
func isolated(s Settings) *node.Config {
	c := node.DefaultConfig
	c.Name, c.DataDir = s.Name, s.DataDir
	c.P2P = p2p.Config{MaxPeers: 0, NoDial: true, NoDiscovery: true, ListenAddr: "", NAT: nil}
	c.IPCPath, c.HTTPHost, c.WSHost = "", "", ""
	c.OpenTelemetry.Enabled = false
	return &c
}

// startEth builds the execution client on the stack and starts it.
func startEth(stack *node.Node, s Settings) (*eth.Ethereum, error) {
	conf := ethconfig.Defaults
	conf.Genesis = s.Genesis
	conf.SyncMode = ethconfig.FullSync
	// In archive mode, each block's state is written before the next block, so a killed process resumes where it was.
	conf.NoPruning, conf.StateScheme, conf.Preimages = true, rawdb.HashScheme, false
	conf.SnapshotCache, conf.TrieCleanCache, conf.TrieDirtyCache, conf.DatabaseCache = 0, 16, 16, 64
	conf.LogNoHistory = true // log queries use the bloom filters in the headers
	if s.Endpoint != nil {
		limits := s.Endpoint.withDefaults()
		conf.RPCGasCap, conf.RPCEVMTimeout = limits.CallGas, limits.CallTimeout
	}
	if s.PrivatePool {
		conf.TxPool.Journal = ""
	}
	if s.Change != nil {
		s.Change(&conf)
	}
	conf.EthDiscoveryURLs, conf.SnapDiscoveryURLs = nil, nil // lists of peers in DNS
	backend, err := eth.New(stack, &conf)
	if err != nil {
		return nil, fmt.Errorf("open the chain: %w", err)
	}
	if err := stack.Start(); err != nil {
		return nil, fmt.Errorf("start go-ethereum: %w", err)
	}
	backend.SetSynced()
	return backend, nil
}

// Close stops the server and the chain. It may be called more than once.
func (n *Node) Close() error {
	err := n.Server.Close()
	if stopped := n.stack.Close(); stopped != nil && !errors.Is(stopped, node.ErrNodeStopped) {
		err = errors.Join(err, stopped)
	}
	return err
}
