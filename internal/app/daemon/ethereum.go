package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/avs/signer"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Ethereum is what the posting programs (aggregator, slasher) share: the contracts, the first stake table, and a way to
// write.
type Ethereum struct {
	Deployment *deploy.Deployment
	Start      *registry.Start
	Client     *ethclient.Client // reads from one of the endpoints
	posting    *poster.Endpoints // sends to all of them
	Log        zerolog.Logger
	// OneShot is set by a command that should fail if it cannot send, where a service would retry forever.
	OneShot bool
	closers []func()
}

// Close ends what was opened, the last first.
func (e *Ethereum) Close() {
	for i := len(e.closers) - 1; i >= 0; i-- {
		e.closers[i]()
	}
}

// OpenEthereum reads the deployment and the start of the chain; with wait it stays until there is one. The caller
// closes what it returns.
func OpenEthereum(ctx context.Context, cfg *posting.Config, wait bool, log zerolog.Logger) (*Ethereum, error) {
	e := &Ethereum{Log: log}
	if err := e.open(ctx, cfg, wait); err != nil {
		e.Close()
		return nil, err
	}
	return e, nil
}

func (e *Ethereum) open(ctx context.Context, cfg *posting.Config, wait bool) (err error) {
	if e.Deployment, err = deploy.Load(cfg.Deployment); err != nil {
		return err
	}
	logPrivateCore(e.Log, e.Deployment)
	reader, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: e.Deployment.ChainID, Log: e.Log})
	if err != nil {
		return err
	}
	e.closers = append(e.closers, reader.Close)
	if files := genesisFiles(cfg.DataDir, cfg.Deployment); wait {
		e.Start, err = AwaitStart(ctx, reader, e.Deployment, e.Log, files...)
	} else {
		e.Start, err = registry.LoadStart(ctx, reader, e.Deployment, files...)
	}
	if err != nil {
		return err
	}
	if err := e.dial(cfg.L1RPC); err != nil {
		return err
	}
	for {
		err = e.Deployment.Verify(ctx, e.Client)
		if err == nil || !wait || errors.Is(err, deploy.ErrWrongFile) {
			return err
		}
		e.Log.Warn().Err(err).Msg("L1 cannot be read; check l1_rpc")
		if err := clock.Sleep(ctx, startRetry); err != nil {
			return err
		}
	}
}

// rpcTimeout is how long an endpoint of these programs may take for one request.
const rpcTimeout = 5 * time.Second

// dial prepares every endpoint, for reading and for writing, and asks nobody anything.
func (e *Ethereum) dial(urls []string) error {
	var ends []*ethrpc.Endpoint
	var writes []poster.Endpoint
	for _, u := range urls {
		end, err := ethrpc.New(u, ethrpc.Options{Timeout: rpcTimeout})
		if err != nil {
			return err
		}
		ends = append(ends, end)
		writes = append(writes, poster.Endpoint{Name: end.Name(), Chain: ethclient.NewClient(end.RPC())})
	}
	pool, err := ethrpc.NewPool(ends...)
	if err != nil {
		return err
	}
	e.closers, e.Client = append(e.closers, pool.Close), ethclient.NewClient(pool.RPC())
	e.posting, err = poster.NewEndpoints(0, e.Log, writes...)
	return err
}

// TableSources are operators whose stake tables are asked for.
func TableSources(nodes []*operatorapi.Node) []operatorapi.TableSource {
	out := make([]operatorapi.TableSource, len(nodes))
	for i, n := range nodes {
		out[i] = n
	}
	return out
}

// OpenAccount reads the key that pays, with the checks that every keystore of this program gets, or names the signer
// that has it.
func OpenAccount(ctx context.Context, s *poster.Settings) (poster.Signer, error) {
	if s.KMSKey != "" {
		account, sign, err := signer.KMS(ctx, s.KMSKey)
		if err == nil && s.Address != "" && common.HexToAddress(s.Address) != account {
			err = fmt.Errorf("account.address is %s, and account.kms_key is the key of %s", s.Address, account)
		}
		return poster.Signer{Address: account, Sign: sign}, err
	}
	if s.Web3Signer != "" {
		account := common.HexToAddress(s.Address)
		return poster.Signer{Address: account, Sign: signer.Remote(s.Web3Signer, account)}, nil
	}
	password, err := keystore.ReadPasswordFile(s.PasswordFile)
	if err != nil {
		return poster.Signer{}, err
	}
	key, err := keystore.LoadECDSA(s.Keystore, password)
	if err != nil {
		return poster.Signer{}, err
	}
	account, sign := signer.Key(key)
	return poster.Signer{Address: account, Sign: sign, File: s.Keystore}, nil
}

// OpenPoster opens the account's journal. Callers read the key before they wait for Ethereum, so that a missing file is
// found at once. inFlight is how many nonces are used at a time; 0 is the poster's default.
func (e *Ethereum) OpenPoster(ctx context.Context, s *poster.Settings, signer poster.Signer, journal string,
	inFlight int) (*poster.Poster, error) {
	cfg := s.Config(journal)
	cfg.MaxInFlight, cfg.StopOnFailure = inFlight, e.OneShot
	if s.PrivateRelay != "" {
		relay, err := ethrpc.New(s.PrivateRelay, ethrpc.Options{})
		if err != nil {
			return nil, fmt.Errorf("open the private relay: %w", err)
		}
		e.closers = append(e.closers, relay.Close)
		cfg.Relay = ethclient.NewClient(relay.RPC())
	}
	p, err := poster.Open(cfg, e.posting, signer, e.Log)
	if err != nil {
		return nil, err
	}
	e.closers = append(e.closers, func() {
		if err := p.Close(); err != nil {
			e.Log.Error().Err(err).Msg("close the journal")
		}
	})
	return p, nil
}
