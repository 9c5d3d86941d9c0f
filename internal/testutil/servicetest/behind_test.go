//go:build unix

package servicetest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator/builders"
)

// behindRPC simulates an Ethereum or rollup node that has no block after head.
type behindRPC struct {
	upstream    string
	head, final hexutil.Uint64
	syncing     any             // the result of eth_syncing
	status      json.RawMessage // the result of espresso_status, which only a rollup node has
}

type rpcMessage struct {
	Version string            `json:"jsonrpc"`
	ID      json.RawMessage   `json:"id"`
	Method  string            `json:"method,omitempty"`
	Params  []json.RawMessage `json:"params,omitempty"`
	Result  json.RawMessage   `json:"result,omitempty"`
	Error   json.RawMessage   `json:"error,omitempty"`
}

func newBehindRPC(t *testing.T, upstream string, s state) *behindRPC {
	b := &behindRPC{upstream: upstream, syncing: false}
	b.final = b.numberOf(t.Context(), "eth_getBlockByNumber", "finalized")
	b.head = b.numberOf(t.Context(), "eth_getBlockByNumber", "latest")
	b.status = b.forward(t.Context(), rpcMessage{Version: "2.0", ID: encode(1), Method: "espresso_status"}).Result
	if s == syncing {
		b.syncing = object{"startingBlock": "0x0", "currentBlock": hexutil.Uint64(emptyBlocks), "highestBlock": b.head}
		b.head, b.final = emptyBlocks, emptyBlocks-devl1.DefaultFinality
	}
	return b
}

func (b *behindRPC) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if call, err := decode[rpcMessage](body, err); err == nil {
		respond(w, http.StatusOK, b.reply(r.Context(), call))
		return
	}
	batch, _ := decode[[]rpcMessage](body, err)
	for i, call := range batch {
		batch[i] = b.reply(r.Context(), call)
	}
	respond(w, http.StatusOK, batch)
}

func (b *behindRPC) reply(ctx context.Context, call rpcMessage) rpcMessage {
	result := func(v any) rpcMessage { return rpcMessage{Version: "2.0", ID: call.ID, Result: encode(v)} }
	if call.Method == "eth_estimateGas" && len(call.Params) == 1 {
		call.Params = append(call.Params, encode("latest"))
	}
	head, final := string(encode(b.head)), string(encode(b.final))
	tags := strings.NewReplacer(`"latest"`, head, `"pending"`, head, `"safe"`, final, `"finalized"`, final)
	for i, param := range call.Params {
		call.Params[i] = []byte(tags.Replace(string(param)))
	}
	switch call.Method {
	case "eth_blockNumber":
		return result(b.head)
	case "eth_syncing":
		return result(b.syncing)
	case "espresso_status":
		return result(b.status)
	case "eth_sendRawTransaction": // The transaction never leaves this node's pool.
		raw, _ := decode[hexutil.Bytes](call.Params[0], nil)
		return result(crypto.Keccak256Hash(raw))
	case "eth_call", "eth_estimateGas", "eth_getCode", "eth_getBalance", "eth_getTransactionCount":
		if b.lacksBlock(ctx, call.Params[1]) {
			return rpcError(call, "header not found")
		}
	}
	response := b.forward(ctx, call)
	if logs, err := decode[[]json.RawMessage](response.Result, nil); err == nil && call.Method == "eth_getLogs" {
		return result(slices.DeleteFunc(logs, func(log json.RawMessage) bool { return blockOf(log) > b.head }))
	}
	if blockOf(response.Result) > b.head {
		return result(nil)
	}
	return response
}

func (b *behindRPC) lacksBlock(ctx context.Context, param json.RawMessage) bool {
	at, _ := decode[rpc.BlockNumberOrHash](param, nil)
	if hash, ok := at.Hash(); ok {
		return b.numberOf(ctx, "eth_getBlockByHash", hash) > b.head
	}
	number, _ := at.Number()
	return int64(number) > int64(b.head)
}

func (b *behindRPC) numberOf(ctx context.Context, method string, block any) hexutil.Uint64 {
	params := []json.RawMessage{encode(block), encode(false)}
	return blockOf(b.forward(ctx, rpcMessage{Version: "2.0", ID: encode(1), Method: method, Params: params}).Result)
}

