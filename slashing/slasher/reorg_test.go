package slasher_test

import (
	"context"
	"math/big"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// reorgingEthereum is an L1 that reports every offense as already slashed while punished is set, but only in blocks
// that are not finalized.
type reorgingEthereum struct {
	*ethclient.Client
	punished atomic.Bool
}

type contractError string

func (contractError) Error() string    { return "execution reverted" }
func (c contractError) ErrorData() any { return string(c) }

func (r *reorgingEthereum) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	if r.punished.Load() && block == nil {
		return nil, contractError(hexutil.Encode(append(crypto.Keccak256([]byte("AlreadyPunished(bytes32)"))[:4],
			make([]byte, 32)...)))
	}
	return r.Client.CallContract(ctx, call, block)
}

// An offender can report its own offense in a block that will be orphaned. The slasher must not treat the offense as
// slashed because of that block.
func orphanedSlashDoesNotCloseCase(t *testing.T, w *slasherFixture) {
	l1 := &reorgingEthereum{Client: w.L1.Client()}
	w.l1 = l1
	w.open(withoutReward)
	defer w.kill()
	before := w.magnitude(4)
	l1.punished.Store(true)
	id := w.offer(w.votesIn(1, 4, 5))
	w.steps(1)
	w.want(id, cases.Found)
	l1.punished.Store(false) // The reorg removes the slash.
	w.until(8, func() bool { return w.state(id) == cases.Final })
	if after := w.magnitude(4); after != before-before/10 {
		t.Errorf("allocation %d -> %d", before, after)
	}
}

// forgetfulPoster is a transaction manager that confirmed the first transaction for an offense before a deep reorg
// removed it.
type forgetfulPoster struct {
	countingPoster
	lost common.Hash
}

func (f forgetfulPoster) Outcome(id common.Hash) (poster.Outcome, bool) {
	if id == f.lost {
		return poster.Outcome{ID: id, State: poster.Confirmed, Tx: common.Hash{0xde, 0xad}, Block: 1}, true
	}
	return f.countingPoster.Outcome(id)
}

func reorgedSlashIsSentAgain(t *testing.T, w *slasherFixture) {
	e := w.votesIn(1, 7, 5)
	w.lost = common.Hash(e.ID(w.Start.Table[7].Operator))
	w.open(withoutReward)
	defer w.kill()
	before := w.magnitude(7)
	id := w.offer(e)
	w.until(8, func() bool { return w.state(id) == cases.Final })
	if after := w.magnitude(7); after != before-before/10 {
		t.Errorf("allocation %d -> %d", before, after)
	}
}
