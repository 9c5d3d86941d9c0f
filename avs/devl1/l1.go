package devl1

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/core/txpool/legacypool"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

// L1 is a running chain.
type L1 struct {
	cfg      Config
	node     *evmnode.Node
	client   *ethclient.Client
	producer *blockProducer
	stop     context.CancelFunc
	done     chan struct{} // Closed when the block producer's goroutine has exited.
}

// Start opens or creates the chain and starts producing blocks. Block production stops when ctx ends, and Close
// releases all other resources.
func Start(ctx context.Context, cfg Config) (*L1, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	inputs, err := loadGenesis(cfg)
	if err != nil {
		return nil, err
	}
	return start(ctx, cfg, inputs, nil)
}

// start runs a chain, which begins as a copy if from is not nil.
func start(ctx context.Context, cfg Config, inputs *genesisInputs, from *snapshot) (*L1, error) {
	listener, err := listen(ctx, cfg.Port)
	if err != nil {
		return nil, err
	}
	l, err := open(cfg, inputs, from)
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	l.node.Server.Serve(listener)
	run, stop := context.WithCancel(ctx)
	l.stop = stop
	go func() {
		defer close(l.done)
		l.producer.run(run)
	}()
	return l, nil
}

// listen binds the port first, so that a port conflict is reported before anything else is opened.
func listen(ctx context.Context, port uint16) (net.Listener, error) {
	var how net.ListenConfig
	listener, err := how.Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return nil, fmt.Errorf("listen for the devnet's Ethereum on port %d (if it is taken, choose another one, or "+
			"0 for any free port): %w", port, err)
	}
	return listener, nil
}

// open creates the node and the block producer without starting them.
func open(cfg Config, inputs *genesisInputs, from *snapshot) (*L1, error) {
	chain, err := evmnode.Open(evmnode.Settings{Name: "l1", Version: "espresso-devnet", DataDir: cfg.DataDir,
		Genesis: inputs.genesis(), Prune: cfg.Prune, Change: func(c *ethconfig.Config) {
			// Each block is built only once. Geth's default of 2 seconds would omit transactions on a busy machine.
			c.Miner.Recommit = time.Minute
			c.TxPool = legacypool.DefaultConfig
			c.TxPool.NoLocals = true
		}})
	if err != nil {
		return nil, fmt.Errorf("open the devnet's Ethereum: %w", err)
	}
	if from != nil {
		if err := from.restore(chain.Ethereum); err != nil {
			return nil, errors.Join(err, chain.Close())
		}
	}
	l := &L1{cfg: cfg, node: chain, done: make(chan struct{})}
	if l.producer, err = newBlockProducer(chain.Ethereum, cfg, inputs); err != nil {
		return nil, errors.Join(err, chain.Close())
	}
	chain.Server.Handle("/eth/", l.producer.beacon.api())
	l.client = ethclient.NewClient(chain.Server.Client())
	return l, nil
}

// HTTP returns the JSON-RPC URL, such as http://127.0.0.1:41234.
func (l *L1) HTTP() string { return "http://" + l.node.Server.Address() }

// Beacon returns the URL of the beacon node API, which the same server provides under /eth/.
func (l *L1) Beacon() string { return l.HTTP() }

// WS returns the WebSocket URL, for subscriptions.
func (l *L1) WS() string { return "ws://" + l.node.Server.Address() }

// Client returns an in-process client, which is closed together with the chain.
func (l *L1) Client() *ethclient.Client { return l.client }

// ChainID returns the EIP-155 chain ID.
func (l *L1) ChainID() uint64 { return l.cfg.ChainID }

// Finality returns the number of blocks between the head and the finalized block.
func (l *L1) Finality() uint64 { return l.cfg.Finality }

// Account derives account i of the chain's seed; indexes below Config.Accounts are funded.
func (l *L1) Account(i int) Account { return NewAccount(l.cfg.Seed, i) }

// Signer returns a transaction signer for account i on this chain.
func (l *L1) Signer(i int) (*bind.TransactOpts, error) { return l.Account(i).Signer(l.cfg.ChainID) }

// Close stops block production, the server and the database. It may be called more than once.
func (l *L1) Close() error {
	l.stop()
	<-l.done
	l.client.Close()
	if err := l.node.Close(); err != nil {
		return fmt.Errorf("close the devnet's Ethereum: %w", err)
	}
	return nil
}
