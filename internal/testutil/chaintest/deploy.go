package chaintest

import (
	"cmp"
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Options configures a deployment. The zero value follows config-files/deploy.yaml:
//
//   - The light client is strict, so the chain starts with the newest protocol.
//   - Operator set 0 starts with native ETH. Unlike in the sample, it also has a token, which is cheaper to stake.
//   - Operator set 1 redistributes, and has a different token, one share of which is worth more than one token.
type Options struct {
	// Chain configures Ethereum. Deploy always turns timed blocks off, and starts the chain in fast mode.
	Chain devl1.Config
	// Window is the number of L1 blocks for which stake stays slashable after an operator leaves. The default is
	// LongWindow.
	Window uint32
	// ConfigurationDelay is the number of L1 blocks until a new slasher or allocation delay applies. The default is 1.
	ConfigurationDelay uint32
	// Slashable mines a whole window of blocks, because EigenLayer cannot slash on a shorter chain.
	Slashable bool
	// Tokens and LiquidTokens are the numbers of tokens in operator sets 0 and 1. The default is one each.
	Tokens, LiquidTokens int

	// Parameters are the chain's consensus parameters. The default is deploy.DefaultParameters.
	Parameters bindings.ILightClientChainParameters
	// MinimumStake, Capacity and EjectionDelay are the fields of deploy.AVSConfig.
	MinimumStake            uint64
	Capacity, EjectionDelay uint32
	// NoTimelock makes account 0 the owner of the AVS, so that a test can change it immediately.
	NoTimelock bool

	// NoNativeETH leaves native ETH out of operator set 0, as config-files/deploy-private.yaml does.
	NoNativeETH bool
	// OnlyNativeETH leaves the tokens out of operator set 0, as the sample does. Network.Tokens then count in no set.
	OnlyNativeETH bool
	// NativeETHLast lists the tokens of operator set 0 before native ETH, as the devnet does.
	NativeETHLast bool
	// PlainCheckpoints selects the light client that needs no consistency proofs, and that starts with an older
	// protocol. Only tests of compatibility, and tests of that light client, set it.
	PlainCheckpoints bool
}

// LongWindow is a slashable window that no test reaches.
const LongWindow = 20_000

// TokenStrategy returns the first strategy of operator set 0 that is not native ETH.
func TokenStrategy(d *deploy.Deployment) common.Address {
	return d.Strategies[slices.IndexFunc(d.Strategies, func(s common.Address) bool { return s != deploy.NativeETH })]
}

// Stake is a token that anyone can mint, and its strategy.
type Stake struct{ Token, Strategy common.Address }

// Network is a deployed AVS whose light client has not been started. Account 0 has deployed it. The last funded account
// has deployed the liquid tokens.
type Network struct {
	L1 *devl1.L1
	// Deployment.Token is the token of Tokens[0].
	Deployment *deploy.Deployment
	// Tokens and LiquidTokens are the tokens of operator sets 0 and 1.
	Tokens, LiquidTokens []Stake
}

// Deploy returns a network on a chain that runs until the test ends. It fails the test on any error.
func Deploy(t testing.TB, o Options) *Network {
	t.Helper()
	o.Chain.BlockTime, o.Chain.Fast = -1, true
	o.Window, o.ConfigurationDelay = cmp.Or(o.Window, LongWindow), max(o.ConfigurationDelay, 1)
	o.Tokens, o.LiquidTokens = max(o.Tokens, 1), max(o.LiquidTokens, 1)
	return Prepared(t, o, func() *Network {
		delays := deploy.Delays{Deallocation: o.Window, Configuration: o.ConfigurationDelay, Withdrawal: o.Window}
		core := coreOptions{o.Chain, delays, o.Slashable, o.Tokens, o.LiquidTokens}
		n := Prepared(t, core, func() *Network { return deployCore(t, core) })
		n.deployAVS(t, o)
		n.enablePods(t)
		return n
	})
}

// Prepared is like Cached, for a network. The caller may modify the result.
func Prepared(t testing.TB, key any, prepare func() *Network) *Network {
	t.Helper()
	// Tests of compatibility temporarily replace the creation code in the bindings with that of a release.
	key = [...]any{key, bindings.EspressoAVSMetaData.Bin, bindings.LightClientMetaData.Bin,
		bindings.StrictLightClientMetaData.Bin, bindings.LinkedSlasherMetaData.Bin}
	l1, n := Cached(t, key, func() (*devl1.L1, Network) {
		n := prepare()
		return n.L1, Network{nil, n.Deployment, n.Tokens, n.LiquidTokens}
	})
	d := *n.Deployment
	d.Strategies, d.Redistributing = slices.Clone(d.Strategies), slices.Clone(d.Redistributing)
	return &Network{l1, &d, slices.Clone(n.Tokens), slices.Clone(n.LiquidTokens)}
}

// coreOptions are the options that affect EigenLayer's contracts.
type coreOptions struct {
	chain                devl1.Config
	delays               deploy.Delays
	slashable            bool
	tokens, liquidTokens int
}

func deployCore(t testing.TB, o coreOptions) *Network {
	t.Helper()
	l1 := devl1test.Start(t, o.chain)
	n := &Network{L1: l1, Deployment: &deploy.Deployment{Strategies: []common.Address{deploy.NativeETH}}}
	d := n.Deployment
	var err error
	d.CoreAddresses, err = deploy.CoreWith(t.Context(), l1.Client(), n.signer(t, 0), o.delays)
	must(t, err)
	for range o.tokens {
		s := n.deployToken(t, n.signer(t, 0), "Devnet Stake", "STAKE", 0)
		n.Tokens, d.Strategies = append(n.Tokens, s), append(d.Strategies, s.Strategy)
	}
	// Another account issues the liquid tokens, so that their number does not change the AVS's address.
	issuer := n.signer(t, cmp.Or(o.chain.Accounts, devl1.DefaultAccounts)-1)
	for range o.liquidTokens {
		s := n.deployToken(t, issuer, "Devnet Liquid Stake", "LST", liquidYield)
		n.LiquidTokens, d.Redistributing = append(n.LiquidTokens, s), append(d.Redistributing, s.Strategy)
	}
	if o.slashable {
		head, err := l1.Client().BlockNumber(t.Context())
		must(t, err)
		must(t, l1.Mine(max(int(o.delays.Withdrawal)+1-int(head), 0)))
	}
	return n
}

// enablePods sets the timestamp of the Pectra fork, without which EigenPods reject every proof.
func (n *Network) enablePods(t testing.TB) {
	t.Helper()
	owner := n.signer(t, 0)
	pods, err := EigenPodManager.NewEigenPodManagerTransactor(n.Deployment.EigenPodManager, n.L1.Client())
	must(t, err)
	tx, err := pods.SetProofTimestampSetter(owner, owner.From)
	n.sent(t, tx, err)
	tx, err = pods.SetPectraForkTimestamp(owner, 1)
	n.sent(t, tx, err)
}

// A new strategy of EigenLayer counts virtualShares shares and as many tokens, in wei. Giving it liquidYield more
// tokens sets the price of a share to exactly 1.25 tokens.
const virtualShares, liquidYield = 1000, 250

// LiquidTokensFor returns the amount of a token of operator set 1 that buys this many shares.
func LiquidTokensFor(shares *big.Int) *big.Int {
	tokens := new(big.Int).Mul(shares, big.NewInt(virtualShares+liquidYield))
	return tokens.Div(tokens, big.NewInt(virtualShares))
}

// deployToken deploys a token and its strategy, and gives the strategy yield wei of the token.
func (n *Network) deployToken(t testing.TB, owner *bind.TransactOpts, name, symbol string, yield int64) Stake {
	t.Helper()
	at, tx, token, err := bindings.DeployDevToken(owner, n.L1.Client(), name, symbol)
	n.sent(t, tx, err)
	strategy, err := deploy.Strategy(t.Context(), n.L1.Client(), owner, n.Deployment.StrategyFactory, at)
	must(t, err)
	if yield > 0 {
		tx, err = token.Mint(owner, strategy, big.NewInt(yield))
		n.sent(t, tx, err)
	}
	return Stake{Token: at, Strategy: strategy}
}

func (n *Network) deployAVS(t testing.TB, o Options) {
	t.Helper()
	owner, core := n.signer(t, 0), n.Deployment
	parameters := cmp.Or(o.Parameters, deploy.DefaultParameters)
	cfg := deploy.AVSConfig{
		Core:              core.CoreAddresses,
		Strategies:        core.Strategies,
		Redistributing:    core.Redistributing,
		Parameters:        &parameters,
		MinimumStake:      o.MinimumStake,
		Capacity:          o.Capacity,
		EjectionDelay:     o.EjectionDelay,
		StrictCheckpoints: !o.PlainCheckpoints,
	}
	switch native, tokens := core.Strategies[:1], core.Strategies[1:]; {
	case o.NoNativeETH:
		cfg.Strategies = tokens
	case o.OnlyNativeETH:
		cfg.Strategies = native
	case o.NativeETHLast:
		cfg.Strategies = slices.Concat(tokens, native)
	}
	if o.NoTimelock {
		cfg.Owner = owner.From
	}
	var err error
	n.Deployment, err = deploy.DeployerFor(n.L1.Client(), owner).AVS(t.Context(), cfg)
	must(t, err)
	n.Deployment.Token = n.Tokens[0].Token
}

func (n *Network) signer(t testing.TB, account int) *bind.TransactOpts {
	t.Helper()
	signer, err := n.L1.Signer(account)
	must(t, err)
	signer.Context = t.Context()
	return signer
}

// sent waits for a transaction, and fails the test unless it succeeded.
func (n *Network) sent(t testing.TB, tx *gethtypes.Transaction, err error) {
	t.Helper()
	must(t, err)
	if devl1test.Mined(t, n.L1, tx).Status != gethtypes.ReceiptStatusSuccessful {
		t.Fatalf("transaction %s reverted", tx.Hash())
	}
}
