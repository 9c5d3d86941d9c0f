//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"math/big"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const (
	// emptyBlocks is the number of Ethereum blocks before the first contract. A syncing endpoint has only those.
	emptyBlocks = 4
	// slashableWindow is in Ethereum blocks, which take a second. EigenLayer cannot slash on a shorter chain.
	slashableWindow = 1200
	shortEpoch      = 16
)

// networkConfig describes a network. The zero value has one operator, and epochs of about 16 seconds.
type networkConfig struct {
	chainID     uint64
	epochBlocks uint64
	viewTimeout string // An idle chain has two blocks in this time.
	voters      int    // operators with equal stake
	idle        int    // further operators with negligible stake
	mined       int    // Ethereum blocks to mine in advance
	marketplace bool
}

// network is an Ethereum chain in this process, with the contracts and the registered operators of a sequencer.
type network struct {
	l1          *devl1.L1
	deployment  *deploy.Deployment
	file        string // the deployment file
	params      types.Params
	viewTimeout string
	members     []*member
	accounts    atomic.Int32 // the index of the last account in use
	api         string       // the URL of the first operator
	node        *client.Client
	nearGenesis *behindSequencer
}

// member is a registered operator.
type member struct {
	devl1.Account
	bls    *bls.SecretKey
	domain types.Domain
	socket string
}

// Sign signs without slashing protection.
func (m *member) Sign(s types.Statement) (types.Signature, error) {
	return m.bls.Sign(m.domain.Digest(s)), nil
}

func startChain(t *testing.T, id uint64, mined int) *devl1.L1 {
	chain := devl1test.Start(t, devl1.Config{ChainID: id, Fast: true, Accounts: 160})
	must(t, chain.Mine(emptyBlocks+mined))
	return chain
}

// newNetwork deploys a network. It starts no process.
func newNetwork(w *workspace, cfg networkConfig) *network {
	t, ctx := w.t, w.t.Context()
	n := &network{l1: startChain(t, cfg.chainID, cfg.mined), file: w.newPath() + ".json"}
	n.api, n.params, n.viewTimeout = "http://"+freeAddress(t), types.DefaultParams(), cmp.Or(cfg.viewTimeout, "2s")
	n.params.EpochBlocks, n.params.BeaconSteps = cmp.Or(cfg.epochBlocks, shortEpoch), 1000
	window := uint32(slashableWindow * n.params.EpochBlocks / shortEpoch)
	admin := n.transactor(t, n.l1.Account(0))
	var err error
	n.deployment, err = deploy.DevWith(ctx, n.l1.Client(), admin, deploy.DevConfig{
		Params:            n.params,
		Delays:            deploy.Delays{Deallocation: window, Configuration: 1, Withdrawal: window},
		Native:            true,
		StrictCheckpoints: true,
	})
	must(t, err)
	if cfg.marketplace {
		must(t, deploy.DeployerFor(n.l1.Client(), admin).Marketplace(ctx, n.deployment,
			deploy.MarketplaceConfig{RoundSeconds: 4, PeriodRounds: 6, LeadRounds: 3, Padded: true}))
	}
	var registering errgroup.Group
	for _, stake := range append(slices.Repeat([]int64{100_000}, max(cfg.voters, 1)),
		slices.Repeat([]int64{32}, cfg.idle)...) {
		registering.Go(n.addMember(t, ether(stake)))
	}
	must(t, registering.Wait())
	must(t, deploy.Genesis(ctx, n.l1.Client(), admin, n.deployment, 1))
	must(t, errors.Join(n.l1.Mine(devl1.DefaultFinality+1), n.l1.Fast(false), n.deployment.Save(n.file)))
	n.node, err = client.New([]string{n.api}, client.WithHTTP(web))
	must(t, err)
	return n
}

