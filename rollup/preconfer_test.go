package rollup

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// newOpenRound returns a simulation without faults, in which the preconfer on nodes[0] can sign.
func newOpenRound(t *testing.T) *soldSimulation {
	s := newSoldSimulation(t, 1, new(soldCounts))
	s.addNode(s.rollups[0])
	s.addNode(s.rollups[0])
	s.startPreconfer()
	for range 1000 {
		s.quietBlock()
		if _, err := s.preconfer.openRound(s.nodes[0].sold); err == nil && s.nowMs/1000%4 == 1 {
			return s
		}
	}
	t.Fatal("no round was opened")
	return nil
}

func (s *soldSimulation) quietBlock() {
	s.publish(s.preconfer.takeOutbox()...)
	s.nextBlock()
	s.catchUp(s.nodes[0])
	ok(s.t, errors.Join(s.preconfer.announce(s.t.Context()), s.preconfer.sync(s.t.Context(), s.nodes[0].sold)))
	s.catchUp(s.nodes[0])
	s.catchUp(s.nodes[1])
}

// transfer returns a transaction of the wallet with a gas limit.
func (s *soldSimulation) transfer(nonce, gas uint64) []payload.Transaction {
	g := s.rollups[0]
	id := g.Ethereum.Config.ChainID
	raw, err := gethtypes.MustSignNewTx(s.wallet.key, gethtypes.LatestSignerForChainID(id), &gethtypes.DynamicFeeTx{
		ChainID: id, Nonce: nonce, Gas: gas, GasTipCap: big.NewInt(7), GasFeeCap: big.NewInt(1e12),
		To: &common.Address{0xee}}).MarshalBinary()
	ok(s.t, err)
	return []payload.Transaction{{Namespace: g.Terms.Namespace, Data: raw}}
}

func (s *soldSimulation) try(txs []payload.Transaction) (*market.Preconfirmation, error) {
	return s.preconfer.try(s.t.Context(), s.nodes[0].sold, txs, types.Address(s.wallet.address))
}

func TestSoldBlockHasPublicTransactionsAfterThePreconfirmedOnes(t *testing.T) {
	s := newOpenRound(t)
	if _, err := s.try(s.transfer(0, 300_001)); !errors.Is(err, derive.ErrSectionFull) {
		t.Fatalf("more than half of the gas: %v", err)
	}
	public := s.sign(s.user, s.rollups[0]) // the preconfer never sees it
	s.mempool = append(s.mempool, payload.Transaction{Namespace: s.rollups[0].Terms.Namespace, Data: public})
	promised := s.transfer(0, 21_000)
	_, err := s.try(promised)
	ok(t, err)
	for range 20 {
		s.quietBlock()
	}
	n := s.nodes[1]
	first := finalReceipt(n, 0, crypto.Keccak256Hash(promised[0].Data))
	second := finalReceipt(n, 0, crypto.Keccak256Hash(public))
	if first == nil || second == nil || first.BlockHash != second.BlockHash ||
		second.TransactionIndex != first.TransactionIndex+1 {
		t.Fatalf("got the receipts %+v and %+v", first, second)
	}
	block := n.own().GetBlockByHash(first.BlockHash)
	credit := block.Withdrawals()[len(block.Withdrawals())-1]
	if block.Coinbase() != s.honest.address || credit.Address != s.rollups[0].Terms.FeeRecipient {
		t.Errorf("the priority fees went to %s, and the base fees to %s", block.Coinbase(), credit.Address)
	}
}

func TestPreconferSignsNothingThatReadersWouldReject(t *testing.T) {
	s := newOpenRound(t)
	var payee types.Address
	copy(payee[:], new(market.Preconfirmation).Encode()[:16]) // the tag, which a message must not repeat
	_, err := s.preconfer.try(t.Context(), s.nodes[0].sold, s.transfer(0, 21_000), payee)
	if !errors.Is(err, market.ErrMalformed) || s.preconfer.record.coverGwei != 0 {
		t.Fatalf("got %v, and covers of %d gwei are at risk", err, s.preconfer.record.coverGwei)
	}
	_, err = s.try(s.transfer(0, 21_000))
	ok(t, err)
}

func TestPreconferIsUnhealthyWhileItLagsTooFarToSign(t *testing.T) {
	s := newOpenRound(t)
	s.nowMs += 6000
	if _, err := s.try(s.transfer(0, 21_000)); !errors.Is(err, errStale) || len(s.preconfer.Problems()) != 1 {
		t.Fatalf("got %v, and the problems %v", err, s.preconfer.Problems())
	}
	if s.quietBlock(); len(s.preconfer.Problems()) > 0 {
		t.Errorf("after a new block, got the problems %v", s.preconfer.Problems())
	}
}

func TestPreconferKeepsItsLimitOnLossesAcrossRestarts(t *testing.T) {
	s := newOpenRound(t)
	const allowed = simMaxLossGwei / (2 * simCoverGwei)
	for nonce := range uint64(allowed) {
		_, err := s.try(s.transfer(nonce, 21_000))
		ok(t, err)
	}
	if _, err := s.try(s.transfer(allowed, 21_000)); !errors.Is(err, errLossLimit) || len(s.preconfer.Problems()) > 0 {
		t.Fatalf("got %v, and the problems %v", err, s.preconfer.Problems())
	}
	s.startPreconfer() // the promises were never submitted
	if _, err := s.try(s.transfer(allowed, 21_000)); !errors.Is(err, errNoRound) {
		t.Errorf("in the same round after a restart: %v", err)
	}
	if problems := s.preconfer.Problems(); len(problems) != 1 || !strings.Contains(problems[0].Detail, "max_loss") {
		t.Errorf("got the problems %v", problems)
	}
	ok(t, os.Truncate(s.record, 5))
	if _, err := openPreconferRecord(s.record); err == nil {
		t.Error("a damaged record was accepted")
	}
}

