package devnet

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Operator is one operator of the devnet and its files.
type Operator struct {
	name   string
	dir    string
	socket string
	cfg    operator.Config
	key    *bls.SecretKey
}

// loadOperators makes or finds every operator's keys, sockets and configuration.
func (d *Network) loadOperators() error {
	sockets, err := d.sockets()
	if err != nil {
		return err
	}
	if d.cfg.Cocoa {
		if d.relayAddress, err = p2p.Loopback(); err != nil {
			return err
		}
	}
	if d.cfg.Market {
		if d.builderAddress, err = p2p.Loopback(); err != nil {
			return err
		}
	}
	for i, socket := range sockets {
		s := &Operator{name: fmt.Sprintf("operator-%d", i), dir: d.path(fmt.Sprintf("operator-%d", i)),
			socket: socket}
		if err := os.MkdirAll(s.dir, 0o700); err != nil {
			return fmt.Errorf("operator directory: %w", err)
		}
		if err := s.loadKey(d.deployment); err != nil {
			return err
		}
		api, err := d.apiAddress(i)
		if err != nil {
			return err
		}
		if err := s.configure(d, api); err != nil {
			return err
		}
		d.operators = append(d.operators, s)
	}
	return nil
}

func (d *Network) apiAddress(i int) (string, error) {
	if d.cfg.APIPort > 0 {
		return net.JoinHostPort("127.0.0.1", strconv.Itoa(d.cfg.APIPort+i)), nil
	}
	if kept, err := operator.LoadConfig(operatorFile(d.dir, i)); err == nil {
		if port, err := portOf(kept.API.Listen); err == nil && free(port, 1) {
			return kept.API.Listen, nil
		}
	}
	return p2p.Loopback()
}