func (b *behindRPC) forward(ctx context.Context, call rpcMessage) rpcMessage {
	response, err := decode[rpcMessage](fetch(ctx, web, http.MethodPost, b.upstream, encode(call)))
	if err != nil {
		return rpcError(call, err.Error())
	}
	return response
}

func rpcError(call rpcMessage, message string) rpcMessage {
	return rpcMessage{Version: "2.0", ID: call.ID, Error: encode(object{"code": -32000, "message": message})}
}

// blockOf returns the block number in a block, transaction, receipt or log, and 0 for any other value.
func blockOf(value json.RawMessage) hexutil.Uint64 {
	fields, _ := decode[struct{ Number, BlockNumber hexutil.Uint64 }](value, nil)
	return max(fields.Number, fields.BlockNumber)
}

// behindSequencer simulates a sequencer node that has lost its peers.
type behindSequencer struct {
	upstream http.Handler
	status   schema.Status
	frozen   map[string]json.RawMessage // the responses that describe the tip, by path
}

func freezeSequencer(w *workspace, api string) *behindSequencer {
	b := &behindSequencer{upstream: proxy(api), frozen: map[string]json.RawMessage{}}
	for _, path := range []string{"/v0/checkpoint/latest", "/v0/evidence", "/v0/node/stake-table/current",
		"/v0/node/block-height", "/v0/status/block-height", "/v0/availability/limits", "/v0/status"} {
		w.await(path, func(ctx context.Context) (err error) {
			b.frozen[path], err = fetch(ctx, web, http.MethodGet, api+path, nil)
			return err
		})
	}
	must(w.t, json.Unmarshal(b.frozen["/v0/status"], &b.status))
	return b
}

func (b *behindSequencer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case b.frozen[r.URL.Path] != nil:
		respond(w, http.StatusOK, b.frozen[r.URL.Path])
	case isStream(r):
		stream(w, r, func() []byte { return nil })
	case r.Method == http.MethodPost: // The transaction never leaves this node's mempool.
		tx, _ := decode[builders.Transaction](io.ReadAll(r.Body))
		respond(w, http.StatusOK, schema.TxHash(payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload}.Hash()))
	case b.has(r.URL.Path):
		b.upstream.ServeHTTP(w, r)
	default:
		respond(w, http.StatusNotFound, schema.Error{Error: "not decided yet", Reason: schema.ReasonNotFound})
	}
}

// has reports whether a path names heights or an epoch, and the node has reached them.
func (b *behindSequencer) has(path string) (found bool) {
	limit := b.status.Height
	if strings.HasPrefix(path, "/v0/node/") {
		limit = uint64(b.status.Epoch)
	}
	path, _, _ = strings.Cut(path, "/namespace")
	if _, place, isBlob := strings.Cut(strings.Replace(path, "/blobs/", "/blob/", 1), "/blob/"); isBlob {
		path, _, _ = strings.Cut(place, "/")
	}
	for part := range strings.SplitSeq(path, "/") {
		if number, err := strconv.ParseUint(part, 10, 64); err == nil {
			found = number <= limit // The last number is the highest.
		}
	}
	return found
}

// behindBeacon simulates a beacon node whose head no longer advances. Each block of l1 is one slot.
func behindBeacon(t *testing.T, l1 *devl1.L1, s state) http.Handler {
	head, err := l1.Client().BlockNumber(t.Context())
	must(t, err)
	var distance uint64
	if s == syncing {
		head, distance = emptyBlocks, head-emptyBlocks
	}
	upstream := proxy(l1.Beacon())
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/eth/v1/node/syncing" {
			respond(w, http.StatusOK, object{"data": object{
				"head_slot":     fmt.Sprint(head),
				"sync_distance": fmt.Sprint(distance),
				"is_syncing":    s == syncing,
			}})
			return
		}
		r.URL.Path = strings.TrimSuffix(strings.Replace(r.URL.Path+"/", "/head/", fmt.Sprintf("/%d/", head), 1), "/")
		upstream.ServeHTTP(w, r)
	})
}
