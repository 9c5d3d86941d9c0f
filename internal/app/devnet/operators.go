package devnet

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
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
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// archiveOperator never prunes, so that a new rollup node or full node can sync from the genesis at any time. It is the
// first operator because the samples in config-files and the defaults of the commands use its address.
const archiveOperator = "operator-0"

// Operator holds the key, the addresses and the configuration of one devnet operator.
type Operator struct {
	name   string
	dir    string
	socket string
	cfg    operator.Config
	key    *bls.SecretKey

	signerHealth string // address of the remote signer's health check, or empty
}

// loadOperators creates or loads the keys, the socket and the configuration of every operator.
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
		if _, _, err := d.keyFiles(s.dir, "account", accountOperators+i); err != nil {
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
		if port, err := portOf(kept.API.Listen); err == nil && portsFree(port, 1) {
			return kept.API.Listen, nil
		}
	}
	return p2p.Loopback()
}

const socketsFile = "sockets.json"

// storedSockets returns the operators' p2p addresses if the devnet is resumed, and nil if it is new.
func (d *Network) storedSockets() (out []string, err error) {
	raw, err := os.ReadFile(d.path(socketsFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", d.path(socketsFile), err)
	}
	return out, d.cfg.checkStoredSockets(d.dir, out)
}

// sockets returns the operators' p2p addresses. They are registered on L1, so a resumed devnet must use the same ones.
func (d *Network) sockets() ([]string, error) {
	out, err := d.storedSockets()
	if out != nil || err != nil {
		return out, err
	}
	for i := range d.cfg.operatorDirs() {
		if !d.cfg.hasSocket(i) {
			out = append(out, enroll.NoSocket)
			continue
		}
		a, err := p2p.Loopback()
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	return out, d.storeSockets(out)
}

func (d *Network) storeSockets(sockets []string) error {
	raw, err := json.Marshal(sockets)
	if err != nil {
		return err
	}
	return os.WriteFile(d.path(socketsFile), raw, 0o600)
}

func (o *Operator) loadKey(dep *deploy.Deployment) (err error) {
	file, secret := filepath.Join(o.dir, "bls.json"), filepath.Join(o.dir, "bls.password")
	if _, err := os.Stat(file); err == nil {
		password, err := keystore.ReadPasswordFile(secret)
		if err != nil {
			return err
		}
		o.key, err = keystore.LoadBLS(file, password)
		return err
	}
	if o.key, err = bls.NewSecretKey(rand.Reader); err != nil {
		return err
	}
	password, err := newPasswordFile(secret)
	if err != nil {
		return err
	}
	// Light encryption is enough, because the key only controls test stake.
	if err := keystore.CreateBLS(file, o.key, password, keystore.Light); err != nil {
		return err
	}
	return vault.Init(filepath.Join(o.dir, "data", "vault"), o.key, dep.Domain())
}

// configure writes the operator's configuration file for `espresso operator run`, and loads it into s.cfg.
func (o *Operator) configure(d *Network, api string) error {
	c := operator.DefaultConfig()
	c.Name, c.DataDir, c.Deployment, c.L1RPC = o.name, filepath.Join(o.dir, "data"), d.path("deployment.json"),
		[]string{d.l1.HTTP()}
	c.Key = operator.KeyFiles{Keystore: filepath.Join(o.dir, "bls.json"), PasswordFile: filepath.Join(o.dir,
		"bls.password"),
		// The check for a second node with the same key is off, because there is none.
		Vault: filepath.Join(o.dir, "data", "vault")}
	if d.relayAddress != "" {
		c.Relays = []string{"http://" + d.relayAddress}
	}
	if d.builderAddress != "" {
		c.Builders = operator.Builders{URLs: []string{"http://" + d.builderAddress}, Patience: d.cfg.Timeout / 8}
	}
	if d.cfg.Builder != "" {
		c.Builders.URLs, c.Builders.Patience = append(c.Builders.URLs, d.cfg.Builder), d.cfg.Timeout/8
	}
	c.Builders.PricePerKiBGwei = d.cfg.DataPrice
	if d.cfg.Signers {
		files, err := o.configureSigner(d)
		if err != nil {
			return err
		}
		c.Key, c.Signer = operator.KeyFiles{}, files
	}
	c.P2P.Listen, c.P2P.Refresh = o.listen(), max(d.cfg.BlockTime, 500*time.Millisecond)
	c.API.Listen, c.API.RatePerSec, c.API.Burst = api, 20_000, 40_000 // all requests come from one IP address
	c.API.EigenServices = "object"
	c.Consensus = operator.Timing{ViewTimeout: d.cfg.Timeout, MinBlockInterval: d.cfg.Interval,
		L1Delay: 2 * d.cfg.BlockTime}
	c.Payload.MaxBytes, c.Payload.MaxTransaction = d.cfg.Payload, min(c.Payload.MaxTransaction, d.cfg.Payload)
	if d.cfg.Flood {
		limitForFlood(&c)
	}
	c.Storage.CacheMB, c.LogLevel = 8, d.cfg.LogLevel
	if c.Storage.Archive = o.name == archiveOperator; !c.Storage.Archive {
		c.Storage.Retention, c.Storage.SharesOnly = d.cfg.Retention, true
	}
	// The setting alone cannot go below the slashable window. This file shortens the period for the whole devnet.
	if err := atomicfile.Write(d.path("retention-l1-blocks"), fmt.Appendln(nil, d.cfg.Retention), 0o644); err != nil {
		return err
	}
	file := filepath.Join(o.dir, "operator.yaml")
	if was, err := operator.LoadConfig(file); err == nil {
		// Keep the stored value, because the defaults differ between releases.
		c.Payload.RememberDecided, c.Storage.SharesOnly = was.Payload.RememberDecided, was.Storage.SharesOnly
		c.API.EigenServices = was.API.EigenServices
		if d.cfg.UpgradeFrom != "" {
			c.Storage.Archive = was.Storage.Archive // the older binary can only read the file if it is unchanged
		}
	}
	if err := writeYAMLIfChanged(file, c, operator.LoadConfig); err != nil {
		return err
	}
	var err error
	o.cfg, err = operator.LoadConfig(file)
	return err
}

// listen returns the addresses on which the operator accepts peers.
func (o *Operator) listen() []string {
	if o.socket == enroll.NoSocket {
		return nil
	}
	return []string{o.socket}
}

// stakeOf returns operator i's stake weight, in wei. The stakes differ, so that the devnet exercises weighted voting.
func stakeOf(i int) *big.Int {
	return new(big.Int).Mul(big.NewInt(int64(100+5*i)), big.NewInt(1e18))
}

// enroll mints the test tokens, and registers the operators of the genesis stake table.
func (d *Network) enroll(ctx context.Context) error {
	began := time.Now()
	if err := d.mint(ctx); err != nil {
		return err
	}
	if err := d.mintForSecondSet(ctx); err != nil {
		return fmt.Errorf("mint the token of operator set 1: %w", err)
	}
	if err := d.registerForGenesis(ctx); err != nil {
		return err
	}
	d.events.emit("operators", map[string]any{"operators": d.cfg.Operators,
		"took_ms": time.Since(began).Milliseconds()}, "%d operators are registered in the operator set",
		d.cfg.Operators)
	return nil
}

// registerForGenesis registers every operator, with the same code as `espresso operator register`. It does nothing once
// the light client has started, because a resumed devnet must not undo a slash, a withdrawal or a departure.
func (d *Network) registerForGenesis(ctx context.Context) error {
	light, err := bindings.NewLightClientCaller(d.deployment.LightClient, d.l1.Client())
	if err != nil {
		return err
	}
	if first, err := light.HistoryEntry(&bind.CallOpts{Context: ctx}, new(big.Int)); err != nil || first != [32]byte{} {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for i := range d.cfg.Operators {
		group.Go(func() error {
			stake := new(big.Int).Sub(d.cfg.firstStake(i), d.secondSetStake(i))
			if err := d.enrollOperator(ctx, i, stake); err != nil {
				return err
			}
			return d.joinSecondSet(ctx, i, d.secondSetStake(i))
		})
	}
	return group.Wait()
}

// mint mints the test tokens of each operator and of the spare account, unless the token has a supply, as that of the
// sample's sets always does. Each account sends one transaction of its own, so no nonce depends on an earlier
// transaction being mined.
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
		stakes[accountOperators+i] = d.cfg.firstStake(i)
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
	// Wait for the balances, because a receipt can be available just before its block becomes the head.
	for account := range stakes {
		if err := waitUntil(ctx, d.waitTimeout(), func() (bool, error) {
			have, err := token.BalanceOf(&bind.CallOpts{Context: ctx}, d.l1.Account(account).Address)
			return err == nil && have.Sign() > 0, err
		}); err != nil {
			return fmt.Errorf("mint stake: %w", err)
		}
	}
	return nil
}
