package rollup

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup/derive"
)

const (
	simL1Chain = 1
	simSlots   = 22 // number of L1 blocks during which faults are injected
)

// TestSimulatedNodesAgree runs rollup nodes through sequencer outages, late checkpoints, crashes, unreliable providers
// and late joins. It checks that no two nodes finalize different blocks, that no finalized block changes, that all ETH
// is backed, and that all nodes catch up once the faults end.
//
// ROLLUP_SEEDS sets the number of seeds. To repeat one seed, also pass -run 'TestSimulatedNodesAgree/^seed=17$'.
func TestSimulatedNodesAgree(t *testing.T) {
	for seed := range testsize.Of(t, "ROLLUP_SEEDS", 100, 12) {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) { newSimulation(t, seed).run() })
	}
}

type simulation struct {
	t       *testing.T
	random  *rand.Rand
	rollups []*Genesis // one rollup, or two partners
	nodes   []*simNode

	l1        simL1
	sequencer simSequencer
	mempool   []payload.Transaction
	blobs     simBlobs
	user      *simAccount // has ETH from the genesis, and uses the sequencer
	depositor *simAccount // has ETH from deposits, and uses the inbox

	// These count the remaining Ethereum slots in which the sequencer is halted, no checkpoints are posted, and the
	// operators are unreachable.
	halted, unposted, unreachable int

	finalized map[uint64][]common.Hash // by chain id, starting with block 1
	withdrawn *big.Int                 // wei that the finalized blocks have withdrawn to Ethereum
}

// simGenesisWei is the user's balance on each rollup. The simulation treats it as backed.
var simGenesisWei = new(big.Int).Mul(big.NewInt(100), big.NewInt(params.Ether))

// newSimulation uses the lowest bits of the seed to choose the version of the rules, the number of rollups, and whether
// they have an encrypted mempool or blobs.
func newSimulation(t *testing.T, seed uint64) *simulation {
	s := &simulation{t: t, random: rand.New(rand.NewPCG(seed, 0)), finalized: map[uint64][]common.Hash{},
		withdrawn: new(big.Int), l1: simL1{entries: map[common.Address][]registry.Entry{}}}
	s.user, s.depositor = s.newAccount(1), s.newAccount(2)
	rules := derive.Rules{Silence: 1 + s.random.Uint64N(3), Deadline: 20 * s.random.Uint64N(2)}
	if seed%2 == 1 {
		rules.Version, rules.FeeRecipient = derive.Version2, common.Address{0xfe}
		rules.Encrypted = seed/4%2 == 1
	}
	if seed%2 == 1 && seed%3 != 1 {
		rules.Version, rules.Blobs = derive.Version3, !rules.Encrypted && seed/8%2 == 1
	}
	if rules.Blobs && seed/16%2 == 0 {
		rules.Version = derive.Version4
	}
	s.blobs.limit = rules.BlobLimit()
	members, small := testPartners[:1+seed/2%2], s.chance(2)
	for i, own := range members {
		g, err := NewGenesis(own.ChainID, Terms{Namespace: types.NamespaceID(own.ChainID), Contract: own.Contract,
			L1Chain: simL1Chain, Partners: slices.Concat(members[:i], members[i+1:]), Rules: rules}, derive.Cursor{},
			simStartSecond, map[common.Address]*big.Int{s.user.address: simGenesisWei})
		ok(t, err)
		if small {
			g.Ethereum.GasLimit = 220_000 // so that blocks are often full
		}
		s.rollups = append(s.rollups, g)
	}
	for i, g := range s.rollups {
		ok(t, g.LinkPartners(slices.Concat(s.rollups[:i], s.rollups[i+1:])...))
	}
	return s
}

func (s *simulation) chance(oneIn int) bool { return s.random.IntN(oneIn) == 0 }

func (s *simulation) anyRollup() *Genesis { return s.rollups[s.random.IntN(len(s.rollups))] }

