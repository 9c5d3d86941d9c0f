package devl1

import (
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

const (
	maxIDs     = 20                // The number of validators that one query may name, as in Lodestar 1.44.
	statesKept = 2 * slotsPerEpoch // On Ethereum, the finalized block is at least this many slots old.
)

// api returns a handler for the part of the standard beacon node API that deposits and proofs need.
func (b *beaconChain) api() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /eth/v1/node/version", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, map[string]any{"version": "espresso-devnet"})
	})
	mux.HandleFunc("GET /eth/v1/beacon/genesis", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, map[string]any{"genesis_time": decimal(b.chain.Genesis().Time()),
			"genesis_validators_root": common.Hash{},
			"genesis_fork_version":    "0x" + hex.EncodeToString(GenesisFork[:])})
	})
	mux.HandleFunc("GET /eth/v1/config/deposit_contract", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, map[string]any{"chain_id": b.chain.Config().ChainID.String(), "address": DepositContract})
	})
	mux.HandleFunc("GET /eth/v1/node/syncing", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, map[string]any{"head_slot": decimal(b.slotOf(b.chain.CurrentBlock())), "sync_distance": "0",
			"is_syncing": false, "is_optimistic": false, "el_offline": false})
	})
	mux.HandleFunc("GET /eth/v1/config/spec", func(w http.ResponseWriter, _ *http.Request) { respond(w, b.spec()) })
	mux.HandleFunc("GET /eth/v1/beacon/states/{id}/{queue}", b.serveQueue)
	mux.HandleFunc("GET /eth/v1/beacon/headers/{id}", b.serveHeader)
	mux.HandleFunc("GET /eth/v2/debug/beacon/states/{id}", b.serveState)
	mux.HandleFunc("GET /eth/v0/beacon/proof/state/{id}", b.serveMultiproof)
	mux.HandleFunc("GET /eth/v1/beacon/states/{id}/validators", b.serveValidators)
	return mux
}

func decimal(n uint64) string { return strconv.FormatUint(n, 10) }

func respond(w http.ResponseWriter, data any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{"execution_optimistic": false, "finalized": false, "data": data})
}

// find returns the execution block for an ID in the API, which is a tag, a slot, or the root of a block or state.
func (b *beaconChain) find(id string) *types.Header {
	switch {
	case id == "head":
		return b.chain.CurrentBlock()
	case id == "finalized" || id == "justified":
		return b.chain.CurrentFinalBlock()
	case !strings.HasPrefix(id, "0x"):
		slot, err := strconv.ParseUint(id, 10, 64)
		if err != nil {
			return nil
		}
		return b.lastOf(slot)
	}
	want, block := beaconchain.Root(common.HexToHash(id)), b.chain.CurrentBlock()
	for range rootsKept {
		if block == nil {
			return nil
		}
		if h, _, err := b.block(block); err == nil && (h.State == want || h.Root() == want) {
			return block
		}
		block = b.chain.GetHeaderByHash(block.ParentHash)
	}
	return nil
}

// findState is like find, but returns nil if the block's state is pruned.
func (b *beaconChain) findState(id string) *types.Header {
	block := b.find(id)
	if b.pruning && block != nil && block.Number.Cmp(b.chain.CurrentFinalBlock().Number) < 0 &&
		block.Number.Uint64()+statesKept < b.chain.CurrentBlock().Number.Uint64() {
		return nil
	}
	return block
}

func (b *beaconChain) serveHeader(w http.ResponseWriter, r *http.Request) {
	h, _, ok := b.serve(w, b.find(r.PathValue("id")))
	if !ok {
		return
	}
	respond(w, map[string]any{"root": common.Hash(h.Root()), "canonical": true, "header": map[string]any{
		"message": map[string]any{"slot": decimal(h.Slot), "proposer_index": decimal(h.Proposer),
			"parent_root": common.Hash(h.Parent), "state_root": common.Hash(h.State), "body_root": common.Hash(h.Body)},
		"signature": "0x" + strings.Repeat("00", 96)}})
}

func (b *beaconChain) serveState(w http.ResponseWriter, r *http.Request) {
	if _, s, ok := b.serve(w, b.findState(r.PathValue("id"))); ok {
		w.Header().Set("Eth-Consensus-Version", s.Fork())
		w.Header().Set("Content-Type", "application/octet-stream")
		_, _ = w.Write(s.Encode())
	}
}

