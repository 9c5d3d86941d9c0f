package registry_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// simChain is a simulated Ethereum. It is a tree of real headers, each with the operators' actions in that block. It
// allows more reorgs than a real node has time for. eigenlayer_test.go tests the same properties with EigenLayer's
// bytecode.
type simChain struct {
	mu     sync.RWMutex
	byHash map[common.Hash]*simBlock
	chain  []*simBlock // The canonical blocks, by number.
	final  int
	lag    int
	pool   int // The number of operators that can join.
}

// simBlock is one block.
type simBlock struct {
	header  *gethtypes.Header
	hash    common.Hash
	parent  *simBlock
	actions []operatorAction
	state   map[int]operatorState // The state after this block of every operator that has ever joined.
}

// operatorState is one operator's state in the contracts.
type operatorState struct {
	member  bool
	gwei    uint64
	key     *bls.PublicKey // The registered key, or nil.
	current types.Hash     // The key hash in EspressoAVS.
	socket  string
	broken  bool // KeyRegistrar returns a point that is not on the curve.
	huge    bool // The weight overflows, so EspressoAVS reverts.
}

// operatorAction is a change to one operator's state.
type operatorAction struct {
	kind, operator int
	amount         uint64
}

const (
	join = iota
	leave
	slash
	deposit
	move           // Change the socket.
	rotate         // Register a key that EspressoAVS does not know.
	breakKey       // Register an invalid point.
	overflowWeight // Make the weight overflow.
	kinds
)

func (o operatorAction) apply(s operatorState) operatorState {
	switch o.kind {
	case join:
		key := simKey(o.operator, int(o.amount%2))
		s = operatorState{member: true, gwei: o.amount%1000 + 1, key: key, current: key.Hash(),
			socket: fmt.Sprintf("/ip4/10.0.0.1/tcp/%d", o.amount%60_000)}
	case leave:
		s.member = false
	case slash:
		s.gwei -= s.gwei / 10 * (o.amount%10 + 1)
	case deposit:
		s.gwei += o.amount % 1000
	case move:
		s.socket = fmt.Sprintf("/dns4/o%d.example/tcp/9", o.amount)
	case rotate:
		s.current = types.Keccak([]byte("another key"))
	case breakKey:
		s.broken = true
	case overflowWeight:
		s.huge = true
	}
	return s
}

// The simulated chains use some of largeSet operators. The first poolSize of them have distinct keys.
const poolSize, largeSet = 300, 14_000

var simKeys = sync.OnceValue(func() []*bls.PublicKey {
	out := make([]*bls.PublicKey, 2*poolSize)
	for i := range out {
		secret, err := bls.SecretKeyFromBytes(big.NewInt(int64(i + 1)).FillBytes(make([]byte, 32)))
		if err != nil {
			panic(err)
		}
		out[i] = secret.Public()
	}
	return out
})

// simKey returns the operator's first or second key.
func simKey(operator, which int) *bls.PublicKey { return simKeys()[2*(operator%poolSize)+which] }

// simPool returns the operators' unsorted addresses, and the index of each address.
var simPool = sync.OnceValues(func() (of []common.Address, who map[common.Address]int) {
	who = make(map[common.Address]int, largeSet)
	for i := range largeSet {
		of = append(of, common.BytesToAddress(crypto.Keccak256(binary.BigEndian.AppendUint64(nil, uint64(i)))))
		who[of[i]] = i
	}
	return of, who
})

func simAddress(operator int) common.Address {
	of, _ := simPool()
	return of[operator]
}

func newSimChain(lag, pool int, seed uint64) *simChain {
	l := &simChain{byHash: make(map[common.Hash]*simBlock), lag: lag, pool: pool}
	genesis := l.seal(nil, nil, seed)
	l.adopt([]*simBlock{genesis}, 0)
	return l
}

// seal builds a block on top of parent.
func (s *simChain) seal(parent *simBlock, actions []operatorAction, salt uint64) *simBlock {
	e := &simBlock{parent: parent, actions: actions, state: map[int]operatorState{}, header: &gethtypes.Header{
		Number: new(big.Int), Difficulty: new(big.Int), BaseFee: big.NewInt(1), UncleHash: gethtypes.EmptyUncleHash,
		Extra: binary.BigEndian.AppendUint64(nil, salt),
	}}
	if parent != nil {
		e.header.Number.Add(parent.header.Number, common.Big1)
		e.header.ParentHash, e.header.Time, e.state = parent.hash, parent.header.Time+12, parent.state
	}
	if len(actions) > 0 {
		e.state = maps.Clone(e.state)
		for _, d := range actions {
			e.state[d.operator] = d.apply(e.state[d.operator])
		}
	}
	e.hash = e.header.Hash()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byHash[e.hash] = e
	return e
}

