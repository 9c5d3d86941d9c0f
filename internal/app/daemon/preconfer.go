package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/avs/signer"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/buyer"
	"github.com/espresso-avs/espresso/internal/app/preconfer"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// preconferService holds the parts of `espresso preconfer run`.
type preconferService struct {
	cfg      preconfer.Config
	l1       posting.Config // from the first rollup's configuration
	market   common.Address
	settings rollup.PreconferSettings
	bidder   preconfer.Bidder
	eth      *Ethereum
	buyer    *buyer.Buyer
}

// Preconfer runs the service of a buyer of sequencing rights, including a node for each of its rollups.
func Preconfer(ctx context.Context, config string) (err error) {
	s := new(preconferService)
	if s.cfg, err = preconfer.LoadConfig(config); err != nil {
		return err
	}
	if err := s.load(); err != nil {
		return err
	}
	listener, err := httpx.ListenTCP(s.cfg.API.Listen)
	if err != nil {
		return fmt.Errorf("api.listen: %w", err)
	}
	defer func() { _ = listener.Close() }() // the server may have closed it
	return Run(ctx, KindPreconfer, s.cfg.Listen, s.settings.Log, func(ctx context.Context, r *Runner) error {
		return s.run(ctx, r, listener)
	})
}

// load reads the key and the rollups' files. It makes no request.
func (s *preconferService) load() error {
	if err := configfile.UnsetVariables("preconfer"); err != nil {
		return err
	}
	var sellers []common.Address
	for i, path := range s.cfg.Rollups {
		cfg, err := rollup.LoadConfig(path)
		if err != nil {
			return err
		}
		if cfg.Reservation.Enabled() {
			return fmt.Errorf("rollups: move the reservation from %s to the preconfer's own configuration", path)
		}
		genesis, err := rollup.LoadGenesis(cfg.Genesis)
		if err != nil {
			return err
		}
		sale := genesis.Terms.Sale
		if sale == nil {
			return fmt.Errorf("rollups: the rollup of %s does not sell sequencing rights", path)
		}
		if i == 0 {
			s.market = sale.Marketplace
			s.l1 = posting.Config{DataDir: s.cfg.DataDir, Deployment: cfg.Deployment, L1RPC: cfg.L1RPC}
		}
		if !slices.Contains(sellers, sale.Seller) {
			sellers = append(sellers, sale.Seller)
		}
	}
	log := NewLogger(os.Stderr, s.cfg.LogLevel)
	s.bidder = preconfer.Bidder{Wishes: s.cfg.Wishes(sellers), Log: log}
	if err := preconfer.CheckWishes(s.bidder.Wishes, sellers); err != nil {
		return err
	}
	if err := preconf.CheckURL(s.cfg.API.URL, false); err != nil {
		log.Warn().Err(err).Msg("only nodes with preconfirmations.allow_private_urls can use api.url")
	}
	s.settings = rollup.PreconferSettings{URL: s.cfg.API.URL, Record: filepath.Join(s.cfg.DataDir, "record"),
		PayAfter: s.cfg.Builder.After, Now: time.Now, Log: log}
	s.settings.CoverGwei, s.settings.MaxLossGwei = s.cfg.CoverGwei()
	password, err := keystore.ReadPasswordFile(s.cfg.Account.PasswordFile)
	if err != nil {
		return err
	}
	if s.settings.Key, err = keystore.LoadECDSA(s.cfg.Account.Keystore, password); err != nil {
		return err
	}
	return atomicfile.MkdirAll(s.cfg.DataDir, 0o700)
}

