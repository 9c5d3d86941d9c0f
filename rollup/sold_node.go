package rollup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// PreconfirmationConfig configures a node of a rollup that sells sequencing rights.
type PreconfirmationConfig struct {
	// Listen is the host:port of a second JSON-RPC server, on which wallets get preconfirmed receipts. If it is empty,
	// the node only derives final blocks.
	Listen string `yaml:"listen"`
	// MinCoverGwei is the lowest cover for which the node shows a receipt before it is final.
	MinCoverGwei uint64 `yaml:"min_cover_gwei"`
	// AllowPrivateURLs lets the node connect to preconfers on its own machine or network.
	AllowPrivateURLs bool `yaml:"allow_private_urls"`
}

// liveAge is the age of the newest sequencer block up to which a node talks to preconfers.
const liveAge = 30 * time.Second

// soldNode is the part of a Node that exchanges messages with preconfers and wallets.
type soldNode struct {
	*soldDeriver
	node     *Node
	cfg      PreconfirmationConfig
	client   *preconf.Client
	local    *Preconfer      // a preconfer in this process, or nil
	server   *evmnode.Server // for wallets; nil if cfg.Listen is empty
	listener net.Listener
	wallet   *walletAPI
	sent     *prometheus.CounterVec

	trusted sync.Map // holds the numbers of the rounds whose preconfer has an acceptable URL and bond
}

// openSold prepares the node for a rollup that sells sequencing rights, and binds the port for wallets.
func (n *Node) openSold(cfg *Config) (err error) {
	c := cfg.Preconfirmations
	if n.sold == nil {
		if c.Listen != "" {
			return errors.New("preconfirmations.listen is set, but the rollup does not sell sequencing rights")
		}
		return nil
	}
	s := &soldNode{soldDeriver: n.sold, node: n, cfg: c, client: preconf.NewClient(c.AllowPrivateURLs)}
	s.sent = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_rollup_wallet_transactions_total",
		Help: "Transactions from the wallet port, by whether they were preconfirmed or submitted publicly."},
		[]string{"path"})
	s.sent.WithLabelValues("preconfirmed")
	s.sent.WithLabelValues("public")
	if n.seller = s; c.Listen == "" {
		return nil
	}
	if s.listener, err = net.Listen("tcp", c.Listen); err != nil { //nolint:noctx // binding a port does not wait
		return fmt.Errorf("preconfirmations.listen: %w", err)
	}
	return s.openWalletServer(&cfg.RPC)
}

// WalletAddress returns the host:port on which wallets get preconfirmed receipts, or "" if there is none.
func (n *Node) WalletAddress() string {
	if n.seller == nil || n.seller.listener == nil {
		return ""
	}
	return n.seller.listener.Addr().String()
}

// close does nothing if s is nil.
func (s *soldNode) close() (err error) {
	if s == nil {
		return nil
	}
	s.client.Close()
	if s.server != nil {
		s.wallet.final.Close()
		err = s.server.Close()
	}
	if s.listener != nil {
		_ = s.listener.Close() // the server may have closed it
	}
	return err
}

// run follows the preconfers and serves wallets until ctx ends. It returns at once if s is nil.
func (s *soldNode) run(ctx context.Context) error {
	if s == nil {
		return nil
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.readHolders(ctx) })
	group.Go(func() error { return s.resubmit(ctx) })
	if s.server != nil {
		s.server.Serve(s.listener)
		group.Go(func() error { return s.followPreconfers(ctx) })
		group.Go(func() error { return s.wallet.forwardBacklog(ctx) })
	}
	return group.Wait()
}

// readHolders reads the holders of the coming rounds whenever Ethereum finalizes a block.
func (s *soldNode) readHolders(ctx context.Context) error {
	for {
		updated := s.d.l1.Updated()
		err := s.holders.prefetch(ctx, s.market.RoundOf(uint64(time.Now().Unix())))
		if errors.Is(err, errWrongMarketplace) {
			return err
		}
		if err != nil && ctx.Err() == nil {
			s.d.log.Warn().Err(err).Msg("failed to read who bought the coming rounds; retrying")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-updated:
		}
	}
}

// resubmit submits the preconfirmations that are slow to become final and on which a shown receipt depends. It also
// publishes broken ones, from which slashers claim the covers. While a late preconfer delays a block, it submits a few
// bytes, because the deadline is counted in sequencer blocks and an idle sequencer produces few. It does the same
// while a wallet's request waits for the open block.
func (s *soldNode) resubmit(ctx context.Context) error {
	late := overdue{after: resubmitDelay}
	var broken []*market.Preconfirmation
	for failing := false; clock.Sleep(ctx, overdueInterval) == nil; {
		messages := late.due(s.reliedOn(), time.Now())
		found, waiting := s.takeBroken()
		s.sendPublicly(found)
		broken = append(broken[max(len(broken), maxPending)-maxPending:], found...)
		for _, p := range broken {
			messages = append(messages, p.Encode())
		}
		if waiting || s.wallet != nil && s.wallet.barrier.shouldPrompt() {
			messages = append(messages, nil)
		}
		err := submitMessages(ctx, s.node.from.Nodes.Resubmit, s.market, messages)
		if err == nil {
			broken = nil
		} else if !failing && ctx.Err() == nil {
			s.d.log.Warn().Err(err).Msg("failed to submit preconfirmations to the sequencer; retrying")
		}
		failing = err != nil
	}
	return ctx.Err()
}

// takeBroken returns the broken preconfirmations that it has not returned before, and whether a block is waiting for a
// preconfer that is late.
func (s *soldDeriver) takeBroken() (broken []*market.Preconfirmation, waiting bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	broken, s.broken = s.broken, nil
	return broken, s.isLive() && !s.stream.Final(s.stream.Now()-market.Grace-1)
}

// isLive reports whether the node has read a recent sequencer block. The caller holds mu.
func (s *soldDeriver) isLive() bool {
	return s.stream != nil && s.now().Sub(time.Unix(int64(s.stream.Now()), 0)) < liveAge
}

// sendPublicly adds the transactions of broken preconfirmations to the pool, so that they still execute.
func (s *soldNode) sendPublicly(broken []*market.Preconfirmation) {
	var txs []*gethtypes.Transaction
	for _, p := range broken {
		for _, raw := range p.Transactions() {
			if tx, err := decodeUntied(raw.Data); err == nil && raw.Namespace == s.node.genesis.Terms.Namespace {
				txs = append(txs, tx)
			}
		}
	}
	if len(txs) > 0 {
		s.node.chain.TxPool().Add(txs, false) // the pool drops those that are no longer valid
	}
}

func (s *soldNode) metrics() []prometheus.Collector {
	if s == nil {
		return nil
	}
	return []prometheus.Collector{s.sent, prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "espresso_rollup_broken_rounds_total",
		Help: "Rounds in which the node discarded preconfirmations because the preconfer broke them.",
	}, func() float64 {
		s.mu.Lock()
		defer s.mu.Unlock()
		return float64(s.breaks)
	})}
}
