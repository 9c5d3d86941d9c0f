package devnet

import (
	"context"
	"fmt"
	"math/big"
	"os"
	"strconv"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/newrollup"
	"github.com/espresso-avs/espresso/internal/app/preconfer"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/rollup"
)

// accountMarket is the index of the first participant's account. These accounts are not in Ethereum's genesis, which
// must not change for existing data directories.
const accountMarket = 1_000

// The indexes of the rollups in soldChains.
const (
	firstPartner = iota
	secondPartner
	thirdRollup
)

// soldChains lists the rollups that sell their sequencing rights. A chain id is also the rollup's namespace.
var soldChains = [...]struct {
	id       uint64
	seller   int // index in marketScenario.sellers
	position int // among the partners
}{
	firstPartner:  {id: 4251},
	secondPartner: {id: 4252, position: 1},
	thirdRollup:   {id: 4253, seller: 1},
}

// prepare lets the sellers create and offer their rollups and the buyers deposit bonds, and starts all services.
func (m *marketScenario) prepare(ctx context.Context, services *errgroup.Group) error {
	if err := m.createParticipants(ctx); err != nil {
		return err
	}
	created, err := m.act(ctx, m.sellers[0], "group", "--seller", m.sellers[0].Address.Hex(),
		"--seller", m.sellers[1].Address.Hex(), "--bond", groupBond)
	if err != nil {
		return err
	}
	m.group = created.Group
	if err := forEach(ctx, m.sellers[:], func(ctx context.Context, seller *participant) error {
		_, err := m.act(ctx, seller, "join", "--group", m.groupFlag(), "--reserve", reservePrice)
		return err
	}); err != nil {
		return err
	}
	if err := concurrently(ctx, m.createSoldRollups, m.depositBonds, m.appointProposer); err != nil {
		return err
	}
	if err := m.startNodes(ctx, services); err != nil {
		return err
	}
	if _, err := m.startPreconfer(ctx, services, m.buyer, preconfer.BidConfig{MaxPrice: buyerBudget}); err != nil {
		return err
	}
	if m.validator != nil {
		m.proposerURL, err = m.startPreconfer(ctx, services, m.proposer)
	}
	return err
}

func (m *marketScenario) groupFlag() string { return strconv.FormatUint(uint64(m.group), 10) }

func (m *marketScenario) createParticipants(ctx context.Context) (err error) {
	for i, role := range []struct {
		name string
		p    **participant
	}{
		{"seller-1", &m.sellers[0]}, {"seller-2", &m.sellers[1]}, {"buyer", &m.buyer}, {"rival-1", &m.rivals[0]},
		{"rival-2", &m.rivals[1]}, {"cheater", &m.cheater}, {"proposer", &m.proposer}, {"alice", &m.alice},
		{"bob", &m.bob}, {"carol", &m.carol}, {"dave", &m.dave},
	} {
		if *role.p, err = m.newParticipant(role.name, m.path("market", role.name), accountMarket+i); err != nil {
			return err
		}
		m.participants = append(m.participants, *role.p)
	}
	m.events.emit("participants", map[string]any{"dir": m.path("market")},
		"the keys and configuration files of the marketplace's participants are in %s", m.path("market"))
	return m.fundParticipants(ctx)
}

// fundParticipants raises the balance of each participant to 100 ETH, as a faucet would.
func (m *marketScenario) fundParticipants(ctx context.Context) error {
	l1 := m.l1.Client()
	faucet, err := m.l1.Signer(m.accountBuilder())
	if err != nil {
		return err
	}
	nonce, err := l1.PendingNonceAt(ctx, faucet.From)
	if err != nil {
		return err
	}
	var sent []*gethtypes.Transaction
	for _, p := range m.participants {
		balance, err := l1.BalanceAt(ctx, p.Address, nil)
		if err != nil {
			return err
		}
		missing := balance.Sub(milliETH(100_000), balance)
		if missing.Sign() <= 0 {
			continue
		}
		const gas = 500_000 // the Amsterdam rules charge for a new account
		tx, err := faucet.Signer(faucet.From, gethtypes.NewTx(&gethtypes.LegacyTx{Nonce: nonce + uint64(len(sent)),
			To: &p.Address, Value: missing, Gas: gas, GasPrice: big.NewInt(100 * params.GWei)}))
		if err == nil {
			err = l1.SendTransaction(ctx, tx)
		}
		if err != nil {
			return fmt.Errorf("fund %s: %w", p.name, err)
		}
		sent = append(sent, tx)
	}
	for _, tx := range sent {
		if _, err := rollup.Mined(ctx, l1, tx); err != nil {
			return fmt.Errorf("fund %s: %w", tx.To(), err)
		}
	}
	return nil
}

// soldGenesis returns the path of the genesis file that `espresso rollup new` writes for a rollup in soldChains.
func (m *marketScenario) soldGenesis(chain int) string {
	c := soldChains[chain]
	return m.path("market", m.sellers[c.seller].name, "rollup", newrollup.NewChain(c.position, c.id, c.id).GenesisFile)
}

