package poster

import (
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
)

func TestPosterPaysOnceIfKilledBetweenPersistAndSend(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true // The process is killed after the journal is written, but before the broadcast.
	id := w.submit(1, "")
	w.step()
	before := w.want(id, Sent).Tx
	w.kill()

	w.wire.drop = false
	w.open()
	w.step()
	if o := w.want(id, Sent); o.Tx != before {
		t.Fatalf("after the restart another transaction was signed: %s, want %s", o.Tx, before)
	}
	w.mine(3)
	w.want(id, Confirmed)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d, want 1 and 1", w.effects(), w.nonce())
	}
}

// The process is killed just after the network has received the transaction. The journal at that moment must be enough
// to prevent a second payment, even if the transaction is mined before the restart.
func TestPosterJournalIsCompleteAtBroadcast(t *testing.T) {
	w := newTestChain(t)
	path := w.config().Journal
	var disk []byte
	w.wire.onSend = func() {
		var err error
		if disk, err = os.ReadFile(path); err != nil {
			t.Error(err)
		}
	}
	id := w.submit(1, "")
	w.step()
	w.kill()
	if err := os.WriteFile(path, disk, 0o600); err != nil {
		t.Fatal(err)
	}
	w.chain.Commit()
	w.open()
	w.step()
	w.mine(6)
	w.want(id, Confirmed)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d, want 1 and 1", w.effects(), w.nonce())
	}
}

// The base fee rises 20-fold, 30% of transactions are dropped, RPC calls fail, and the process is killed at random
// steps. No job may be lost, paid for twice or exceed its budget.
func TestPosterExecutesJobsOnceUnderFaults(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			w := newTestChain(t)
			r := rand.New(rand.NewPCG(seed, 15))
			var ids []common.Hash
			calm := false
			w.wire.failure = func() error {
				if !calm && r.IntN(20) == 0 {
					return errors.New("502 bad gateway")
				}
				return nil
			}
			for i := range 60 {
				w.wire.drop = r.IntN(10) < 3
				w.wire.spike = 1
				if i/10%2 == 1 {
					w.wire.spike = 20
				}
				if i%4 == 0 {
					lane := ""
					if i%8 == 0 {
						lane = "checkpoint"
					}
					ids = append(ids, w.submit(byte(i+1), lane, byte(i)))
				}
				if r.IntN(6) == 0 {
					w.kill()
					w.open()
				}
				if err := w.p.Step(t.Context()); errors.Is(err, ErrJournal) {
					t.Fatal(err)
				}
				if r.IntN(2) == 0 {
					w.chain.Commit()
				}
			}
			calm, w.wire.drop, w.wire.spike = true, false, 0
			w.mine(25)
			confirmed := uint64(0)
			for i, id := range ids {
				o, _ := w.p.Outcome(id)
				switch {
				case o.State == Confirmed:
					confirmed++
				// Every second job can be replaced by a later one.
				case o.State == Superseded && i%2 == 0 && i != len(ids)-1:
				default:
					t.Errorf("job %d ended as %q (%s)", i, o.State, o.Reason)
				}
			}
			if w.effects() != confirmed || w.nonce() != confirmed {
				t.Errorf("%d jobs confirmed, %d effects, %d nonces paid", confirmed, w.effects(), w.nonce())
			}
		})
	}
}

func TestPosterPaysOnceIfKilledAfterSend(t *testing.T) {
	for name, killAt := range map[string]int{"before mined": 0, "mined": 1, "confirming": 2} {
		t.Run(name, func(t *testing.T) {
			w := newTestChain(t)
			id := w.submit(1, "")
			w.step()
			w.mine(killAt)
			w.kill()
			w.open()
			w.step()
			w.mine(3)
			w.want(id, Confirmed)
			if w.effects() != 1 || w.nonce() != 1 {
				t.Fatalf("effects %d, nonce %d, want 1 and 1", w.effects(), w.nonce())
			}
		})
	}
}

func TestPosterResumesIfKilledBeforeSigning(t *testing.T) {
	w := newTestChain(t)
	id := w.submit(1, "")
	w.kill()
	w.open()
	w.step()
	w.mine(3)
	w.want(id, Confirmed)
}

// After a reorg of up to 64 blocks, geth returns the transactions to its pool by itself. This test therefore uses a
// deeper reorg.
func TestPosterResendsAfterReorg(t *testing.T) {
	const depth = 66
	w := newTestChain(t)
	w.kill()
	w.confirmations = depth + 4
	w.open()
	id := w.submit(1, "")
	w.step()
	parent, err := w.wire.HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	for range depth {
		w.chain.Commit()
	}
	w.step()
	w.want(id, Mined)
	if err := w.chain.Fork(parent.Hash()); err != nil {
		t.Fatal(err)
	}
	for range depth + 1 {
		w.chain.Commit()
	}
	if w.effects() != 0 {
		t.Fatal("the reorg did not take the transaction out")
	}
	before := w.wire.sent
	w.step()
	w.want(id, Sent)
	if w.wire.sent != before+1 {
		t.Fatal("a transaction that a reorg took out was not sent again at once")
	}
	w.mine(depth + 5)
	o := w.want(id, Confirmed)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d, want 1 and 1", w.effects(), w.nonce())
	}
	r, err := w.wire.TransactionReceipt(t.Context(), o.Tx)
	if err != nil || r.BlockNumber.Uint64() != o.Block {
		t.Fatalf("outcome names block %d, receipt %v (%v)", o.Block, r, err)
	}
}

func TestPosterRequeuesJobIfNonceIsTaken(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	id := w.submit(1, "")
	w.step()
	w.wire.drop = false
	head, err := w.wire.HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	chainID, err := w.wire.ChainID(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	tx := types.MustSignNewTx(w.key, types.LatestSignerForChainID(chainID), &types.DynamicFeeTx{
		ChainID: chainID, GasTipCap: big.NewInt(1e9), GasFeeCap: new(big.Int).Add(head.BaseFee, big.NewInt(2e9)),
		Gas: 21_000, To: &common.Address{9},
	})
	if err := w.wire.SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	sent := w.wire.sent
	w.mine(2)
	if w.wire.sent != sent {
		t.Fatal("sent into a nonce that is taken at the head")
	}
	w.mine(6)
	w.want(id, Confirmed)
	if w.effects() != 1 || w.nonce() != 2 {
		t.Fatalf("effects %d, nonce %d, want 1 and 2", w.effects(), w.nonce())
	}
}

func TestPosterRetriesRejectedTransaction(t *testing.T) {
	w := newTestChain(t)
	w.wire.refuse = errors.New("insufficient funds for gas * price + value")
	id := w.submit(1, "")
	if err := w.p.Step(t.Context()); err == nil {
		t.Fatal("Step hid the fault")
	}
	w.wire.refuse = nil
	w.mine(4)
	w.want(id, Confirmed)
	if w.effects() != 1 {
		t.Fatalf("effects %d, want 1", w.effects())
	}
}
