package builders_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{1}}

// operatorKey signs as one operator.
type operatorKey struct{ key *bls.SecretKey }

func (o operatorKey) Sign(st types.Statement) (types.Signature, error) {
	return o.key.Sign(domain.Digest(st)), nil
}

// account is a builder's Ethereum key.
type account byte

func (a account) key() []byte { return append(make([]byte, 31), byte(a)) }

func (a account) Address() types.Address {
	key, err := crypto.ToECDSA(a.key())
	if err != nil {
		return types.Address{}
	}
	return types.Address(crypto.PubkeyToAddress(key.PublicKey))
}

func (a account) Sign(digest types.Hash) (s types.AccountSignature, err error) {
	key, err := crypto.ToECDSA(a.key())
	if err != nil {
		return s, err
	}
	raw, err := crypto.Sign(digest[:], key)
	copy(s[:], raw)
	s[64] += 27
	return s, err
}

// fixture is a committee of four operators, with builders on loopback ports.
type fixture struct {
	t     *testing.T
	table *committee.Committee
	keys  map[types.Address]*bls.SecretKey
	now   time.Time
	funds map[types.Address]uint64
	paid  map[types.Hash]bool // blocks whose fee was settled
}

func newFixture(t *testing.T) *fixture {
	w := &fixture{t: t, keys: map[types.Address]*bls.SecretKey{}, now: time.Unix(1_800_000_000, 0),
		funds: map[types.Address]uint64{}, paid: map[types.Hash]bool{}}
	var members []committee.Member
	for i := range byte(4) {
		key, err := bls.SecretKeyFromBytes(append(make([]byte, 31), i+1))
		if err != nil {
			t.Fatal(err)
		}
		at := types.Address{i + 1}
		w.keys[at] = key
		members = append(members, committee.Member{Operator: at, Key: key.Public(), Weight: 100})
	}
	var err error
	if w.table, err = committee.New(0, types.Hash{1}, members); err != nil {
		t.Fatal(err)
	}
	return w
}

func (f *fixture) Committee(e types.Epoch) (*committee.Committee, bool) { return f.table, e == 0 }

func (f *fixture) Available(_ context.Context, b types.Address) (uint64, error) {
	return f.funds[b], nil
}

func (f *fixture) Settled(_ context.Context, block types.Hash) (bool, error) {
	return f.paid[block], nil
}

func (f *fixture) clock() time.Time { return f.now }

// builder starts a builder whose account has gwei in escrow.
func (f *fixture) builder(a account, price builders.Price, gwei uint64) (string, *builders.Builder) {
	f.t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.t.Fatal(err)
	}
	f.funds[a.Address()] = gwei
	url := "http://" + l.Addr().String()
	b := builders.NewBuilder(builders.BuilderConfig{URL: url, Domain: domain, Tables: f, Account: a, Price: price,
		MaxBytes: 1 << 20,
		Pool:     mempool.DefaultLimits(), Bundles: 16, Now: f.clock})
	ctx, cancel := context.WithCancel(f.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- builders.NewServer(b, l, zerolog.Nop()).Run(ctx) }()
	f.t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			f.t.Error(err)
		}
	})
	return url, b
}

// leader returns the Buyer of the operator that leads a slot.
func (f *fixture) leader(slot types.Slot, urls ...string) *builders.Buyer {
	return f.buyer(f.table.Operator(f.table.Leader(slot)), urls...)
}

func (f *fixture) buyer(self types.Address, urls ...string) *builders.Buyer {
	f.t.Helper()
	b, err := builders.NewBuyer(builders.BuyerConfig{Builders: urls, Domain: domain, Self: self,
		Signer: operatorKey{f.keys[self]}, Escrow: f, Patience: 20 * time.Second,
		Now: f.clock, Log: zerolog.Nop()})
	if err != nil {
		f.t.Fatal(err)
	}
	return b
}
