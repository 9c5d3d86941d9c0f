package derive_test

import (
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/rollup/derive"
)

type constructor func(t testing.TB, gasLimit uint64, inbox derive.Inbox) *rollup

func newRollupV2(t testing.TB, gasLimit uint64, inbox derive.Inbox) *rollup {
	t.Helper()
	r := newRollup(t, gasLimit, inbox)
	r.rules.Version, r.rules.FeeRecipient = derive.Version2, *receiver(0xfe)
	r.restart(nil, 0)
	return r
}

func forAllVersions(t *testing.T, test func(*testing.T, constructor)) {
	t.Run("version 1", func(t *testing.T) { test(t, newRollup) })
	t.Run("version 2", func(t *testing.T) { test(t, newRollupV2) })
	t.Run("version 3", func(t *testing.T) { test(t, newRollupV3) })
}

func (r *rollup) head() uint64 { return r.chain.CurrentBlock().Number.Uint64() }

func (r *rollup) cursor() derive.Cursor {
	r.t.Helper()
	at, err := derive.CursorOf(r.chain.CurrentBlock())
	if err != nil {
		r.t.Fatal(err)
	}
	return at
}

// takeEmpty passes one empty sequencer block per second, each of which refers to the same L1 block.
func (r *rollup) takeEmpty(first, last, l1 uint64) {
	for h := first; h <= last; h++ {
		b := sequenced(h, 9_000+1_000*h)
		b.L1.Number = l1
		r.take(b)
	}
}