// connect opens the account's transaction manager, which also locks the key against other processes, and the contract.
func (s *preconferService) connect(ctx context.Context, eth *Ethereum) (err error) {
	address, sign := signer.Key(s.settings.Key)
	account := poster.Signer{Address: address, Sign: sign, File: s.cfg.Account.Keystore}
	if s.bidder.Poster, err = eth.OpenPoster(ctx, &s.cfg.Account, account, s.l1.Journal(), 0); err != nil {
		return err
	}
	var contract *marketplace.Contract
	err = eth.awaitContract(ctx, ethereumDependency, func() (err error) {
		contract, err = marketplace.Open(ctx, eth.Client, eth.Deployment.ChainID, s.market)
		return err
	})
	if err != nil {
		return err
	}
	s.bidder.Contract, s.bidder.L1, s.eth = contract, eth.Client, eth
	s.settings.Taking = func(ctx context.Context, right, round uint64) (types.Address, string, error) {
		return preconfer.ReadTaking(ctx, contract, eth.Client, right, round)
	}
	return s.openBuilder(eth)
}

func (s *preconferService) run(ctx context.Context, r *Runner, listener net.Listener) error {
	r.WatchDisk(ctx, s.cfg.DataDir)
	eth, err := OpenEthereum(ctx, &s.l1, true, s.settings.Log)
	if err != nil {
		return err
	}
	defer eth.Close()
	if err := s.connect(ctx, eth); err != nil {
		return err
	}
	if s.buyer, err = r.openReservation(ctx, s.cfg.Reservation, s.cfg.DataDir, eth.Deployment); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	// Each node waits after it has been opened, because the preconfer must be attached before the node runs.
	opened, attached := make(chan *rollup.Node, len(s.cfg.Rollups)), make(chan struct{})
	for _, path := range s.cfg.Rollups {
		group.Go(func() error {
			return runRollup(ctx, path, rollupHost{buyer: s.buyer, opened: func(n *rollup.Node) {
				opened <- n
				<-attached
			}})
		})
	}
	group.Go(func() error {
		p, err := s.attach(ctx, opened)
		if close(attached); err != nil {
			return err
		}
		err = s.serve(ctx, r, p, listener)
		return errors.Join(err, p.Close())
	})
	return group.Wait()
}

func (s *preconferService) attach(ctx context.Context, opened <-chan *rollup.Node) (*rollup.Preconfer, error) {
	var nodes []*rollup.Node
	for range s.cfg.Rollups {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case n := <-opened:
			nodes = append(nodes, n)
		}
	}
	return rollup.NewPreconfer(s.settings, nodes...)
}

func (s *preconferService) serve(ctx context.Context, r *Runner, p *rollup.Preconfer, listener net.Listener) error {
	account := s.bidder.Poster
	r.AddCheck(p.Problems, health.FromError("ethereum", account.Health))
	bidding := r.AddJob("preconfer", "round of bidding", health.L1Timeout)
	r.ServeHealth(append(slices.Concat(p.Metrics(), s.buyer.Metrics()), account.Metric())...)
	r.Log.Info().Stringer("account", account.Address()).Str("url", httpx.Redact(s.cfg.API.URL)).
		Msg("preconfer started")
	return runAll(ctx, p.Run, account.Run, func(ctx context.Context) error { return s.bid(ctx, bidding) },
		func(ctx context.Context) error { return httpx.Serve(ctx, listener, p.Handler(), preconferServer) })
}

// preconferServer holds the limits of the preconfer's public API.
var preconferServer = httpx.ServerOptions{ClientConns: 512, Conns: 16_384}

func (s *preconferService) bid(ctx context.Context, bidding *health.Job) error {
	for {
		err := s.eth.Check(ctx) // An endpoint that is behind shows sales that have ended, and hides earlier bids.
		if err == nil {
			err = s.bidder.Step(ctx)
		}
		if cause := err; cause != nil && ctx.Err() == nil {
			err = fmt.Errorf("failed to buy sequencing rights: %w", cause)
			if last := bidding.Err(); last == nil || last.Error() != err.Error() {
				s.settings.Log.Warn().Err(cause).Msg("failed to buy sequencing rights; retrying")
			}
		}
		bidding.Report(err)
		if err := clock.Sleep(ctx, s.cfg.Poll); err != nil {
			return err
		}
	}
}
