package ethereumtest

import (
	"context"
	"encoding/json"
	"math/big"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	chainID       = 1337
	slotsPerEpoch = 32
	// idleInterval is the usual time between two slots without transactions. Both layers prune states after a number of
	// slots, so a shorter interval would leave commands too little time on a busy machine.
	idleInterval = 2 * time.Second
	// genesisAge is about as much of the chain's time as the test uses before the sequencer starts.
	genesisAge = 20 * time.Minute
	// maxLag is how far the chain may be behind the wall clock while services run, because they reject an old head.
	// They accept a head in the future, so the test can still skip ahead.
	maxLag = time.Minute
)

// ethereum is geth and the beacon node in testdata/beacon, with a clock that the test controls. A slot begins when a
// transaction is pending, when the chain has been idle for a while, or when the test skips ahead.
type ethereum struct {
	t       *testing.T
	url     string
	client  *ethclient.Client
	geth    *service
	beacon  beaconNode
	genesis time.Time

	mu       sync.Mutex // guards the fields below, and is held while a slot is processed
	slot     uint64
	slotEnd  time.Time
	interval time.Duration
	attest   bool
	current  bool // whether the chain must stay within maxLag
}

// startEthereum starts a chain under Fulu and Osaka, and returns when it has finalized a block.
func startEthereum(m *terminal, funded ...common.Address) *ethereum {
	t := m.t
	gethPort, beaconPort := freePort(t), freePort(t)
	e := &ethereum{t: t, url: "http://127.0.0.1:" + gethPort, beacon: beaconNode{t, "http://127.0.0.1:" + beaconPort},
		genesis: time.Now().Add(-genesisAge), interval: idleInterval, attest: true}
	m.write("genesis.json", genesis(t, e.genesis, funded))
	m.write("geth.toml", []byte("[Node.P2P]\nListenAddr = \"\"\n")) // No flag turns off the listener for peers.
	m.run("geth version")
	m.run("geth --datadir data --verbosity 2 init genesis.json")
	// The socket's path is relative, because an absolute one can be too long.
	e.geth = m.start("geth", commandf("geth --datadir data --networkid %d --syncmode full --ipcpath ipc/geth "+
		"--nodiscover --maxpeers 0 --nat none --config geth.toml --authrpc.port 0 "+
		"--http --http.port %s --http.api eth,net,web3,txpool", chainID, gethPort))
	var err error
	e.client, err = ethclient.DialContext(t.Context(), e.url)
	must(t, err)
	t.Cleanup(e.client.Close)
	e.awaitGeth()

	script, err := filepath.Abs("testdata/beacon/dist/main.js")
	must(t, err)
	m.start("beacon", commandf("node %q ipc/geth %s", script, beaconPort))
	until(t, "the beacon node", func() bool { return e.beacon.request("/eth/v1/beacon/genesis", nil, new(any)) == nil })
	e.skipUntil("the first finalized block", func() bool { return e.head() > 0 && e.finalized() > 0 })

	var clock sync.WaitGroup
	clock.Go(func() {
		if err := e.runClock(t.Context()); t.Context().Err() == nil {
			t.Errorf("the chain has stopped: %v", err)
		}
	})
	t.Cleanup(clock.Wait)
	return e
}

// genesis returns geth's developer genesis with the Osaka rules and Hoodi's deposit contract.
func genesis(t *testing.T, at time.Time, funded []common.Address) []byte {
	g := core.DeveloperGenesisBlock(60_000_000, nil)
	g.Config.AmsterdamTime, g.Config.BogotaTime = nil, nil
	g.Timestamp = uint64(at.Unix())
	deposits := params.HoodiChainConfig.DepositContractAddress
	g.Config.DepositContractAddress, g.Alloc[deposits] = deposits, core.DefaultHoodiGenesisBlock().Alloc[deposits]
	for _, account := range funded {
		g.Alloc[account] = types.Account{Balance: ether(10_000)}
	}
	encoded, err := json.Marshal(g)
	must(t, err)
	return encoded
}

func (e *ethereum) awaitGeth() {
	until(e.t, "geth", func() bool {
		_, err := e.client.BlockNumber(e.t.Context())
		return err == nil
	})
}

func (e *ethereum) runClock(ctx context.Context) error {
	for {
		time.Sleep(100 * time.Millisecond)
		if err := e.tick(ctx); err != nil {
			return err
		}
	}
}

