package position

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
)

func tokens(n int64) Amount { return Amount{new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18))} }

func newStrategy(address common.Address, symbol string, set uint32) *Strategy {
	return &Strategy{
		Address: address, Unit: Unit{symbol, 18}, Sets: []uint32{set}, MaxMagnitude: Full, Free: Full,
		Wallet: tokens(0), Own: tokens(0), Delegated: tokens(0), Shares: new(big.Int), QueuedShares: new(big.Int),
		Multiplier: big.NewInt(1e18), Price: PriceShares,
	}
}

// testPosition has a token and native ETH in set 0, a liquid token in set 1, and no stake.
func testPosition() (p *Position, token, native, liquid *Strategy) {
	token, liquid = newStrategy(common.Address{1}, "STAKE", 0), newStrategy(common.Address{2}, "LST", 1)
	native = newStrategy(deploy.NativeETH, "ETH", 0)
	p = &Position{Registration: Registration{MinimumGwei: 32e9}, Strategies: []*Strategy{token, native, liquid}}
	return p, token, native, liquid
}

func (s *Strategy) hold(own, delegated int64) {
	s.Own, s.Delegated, s.Shares = tokens(own), tokens(delegated), tokens(own+delegated).Int
}

func TestJoinSelectsTheStake(t *testing.T) {
	type setup func(token, native, liquid *Strategy, r *Request)
	for name, c := range map[string]struct {
		setup setup
		want  string
	}{
		"a pod behind an empty strategy": {func(_, n, _ *Strategy, _ *Request) { n.hold(32, 0) }, "ETH 100.00 %"},
		"no more than the minimum needs": {func(_, n, l *Strategy, _ *Request) { n.hold(32, 0); l.hold(50, 0) },
			"ETH 100.00 %"},
		"two halves": {func(_, n, l *Strategy, r *Request) { n.hold(32, 0); l.hold(50, 0); r.Fraction = Full / 2 },
			"ETH 50.00 %, LST 50.00 %"},
		"a named strategy stays alone": {func(_, n, l *Strategy, r *Request) {
			n.hold(32, 0)
			l.hold(5, 0)
			r.Strategy = l.Address
		}, "LST 100.00 %"},
		"a delegator cannot change the default": {func(_, n, l *Strategy, _ *Request) { n.hold(0, 64); l.hold(50, 0) },
			"LST 100.00 %"},
		"rounding leaves no stake": {func(s, n, _ *Strategy, r *Request) {
			s.Shares, s.Allocations, r.Fraction = big.NewInt(25), []Allocation{{Magnitude: Full}}, Full
			n.hold(0, 32)
		}, "ETH 100.00 %"},
		"the token in the wallet": {func(_, _, l *Strategy, r *Request) {
			l.Wallet, r.Deposit = tokens(40), tokens(40).Int
		}, "LST 100.00 %"},
		"never a token with other decimals": {func(_, _, l *Strategy, r *Request) {
			l.Wallet, l.Unit.Decimals, r.Deposit = tokens(40), 6, tokens(40).Int
		}, "STAKE 100.00 %"},
		"half of what a slash has left": {func(_, n, _ *Strategy, r *Request) {
			n.hold(90, 0)
			n.MaxMagnitude, n.Free, r.Fraction = 9e17, 9e17, Full/2
		}, "ETH 50.00 %"},
		"not a retired allocation": {func(s, n, _ *Strategy, r *Request) {
			s.hold(64, 0)
			s.RetiredIn, s.Allocations, s.Free, r.Fraction = s.Sets, []Allocation{{Magnitude: Full / 2}}, Full/2, Full
			n.hold(32, 0)
		}, "ETH 100.00 %"},
		"not a retired token in the wallet": {func(s, _, l *Strategy, r *Request) {
			s.RetiredIn, s.Wallet, l.Wallet, r.Deposit = s.Sets, tokens(40), tokens(40), tokens(40).Int
		}, "LST 100.00 %"},
		"what another AVS leaves": {func(_, n, _ *Strategy, _ *Request) { n.hold(200, 0); n.Free = 3e17 },
			"ETH 30.00 %"},
	} {
		p, token, native, liquid := testPosition()
		r := Request{Scope: Scope{Sets: []uint32{0, 1}}}
		c.setup(token, native, liquid, &r)
		var got []string
		for _, change := range p.Join(r).Changes {
			got = append(got, change.Strategy.Unit.Symbol+" "+Percent(change.Target, change.Strategy.MaxMagnitude))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: allocates %q, want %q", name, got, c.want)
		}
	}
}

// EspressoAVS rounds each strategy's allocated fraction down to 18 decimals, and the sum of all weights down to gwei.
func TestWeightAfterRoundsLikeTheContract(t *testing.T) {
	p, token, native, _ := testPosition()
	token.Shares, native.Shares = big.NewInt(15e8), big.NewInt(5e8)
	if got := p.WeightAfter(false, p.Slot(token, 0).To(Full), p.Slot(native, 0).To(Full)); got != 2 {
		t.Errorf("1.5 and 0.5 gwei weigh %d gwei, want 2", got)
	}
	native.hold(96, 0)
	native.MaxMagnitude = 9e17
	if got := native.Weight(3e17); got != 32e9-1 {
		t.Errorf("a third of 96 ETH weighs %d gwei, want one less than 32 ETH", got)
	}
}

func TestForWithdrawalDoesNotMoveOnToTheNextStrategy(t *testing.T) {
	p, token, _, liquid := testPosition()
	liquid.hold(10, 0)
	both := Scope{Sets: []uint32{0, 1}}
	if p.ForWithdrawal(both) != liquid {
		t.Error("the only stake was not chosen")
	}
	p.Withdrawals = []Withdrawal{{Parts: []Part{{Strategy: token.Address, Amount: tokens(32)}}}}
	if p.ForWithdrawal(both) != token || !strings.Contains(fmt.Sprint(p.NotWithdrawn(token)), "10 LST") {
		t.Error("repeating a withdrawal must name the other stake, and must not take it")
	}
}

func TestMissingToleratesRounding(t *testing.T) {
	_, token, _, _ := testPosition()
	token.Own, token.Wallet = Amount{new(big.Int).Sub(tokens(40).Int, common.Big1)}, tokens(40)
	if done, all := token.Missing(tokens(40).Int), token.Missing(tokens(80).Int); done.Sign() != 0 ||
		all.Cmp(token.Wallet.Int) != 0 {
		t.Errorf("got %v and %v, want nothing and the whole wallet", done, all)
	}
}

func TestAmountsAreRoundedInTextAndExactInJSON(t *testing.T) {
	almost := new(big.Int).Sub(tokens(32).Int, common.Big1)
	if got := Ether.Format(almost) + ", " + Ether.Format(common.Big1); got != "32 ETH, 0.000000000000000001 ETH" {
		t.Error(got)
	}
	var decoded Amount
	text, err := json.Marshal(Amount{almost})
	if err != nil || json.Unmarshal(text, &decoded) != nil || string(text) != `"`+decoded.String()+`"` ||
		decoded.Cmp(almost) != 0 {
		t.Errorf("got %s and %v: %v", text, decoded, err)
	}
}
