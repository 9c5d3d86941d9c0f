package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// commandChain is a test chain that mines a block whenever a Sender reads the head. It calls before at every request
// that a Sender makes, which is where a process can be interrupted.
type commandChain struct {
	*flakyClient
	w      *testChain
	before func()
	tips   []*big.Int // The priority fees that the chain will suggest next.
	pause  int        // the number of reads of the head that mine no block
}

func newCommandChain(t *testing.T) *commandChain {
	w := newTestChain(t)
	return &commandChain{flakyClient: w.wire, w: w, before: func() {}}
}

func (c *commandChain) HeaderByNumber(ctx context.Context, n *big.Int) (*types.Header, error) {
	c.before()
	if c.pause--; c.pause < 0 {
		c.w.chain.Commit()
	}
	return c.flakyClient.HeaderByNumber(ctx, n)
}

func (c *commandChain) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	c.before()
	defer c.before()
	return c.flakyClient.SendTransaction(ctx, tx)
}

func (c *commandChain) SuggestGasTipCap(ctx context.Context) (tip *big.Int, err error) {
	if len(c.tips) == 0 {
		return c.flakyClient.SuggestGasTipCap(ctx)
	}
	tip, c.tips = c.tips[0], c.tips[1:]
	return tip, nil
}

func (c *commandChain) sender(action string) *Sender {
	return NewSender(c, FromKey(c.w.key), SenderConfig{Dir: filepath.Join(c.w.dir, "commands"), Action: action})
}

// run is a command that calls the counter n times. Planning it again would repeat the calls.
func (c *commandChain) run(action string, n int) error {
	ctx, s := c.w.t.Context(), c.sender(action)
	ids, err := Plan(ctx, s, "calls", func() (ids []string, _ error) {
		for i := range n {
			ids = append(ids, fmt.Sprint(c.w.effects(), "+", i))
		}
		return ids, nil
	})
	for i := 0; err == nil && i < len(ids); i++ {
		_, err = s.Send(ctx, Call{ID: ids[i], To: &counter, Value: big.NewInt(1)})
	}
	if err != nil {
		return err
	}
	return s.Finish(ctx)
}

// killedAt runs the command and kills it at its k-th interruption point. It reports whether there was such a point.
func (c *commandChain) killedAt(k int, action string, n int) bool {
	c.w.t.Helper()
	c.before = func() {
		if k--; k == 0 {
			panic(crash{})
		}
	}
	lives, err := recoverCrash(func() error { return c.run(action, n) })
	if c.before = func() {}; err != nil {
		c.w.t.Fatal(err)
	}
	return !lives
}

func (c *commandChain) mustRun(action string, n int, effects uint64) {
	c.w.t.Helper()
	if err := c.run(action, n); err != nil || c.w.effects() != effects {
		c.w.t.Fatalf("%d calls were executed, want %d (%v)", c.w.effects(), effects, err)
	}
}

// A test can kill a command at numbered points. For its first call, 1 is the read of the head, and 2 and 3 are the
// moments before and after the broadcast.
const beforeBroadcast, afterBroadcast = 2, 3

func TestSenderCompletesAnActionThatWasKilledAtAnyPoint(t *testing.T) {
	c := newCommandChain(t)
	for _, minedBetween := range []bool{false, true} {
		k := 1
		for ; ; k++ {
			before := c.w.effects()
			if !c.killedAt(k, "withdraw", 2) {
				break
			}
			if minedBetween {
				c.w.chain.Commit()
			}
			c.mustRun("withdraw", 2, before+2)
		}
		if k < 8 {
			t.Fatalf("the command has only %d interruption points", k)
		}
	}
	if _, err := os.Stat(c.sender("").cfg.Dir + fmt.Sprintf("/1337-%s.json", c.w.p.Address())); err == nil {
		t.Error("the journal remains although nothing is unfinished")
	}
}