// sockets are where the operators listen to each other. They stand in the table on L1, so a resumed devnet takes the
// same.
func (d *Network) sockets() ([]string, error) {
	file := d.path("sockets.json")
	var out []string
	if raw, err := os.ReadFile(file); err == nil {
		if err := json.Unmarshal(raw, &out); err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
		return out, nil
	}
	for range d.cfg.operatorDirs() {
		a, err := p2p.Loopback()
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	raw, err := json.Marshal(out)
	if err != nil {
		return nil, err
	}
	return out, os.WriteFile(file, raw, 0o600)
}

func (s *Operator) loadKey(dep *deploy.Deployment) (err error) {
	file, secret := filepath.Join(s.dir, "bls.json"), filepath.Join(s.dir, "bls.password")
	if _, err := os.Stat(file); err == nil {
		password, err := keystore.ReadPasswordFile(secret)
		if err != nil {
			return err
		}
		s.key, err = keystore.LoadBLS(file, password)
		return err
	}
	if s.key, err = bls.NewSecretKey(rand.Reader); err != nil {
		return err
	}
	password, err := newPasswordFile(secret)
	if err != nil {
		return err
	}
	// Light: the key guards stake that exists for the length of a devnet.
	if err := keystore.CreateBLS(file, s.key, password, keystore.Light); err != nil {
		return err
	}
	return vault.Init(filepath.Join(s.dir, "data", "vault"), s.key, dep.Domain())
}

// configure writes the operator's YAML file, the one that `espresso operator run` reads, and reads it back.
func (s *Operator) configure(d *Network, api string) error {
	c := operator.DefaultConfig()
	c.Name, c.DataDir, c.Deployment, c.L1RPC = s.name, filepath.Join(s.dir, "data"), d.path("deployment.json"),
		[]string{d.l1.HTTP()}
	c.Key = operator.KeyFiles{Keystore: filepath.Join(s.dir, "bls.json"), PasswordFile: filepath.Join(s.dir,
		"bls.password"),
		// nobody else has these keys: no listening before the first signature
		Vault: filepath.Join(s.dir, "data", "vault")}
	if d.relayAddress != "" {
		c.Relays = []string{"http://" + d.relayAddress}
	}
	if d.builderAddress != "" {
		c.Builders = operator.Builders{URLs: []string{"http://" + d.builderAddress}, Patience: d.cfg.Timeout / 8}
	}
	if d.cfg.Signers {
		files, err := s.configureSigner(d)
		if err != nil {
			return err
		}
		c.Key, c.Signer = operator.KeyFiles{}, files
	}
	c.P2P.Listen, c.P2P.Refresh = []string{s.socket}, max(d.cfg.BlockTime, 500*time.Millisecond)
	c.API.Listen, c.API.RatePerSec, c.API.Burst = api, 20_000, 40_000 // load and proofs come from one address
	c.Consensus = operator.Timing{ViewTimeout: d.cfg.Timeout, MinBlockInterval: d.cfg.Interval,
		L1Delay: 2 * d.cfg.BlockTime}
	c.Payload.MaxBytes, c.Payload.MaxTransaction = d.cfg.Payload, min(c.Payload.MaxTransaction, d.cfg.Payload)
	c.Storage.CacheMB, c.LogLevel = 8, d.cfg.LogLevel
	file := filepath.Join(s.dir, "operator.yaml")
	if was, err := operator.LoadConfig(file); err == nil {
		c.Payload.RememberDecided = was.Payload.RememberDecided // releases have different defaults
	}
	if err := keepYAML(file, c, operator.LoadConfig); err != nil {
		return err
	}
	var err error
	s.cfg, err = operator.LoadConfig(file)
	return err
}

// stakeOf operator i, in wei of the devnet's token: unequal, so that weights matter.
func stakeOf(i int) *big.Int {
	return new(big.Int).Mul(big.NewInt(int64(100+5*i)), big.NewInt(1e18))
}

// enrol registers every operator with the code that `espresso operator register` runs.
func (d *Network) enrol(ctx context.Context) error {
	began := time.Now()
	if err := d.mint(ctx); err != nil {
		return err
	}
	if err := d.mintForSecondSet(ctx); err != nil {
		return fmt.Errorf("mint the token of operator set 1: %w", err)
	}
	group, ctx := errgroup.WithContext(ctx)
	for i := range d.cfg.Operators {
		group.Go(func() error { return d.enrolOperator(ctx, i, stakeOf(i)) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	d.events.tell("operators", map[string]any{"operators": d.cfg.Operators,
		"took_ms": time.Since(began).Milliseconds()}, "%d operators stand in the operator set", d.cfg.Operators)
	return nil
}

// mint lets each operator, and the newcomer that may become one, give itself the tokens that it will stake, once. One
// transaction an account: no nonce depends on how far the node's view is.
func (d *Network) mint(ctx context.Context) error {
	token, err := bindings.NewDevToken(d.deployment.Token, d.l1.Client())
	if err != nil {
		return err
	}
	if supply, err := token.TotalSupply(&bind.CallOpts{Context: ctx}); err != nil || supply.Sign() > 0 {
		return err
	}
	stakes := map[int]*big.Int{accountSpare: stakeOf(0)}
	for i := range d.cfg.Operators {
		stakes[accountOperators+i] = stakeOf(i)
	}
	for account, stake := range stakes {
		signer, err := d.l1.Signer(account)
		if err != nil {
			return err
		}
		signer.Context = ctx
		if _, err := token.Mint(signer, signer.From, stake); err != nil {
			return fmt.Errorf("mint stake: %w", err)
		}
	}
	// a receipt may be readable a moment before its block is the head; the balance is what counts
	for account := range stakes {
		if err := waitUntil(ctx, d.patience(), func() (bool, error) {
			have, err := token.BalanceOf(&bind.CallOpts{Context: ctx}, d.l1.Account(account).Address)
			return err == nil && have.Sign() > 0, err
		}); err != nil {
			return fmt.Errorf("mint stake: %w", err)
		}
	}
	return nil
}