func ether(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

func (n *network) newAccount() devl1.Account { return n.l1.Account(int(n.accounts.Add(1))) }

func (n *network) transactor(t *testing.T, a devl1.Account) *bind.TransactOpts {
	opts, err := a.Signer(n.l1.ChainID())
	must(t, err)
	return opts
}

// addMember creates an operator's keys and stake, and returns the function that registers it.
func (n *network) addMember(t *testing.T, stake *big.Int) func() error {
	key, err := bls.NewSecretKey(rand.Reader)
	must(t, err)
	m := &member{Account: n.newAccount(), bls: key, domain: n.deployment.Domain(), socket: freeAddress(t)}
	n.members = append(n.members, m)
	token, err := bindings.NewDevToken(n.deployment.Token, n.l1.Client())
	must(t, err)
	tx, err := token.Mint(n.transactor(t, m.Account), m.Address, stake)
	must(t, err)
	devl1test.Mined(t, n.l1, tx)
	operator, err := enroll.New(n.l1.Client(), enroll.Config{
		Deployment:  n.deployment,
		Wallet:      enroll.FromKey(m.Key),
		BLS:         key,
		Socket:      m.socket,
		Deposit:     stake,
		Magnitude:   enroll.FullMagnitude,
		MetadataURI: "data:,test",
	})
	must(t, err)
	return func() error {
		_, err := operator.Run(t.Context(), true)
		return err
	}
}

// settings returns a configuration with good sources.
func (n *network) settings(more object) object {
	return with(object{"deployment": n.file, "l1_rpc": []string{n.l1.HTTP()}, "operators": []string{n.api}}, more)
}

// operatorSettings writes an operator's key files, and returns its configuration apart from the API.
func (n *network) operatorSettings(w *workspace, m *member) object {
	file, dir := w.newPath(), w.newPath()
	must(w.t, keystore.CreateBLS(file, m.bls, w.password(), keystore.Light))
	must(w.t, vault.Init(dir, m.bls, m.domain))
	return n.settings(object{
		"operators": nil,
		"data_dir":  w.newPath(),
		"key":       object{"keystore": file, "password_file": w.write([]byte(keystorePassword)), "vault": dir},
		"p2p":       object{"listen": []string{m.socket}, "refresh": "2s"},
		"consensus": object{"l1_delay": "2s", "min_block_interval": "800ms", "view_timeout": n.viewTimeout},
		"storage":   object{"archive": true},
	})
}

// startOperator starts the node of the first operator. Its limits are high, because all clients have one IP address.
func (n *network) startOperator(w *workspace) {
	api := object{"listen": strings.TrimPrefix(n.api, "http://"), "rate_per_second": 1e5, "burst": 1e5, "streams": 1000}
	settings := with(n.operatorSettings(w, n.members[0]), object{"api": api, "reservations": n.offer()})
	w.start("operator", "run", w.config(settings))
}

// startSequencer starts the only voter, and waits for its first blocks.
func (n *network) startSequencer(w *workspace) {
	n.startOperator(w)
	n.nearGenesis = freezeSequencer(w, n.api)
	protocol := n.nearGenesis.status.Upgrade.Protocol
	must(w.t, require(protocol == types.ProtocolElected, "the network runs protocol %d", protocol))
}

func (n *network) startAggregator(w *workspace) {
	w.start("aggregator", "run", w.config(n.settings(object{
		"data_dir": w.newPath(),
		"account":  with(w.saveAccount(n.newAccount()).keyFiles(), object{"confirmations": 1}),
		"every":    object{"blocks": 1000, "time": "4s"},
		"listen":   freeAddress(w.t),
	})))
}

// checkpointed succeeds once a light client has reached a height.
func checkpointed(chain *devl1.L1, light common.Address, height types.Height) step {
	return func(ctx context.Context) error {
		caller, err := bindings.NewLightClientCaller(light, chain.Client())
		if err != nil {
			return err
		}
		final, err := caller.Finalized(&bind.CallOpts{Context: ctx})
		return cmp.Or(err, require(final.Height >= uint64(height), "at height %d, want %d", final.Height, height))
	}
}

// nextRoot returns the height of the first epoch root that is not decided yet.
func (n *network) nextRoot(w *workspace) types.Height {
	var height types.Height
	w.await("the sequencer's height", func(ctx context.Context) (err error) {
		height, err = n.node.Height(ctx)
		return err
	})
	epoch := n.params.EpochOf(height)
	if n.params.Root(epoch) < height {
		epoch++
	}
	return n.params.Root(epoch)
}

// unknownEpoch returns the first epoch whose stake table is not fixed yet. A service needs new data from both Ethereum
// and an operator to work in that epoch.
func (n *network) unknownEpoch(w *workspace) types.Epoch { return n.params.EpochOf(n.nextRoot(w)) + 2 }

// statusIn returns the sequencer's status, or an error if it has not reached an epoch.
func (n *network) statusIn(ctx context.Context, epoch types.Epoch) (*schema.Status, error) {
	status, err := n.node.Status(ctx)
	if err != nil {
		return nil, err
	}
	return status, require(status.Epoch >= epoch, "epoch %d has not begun", epoch)
}

func (n *network) committee(ctx context.Context, epoch types.Epoch) (*committee.Committee, error) {
	return (&operatorapi.Node{URL: n.api, Client: web}).Table(ctx, epoch)
}

func newTransaction() payload.Transaction {
	return payload.Transaction{Namespace: 42, Data: []byte(rand.Text())}
}

func submit(node *client.Client, tx payload.Transaction) step {
	return func(ctx context.Context) error {
		_, err := node.Submit(ctx, tx.Namespace, tx.Data)
		return err
	}
}

// serves succeeds once a node returns a transaction as decided.
func serves(node *client.Client, tx payload.Transaction) step {
	return func(ctx context.Context) error {
		found, err := node.Transaction(ctx, tx.Hash())
		if err != nil {
			return err
		}
		return require(bytes.Equal(found.Transaction.Payload, tx.Data), "the node returned other data")
	}
}