func TestSenderRemembersAnInterruptedActionWhileOthersRun(t *testing.T) {
	c := newCommandChain(t)
	c.killedAt(afterBroadcast, "withdraw", 1)
	c.mustRun("claim", 1, 2)
	c.mustRun("withdraw", 1, 2)
	c.mustRun("withdraw", 1, 3) // the first command has finished, so this run sends new transactions
}

func TestSenderReplacesATransactionWithALowTip(t *testing.T) {
	c := newCommandChain(t)
	c.tips = []*big.Int{big.NewInt(1)}
	var sent []*types.Transaction
	receipts, err := c.sender("").Send(t.Context(),
		Call{To: &counter, OnSend: func(tx *types.Transaction) { sent = append(sent, tx) }})
	if err != nil || len(sent) < 2 || receipts[0].TxHash == sent[0].Hash() || c.w.nonce() != 1 {
		t.Fatalf("%d transactions with %d nonces: %v", len(sent), c.w.nonce(), err)
	}
}

type poolError string

func (e poolError) Error() string  { return string(e) }
func (e poolError) ErrorCode() int { return -32000 }

func TestSenderTreatsARejectedTransactionAsNotSent(t *testing.T) {
	t.Parallel()
	c := newCommandChain(t)
	c.balance = big.NewInt(1)
	if err := c.run("stake", 1); !errors.Is(err, ErrInsufficientFunds) || c.sent != 0 {
		t.Fatalf("sent %d transactions: %v", c.sent, err)
	}
	c.balance, c.refuse = nil, poolError("txpool is full")
	if err := c.run("stake", 1); !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), "txpool is full") {
		t.Fatalf("got %v", err)
	}
	c.refuse = nil
	c.mustRun("claim", 1, 1) // does not send the rejected transaction
	c.mustRun("stake", 1, 2)
}

func TestSenderRecognizesARejectedTransactionThatIsMinedAnyway(t *testing.T) {
	t.Parallel()
	c := newCommandChain(t)
	c.refuse = poolError("internal error")
	if err := c.run("stake", 1); !errors.Is(err, ErrRejected) {
		t.Fatalf("got %v", err)
	}
	j, err := loadJournal(file(filepath.Join(c.w.dir, "commands", fmt.Sprintf("1337-%s.json", c.w.p.Address()))))
	if err != nil {
		t.Fatal(err)
	}
	tx, err := j.Nonces[0].last().transaction()
	if c.refuse = nil; err != nil || c.SendTransaction(t.Context(), tx) != nil {
		t.Fatal("the transaction could not be sent", err)
	}
	c.mustRun("stake", 1, 1)
}

func TestSenderDoesNotRepeatACallThatAWalletSpedUp(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	c := newCommandChain(t)
	c.killedAt(beforeBroadcast, "withdraw", 1)
	wallet := NewSender(c, FromKey(c.w.key), SenderConfig{})
	if _, err := wallet.Send(t.Context(), Call{To: &counter, Value: big.NewInt(1), Gas: 999_999}); err != nil {
		t.Fatal(err)
	}
	if err := c.run("withdraw", 1); err == nil || !strings.Contains(err.Error(), "was replaced") || c.w.effects() != 1 {
		t.Fatalf("%d calls were executed: %v", c.w.effects(), err)
	}
	// The previous run reported the replaced transaction, so running the command again sends a new one.
	c.mustRun("withdraw", 1, 2)
}

func TestSenderPipelinesCallsWithAGasLimit(t *testing.T) {
	c := newCommandChain(t)
	c.pause = maxPipelined
	calls := make([]Call, maxPipelined+3)
	for i := range calls {
		nonce := uint64(i)
		calls[i] = Call{Data: common.FromHex("60015ff3"), Gas: 1_000_000, Nonce: &nonce}
	}
	receipts, err := c.sender("").Send(t.Context(), calls...)
	if err != nil || len(receipts) != len(calls) || receipts[len(calls)-1].ContractAddress == (common.Address{}) {
		t.Fatalf("%d receipts: %v", len(receipts), err)
	}
	if receipts[0].BlockHash != receipts[1].BlockHash {
		t.Error("the second call waited for the first")
	}
	if _, err := c.sender("").Send(t.Context(), calls[0]); !errors.Is(err, ErrNonceUsed) {
		t.Fatalf("a call for a used nonce: %v", err)
	}
}

