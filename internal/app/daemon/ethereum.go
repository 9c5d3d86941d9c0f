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
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Ethereum is the L1 connection of a service that sends transactions, such as the aggregator or the slasher. It also
// holds the contract addresses and the genesis state.
type Ethereum struct {
	Deployment *deploy.Deployment
	Start      *registry.Start
	Client     *ethclient.Client // Client reads from one endpoint at a time.
	pool       *ethrpc.Pool      // pool serves Client.
	posting    *poster.Endpoints // posting sends transactions to all endpoints.
	reader     *chain.Chain      // reader reads Ethereum, and requires a quorum of endpoints to agree.
	Log        zerolog.Logger
	// OneShot is set by a command that should fail if it cannot send, where a service would retry forever.
	OneShot bool
	closers []func()

	contracts slasher.Contracts // The contracts in use, which the timelock may have replaced.
}

// Close releases all resources, in the reverse order of opening them.
func (e *Ethereum) Close() {
	for i := len(e.closers) - 1; i >= 0; i-- {
		e.closers[i]()
	}
}

// OpenEthereum loads the deployment file, connects to L1 and reads the genesis state. If wait is set, it retries until
// L1 is reachable and the chain has started. The caller must close the result.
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
	e.closers, e.reader = append(e.closers, reader.Close), reader
	if files := genesisFiles(cfg.DataDir, cfg.Deployment); wait {
		e.Start, err = AwaitStart(ctx, reader, e.Deployment, e.Log, files...)
	} else {
		e.Start, err = registry.LoadStart(ctx, reader, e.Deployment, files...)
	}
	if err != nil {
		return err
	}
	if err := e.dialChain(cfg.L1RPC, e.Deployment.ChainID); err != nil {
		return err
	}
	if !wait {
		return e.verifyContracts(ctx)
	}
	_, err = Await(ctx, e.Log, ethereumDependency, func() (struct{}, error) {
		err := e.verifyContracts(ctx)
		if errors.Is(err, deploy.ErrWrongFile) {
			if err = e.checkSynced(ctx); err != nil {
				return struct{}{}, err
			}
			// The endpoint may have caught up since the first attempt.
			if err = e.verifyContracts(ctx); errors.Is(err, deploy.ErrWrongFile) {
				err = InputError{err}
			}
		}
		return struct{}{}, err
	})
	return err
}

func (e *Ethereum) verifyContracts(ctx context.Context) error {
	if err := e.Deployment.Verify(ctx, e.Client); err != nil {
		return err
	}
	return e.UpdateContracts(ctx)
}

// checkSynced returns an error if a contract could be missing only because the endpoints are behind.
func (e *Ethereum) checkSynced(ctx context.Context) error {
	head, err := e.Client.BlockNumber(ctx)
	if err != nil {
		return err
	}
	if needed := max(e.Deployment.DeployedAtBlock, e.Start.Genesis.L1.Number); head < needed {
		return fmt.Errorf("the endpoint is syncing: it is at block %d, and the network started at %d", head, needed)
	}
	return e.Check(ctx)
}

// Check returns an error unless an endpoint responds and has a recent block.
func (e *Ethereum) Check(ctx context.Context) error { return e.pool.Check(ctx) }

// rpcTimeout is the timeout for one request to an L1 endpoint.
const rpcTimeout = 5 * time.Second

// dial is like dialChain for a chain whose ID is not known.
func (e *Ethereum) dial(urls []string) error { return e.dialChain(urls, 0) }

// dialChain sets up the endpoints for reading and sending. It does not make any request.
func (e *Ethereum) dialChain(urls []string, chainID uint64) error {
	var ends []*ethrpc.Endpoint
	var writes []poster.Endpoint
	for _, u := range urls {
		end, err := ethrpc.New(u, ethrpc.Options{Timeout: rpcTimeout, ChainID: chainID})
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
	e.closers, e.pool, e.Client = append(e.closers, pool.Close), pool, ethclient.NewClient(pool.RPC())
	e.posting, err = poster.NewEndpoints(0, e.Log, writes...)
	return err
}

// TableSources converts operator clients to sources of stake tables.
func TableSources(nodes []*operatorapi.Node) []operatorapi.TableSource {
	out := make([]operatorapi.TableSource, len(nodes))
	for i, n := range nodes {
		out[i] = n
	}
	return out
}

// OpenAccount returns the signer of the account that pays for transactions. Depending on s, it uses AWS KMS, a
// web3signer or a local keystore.
func OpenAccount(ctx context.Context, s *poster.Settings) (poster.Signer, error) {
	if s.KMSKey != "" {
		account, sign, err := signer.KMS(ctx, s.KMSKey)
		if err == nil && s.Address != "" && common.HexToAddress(s.Address) != account {
			err = fmt.Errorf("account.address is %s, but account.kms_key belongs to %s", s.Address, account)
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

// OpenPoster opens the account's transaction manager and its journal, which Close closes again. inFlight limits the
// number of pending nonces, and 0 selects the default. The caller passes in the signer so that it can report a missing
// key file before it waits for Ethereum.
func (e *Ethereum) OpenPoster(ctx context.Context, s *poster.Settings, signer poster.Signer, journal string,
	inFlight int) (*poster.Poster, error) {
	cfg := s.Config(journal)
	cfg.MaxInFlight, cfg.StopOnFailure = inFlight, e.OneShot
	if s.PrivateRelay != "" {
		relay, err := ethrpc.New(s.PrivateRelay, ethrpc.Options{})
		if err != nil {
			return nil, fmt.Errorf("open account.private_relay: %w", err)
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
			e.Log.Error().Err(err).Msg("failed to close the transaction journal")
		}
	})
	return p, nil
}
