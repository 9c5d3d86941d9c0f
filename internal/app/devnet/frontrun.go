package devnet

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/rollup"
)

// frontRunScenario gives a trading bot control of the first operator.
var frontRunScenario = scenario{
	enabled: func(c *Config) bool { return c.FrontRun },
	validate: func(c *Config, check func(bool, string)) {
		check(!c.Processes && !c.Censor && !c.Fork,
			"front-run: cannot be combined with --processes, --censor or --fork")
	},
	override: func(d *Network, o *Operator, node *operator.Dependencies) {
		if o == d.operators[0] {
			d.serveBot(node)
		}
	},
	run:    (*session).runFrontRunning,
	finite: true,
}

// The chain ids and namespaces of the two rollups in the front-running scenario. They differ from soldChains,
// because both scenarios can run on one devnet.
const (
	ordinaryChain  = 4248
	encryptedChain = 4249
)

// The accounts and amounts of the front-running scenario.
const (
	accountTrader = accountSpare
	accountBot    = accountSpare + 1

	exchangeETH = 100 // the exchange's initial reserve
	tradeETH    = 5   // the size of each purchase, by the trader and by the bot
	trades      = 3
)

// encryptedEpoch is the epoch length of a devnet with encryption, which is first available in epoch 2.
const encryptedEpoch = 32

// runFrontRunning lets a bot attack the same trades on an ordinary and on an encrypted rollup. It returns an error
// unless the bot profits on the first and not on the second.
func (d *session) runFrontRunning(ctx context.Context) error {
	for _, chain := range []uint64{ordinaryChain, encryptedChain} {
		kind := map[uint64]string{ordinaryChain: "ordinary", encryptedChain: "encrypted"}[chain]
		result, err := d.tradeAgainstBot(ctx, d.group, "rollup-"+kind, chain)
		if err != nil {
			return fmt.Errorf("front-running on the %s rollup: %w", kind, err)
		}
		outcome := "lost"
		if result.profit.Sign() > 0 {
			outcome = "gained"
		}
		d.events.emit("front_running", map[string]any{"rollup": kind, "trades": trades,
			"read_early": result.readEarly, "profit_wei": result.profit.String()},
			"on the %s rollup, the bot read %d of %d trades before they were ordered, attacked all of them, and %s %s "+
				"ETH", kind, result.readEarly, trades, outcome, enroll.FormatUnits(new(big.Int).Abs(result.profit), 18))
		if profited := result.profit.Sign() > 0; profited != (chain == ordinaryChain) {
			return fmt.Errorf("the bot unexpectedly %s ETH on the %s rollup", outcome, kind)
		}
	}
	return nil
}

// botResult is the outcome of the bot's attacks on one rollup.
type botResult struct {
	readEarly int      // the number of trades that it read before they were ordered
	profit    *big.Int // in wei, after all fees
}

// tradeAgainstBot starts a rollup with an exchange, on which a trader buys tokens while the bot attacks.
func (d *Network) tradeAgainstBot(ctx context.Context, group *errgroup.Group, name string,
	chain uint64) (*botResult, error) {
	if err := d.startBotRollup(ctx, group, name, chain); err != nil {
		return nil, err
	}
	defer d.running[name].stop()
	node, err := d.rollupClient(ctx, name)
	if err != nil {
		return nil, err
	}
	defer node.Close()
	deployed, err := d.sendAsTrader(ctx, node, chain, nil, exchangeETH, exchangeCode())
	if err != nil {
		return nil, fmt.Errorf("deploy the exchange: %w", err)
	}
	b := d.newBot(node, chain, deployed.ContractAddress)
	before, err := node.BalanceAt(ctx, b.account, nil)
	if err != nil {
		return nil, err
	}
	if err := d.runTrades(ctx, b); err != nil {
		return nil, err
	}
	after, err := node.BalanceAt(ctx, b.account, nil)
	if err != nil {
		return nil, err
	}
	return &botResult{readEarly: b.readEarly, profit: after.Sub(after, before)}, nil
}

// startBotRollup creates one of the scenario's rollups unless it exists, and starts a node for it.
func (d *Network) startBotRollup(ctx context.Context, group *errgroup.Group, name string, chain uint64) error {
	if chain == encryptedChain {
		if err := d.awaitEncryption(ctx); err != nil {
			return err
		}
	}
	if err := d.ensureRollup(ctx, chain, chain == encryptedChain); err != nil {
		return err
	}
	node, err := d.rollupProgram(name, chain, 0)
	if err == nil {
		d.running[name] = d.launch(ctx, group, node)
	}
	return err
}

// awaitFinalHead waits until the current head of Ethereum is finalized.
func (d *Network) awaitFinalHead(ctx context.Context) error {
	head, err := d.l1.Client().BlockNumber(ctx)
	if err != nil {
		return err
	}
	return d.waitOnChain(ctx, func() (bool, error) {
		final, err := d.chain.Finalized(ctx)
		return err == nil && final.Number >= head, nil
	})
}

// runTrades makes one trade at a time, and lets the bot finish its attack on each.
func (d *Network) runTrades(ctx context.Context, b *bot) error {
	from, err := d.nodes[0].Height(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, trades*d.waitTimeout())
	defer cancel()
	go b.watchChain(ctx, from)
	d.bot.Store(b)
	defer d.bot.Store(nil)
	for range trades {
		trade, ctx := errgroup.WithContext(ctx)
		trade.Go(func() error { return b.attackNextTrade(ctx) })
		trade.Go(func() error {
			_, err := d.sendAsTrader(ctx, b.node, b.chain, &b.exchange, tradeETH, nil)
			return err
		})
		if err := trade.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// sendAsTrader sends a transaction to a rollup node as a wallet would, and waits for its receipt.
func (d *Network) sendAsTrader(ctx context.Context, node *ethclient.Client, chain uint64, to *common.Address, eth int64,
	data []byte) (*gethtypes.Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, d.waitTimeout())
	defer cancel()
	nonce, err := node.PendingNonceAt(ctx, d.l1.Account(accountTrader).Address)
	if err != nil {
		return nil, err
	}
	tx, err := d.signCall(accountTrader, chain, nonce, to, eth, data)
	if err == nil {
		err = node.SendTransaction(ctx, tx)
	}
	if err != nil {
		return nil, fmt.Errorf("send the trader's transaction: %w", err)
	}
	return rollup.Mined(ctx, node, tx)
}

func (d *Network) signCall(account int, chain, nonce uint64, to *common.Address, eth int64,
	data []byte) (*gethtypes.Transaction, error) {
	id := new(big.Int).SetUint64(chain)
	return gethtypes.SignNewTx(d.l1.Account(account).Key, gethtypes.LatestSignerForChainID(id), &gethtypes.DynamicFeeTx{
		ChainID:   id,
		Nonce:     nonce,
		GasTipCap: big.NewInt(params.GWei),
		GasFeeCap: big.NewInt(10 * params.GWei),
		Gas:       300_000,
		To:        to,
		Value:     new(big.Int).Mul(big.NewInt(eth), big.NewInt(params.Ether)),
		Data:      data,
	})
}