// Pools accept only one pending transaction from an account that has delegated to a contract (EIP-7702).
func TestSenderWorksWithADelegatedAccount(t *testing.T) {
	c := newCommandChain(t)
	id := uint256.NewInt(1337)
	auth, err := types.SignSetCode(c.w.key, types.SetCodeAuthorization{ChainID: *id, Address: furnace, Nonce: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.SendTransaction(t.Context(), types.MustSignNewTx(c.w.key, types.LatestSignerForChainID(id.ToBig()),
		&types.SetCodeTx{ChainID: id, GasTipCap: uint256.NewInt(1e9), GasFeeCap: uint256.NewInt(1e10), Gas: 1_000_000,
			To: common.Address{1}, AuthList: []types.SetCodeAuthorization{auth}})); err != nil {
		t.Fatal(err)
	}
	c.w.chain.Commit()
	c.pause, c.sent = 3, 0
	call := Call{To: &counter, Gas: 1_000_000}
	if _, err := c.sender("").Send(t.Context(), call, call, call); err != nil || c.w.effects() != 3 || c.sent <= 3 {
		t.Fatalf("%d calls were executed after %d broadcasts: %v", c.w.effects(), c.sent, err)
	}
}

func TestSenderReportsRevertsAndTheFeeLimit(t *testing.T) {
	c := newCommandChain(t)
	for name, gas := range map[string]uint64{"in simulation": 0, "in a block": 100_000} {
		receipts, err := c.sender(name).Send(t.Context(),
			Call{ID: "good", To: &counter}, Call{ID: "bad", To: &counter, Data: []byte{0xff}, Gas: gas})
		if !errors.Is(err, ErrReverted) || len(receipts) != 1 {
			t.Errorf("%s: %d receipts, %v", name, len(receipts), err)
		}
	}
	cheap := NewSender(c, FromKey(c.w.key), SenderConfig{MaxFee: big.NewInt(1)})
	if _, err := cheap.Send(t.Context(), Call{To: &counter}); !errors.Is(err, ErrFeeLimit) {
		t.Errorf("got %v", err)
	}
}

// lateReceipts is a chain behind a load balancer, which shows a used nonce before it shows the receipt.
type lateReceipts struct {
	*commandChain
	misses int
}

func (l *lateReceipts) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	if l.misses--; l.misses >= 0 {
		return nil, ethereum.NotFound
	}
	return l.commandChain.TransactionReceipt(ctx, tx)
}

// SendTransaction acts like a proxy that retries a request whose first attempt succeeded.
func (l *lateReceipts) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	if err := l.commandChain.SendTransaction(ctx, tx); err != nil || tx.Nonce() > 0 {
		return err
	}
	l.w.chain.Commit()
	return poolError("nonce too low")
}

func TestSenderWaitsForTheReceiptOfARejectedTransactionThatWasMined(t *testing.T) {
	c := &lateReceipts{commandChain: newCommandChain(t), misses: 3}
	s, call := NewSender(c, FromKey(c.w.key), SenderConfig{}), Call{ID: "pay", To: &counter}
	if _, err := s.Send(t.Context(), call); !errors.Is(err, ErrNonceUsed) {
		t.Fatalf("got %v", err)
	}
	if _, err := s.Send(t.Context(), call); err != nil || c.w.effects() != 1 {
		t.Fatalf("%d calls were executed: %v", c.w.effects(), err)
	}
}