// createSoldRollups lets each seller create its rollups, unless the data directory already has them.
func (m *marketScenario) createSoldRollups(ctx context.Context) error {
	attester := m.l1.Account(accountOperators).Address
	return forEach(ctx, []int{firstPartner, thirdRollup}, func(ctx context.Context, chain int) error {
		if _, err := os.Stat(m.soldGenesis(chain)); err == nil {
			return nil
		}
		seller := m.sellers[soldChains[chain].seller]
		args := []string{"rollup", "new", "--chain-id", fmt.Sprint(soldChains[chain].id), "--seller",
			seller.Address.Hex()}
		if chain == firstPartner {
			args = append(args, "--partner", fmt.Sprint(soldChains[secondPartner].id))
		}
		flags := seller.keyFlags("--broadcast", "--dir", m.path("market", seller.name, "rollup"), "--url", m.urls()[0],
			"--l1-rpc", m.l1.HTTP(), "--deployment", m.path("deployment.json"), "--attester", attester.Hex())
		for _, user := range []*participant{m.alice, m.bob, m.carol, m.dave} {
			flags = append(flags, "--fund", user.Address.Hex()+"=10")
		}
		return m.retry(ctx, "create a rollup", func(ctx context.Context) error {
			return m.runAs(ctx, seller, nil, args, flags)
		})
	})
}

// depositBonds lets each buyer raise its bond to buyerBond.
func (m *marketScenario) depositBonds(ctx context.Context) error {
	wanted, err := enroll.ParseUnits(buyerBond, 18)
	if err != nil {
		return err
	}
	buyers := []*participant{m.cheater, m.buyer, m.rivals[0], m.rivals[1], m.proposer}
	return forEach(ctx, buyers, func(ctx context.Context, p *participant) error {
		return m.retry(ctx, "deposit a bond", func(ctx context.Context) error {
			bond, err := m.contract.Bond(ctx, nil, p.Address)
			if err == nil && bond.Amount.Cmp(wanted) < 0 {
				_, err = m.actOnce(ctx, p, "bond", "--amount", inETH(new(big.Int).Sub(wanted, bond.Amount)))
			}
			return err
		})
	})
}

// soldNodeConfig returns the configuration of a node that stores its chain in dir.
func (m *marketScenario) soldNodeConfig(chain int, dir string) rollup.Config {
	c := rollup.DefaultConfig()
	c.Genesis, c.DataDir, c.Deployment = m.soldGenesis(chain), dir, m.path("deployment.json")
	c.Listen, c.L1RPC, c.Operators, c.LogLevel = "127.0.0.1:0", []string{m.l1.HTTP()}, m.urls(), m.cfg.LogLevel
	c.Preconfirmations.AllowPrivateURLs = true
	return c
}

// startNodes starts one node for each rollup, and connects to both of its ports.
func (m *marketScenario) startNodes(ctx context.Context, services *errgroup.Group) (err error) {
	for i, chain := range soldChains {
		name := fmt.Sprintf("rollup-%d", chain.id)
		c, file := m.soldNodeConfig(i, m.path("market", name)), m.path("market", name+".yaml")
		if c.Listen, err = p2p.Loopback(); err != nil {
			return err
		}
		if c.Preconfirmations.Listen, err = p2p.Loopback(); err != nil {
			return err
		}
		if err := writeYAML(file, c); err != nil {
			return err
		}
		m.launch(ctx, services, program{name, []string{"rollup", "run", "--config", file},
			func(ctx context.Context) error { return daemon.Rollup(ctx, file) }})
		final, wallet := "http://"+c.Listen, "http://"+c.Preconfirmations.Listen
		m.walletURLs[i] = wallet
		if m.finals[i], err = ethdial.Client(ctx, final); err != nil {
			return err
		}
		if m.wallets[i], err = ethdial.Client(ctx, wallet); err != nil {
			return err
		}
		m.events.emit("sold_rollup", map[string]any{"chain_id": chain.id, "rpc": final, "wallet_rpc": wallet},
			"rollup %d of %s: JSON-RPC %s, and %s with preconfirmed receipts", chain.id, m.sellers[chain.seller].name,
			final, wallet)
	}
	return nil
}

func (m *marketScenario) closeClients() {
	for _, c := range append(m.finals[:], m.wallets[:]...) {
		if c != nil {
			c.Close()
		}
	}
}

// startPreconfer starts a participant's preconfer for all three rollups, and returns its URL.
func (m *marketScenario) startPreconfer(ctx context.Context, services *errgroup.Group, p *participant,
	bids ...preconfer.BidConfig) (url string, err error) {
	c := preconfer.Config{
		DataDir: m.path("market", p.name, "data"),
		Account: poster.Settings{Keystore: p.keystore, PasswordFile: p.password, Confirmations: 1, BumpAfter: 5,
			MaxCostGwei: 100_000_000, Poll: m.cfg.BlockTime / 4},
		Cover:    honestCover,
		MaxLoss:  groupBond,
		Bids:     bids,
		Poll:     m.cfg.BlockTime,
		LogLevel: m.cfg.LogLevel,
	}
	if c.API.Listen, err = p2p.Loopback(); err != nil {
		return "", err
	}
	c.API.URL = "http://" + c.API.Listen
	for _, chain := range []int{firstPartner, thirdRollup} { // the node of one partner also executes the other
		dir := m.path("market", p.name, fmt.Sprintf("rollup-%d", soldChains[chain].id))
		c.Rollups = append(c.Rollups, dir+".yaml")
		if err := writeYAML(dir+".yaml", m.soldNodeConfig(chain, dir)); err != nil {
			return "", err
		}
	}
	name, file := p.name+"-preconfer", m.path("market", p.name, "preconfer.yaml")
	if err := writeYAML(file, c); err != nil {
		return "", err
	}
	m.launch(ctx, services, program{name, []string{"preconfer", "run", "--config", file},
		func(ctx context.Context) error { return daemon.Preconfer(ctx, file) }})
	return c.API.URL, nil
}
