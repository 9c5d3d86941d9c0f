package chain_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// ethereum starts a chain of ten blocks that only advances when the test mines. Its token is first minted in block 9.
func ethereum(t *testing.T, seed string) (*devl1.L1, *bindings.DevToken) {
	t.Helper()
	l1, err := devl1.Start(t.Context(), devl1.Config{BlockTime: -1, Seed: seed, Accounts: 2})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l1.Close(); err != nil {
			t.Error(err)
		}
	})
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	_, _, token, err := bindings.DeployDevToken(signer, l1.Client(), "Test", "TEST")
	if err != nil {
		t.Fatal(err)
	}
	mine(t, l1, 8)
	mint(t, l1, token, 7)
	mine(t, l1, 1)
	return l1, token
}

func mint(t *testing.T, l1 *devl1.L1, token *bindings.DevToken, amount int64) {
	t.Helper()
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := token.Mint(signer, signer.From, big(amount)); err != nil {
		t.Fatal(err)
	}
	mine(t, l1, 1)
}

func mine(t *testing.T, l1 *devl1.L1, n int) {
	t.Helper()
	if err := l1.Mine(n); err != nil {
		t.Fatal(err)
	}
}

// caller returns a read-only binding of the token.
func caller(t *testing.T, at bind.ContractCaller, l1 *devl1.L1) *bindings.DevTokenCaller {
	t.Helper()
	token, err := bindings.NewDevTokenCaller(tokenAddress(l1), at)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// provider is a proxy in front of an embedded chain that can alter the responses.
type provider struct {
	*httptest.Server
	mu    sync.Mutex
	fault func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage
	hang  chan struct{} // If it is not nil, responses wait until it is closed.
}

func newProvider(t *testing.T, behind string) *provider {
	t.Helper()
	p := new(provider)
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.serve(w, r, behind)
	}))
	t.Cleanup(p.Close)
	return p
}

// behave sets the function that alters responses. nil makes the provider honest again.
func (p *provider) behave(fault func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage,
	hang chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault, p.hang = fault, hang
}

func (p *provider) serve(w http.ResponseWriter, r *http.Request, behind string) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	p.mu.Lock()
	fault, hang := p.fault, p.hang
	p.mu.Unlock()
	if hang != nil {
		select {
		case <-hang:
		case <-r.Context().Done():
		}
		return
	}
	resp, err := http.Post(behind, "application/json", bytes.NewReader(body)) //nolint:noctx // the test ends the chain behind
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		return
	}
	if fault != nil {
		answer = changeResults(body, answer, fault)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Write(answer)
}

// changeResults applies fault to each result of a call or a batch.
func changeResults(body, answer []byte, fault func(string, []json.RawMessage, json.RawMessage) json.RawMessage) []byte {
	type request struct {
		ID     json.RawMessage   `json:"id"`
		Method string            `json:"method"`
		Params []json.RawMessage `json:"params"`
	}
	var asked []request
	replies := []map[string]json.RawMessage{{}}
	batch := body[0] == '['
	if batch {
		if json.Unmarshal(body, &asked) != nil || json.Unmarshal(answer, &replies) != nil {
			return answer
		}
	} else {
		asked = make([]request, 1)
		if json.Unmarshal(body, &asked[0]) != nil || json.Unmarshal(answer, &replies[0]) != nil {
			return answer
		}
	}
	for i, q := range asked {
		if i < len(replies) && replies[i]["result"] != nil && bytes.Equal(replies[i]["id"], q.ID) {
			replies[i]["result"] = fault(q.Method, q.Params, replies[i]["result"])
		}
	}
	out, err := json.Marshal(replies)
	if !batch {
		out, err = json.Marshal(replies[0])
	}
	if err != nil {
		return answer
	}
	return out
}