func (s *simulation) run() {
	s.nodes = []*simNode{s.newNode(s.rollups[0]), s.newNode(s.rollups[len(s.rollups)-1])}
	join := s.random.IntN(simSlots + 1)
	for slot := range simSlots + 1 {
		if slot == join {
			s.nodes = append(s.nodes, s.newNode(s.anyRollup()))
		}
		s.faultySlot()
		for _, n := range s.nodes {
			s.faultyTurn(n)
		}
	}
	s.settle()
}

// faultySlot advances both chains by one L1 block.
func (s *simulation) faultySlot() {
	for _, left := range []*int{&s.halted, &s.unposted, &s.unreachable} {
		if *left = max(*left-1, 0); *left == 0 && s.chance(6) {
			*left = 1 + s.random.IntN(6)
		}
	}
	if s.halted == 0 {
		for range s.random.IntN(3) {
			s.submit()
		}
		s.sequence(1+s.random.IntN(3), s.l1.final-min(s.l1.final, s.random.Uint64N(3)))
	}
	s.l1.head++
	if s.chance(3) {
		s.useInbox()
	}
	if last := s.l1.lastCheckpoint(); s.unposted == 0 && last < s.sequencer.tip() && !s.chance(4) {
		s.postCheckpoint(max(last+1, s.sequencer.tip()-min(s.sequencer.tip(), types.Height(s.random.IntN(3)))))
	}
	if s.chance(3) { // Ethereum finalizes many blocks at once
		s.l1.final = max(s.l1.final, s.l1.head-min(s.l1.head, s.random.Uint64N(4)))
	}
}

// sequence adds sequencer blocks within the current slot. They refer to the given L1 block.
func (s *simulation) sequence(blocks int, l1 uint64) {
	interval := uint64(1000 * simSlotSeconds / blocks)
	for i := range uint64(blocks) {
		count := min(len(s.mempool), s.random.IntN(4))
		if i == uint64(blocks)-1 {
			count = len(s.mempool)
		}
		s.sequencer = append(s.sequencer, simBlock{l1: l1, transactions: s.mempool[:count],
			timestampMs: 1000*simL1Time(s.l1.head) + i*interval + s.random.Uint64N(interval)})
		s.mempool = s.mempool[count:]
	}
}

func (s *simulation) postCheckpoint(height types.Height) {
	s.l1.checkpoints = append(s.l1.checkpoints, registry.Checkpoint{Height: height, L1: simL1Ref(s.l1.head)})
}

// faultyTurn lets a node run for a few steps, and may crash it.
func (s *simulation) faultyTurn(n *simNode) {
	*n.provider = simProvider{l1: &s.l1, offline: s.chance(10)}
	if s.chance(4) {
		n.provider.oldest = s.l1.head - min(s.l1.head, s.random.Uint64N(8))
	}
	for range 2 {
		if s.chance(2) {
			n.readL1(s.l1.final - min(s.l1.final, s.random.Uint64N(2)))
		}
		downloads := s.random.IntN(12)
		if s.unreachable > 0 {
			downloads = 0
		}
		n.run(s.random.IntN(30), downloads)
	}
	if s.chance(10) {
		n.crash()
	}
}

// settle ends all faults. Every node must then finalize the last block, and only version 1 may lose a transaction.
func (s *simulation) settle() {
	catchUp := func(n *simNode) {
		*n.provider = simProvider{l1: &s.l1}
		n.readL1(s.l1.final)
		n.run(math.MaxInt, math.MaxInt)
	}
	first := s.nodes[0]
	if s.rollups[0].Terms.Encrypted { // order the remaining transactions, and then their keys
		for _, blocks := range []int{1, simMaxKeyDelay} {
			s.sequence(blocks, s.l1.final)
			s.l1.head++
		}
	}
	for slot := 0; slot < 3 || s.rollups[0].Terms.Version >= derive.Version2 && !s.executedAll(first); slot++ {
		if slot == 100 {
			s.t.Fatal("a transaction was lost")
		}
		s.sequence(1, s.l1.final)
		s.l1.head++
		s.postCheckpoint(s.sequencer.tip())
		s.l1.final = s.l1.head
		catchUp(first)
	}
	for i, n := range s.nodes {
		catchUp(n)
		at, err := derive.CursorOf(n.own().CurrentFinalBlock())
		if err != nil || at.Height != s.sequencer.tip() {
			s.t.Fatalf("node %d finalized up to %+v, want height %d: %v", i, at, s.sequencer.tip(), err)
		}
		n.checked = 0 // make checkFinalized compare the node's entire chain again
		s.checkFinalized(n)
	}
}