// serveMultiproof serves a multiproof in Lodestar's format.
func (b *beaconChain) serveMultiproof(w http.ResponseWriter, r *http.Request) {
	_, s, ok := b.serve(w, b.findState(r.PathValue("id")))
	if !ok {
		return
	}
	format, err := hex.DecodeString(strings.TrimPrefix(r.URL.Query().Get("format"), "0x"))
	var proof []beaconchain.Root
	if err == nil {
		proof, err = s.Multiproof(format)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	leaves := make([]common.Hash, len(proof))
	for i, leaf := range proof {
		leaves[i] = leaf
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{"version": s.Fork(),
		"data": map[string]any{"leaves": leaves, "descriptor": "0x" + hex.EncodeToString(format)}})
}

// serve returns the beacon block and state of an execution block. If that is nil, it responds with 404.
func (b *beaconChain) serve(w http.ResponseWriter, block *types.Header) (h beaconchain.Header, s *beaconchain.State,
	ok bool) {
	if block != nil {
		var err error
		if h, s, err = b.block(block); err == nil {
			return h, s, true
		}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusNotFound)
	_, _ = w.Write([]byte(`{"code":404,"message":"not found"}`))
	return h, nil, false
}

// serveQueue serves the pending deposits, partial withdrawals or consolidations of a state.
func (b *beaconChain) serveQueue(w http.ResponseWriter, r *http.Request) {
	block := b.findState(r.PathValue("id"))
	if block == nil {
		http.NotFound(w, r)
		return
	}
	switch state := b.at(block); r.PathValue("queue") {
	case "pending_deposits":
		out := []any{}
		for _, d := range state.Deposits {
			out = append(out, map[string]any{"pubkey": hexutil.Bytes(d.Pubkey[:]), "amount": decimal(d.Gwei),
				"withdrawal_credentials": common.Hash(d.Credentials), "signature": hexutil.Bytes(d.Signature[:]),
				"slot": "0"})
		}
		respond(w, out)
	case "pending_partial_withdrawals":
		respond(w, append([]beaconchain.PartialWithdrawal{}, state.Withdrawals...))
	case "pending_consolidations":
		respond(w, append([]beaconchain.Consolidation{}, state.Consolidations...))
	default:
		http.NotFound(w, r)
	}
}

func (b *beaconChain) serveValidators(w http.ResponseWriter, r *http.Request) {
	block := b.findState(r.PathValue("id"))
	if block == nil {
		http.NotFound(w, r)
		return
	}
	state, out, query := b.at(block), []any{}, r.URL.Query()
	ids, statuses := strings.Split(query.Get("id"), ","), strings.Split(query.Get("status"), ",")
	if len(ids) > maxIDs {
		http.Error(w, "too many validator IDs", http.StatusBadRequest)
		return
	}
	for k, v := range state.Validators {
		key := "0x" + hex.EncodeToString(v.Pubkey[:])
		status := statusOf(&v, state.Balances[k], b.slotOf(block)/slotsPerEpoch)
		if ids[0] != "" && !slices.Contains(ids, key) && !slices.Contains(ids, strconv.Itoa(k)) ||
			statuses[0] != "" && !slices.Contains(statuses, status) {
			continue
		}
		out = append(out, map[string]any{"index": strconv.Itoa(k), "balance": decimal(state.Balances[k]),
			"status": status,
			"validator": map[string]any{"pubkey": key, "withdrawal_credentials": common.Hash(v.Credentials),
				"effective_balance": decimal(v.EffectiveBalance), "slashed": v.Slashed,
				"activation_eligibility_epoch": decimal(v.Eligible), "activation_epoch": decimal(v.Active),
				"exit_epoch": decimal(v.Exit), "withdrawable_epoch": decimal(v.Withdrawable)}})
	}
	respond(w, out)
}

// statusOf returns the status of a validator as the beacon node API defines it.
func statusOf(v *beaconchain.Validator, balance, epoch uint64) string {
	switch {
	case epoch < v.Active:
		return "pending_initialized"
	case !v.Exiting():
		return "active_ongoing"
	case epoch < v.Exit && v.Slashed:
		return "active_slashed"
	case epoch < v.Exit:
		return "active_exiting"
	case epoch < v.Withdrawable && v.Slashed:
		return "exited_slashed"
	case epoch < v.Withdrawable:
		return "exited_unslashed"
	case balance > 0:
		return "withdrawal_possible"
	default:
		return "withdrawal_done"
	}
}