func encode(t testing.TB, tx *gethtypes.Transaction) []byte {
	t.Helper()
	raw, err := tx.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func batchOf(t testing.TB, txs ...[]byte) []byte {
	t.Helper()
	data, err := (&derive.Batch{Transactions: txs}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestCursorSurvivesEncoding(t *testing.T) {
	for _, want := range []derive.Cursor{
		{Height: 1 << 50, L1: 2, Entry: 3, Silent: 1<<64 - 1},
		{Version: 2, Height: 1<<40 - 1, L1: 2, Entry: 3, Silent: 4, Done: 1 << 39, Replay: 1<<32 - 1, Credited: 4096},
	} {
		if got, err := derive.CursorOf(&gethtypes.Header{Extra: want.Extra()}); err != nil || got != want {
			t.Errorf("%+v became %+v, %v", want, got, err)
		}
	}
	if _, err := derive.CursorOf(nil); err == nil {
		t.Error("a missing header has a cursor")
	}
}

// The leader of the last sequencer block that goes into a rollup block has seen that rollup block's transactions, so
// nothing that this leader chooses may affect their execution.
func TestVersion2FixesTheInputsOfABlockBeforeItsTransactions(t *testing.T) {
	var roots []common.Hash
	for _, closing := range []*client.Namespace{sequenced(3, 11_000), sequenced(3, 19_000)} {
		r := newRollupV2(t, 30_000_000, entries(derive.Entry{To: *receiver(7), AmountGwei: 1},
			derive.Entry{To: *receiver(7), AmountGwei: 1}))
		opening := sequenced(1, 10_000)
		opening.L1.Number, opening.L1.Hash[0] = 101, 1
		closing.L1.Number, closing.Block[0] = 100+closing.TimestampMs/2000, byte(closing.TimestampMs/1000)
		r.take(opening)
		r.take(sequenced(2, 10_500, transfer(t, account(1), 0, 9)))
		r.take(closing)
		h := r.chain.CurrentBlock()
		if h.Time != 10 || h.MixDigest != common.Hash(opening.Block) || h.ParentBeaconRoot[0] != 1 ||
			r.balance(*receiver(7)) != params.GWei || r.balance(*receiver(9)) != 1 {
			t.Errorf("the block does not use the inputs of the opening block: %+v", h)
		}
		roots = append(roots, h.Hash())
	}
	if roots[0] != roots[1] {
		t.Error("the closing block changed the rollup block")
	}
}

func TestVersion2PaysAllFeesToTheRecipient(t *testing.T) {
	r := newRollupV2(t, 30_000_000, derive.NoInbox)
	r.take(sequenced(1, 10_000))
	r.take(sequenced(2, 11_000, transfer(t, account(1), 0, 9)))
	paid, got := params.Ether-1-r.balance(addressOf(account(1))), r.balance(*receiver(0xfe))
	if got > paid || paid-got >= params.GWei || got%params.GWei != params.TxGas {
		t.Errorf("the sender paid %d wei in fees, and the recipient received %d", paid, got)
	}
}

func TestVersion2ForcedTransactionsSpendTheDepositsBeforeThem(t *testing.T) {
	var list []derive.Entry
	for i := byte(10); i < 20; i++ {
		list = append(list, derive.Entry{To: addressOf(account(i)), AmountGwei: 1e9},
			derive.Entry{Transaction: derive.Decode(transfer(t, account(i), 0, 8))[0]})
	}
	r := newRollupV2(t, 30_000_000, entries(list...))
	r.takeEmpty(1, 3, 132) // three sequencer blocks produce two rollup blocks
	want := derive.Cursor{Version: 2, Height: 3, L1: 132, Entry: 20, Done: 3}
	if got := r.balance(*receiver(8)); got != 10 || r.cursor() != want {
		t.Errorf("%d of 10 forced transfers were executed, and the cursor is %+v", got, r.cursor())
	}
	if got := r.balance(addressOf(account(19))); got > params.Ether {
		t.Errorf("a deposit was credited twice: %d wei", got)
	}
}

func TestBuildCreditsEveryDepositOfAFullInboxOnce(t *testing.T) {
	forAllVersions(t, func(t *testing.T, newRollup constructor) {
		const deposits = derive.MaxDeposits + 5
		r := newRollup(t, 60_000_000, entries(slices.Repeat([]derive.Entry{{To: *receiver(7), AmountGwei: 1}},
			deposits)...))
		r.takeEmpty(1, 5, 1_000_000)
		if got := r.balance(*receiver(7)); got != deposits*params.GWei {
			t.Errorf("got %d wei, want %d gwei", got, deposits)
		}
	})
}

func TestVersion2KeepsTheOrderOfTransactionsThatDoNotFit(t *testing.T) {
	r := newRollupV2(t, 2*params.TxGas, derive.NoInbox)
	const count = 2*derive.RetryWindow + 3
	var txs [][]byte
	for nonce := range uint64(count) {
		txs = append(txs, transfer(t, account(1), nonce, 9))
	}
	r.take(sequenced(1, 10_000, txs...))
	r.take(sequenced(2, 11_000, transfer(t, account(2), 0, 8)))
	r.takeEmpty(3, count/2+2, 0)
	if got := r.transactionsOf(r.head()); !slices.Equal(got, []uint64{count - 1, 0}) {
		t.Errorf("the last block has the nonces %v, want the first account's last, then the second's first", got)
	}
}

// junk returns bytes that decode as a transaction, but one whose gas limit is zero.
func junk(t testing.TB, signature *big.Int) []byte {
	return encode(t, gethtypes.NewTx(&gethtypes.LegacyTx{V: big.NewInt(27), R: signature, S: signature}))
}

func TestVersion2LimitsTheWorkForOneSecond(t *testing.T) {
	tiny, long := junk(t, common.Big1), junk(t, new(big.Int).Lsh(common.Big1, 250))
	good, padding := transfer(t, account(1), 0, 9), make([]byte, derive.MaxGroupBytes/2)
	for name, c := range map[string]struct {
		data [][]byte
		want int
	}{
		"tiny entries are free": {[][]byte{batchOf(t, slices.Repeat([][]byte{tiny}, 95_000)...), good}, 1},
		"signatures":            {[][]byte{batchOf(t, slices.Repeat([][]byte{long}, 9_000)...)}, derive.MaxSignatures},
		"bytes":                 {[][]byte{good, padding, batchOf(t, good, padding), good}, 2},
	} {
		r := newRollupV2(t, 60_000_000, derive.NoInbox)
		r.take(sequenced(1, 10_000))
		a, err := r.next.Next(t.Context(), sequenced(2, 11_000, c.data...))
		if err != nil || len(a.Transactions) != c.want {
			t.Errorf("%s: %d transactions, want %d: %v", name, len(a.Transactions), c.want, err)
		}
	}
}

func TestVersion2LimitsTheWorkForABacklog(t *testing.T) {
	r := newRollupV2(t, 60_000_000, derive.NoInbox)
	r.applyOutage(derive.Silence{First: 100, Last: 100}) // adds one outage block, with the timestamp 2000
	full := batchOf(t, slices.Repeat([][]byte{junk(t, new(big.Int).Lsh(common.Big1, 250))}, derive.MaxSignatures)...)
	for h := uint64(1); h <= 6; h++ {
		r.take(sequenced(h, (1_996+h)*1000, full))
	}
	if at := r.cursor(); at.Height != 6 || at.Done != 2 {
		t.Errorf("the first block after the outage is at %+v, want two groups done", at)
	}
}

func TestBuildHandlesUnusualTransactions(t *testing.T) {
	id, fee, huge := rules().ChainID, big.NewInt(1e10), new(big.Int).Lsh(common.Big1, 300)
	var raws [][]byte
	var forced []derive.Entry
	for _, tx := range []gethtypes.TxData{
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: huge, GasTipCap: huge, Gas: 21_000, To: receiver(1)},
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: fee, Gas: 21_000, To: receiver(1), Value: huge},
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: fee, Gas: 21_000, Nonce: 1<<64 - 1, To: receiver(1)},
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: fee, Gas: 20_999, To: receiver(1)},
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: fee, Gas: 5e6, Data: make([]byte, 60_000)},
		&gethtypes.SetCodeTx{ChainID: uint256.MustFromBig(id), GasFeeCap: uint256.NewInt(1e10), Gas: 100_000},
		&gethtypes.DynamicFeeTx{ChainID: id, GasFeeCap: fee, Gas: 1e6, To: &params.WithdrawalQueueAddress,
			Value: big.NewInt(1e9), Data: make([]byte, 56)}, // valid
		&gethtypes.DynamicFeeTx{ChainID: id, Nonce: 1, GasFeeCap: fee, Gas: 1<<64 - 1, To: receiver(1)},
		&gethtypes.DynamicFeeTx{ChainID: id, Nonce: 1, GasFeeCap: fee, Gas: params.MaxTxGas + 1, To: receiver(1)},
		&gethtypes.DynamicFeeTx{ChainID: id, Nonce: 1, GasFeeCap: fee, Gas: 21_000, To: receiver(1)}, // valid
	} {
		signed := gethtypes.MustSignNewTx(account(1), gethtypes.LatestSigner(rules()), tx)
		raws, forced = append(raws, encode(t, signed)), append(forced, derive.Entry{Transaction: signed})
	}
	forAllVersions(t, func(t *testing.T, newRollup constructor) {
		direct, inbox := newRollup(t, 60_000_000, derive.NoInbox), newRollup(t, 60_000_000, entries(forced...))
		direct.take(sequenced(1, 10_000, raws...))
		direct.takeEmpty(2, 2, 0)
		inbox.takeEmpty(1, 2, 200)
		for _, r := range []*rollup{direct, inbox} {
			if got := r.transactionsOf(1); !slices.Equal(got, []uint64{0, 1}) {
				t.Errorf("got the nonces %v, want 0 and 1", got)
			}
		}
	})
}

// BenchmarkJunk measures what 1 MiB of invalid transactions costs a node, summed over all the blocks that retry them.
func BenchmarkJunk(b *testing.B) {
	signed := gethtypes.MustSignNewTx(account(9), gethtypes.HomesteadSigner{},
		&gethtypes.LegacyTx{Gas: 1e6, GasPrice: big.NewInt(1e10)})
	for name, entry := range map[string][]byte{"tiny": junk(b, common.Big1), "signed": encode(b, signed)} {
		data := batchOf(b, slices.Repeat([][]byte{entry}, 1<<20/(len(entry)+2))...)
		for version, newRollup := range map[string]constructor{"v1": newRollup, "v2": newRollupV2} {
			b.Run(name+"/"+version, func(b *testing.B) {
				for b.Loop() {
					r := newRollup(b, 60_000_000, derive.NoInbox)
					r.take(sequenced(1, 10_000, data))
					r.takeEmpty(2, derive.RetryWindow+2, 0)
				}
			})
		}
	}
}