// adopt makes a branch canonical, starting at the block number from, and advances finality.
func (s *simChain) adopt(branch []*simBlock, from int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chain = append(slices.Clone(s.chain[:from]), branch...)
	s.final = max(s.final, len(s.chain)-1-s.lag)
}

// reorganise replaces the last depth blocks with a longer branch.
func (s *simChain) reorganise(depth int, rng *rand.Rand) {
	s.mu.RLock()
	fork := len(s.chain) - depth
	parent := s.chain[fork-1]
	s.mu.RUnlock()
	var branch []*simBlock
	for range depth + 1 + rng.IntN(3) {
		parent = s.seal(parent, s.randomActions(rng), rng.Uint64())
		branch = append(branch, parent)
	}
	s.adopt(branch, fork)
}

func (s *simChain) randomActions(rng *rand.Rand) []operatorAction {
	var out []operatorAction
	for range rng.IntN(3) {
		kind := rng.IntN(2 * kinds)
		if kind >= rotate && rng.IntN(4) != 0 { // Make joins common and invalid states rare.
			kind = join
		}
		out = append(out, operatorAction{kind, rng.IntN(s.pool), rng.Uint64()})
	}
	return out
}

func (s *simChain) at(hash common.Hash) *simBlock {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.byHash[hash]
}

// block returns the canonical block with the given number, or nil.
func (s *simChain) block(number int) *simBlock {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if number < 0 || number >= len(s.chain) {
		return nil
	}
	return s.chain[number]
}

func (s *simChain) heights() (head, final int) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.chain) - 1, s.final
}

func (sb *simBlock) ref() types.L1Ref {
	return types.L1Ref{Number: sb.header.Number.Uint64(), Hash: types.Hash(sb.hash)}
}

// members returns the members' addresses unsorted, as EigenLayer does.
func (sb *simBlock) members() []common.Address {
	var out []common.Address
	for i, s := range sb.state {
		if s.member {
			out = append(out, simAddress(i))
		}
	}
	slices.SortFunc(out, func(a, b common.Address) int { return -a.Cmp(b) })
	return out
}

func (sb *simBlock) stateOf(at common.Address) operatorState {
	_, who := simPool()
	return sb.state[who[at]]
}

// expected computes this block's stake table by replaying all actions since block 0. It uses no code from package
// registry.
func (sb *simBlock) expected() ([]committee.Member, []string) {
	var path []*simBlock
	for b := sb; b != nil; b = b.parent {
		path = append(path, b)
	}
	state := make(map[int]operatorState)
	for _, b := range slices.Backward(path) {
		for _, d := range b.actions {
			state[d.operator] = d.apply(state[d.operator])
		}
	}
	order := slices.SortedFunc(maps.Keys(state), func(a, b int) int { return simAddress(a).Cmp(simAddress(b)) })
	var members []committee.Member
	var sockets []string
	for _, i := range order {
		if s := state[i]; s.member && !s.broken && !s.huge && s.gwei > 0 && s.current == s.key.Hash() {
			members = append(members, committee.Member{Operator: types.Address(simAddress(i)), Key: s.key,
				Weight: types.Weight(s.gwei)})
			sockets = append(sockets, s.socket)
		}
	}
	return members, sockets
}

// simDeployment returns the contract addresses of the simulated chain.
func simDeployment(t testing.TB) *deploy.Deployment {
	t.Helper()
	d := &deploy.Deployment{ChainID: 31337, EspressoAVS: common.Address{1}, LightClient: common.Address{2},
		Slasher:    common.Address{3},
		Strategies: []common.Address{{4}}, DeployedAtBlock: 1}
	d.AllocationManager, d.DelegationManager, d.StrategyManager, d.KeyRegistrar = common.Address{5}, common.Address{6},
		common.Address{7}, common.Address{8}
	must(t, d.Validate())
	return d
}