func (e *ethereum) tick(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	var pool struct{ Pending hexutil.Uint64 }
	if err := e.client.Client().CallContext(ctx, &pool, "txpool_status"); err != nil {
		return err
	}
	if pool.Pending == 0 && time.Since(e.slotEnd) < e.interval && (!e.current || e.lag() < maxLag) {
		return nil
	}
	return e.nextSlot()
}

// nextSlot processes one slot. The caller must hold mu.
func (e *ethereum) nextSlot() error {
	err := e.beacon.request("/driver/slot", map[string]bool{"attest": e.attest}, &e.slot)
	e.slotEnd = time.Now()
	return err
}

// lag returns how far the chain is behind the wall clock. The caller must hold mu.
func (e *ethereum) lag() time.Duration {
	return time.Since(e.genesis) - time.Duration(e.slot)*time.Second
}

// meetWallClock brings the chain close to the wall clock, and keeps it from falling behind again. The sequencer needs
// this at its start, because it takes its first timestamp from Ethereum and cannot run before that time.
func (e *ethereum) meetWallClock() {
	e.skipUntil("the wall clock", func() bool { return e.lag() < maxLag })
	e.mu.Lock()
	defer e.mu.Unlock()
	time.Sleep(-e.lag())
	e.current = true
}

// setInterval sets the time between idle slots, even if the chain then falls behind the wall clock.
func (e *ethereum) setInterval(interval time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.interval, e.current = interval, false
}

func (e *ethereum) setAttesting(attest bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.attest = attest
}

// skipUntil processes slots without delay until a condition holds. The condition may read e.slot.
func (e *ethereum) skipUntil(what string, holds func() bool) {
	e.t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	first, began := e.slot, time.Now()
	for !holds() {
		if e.slot > first+2*window {
			e.t.Fatalf("%d slots have passed without %s", e.slot-first, what)
		}
		must(e.t, e.nextSlot())
	}
	e.t.Logf("skipped from slot %d to %d for %s (%v)", first, e.slot, what, time.Since(began).Round(time.Second))
}

func (e *ethereum) skipBlocks(what string, count uint64) {
	e.t.Helper()
	end := e.head() + count
	e.skipUntil(what, func() bool { return e.head() >= end })
}

// finalize skips ahead until the current head is finalized.
func (e *ethereum) finalize() {
	e.t.Helper()
	head := e.head()
	e.skipUntil("finality", func() bool { return e.finalized() >= head })
}

// scheduleGloas schedules Gloas and Amsterdam for the epoch after the next one, and returns that epoch. It restarts
// geth, as an upgrade would.
func (e *ethereum) scheduleGloas() (epoch uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	epoch = e.slot/slotsPerEpoch + 2
	var timestamp json.Number
	must(e.t, e.beacon.request("/driver/gloas", map[string]uint64{"epoch": epoch}, &timestamp))
	e.geth.stop()
	e.geth.command = e.geth.command.with("--override.amsterdam", timestamp.String())
	e.geth.start()
	e.awaitGeth()
	return epoch
}

func (e *ethereum) head() uint64 {
	number, err := e.client.BlockNumber(e.t.Context())
	must(e.t, err)
	return number
}

func (e *ethereum) finalized() uint64 {
	header, err := e.client.HeaderByNumber(e.t.Context(), big.NewInt(int64(rpc.FinalizedBlockNumber)))
	must(e.t, err)
	return header.Number.Uint64()
}

func (e *ethereum) servesFinalizedState() bool {
	_, err := e.client.BalanceAt(e.t.Context(), common.Address{}, new(big.Int).SetUint64(e.finalized()))
	return err == nil
}

// wholeEther returns an account's balance, rounded down.
func (e *ethereum) wholeEther(account common.Address) int64 {
	wei, err := e.client.BalanceAt(e.t.Context(), account, nil)
	must(e.t, err)
	return wei.Div(wei, ether(1)).Int64()
}

func ether(amount int64) *big.Int {
	return new(big.Int).Mul(big.NewInt(amount), big.NewInt(params.Ether))
}

func freePort(t *testing.T) string {
	address, err := p2p.Loopback()
	must(t, err)
	_, port, err := net.SplitHostPort(address)
	must(t, err)
	return port
}
