package rpctest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/ethereum/go-ethereum/common/hexutil"
)

// reply returns the response to one call, modified according to h.
func (p *Provider) reply(h Behaviour, q request) response {
	out := response{Version: "2.0", ID: q.ID}
	head := uint64(0)
	if h.Finality > 0 || h.LogsKept > 0 || h.StateKept > 0 {
		head = p.head()
	}
	if h.Finality > 0 {
		final := fmt.Appendf(nil, `"0x%x"`, head-min(head, h.Finality))
		for i := range q.Params {
			if bytes.Equal(q.Params[i], []byte(`"finalized"`)) || bytes.Equal(q.Params[i], []byte(`"safe"`)) {
				q.Params[i] = final
			}
		}
	}
	switch q.Method {
	case "eth_getLogs":
		if done := p.logs(h, q, head, &out); done {
			return out
		}
	case "eth_call", "eth_getCode", "eth_getBalance":
		if n, ok := p.number(q.Params[1]); ok && h.StateKept > 0 && n+h.StateKept < head {
			out.Error = &failure{Code: -32000, Message: "missing trie node 5ae1 (path ) state is not available"}
			return out
		}
	case "eth_sendRawTransaction":
		p.forward(q, &out)
		switch {
		case out.Error != nil || h.Taken == "":
		case h.Taken == "502":
			out.Error = &failure{Code: http.StatusBadGateway}
		default:
			out.Result, out.Error = nil, &failure{Code: -32000, Message: h.Taken}
		}
		return out
	}
	p.forward(q, &out)
	return out
}

// logs sets an error or an empty result if h does not allow the requested range, and reports whether it did so.
func (p *Provider) logs(h Behaviour, q request, head uint64, out *response) (done bool) {
	var filter struct{ FromBlock, ToBlock hexutil.Uint64 }
	if json.Unmarshal(q.Params[0], &filter) != nil {
		return false
	}
	from, to := uint64(filter.FromBlock), uint64(filter.ToBlock)
	switch {
	case h.LogBlocks > 0 && to-from+1 > h.LogBlocks:
		out.Error = &failure{Code: -32602, Message: fmt.Sprintf("block range exceeds the limit of %d", h.LogBlocks)}
	case h.LogsKept == 0 || from+h.LogsKept >= head:
		return false
	case h.Forgets:
		out.Result = json.RawMessage("[]")
	default:
		out.Error = &failure{Code: 4444, Message: "pruned history unavailable"}
	}
	return true
}

// number resolves a block parameter that is a number or a hash. It returns false for tags such as "latest".
func (p *Provider) number(raw json.RawMessage) (uint64, bool) {
	var n hexutil.Uint64
	if json.Unmarshal(raw, &n) == nil {
		return uint64(n), true
	}
	var at struct{ BlockHash string }
	if json.Unmarshal(raw, &at) != nil || at.BlockHash == "" {
		return 0, false
	}
	p.mu.Lock()
	known, ok := p.numbers[at.BlockHash]
	p.mu.Unlock()
	if ok {
		return known, true
	}
	var block struct{ Number hexutil.Uint64 }
	if !p.query("eth_getBlockByHash", `"`+at.BlockHash+`",false`, &block) {
		return 0, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.numbers[at.BlockHash] = uint64(block.Number)
	return uint64(block.Number), true
}

func (p *Provider) head() uint64 {
	var n hexutil.Uint64
	p.query("eth_blockNumber", "", &n)
	return uint64(n)
}

func (p *Provider) query(method, params string, into any) bool {
	var out response
	p.forward(request{ID: json.RawMessage("1"), Method: method, Params: []json.RawMessage{}}, &out, params)
	return out.Error == nil && json.Unmarshal(out.Result, into) == nil
}

// forward sends the call to the upstream node. If params is given, it replaces the call's parameters with that JSON
// text.
func (p *Provider) forward(q request, out *response, params ...string) {
	list, err := json.Marshal(q.Params)
	if len(params) > 0 {
		list = []byte("[" + params[0] + "]")
	}
	if err == nil {
		body := fmt.Appendf(nil, `{"jsonrpc":"2.0","id":%s,"method":%q,"params":%s}`, q.ID, q.Method, list)
		var answer *http.Response
		if answer, err = http.Post(p.upstream, "application/json", bytes.NewReader(body)); err == nil {
			err = json.NewDecoder(answer.Body).Decode(out)
			_ = answer.Body.Close() // The body has already been read.
		}
	}
	if err != nil {
		out.Error = &failure{Code: -32603, Message: err.Error()}
	}
}
