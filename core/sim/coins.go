package sim

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// tokenCoin is a cheap replacement for the cryptographic common coin, just as the simulator replaces BLS signatures
// with cheap tokens. Replicas can only learn its value through Check and Value.
type tokenCoin struct {
	w      *Simulation
	table  *committee.Committee
	split  coin.Split
	secret types.Hash
}

var errTossed = errors.New("invalid or insufficient coin tosses")

// Enough implements committee.Coin.
func (c *tokenCoin) Enough(signers types.Bitmap) bool { return c.split.Enough(signers) }

// Check implements committee.Coin.
func (c *tokenCoin) Check(digest types.Hash, signers types.Bitmap, tosses []types.Signature) error {
	if signers.Count() != len(tosses) || int(signers.Max()) > c.table.N() {
		return errTossed
	}
	k := 0
	for index := range signers.All() {
		if tosses[k] != c.w.scheme.toss(c.w.cfg.Operators.index[c.table.Operator(index)], digest) {
			return errTossed
		}
		k++
	}
	return nil
}

// Value implements committee.Coin. It relies on every coin share (toss) starting with the digest that identifies the
// fallback era.
func (c *tokenCoin) Value(signers types.Bitmap, tosses []types.Signature) (types.Hash, error) {
	if !c.Enough(signers) {
		return types.Hash{}, errTossed
	}
	return types.Keccak(c.secret[:], tosses[0][:32]), nil
}

// toss returns a simulated share of the common coin: the digest, followed by a value that differs from the operator's
// simulated signature on that digest.
func (tokens) toss(op types.OperatorIndex, digest types.Hash) (s types.Signature) {
	t := token(op, types.Keccak(digest[:]))
	t.write(&s)
	copy(s[:], digest[:])
	return s
}

func (r realKeys) toss(op types.OperatorIndex, digest types.Hash) types.Signature {
	return r.keys[op].Toss(digest)
}

// newCoin generates a common coin for an epoch, with as many contributing operators as necessary. Different values of
// the last argument give different coins.
func (si *Simulation) newCoin(table *committee.Committee, epoch types.Epoch,
	which uint64) (types.Hash, committee.Coin, error) {
	if !si.cfg.RealKeys {
		var b [16]byte
		binary.BigEndian.PutUint64(b[:], uint64(epoch))
		binary.BigEndian.PutUint64(b[8:], which)
		secret := types.Keccak(si.genesis.Header.CoinSeed[:], b[:])
		return types.Keccak(secret[:]), &tokenCoin{si, table, coin.NewSplit(table.Weights()), secret}, nil
	}
	var keys []*bls.PublicKey
	for _, m := range table.Members() {
		keys = append(keys, m.Key)
	}
	t := coin.NewTable(si.separator, epoch, keys, table.Weights())
	var parts []*coin.Dealing
	var dealers types.Bitmap
	for i := types.OperatorIndex(0); !t.Enough(dealers); i++ {
		op := si.cfg.Operators.index[table.Operator(i)]
		d, err := t.Deal(rand.NewChaCha8([32]byte{byte(epoch), byte(which), byte(i)}), i,
			func(s types.Statement) (types.Signature, error) {
				return si.scheme.sign(op, types.Digest(si.separator, s)), nil
			})
		if err != nil {
			return types.Hash{}, nil, err
		}
		parts, dealers = append(parts, d), dealers.With(i)
	}
	d, err := coin.Sum(parts...)
	if err == nil {
		err = t.Verify(d)
	}
	if err != nil {
		return types.Hash{}, nil, err
	}
	return d.Hash(), t.Coin(d), nil
}

// epochDealings holds the common coins that were generated for an epoch. There can be several, if operators aggregate
// different contributions or a contributor equivocates.
type epochDealings struct {
	coins   []types.Hash
	unasked int // Number of coins that can reach a replica without being fetched.
}

// answerDealCoin handles hotshot.DealCoin. A coin may reach the replica after a random delay, which can be too late for
// the epoch.
func (r *replica) answerDealCoin(e hotshot.DealCoin) {
	w := r.w
	if w.cfg.UndealtCoins {
		return
	}
	d := w.dealt[e.Epoch]
	if d == nil {
		d = &epochDealings{unasked: pick(w.rng, 0, 1, 1, 2, 8)}
		for which := range uint64(max(d.unasked, 2)) {
			hash, c, err := w.newCoin(w.tables[e.Table], e.Epoch, which)
			if err != nil {
				w.violate("deal the coin of epoch %d: %v", e.Epoch, err)
				return
			}
			d.coins, w.coins[hash] = append(d.coins, hash), c
		}
		w.dealt[e.Epoch] = d
	}
	if r.twin && w.rng.IntN(2) == 0 { // A Byzantine replica may propose a common coin that does not exist.
		r.answerAfter(w.rng.Uint64N(8*w.cfg.TauMs), hotshot.CoinDealt{Epoch: e.Epoch,
			Coin: types.Keccak([]byte(r.name))})
		return
	}
	if e.Sampled { // A gatherer offers this one.
		r.answerAfter(1, hotshot.CoinDealt{Epoch: e.Epoch, Coin: d.coins[0], Early: true})
	}
	if d.unasked > 0 {
		r.answerAfter(w.rng.Uint64N(8*w.cfg.TauMs), hotshot.CoinDealt{Epoch: e.Epoch,
			Coin: d.coins[w.rng.IntN(d.unasked)]})
	}
}

// answerFetchDealing handles hotshot.FetchDealing. It never responds if the hash does not belong to a common coin that
// was generated.
func (r *replica) answerFetchDealing(e hotshot.FetchDealing) {
	if r.w.coins[e.Coin] != nil {
		r.answerAfter(1+r.w.rng.Uint64N(r.w.cfg.TauMs/4), hotshot.CoinDealt{Epoch: e.Epoch, Coin: e.Coin})
	}
}

// elected returns the lane (one operator's chain) that wins a fallback era. It computes the common coin with all
// operators' keys, once for each era.
func (si *Simulation) elected(e types.Epoch, era types.Era) types.Lane {
	known := si.epochs[e].elected
	if known[era] == 0 {
		known[era] = si.computeElected(e, era)
	}
	return known[era]
}

func (si *Simulation) computeElected(e types.Epoch, era types.Era) types.Lane {
	at := si.epochs[e]
	dealt := at.com.Dealt()
	if dealt == nil {
		return at.com.Drawn(era)
	}
	var all types.Bitmap
	var tosses []types.Signature
	digest := si.digest(types.Toss{Epoch: e, Era: era})
	for index, op := range at.operatorOf {
		all, tosses = all.With(types.OperatorIndex(index)), append(tosses, si.scheme.toss(op, digest))
	}
	value, err := dealt.Value(all, tosses)
	if err != nil {
		si.violate("compute the coin of era %d/%d: %v", e, era, err)
	}
	if h := at.table.Hubs(); h != nil {
		return h.Lanes(era).Elect(value)
	}
	return at.com.Found(value)
}
