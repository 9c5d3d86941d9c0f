// Package sidecartest is a mock of EigenLayer's sidecar for tests. It serves the routes and JSON formats of
// Layr-Labs/protocol-apis (sidecar/v1/rewards) on loopback. Its Merkle trees do not share code with the client's.
package sidecartest

import (
	"encoding/json"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
)

// Earnings holds cumulative amounts by earner and token.
type Earnings map[common.Address]map[common.Address]*big.Int

// Add adds to an earner's amount of a token.
func (e Earnings) Add(earner, token common.Address, amount *big.Int) {
	if e[earner] == nil {
		e[earner] = map[common.Address]*big.Int{}
	}
	if e[earner][token] == nil {
		e[earner][token] = new(big.Int)
	}
	e[earner][token].Add(e[earner][token], amount)
}

// Root returns the Merkle root of the earnings, which EigenLayer calls the distribution root.
func (e Earnings) Root() common.Hash {
	root, _ := prove(e.earnerLeaves(), 0)
	return root
}

func sorted[V any](m map[common.Address]V) []common.Address {
	return slices.SortedFunc(maps.Keys(m), common.Address.Cmp)
}

func (e Earnings) earnerLeaves() (leaves []common.Hash) {
	for _, earner := range sorted(e) {
		root, _ := prove(e.tokenLeaves(earner), 0)
		leaves = append(leaves, crypto.Keccak256Hash([]byte{0}, earner[:], root[:]))
	}
	return leaves
}

func (e Earnings) tokenLeaves(earner common.Address) (leaves []common.Hash) {
	for _, token := range sorted(e[earner]) {
		leaves = append(leaves, crypto.Keccak256Hash([]byte{1}, token[:], common.BigToHash(e[earner][token]).Bytes()))
	}
	return leaves
}

// prove returns the root of the leaves, padded with zeros to a power of two, and the proof of one leaf.
func prove(leaves []common.Hash, index int) (common.Hash, []byte) {
	if len(leaves) == 1 {
		return leaves[0], []byte{}
	}
	half := 1
	for 2*half < len(leaves) {
		half *= 2
	}
	left, leftProof := prove(leaves[:half], index%half)
	right, rightProof := prove(slices.Concat(leaves[half:], make([]common.Hash, 2*half-len(leaves))), index%half)
	root := crypto.Keccak256Hash(left[:], right[:])
	if index < half {
		return root, append(leftProof, right[:]...)
	}
	return root, append(rightProof, left[:]...)
}

// Server is a running mock. Like the public sidecar, its base URL has a path.
type Server struct {
	URL string

	mu      sync.Mutex // guards the rest
	roots   []Earnings // by index; the last one is the active root
	pending Earnings
}

type object = map[string]any

// Start starts a mock without roots, and stops it when the test ends.
func Start(t testing.TB) *Server {
	t.Helper()
	s, mux := new(Server), http.NewServeMux()
	for pattern, handle := range map[string]func(*http.Request) object{
		"GET /devnet/rewards/v1/earners/{earner}/summarized-rewards": s.summary,
		"POST /devnet/rewards/v1/claim-proof":                        s.proof,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.mu.Lock()
			defer s.mu.Unlock()
			response := handle(r)
			if response == nil {
				w.WriteHeader(http.StatusInternalServerError)
				response = object{"code": 13, "message": "no distribution root found", "details": []any{}}
			}
			_ = json.NewEncoder(w).Encode(response) // the client may have disconnected
		})
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s.URL = server.URL + "/devnet"
	return s
}

// Publish adds a rewards root with the amounts in active, which can be claimed. The pending amounts are reported as
// earned in addition, but cannot be claimed yet.
func (s *Server) Publish(active, pending Earnings) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.roots, s.pending = append(s.roots, active), pending
}

func (s *Server) summary(r *http.Request) object {
	if len(s.roots) == 0 {
		return nil
	}
	earner, earned := common.HexToAddress(r.PathValue("earner")), Earnings{}
	active := s.roots[len(s.roots)-1][earner]
	for _, amounts := range []map[common.Address]*big.Int{active, s.pending[earner]} {
		for token, amount := range amounts {
			earned.Add(earner, token, amount)
		}
	}
	rewards := []object{}
	for token, amount := range earned[earner] {
		claimable := "0"
		if active[token] != nil {
			claimable = active[token].String()
		}
		rewards = append(rewards, object{"token": strings.ToLower(token.Hex()), "earned": amount.String(),
			"active": claimable, "claimed": "0", "claimable": claimable})
	}
	return object{"rewards": rewards}
}

func (s *Server) proof(r *http.Request) object {
	var request struct {
		Earner    common.Address   `json:"earnerAddress"`
		Tokens    []common.Address `json:"tokens"`
		RootIndex uint32           `json:"rootIndex,string"`
	}
	if json.NewDecoder(r.Body).Decode(&request) != nil || int(request.RootIndex) >= len(s.roots) {
		return nil
	}
	e := s.roots[request.RootIndex]
	index := slices.Index(sorted(e), request.Earner)
	if index < 0 {
		return nil
	}
	root, earnerProof := prove(e.earnerLeaves(), index)
	tokenRoot, _ := prove(e.tokenLeaves(request.Earner), 0)
	indices, proofs, leaves := []int{}, [][]byte{}, []object{}
	for _, token := range request.Tokens {
		i := slices.Index(sorted(e[request.Earner]), token)
		if i < 0 {
			return nil
		}
		_, proof := prove(e.tokenLeaves(request.Earner), i)
		indices, proofs = append(indices, i), append(proofs, proof)
		leaves = append(leaves, object{"token": token.Hex(), "cumulativeEarnings": e[request.Earner][token].String()})
	}
	return object{"proof": object{
		"root": root[:], "rootIndex": request.RootIndex, "earnerIndex": index, "earnerTreeProof": earnerProof,
		"earnerLeaf":   object{"earner": request.Earner.Hex(), "earnerTokenRoot": tokenRoot[:]},
		"tokenIndices": indices, "tokenTreeProofs": proofs, "tokenLeaves": leaves,
	}}
}
