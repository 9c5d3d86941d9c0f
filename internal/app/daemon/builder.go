package daemon

import (
	"context"
	"crypto/ecdsa"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// account signs a builder's offers (its bids to have a payload included) with an Ethereum key.
type account struct{ key *ecdsa.PrivateKey }

// Address implements builders.Account.
func (a account) Address() types.Address {
	return types.Address(crypto.PubkeyToAddress(a.key.PublicKey))
}

// Sign implements builders.Account.
func (a account) Sign(digest types.Hash) (s types.AccountSignature, err error) {
	raw, err := crypto.Sign(digest[:], a.key)
	if err != nil {
		return s, fmt.Errorf("sign an offer: %w", err)
	}
	copy(s[:], raw)
	s[64] += 27 // Wallets and contracts expect a recovery ID of 27 or 28.
	return s, nil
}

// Builder runs a payload builder with the configuration file at path config, until ctx ends or an error occurs. In
// addition to serving offers, it follows the stake tables and the decided blocks.
func Builder(ctx context.Context, config string) error {
	cfg, err := builders.LoadConfig(config)
	if err != nil {
		return err
	}
	password, err := keystore.ReadPasswordFile(cfg.Account.PasswordFile)
	if err != nil {
		return err
	}
	key, err := keystore.LoadECDSA(cfg.Account.Keystore, password)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	tables, closeTables, err := openTables(ctx, tableSettings{cfg.Deployment, cfg.L1RPC, cfg.Operators,
		10 * time.Second}, log)
	if err != nil {
		return err
	}
	defer closeTables()
	nodes, err := client.New(cfg.Operators)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", cfg.Listen) //nolint:noctx // binding a local port does not wait
	if err != nil {
		return fmt.Errorf("listen on %s: %w; change listen or stop the process that uses the port", cfg.Listen, err)
	}
	if cfg.URL == "" {
		cfg.URL = "http://" + listener.Addr().String()
	}
	url, err := wire.Canonical(cfg.URL)
	if err != nil {
		return err
	}
	b := builders.NewBuilder(builders.BuilderConfig{URL: url, Domain: tables.domain, Tables: tables,
		Account: account{key}, Price: cfg.Price,
		MaxBytes: cfg.Payload.MaxBytes, Pool: cfg.Payload.Limits(), Bundles: cfg.Payload.MaxBundles, Now: time.Now})
	log.Info().Str("url", url).Stringer("account", account{key}.Address()).Msg("builder started")
	group, ctx := errgroup.WithContext(ctx)
	server, decided := builders.NewServer(b, listener, log), health.NewProgress(time.Now)
	server.SetHealthCheck(builderCheck(tables, decided))
	group.Go(func() error { return server.Run(ctx) })
	group.Go(func() error { return tables.follow(ctx) })
	group.Go(func() error { return followDecided(ctx, nodes, b, decided, log) })
	group.Go(func() error {
		for {
			if err := b.ReviewUnsold(ctx, func(ctx context.Context, tx types.Hash) (bool, error) {
				return hasTransaction(ctx, nodes, tx)
			}); err != nil {
				return err
			}
		}
	})
	if err := group.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}

// lookBack is the number of earlier blocks that a builder reads at startup, so that it does not offer their
// transactions again.
const lookBack = 1024

// followDecided passes each newly decided header to b. It also removes ordered transactions from b, starting lookBack
// blocks in the past. That runs in a separate goroutine, because it has to download payloads.
func followDecided(ctx context.Context, nodes *client.Client, b *builders.Builder, decided *health.Progress,
	log zerolog.Logger) error {
	from, err := nodes.Height(ctx)
	for err != nil {
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return err
		}
		from, err = nodes.Height(ctx)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		return nodes.Headers(ctx, from, func(h *schema.Header) error {
			w := h.Words()
			b.NoteDecided(&w)
			decided.Set(uint64(w.Height))
			return nil
		})
	})
	group.Go(func() error {
		return nodes.Headers(ctx, max(1, from-min(from, lookBack)), func(h *schema.Header) error {
			w := h.Words()
			txs, err := transactionsOf(ctx, nodes, &w)
			if err != nil {
				log.Warn().Err(err).Uint64("height", uint64(w.Height)).
					Msg("failed to fetch a block's transactions; leaders may reject a payload that repeats them")
			}
			b.DropOrdered(txs)
			return nil
		})
	})
	return group.Wait()
}

// hasTransaction reports whether the chain contains tx. It makes up to five attempts, because the nodes may be offline
// or rate limiting.
func hasTransaction(ctx context.Context, nodes *client.Client, tx types.Hash) (found bool, err error) {
	for range 5 {
		if found, err = nodes.Has(ctx, tx); err == nil {
			return found, nil
		}
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return false, err
		}
	}
	return false, err
}

// transactionsOf downloads a block's payload and returns the hashes of its transactions.
func transactionsOf(ctx context.Context, nodes *client.Client, w *types.Words) ([]types.Hash, error) {
	if w.Header.PayloadSize == 0 {
		return nil, nil
	}
	p, err := nodes.Payload(ctx, w.Height)
	if err != nil {
		return nil, err
	}
	table := schema.Table(p.Data.Namespaces)
	if err := payload.CheckTable(table, uint64(len(p.Data.Raw))); err != nil {
		return nil, err
	}
	return payload.HashAll(p.Data.Raw, table), nil
}
