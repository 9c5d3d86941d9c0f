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

// account signs offers with an Ethereum key.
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
	s[64] += 27 // as wallets and contracts write it
	return s, nil
}

// Builder runs a builder of payloads: the account, the stake tables, the server, and the headers that tell
// what was sold.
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
		return fmt.Errorf("listen on %s: %w; change listen or stop what uses the port", cfg.Listen, err)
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
	log.Info().Str("url", url).Stringer("account", account{key}.Address()).Msg("builder runs")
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

// lookBack is how many blocks before its start a builder reads: what stands there is not for sale again.
const lookBack = 1024

// followDecided tells a builder what was decided from now on, and, apart from that because it takes longer, what blocks
// hold since a short while ago.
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
					Msg("not known what a block holds: leaders may refuse a payload that has it again")
			}
			b.DropOrdered(txs)
			return nil
		})
	})
	return group.Wait()
}

// hasTransaction reports whether the chain has a transaction. Nodes that do not answer, or not so many questions, are
// asked again a few times.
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

// transactionsOf names the transactions of a block.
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
