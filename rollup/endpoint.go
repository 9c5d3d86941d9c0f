package rollup

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/ethdb"

	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/rollup/internal/statesync"
)

// accountSlots is the number of pending transactions per account. go-ethereum drops further ones silently.
const accountSlots = 4096

// clientVersion is the result of web3_clientVersion.
const clientVersion = "espresso-rollup"

// allowsAnyHost reports whether a server that listens on this address can be reached from other machines.
func allowsAnyHost(listen string) (bool, error) {
	host, _, err := net.SplitHostPort(listen)
	return host != "localhost" && !net.ParseIP(host).IsLoopback(), err
}

// openChain opens the chain in a subdirectory of the data directory, or creates it. Its JSON-RPC server rejects
// transactions while admit returns an error. admit may be nil.
func openChain(cfg Config, name string, genesis *Genesis, admit func() error) (*evmnode.Node, error) {
	anyHost, err := allowsAnyHost(cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	return evmnode.Open(evmnode.Settings{
		Name:        name,
		Version:     clientVersion,
		DataDir:     cfg.DataDir,
		Genesis:     genesis.Ethereum,
		AnyHost:     anyHost,
		Endpoint:    &cfg.RPC,
		PrivatePool: genesis.isProtected(),
		CheckTransaction: func(raw []byte) (err error) {
			if genesis.Terms.Sale != nil { // a tied transaction would stay in the pool, and block its sender's account
				_, err = decodeUntied(raw)
			}
			if err == nil && admit != nil {
				return admit()
			}
			return err
		},
		Change: func(c *ethconfig.Config) {
			c.TxPool.AccountSlots, c.TxPool.AccountQueue = accountSlots, accountSlots
			c.TxPool.GlobalSlots, c.TxPool.GlobalQueue = 4*accountSlots, 4*accountSlots
			c.Miner.GasCeil = genesis.Ethereum.GasLimit // for the pending block
		},
	})
}

// offerAPIs adds the rollup's own methods to the JSON-RPC server.
func (n *Node) offerAPIs() error {
	n.monitor = newMonitor(time.Now)
	var databases []ethdb.Database
	for _, s := range n.sides {
		databases = append(databases, s.chain.ChainDb())
	}
	server := n.chain.Server
	return errors.Join(server.Offer("espresso", api{n}), server.Offer("eth", syncingAPI{n}),
		server.Offer(statesync.Namespace, statesync.NewAPI(databases...)))
}

// syncingAPI replaces go-ethereum's eth_syncing, which only reports downloads from peers.
type syncingAPI struct{ node *Node }

// syncProgress is the result of eth_syncing on a node that is behind.
type syncProgress struct {
	StartingBlock hexutil.Uint64 `json:"startingBlock"`
	CurrentBlock  hexutil.Uint64 `json:"currentBlock"`
	HighestBlock  hexutil.Uint64 `json:"highestBlock"` // an estimate
}

// Syncing is eth_syncing. It returns false if the node is up to date.
func (a syncingAPI) Syncing() any {
	m, head := a.node.monitor, a.node.chain.BlockChain().CurrentBlock()
	behind := m.blocksBehind(a.node.passed.Load(), head.Time)
	if behind == 0 {
		return false
	}
	return syncProgress{
		StartingBlock: hexutil.Uint64(min(m.startBlock.Load(), number(head))),
		CurrentBlock:  hexutil.Uint64(number(head)),
		HighestBlock:  hexutil.Uint64(number(head) + behind),
	}
}