func (s *simulation) executedAll(n *simNode) bool {
	for _, c := range n.chains {
		state, err := c.State()
		ok(s.t, err)
		for _, account := range []*simAccount{s.user, s.depositor} {
			if state.GetNonce(account.address) != account.nonces[c.genesis.chainID()] {
				return false
			}
		}
	}
	return true
}

// checkFinalized compares a node's finalized blocks with those that any node has finalized before.
func (s *simulation) checkFinalized(n *simNode) {
	final := number(n.own().CurrentFinalBlock())
	if final < n.checked {
		s.t.Fatalf("the finalized block went back from %d to %d", n.checked, final)
	}
	for block := max(n.checked, 1); block <= final; block++ {
		isNew := block > uint64(len(s.finalized[n.genesis.chainID()]))
		for _, c := range n.chains {
			id, hash := c.genesis.chainID(), c.GetCanonicalHash(block)
			if isNew {
				s.finalized[id] = append(s.finalized[id], hash)
			}
			if want := s.finalized[id][block-1]; hash != want {
				s.t.Fatalf("block %d of chain %d was finalized as %s and as %s", block, id, want, hash)
			}
		}
		if isNew {
			s.checkBacking(n, block)
		}
	}
	n.checked = final
}

// checkBacking verifies that the bridge contracts together can pay all withdrawals and all ETH on the rollups.
func (s *simulation) checkBacking(n *simNode, block uint64) {
	backing, claims := new(big.Int), new(big.Int)
	for _, c := range n.chains {
		header := c.GetHeaderByNumber(block)
		at, err := derive.CursorOf(header)
		ok(s.t, err)
		backing.Add(backing, simGenesisWei)
		for _, e := range s.l1.entries[c.genesis.Terms.Contract] {
			if e.L1.Number <= s.l1.final && e.Number < at.Entry+at.Credited {
				backing.Add(backing, new(big.Int).SetUint64(e.AmountGwei*params.GWei))
			}
		}
		for _, receipt := range c.GetReceiptsByHash(header.Hash()) {
			for _, log := range receipt.Logs { // only the Outbox has logs
				if log.Topics[2].Big().Uint64() == simL1Chain {
					gwei := new(big.Int).SetBytes(log.Data)
					s.withdrawn.Add(s.withdrawn, gwei.Mul(gwei, big.NewInt(params.GWei)))
				}
			}
		}
		claims.Add(claims, s.circulatingWei(c, header))
	}
	if claims.Add(claims, s.withdrawn).Cmp(backing) > 0 {
		s.t.Fatalf("at block %d, users can claim %s wei, but only %s wei are backed", block, claims, backing)
	}
}

// circulatingWei returns the sum of all balances, except the ETH that was burned in the Outbox contract when it left
// the rollup.
func (s *simulation) circulatingWei(c derivedChain, header *gethtypes.Header) *big.Int {
	state, err := c.StateAt(header.Root, header.Number, header.Time)
	ok(s.t, err)
	accounts, err := trie.New(trie.StateTrieID(header.Root), c.TrieDB())
	ok(s.t, err)
	sum, all := new(big.Int), trie.NewIterator(accounts.MustNodeIterator(nil))
	for all.Next() {
		var account gethtypes.StateAccount
		ok(s.t, rlp.DecodeBytes(all.Value, &account))
		sum.Add(sum, account.Balance.ToBig())
	}
	ok(s.t, all.Err)
	return sum.Sub(sum, state.GetBalance(OutboxAddress).ToBig())
}