func TestNodeDiscardsAWithheldPromiseAndKeepsTheEvidence(t *testing.T) {
	s := newOpenRound(t)
	txs, n := s.transfer(0, 21_000), s.nodes[1].sold
	hash := crypto.Keccak256Hash(txs[0].Data)
	p, err := s.try(txs)
	ok(t, err)
	list, _, _ := s.preconfer.signedSince(p.Round, 0)
	s.deliver(s.nodes[1], list[:len(list)-1]...)
	if err := n.receive(t.Context(), p, simCoverGwei+1); !errors.Is(err, errUncovered) {
		t.Fatalf("a cover below the minimum: %v", err)
	}
	ok(t, n.receive(t.Context(), p, simCoverGwei))
	if len(n.reliedOn()) != 0 || n.show(0, hash) == nil || len(n.reliedOn()) == 0 {
		t.Fatal("the node must resubmit a promise exactly if it has shown the receipt")
	}
	for s.censored = 1; n.breaks == 0; s.quietBlock() {
		if s.sequencer.tip() > 2000 {
			t.Fatal("the node did not notice the broken promise")
		}
	}
	evidence, err := n.promiseOf(hash)
	if broken, _ := n.takeBroken(); err != nil || string(evidence) != string(p.Encode()) || len(broken) == 0 ||
		n.hasExecuted(0, hash) {
		t.Errorf("the receipt remains, or the evidence is missing: %v", err)
	}
}

func TestPreconferAPIRejectsBadRequests(t *testing.T) {
	s := newOpenRound(t)
	request := func(namespace types.NamespaceID, data ...[]byte) string {
		var r preconf.Request
		for _, raw := range data {
			r.Transactions = append(r.Transactions, preconf.Transaction{Namespace: namespace, Data: raw})
		}
		raw, err := json.Marshal(r)
		ok(t, err)
		return string(raw)
	}
	own, valid, api := s.rollups[0].Terms.Namespace, s.transfer(0, 21_000)[0].Data, s.preconfer.Handler()
	for _, c := range []struct {
		body   string
		status int
		text   string
	}{
		{"{", http.StatusBadRequest, "invalid request"},
		{`{"transaction":[]}`, http.StatusBadRequest, "transaction"},
		{strings.Repeat(" ", preconf.MaxMessage+1), http.StatusRequestEntityTooLarge, "larger than"},
		{"{}", http.StatusUnprocessableEntity, "not 0"},
		{request(own, make([]byte, market.MaxBody)), http.StatusUnprocessableEntity, fmt.Sprint(market.MaxBody)},
		{request(own+50, valid), http.StatusUnprocessableEntity, "does not serve namespace"},
		{request(own, valid[1:]), http.StatusUnprocessableEntity, "decode the transaction"},
		{request(own, valid, valid), http.StatusUnprocessableEntity, "if they are tied"},
		{request(own, s.transfer(9, 21_000)[0].Data), http.StatusUnprocessableEntity, "nonce too high"},
		{request(own, valid), http.StatusOK, "preconfirmation"},
		{request(own, valid), http.StatusUnprocessableEntity, "nonce too low"},
	} {
		response := httptest.NewRecorder()
		api.ServeHTTP(response,
			httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v0/preconfirm", strings.NewReader(c.body)))
		if response.Code != c.status || !strings.Contains(response.Body.String(), c.text) {
			t.Errorf("%.60s: got %d %s, want %d with %q", c.body, response.Code, response.Body, c.status, c.text)
		}
	}
	if s.preconfer.promised != 1 {
		t.Errorf("the preconfer signed %d promises, want 1", s.preconfer.promised)
	}
}

func TestGenesisCommitsToTheSale(t *testing.T) {
	p := GenesisParams{ChainID: 9001, Timestamp: simStartSecond, Terms: Terms{Namespace: 1, L1Chain: 1,
		Rules: derive.Rules{FeeRecipient: common.Address{0xfe}, Sale: simSale}}}
	g, err := BuildGenesis(p)
	ok(t, err)
	raw, err := json.Marshal(g)
	ok(t, err)
	if parsed, err := ParseGenesis(raw); err != nil || *parsed.Terms.Sale != *simSale {
		t.Fatalf("the sale did not survive the file: %v", err)
	}
	for replacement, want := range map[string]string{`,"round_seconds":5`: "mixHash", ``: `"round_seconds" is missing`,
		`,"round_seconds":4,"period":1`: "period"} {
		_, err := ParseGenesis([]byte(strings.Replace(string(raw), `,"round_seconds":4`, replacement, 1)))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v", replacement, err)
		}
	}
	p.Terms.Submitters = []common.Address{{1}}
	if _, err := BuildGenesis(p); !strings.Contains(fmt.Sprint(err), "cannot be combined with submitters") {
		t.Errorf("a sale with submitters: %v", err)
	}
}

func TestPreconferPromisesNothingWithHubs(t *testing.T) {
	s := newOpenRound(t)
	n := s.nodes[0]
	b := s.marketNamespace(s.sequencer.tip())
	b.WithHubs = true
	ok(t, n.blocks.put([]*client.Namespace{b}))
	if _, err := s.try(s.transfer(0, 21_000)); !errors.Is(err, errHubs) {
		t.Errorf("got %v, want %v", err, errHubs)
	}
	if err := s.preconfer.announce(t.Context()); !errors.Is(err, errHubs) {
		t.Errorf("announce: got %v, want %v", err, errHubs)
	}
}
