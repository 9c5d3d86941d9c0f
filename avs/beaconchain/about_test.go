package beaconchain_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// nodeOf is a fake beacon node that serves one state, either whole, as multiproofs, or both. spoil can corrupt a proof.
type nodeOf struct {
	state        *beaconchain.State
	header       beaconchain.Header
	whole, parts bool
	spoil        func([]beaconchain.Root)
	states       int // The number of times that the whole state was sent.
}

func (n *nodeOf) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	text := func(b beaconchain.Root) string { return "0x" + hex.EncodeToString(b[:]) }
	answer := func(v any) { _ = json.NewEncoder(w).Encode(map[string]any{"version": "fulu", "data": v}) }
	switch {
	case strings.HasPrefix(r.URL.Path, "/eth/v1/beacon/headers/"):
		answer(map[string]any{"header": map[string]any{"message": map[string]string{"slot": fmt.Sprint(n.header.Slot),
			"proposer_index": "0", "parent_root": text(n.header.Parent), "state_root": text(n.header.State),
			"body_root": text(n.header.Body)}}})
	case strings.HasPrefix(r.URL.Path, "/eth/v0/beacon/proof/state/") && n.parts:
		format, _ := hex.DecodeString(strings.TrimPrefix(r.URL.Query().Get("format"), "0x"))
		proof, err := n.state.Multiproof(format)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if n.spoil != nil {
			n.spoil(proof)
		}
		leaves := make([]string, len(proof))
		for i, leaf := range proof {
			leaves[i] = text(leaf)
		}
		answer(map[string]any{"leaves": leaves})
	case strings.HasSuffix(r.URL.Path, "/validators"):
		var out []any
		for _, id := range strings.Split(r.URL.Query().Get("id"), ",") {
			var i int
			if _, err := fmt.Sscan(id, &i); err != nil || i >= 77 {
				continue
			}
			v := n.state.Validator(i)
			out = append(out, map[string]any{"index": id, "balance": "0", "status": "active_ongoing",
				"validator": map[string]any{"pubkey": "0x" + hex.EncodeToString(v.Pubkey[:]),
					"withdrawal_credentials": text(v.Credentials), "effective_balance": "0"}})
		}
		answer(out)
	case strings.HasPrefix(r.URL.Path, "/eth/v2/debug/beacon/states/") && n.whole:
		n.states++
		w.Header().Set("Eth-Consensus-Version", "fulu")
		w.Header().Set("Content-Type", "application/octet-stream")
		_, _ = w.Write(n.state.Encode())
	default:
		http.NotFound(w, r)
	}
}

func (n *nodeOf) about(t *testing.T, validators ...int) (beaconchain.View, error) {
	t.Helper()
	server := httptest.NewServer(n)
	defer server.Close()
	node, err := beaconchain.NewNode(server.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, view, err := node.About(t.Context(), n.header.Root(), validators...)
	return view, err
}

func newNodeOf(t *testing.T) *nodeOf {
	t.Helper()
	var validators []beaconchain.Validator
	var balances []uint64
	for i := range 77 {
		validators = append(validators, beaconchain.Validator{Pubkey: beaconchain.Pubkey{byte(i), 1},
			Credentials: beaconchain.Credentials(1, [20]byte{byte(i)}), EffectiveBalance: 32e9, Slashed: i%5 == 0,
			Eligible: uint64(i), Active: uint64(i + 1), Exit: beaconchain.Never, Withdrawable: beaconchain.Never})
		balances = append(balances, 32e9+uint64(i))
	}
	state, err := beaconchain.NewState(77, validators, balances)
	if err != nil {
		t.Fatal(err)
	}
	return &nodeOf{state: state, header: beaconchain.Header{Slot: 77, State: state.Root()}, whole: true, parts: true}
}

// If the node serves multiproofs, no state is downloaded, and the proofs equal those from the whole state.
func TestAboutMultiproofsMatchWholeState(t *testing.T) {
	n := newNodeOf(t)
	n.whole = false
	var all []int
	for i := range 77 {
		all = append(all, i)
	}
	for _, who := range [][]int{{0}, {76}, {3, 4, 5, 50}, all} {
		view, err := n.about(t, who...)
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range who {
			if got := view.Validator(i); got != n.state.Validator(i) {
				t.Errorf("validator %d is %+v", i, got)
			}
		}
		got, err := view.ProveValidators(n.header, who...)
		want, werr := n.state.ProveValidators(n.header, who...)
		if err != nil || werr != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%v: other proofs of validators, %v, %v", who, err, werr)
		}
		top, balances, err := view.ProveBalances(n.header, who...)
		wantTop, wantBalances, werr := n.state.ProveBalances(n.header, who...)
		if err != nil || werr != nil || !reflect.DeepEqual(top, wantTop) || !reflect.DeepEqual(balances, wantBalances) {
			t.Errorf("%v: other proofs of balances, %v, %v", who, err, werr)
		}
	}
}

// If multiproofs are missing or invalid, the whole state is requested. If that also fails, the result is an error.
func TestAboutFallsBackToWholeState(t *testing.T) {
	for name, change := range map[string]func(*nodeOf){
		"no multiproofs":  func(n *nodeOf) { n.parts = false },
		"another node":    func(n *nodeOf) { n.spoil = func(p []beaconchain.Root) { p[len(p)/2][3] ^= 1 } },
		"another's state": func(n *nodeOf) { n.spoil = func(p []beaconchain.Root) { clear(p) } },
	} {
		n := newNodeOf(t)
		change(n)
		if view, err := n.about(t, 5); err != nil || view.Validator(5) != n.state.Validator(5) || n.states != 1 {
			t.Errorf("%s: %v after %d states", name, err, n.states)
		}
		if _, err := n.about(t, 78); err == nil {
			t.Errorf("%s: a validator that does not exist", name)
		}
		n.whole = false
		if _, err := n.about(t, 5); err == nil {
			t.Errorf("%s: something was proven without a state", name)
		}
	}
}
