package registry_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
)

// simRPC serves a simulated chain over JSON-RPC on loopback. An optional fault alters the responses.
type simRPC struct {
	*httptest.Server
	d    *deploy.Deployment
	mu   sync.Mutex
	from *simChain
	bad  *fault
}

// fault describes how a provider misbehaves. Every field is optional.
type fault struct {
	history *simChain                                               // Serve this chain instead.
	id      uint64                                                  // Report this chain ID instead.
	back    int                                                     // Lag by this many blocks.
	stale   bool                                                    // Serve the state of the parent block.
	answer  func(method string, out []any) ([]any, error)           // Alter the result of a contract call.
	result  func(method string, raw []byte) []byte                  // Alter a JSON-RPC result.
	whole   func(w http.ResponseWriter, body []byte) (handled bool) // Replace the HTTP response.

	noCreations bool // Reject an eth_call without a recipient.
}

func newSimRPC(t testing.TB, d *deploy.Deployment, from *simChain) *simRPC {
	t.Helper()
	s := &simRPC{d: d, from: from}
	s.Server = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(s.Close)
	return s
}

func (s *simRPC) behave(f *fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bad = f
}

type simRequest struct {
	ID     json.RawMessage   `json:"id"`
	Method string            `json:"method"`
	Params []json.RawMessage `json:"params"`
}

func (s *simRPC) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	bad := s.bad
	s.mu.Unlock()
	if bad == nil {
		bad = new(fault)
	}
	var out []byte
	if body[0] == '[' {
		var batch []simRequest
		if json.Unmarshal(body, &batch) != nil {
			return
		}
		var parts []string
		for _, q := range batch {
			parts = append(parts, string(s.reply(bad, q)))
		}
		out = []byte("[" + strings.Join(parts, ",") + "]")
	} else {
		var q simRequest
		if json.Unmarshal(body, &q) != nil {
			return
		}
		out = s.reply(bad, q)
	}
	w.Header().Set("Content-Type", "application/json")
	if bad.whole != nil && bad.whole(w, out) {
		return
	}
	w.Write(out)
}

func (s *simRPC) reply(bad *fault, q simRequest) []byte {
	result, err := s.result(bad, q)
	if err != nil {
		var data string
		var reverted *simRevert
		if errors.As(err, &reverted) {
			data = fmt.Sprintf(`,"data":"%s"`, hexutil.Encode(reverted.data))
		}
		return fmt.Appendf(nil, `{"jsonrpc":"2.0","id":%s,"error":{"code":-32000,"message":%q%s}}`, q.ID, err, data)
	}
	raw, err := json.Marshal(result)
	if err != nil {
		return nil
	}
	if bad.result != nil {
		raw = bad.result(q.Method, raw)
	}
	return fmt.Appendf(nil, `{"jsonrpc":"2.0","id":%s,"result":%s}`, q.ID, raw)
}

// simRevert is a contract revert.
type simRevert struct{ data []byte }

func (*simRevert) Error() string { return "execution reverted" }

func (s *simRPC) result(bad *fault, q simRequest) (any, error) {
	from := s.from
	if bad.history != nil {
		from = bad.history
	}
	switch q.Method {
	case "eth_chainId":
		if bad.id != 0 {
			return hexutil.Uint64(bad.id), nil
		}
		return hexutil.Uint64(s.d.ChainID), nil
	case "eth_getBlockByNumber":
		b := from.tagged(strings.Trim(string(q.Params[0]), `"`), bad.back)
		if b == nil {
			return nil, nil //nolint:nilnil // JSON-RPC's answer for no such block
		}
		return b.header, nil
	case "eth_getLogs":
		return nil, errors.New("pruned history unavailable")
	case "eth_getBlockByHash":
		var hash common.Hash
		if err := json.Unmarshal(q.Params[0], &hash); err != nil {
			return nil, err
		}
		if b := from.at(hash); b != nil {
			return b.header, nil
		}
		return nil, nil //nolint:nilnil // JSON-RPC's answer for no such block
	}
	block, err := s.stateOf(from, q.Params[1], bad)
	if err != nil {
		return nil, err
	}
	if q.Method == "eth_getCode" {
		return "0x60", nil
	}
	return s.ethCall(block, q.Params[0], bad)
}

func (s *simRPC) ethCall(b *simBlock, params json.RawMessage, bad *fault) (any, error) {
	var call struct {
		To    *common.Address
		Input hexutil.Bytes
	}
	switch err := json.Unmarshal(params, &call); {
	case err != nil:
		return nil, err
	case call.To != nil:
		return s.call(b, *call.To, call.Input, bad)
	case bad.noCreations:
		return nil, errors.New("missing value for required argument to")
	default:
		return s.create(b, call.Input, bad)
	}
}

// tagged resolves a block tag or number as a node would that lags by back blocks.
func (s *simChain) tagged(tag string, back int) *simBlock {
	head, final := s.heights()
	switch tag {
	case "latest":
		return s.block(max(head-back, 0))
	case "finalized":
		return s.block(max(final-back, 0))
	}
	n, err := hexutil.DecodeUint64(tag)
	if err != nil || int(n) > head-back {
		return nil
	}
	return s.block(int(n))
}

// stateOf resolves an EIP-1898 block parameter. It fails for blocks that are not canonical.
func (s *simRPC) stateOf(from *simChain, raw json.RawMessage, bad *fault) (*simBlock, error) {
	var at struct {
		BlockHash        common.Hash
		RequireCanonical bool
	}
	if err := json.Unmarshal(raw, &at); err != nil || !at.RequireCanonical {
		return nil, errors.New("states are read by block hash, canonical")
	}
	b := from.at(at.BlockHash)
	if b == nil || int(b.header.Number.Uint64()) > from.newest()-bad.back ||
		from.block(int(b.header.Number.Uint64())) != b {
		return nil, errors.New("header for hash not found")
	}
	if bad.stale && b.parent != nil {
		return b.parent, nil
	}
	return b, nil
}

func (s *simChain) newest() int {
	head, _ := s.heights()
	return head
}

func (s *simRPC) call(b *simBlock, to common.Address, input []byte, bad *fault) (any, error) {
	meta := map[common.Address]*bind.MetaData{
		s.d.AllocationManager: AllocationManager.AllocationManagerMetaData,
		s.d.DelegationManager: DelegationManager.DelegationManagerMetaData,
		s.d.KeyRegistrar:      KeyRegistrar.KeyRegistrarMetaData, s.d.EspressoAVS: bindings.EspressoAVSMetaData,
	}[to]
	if meta == nil {
		return "0x", nil
	}
	contract, err := meta.GetAbi()
	if err != nil {
		return nil, err
	}
	method, err := contract.MethodById(input)
	if err != nil {
		return nil, err
	}
	in, err := method.Inputs.Unpack(input[4:])
	if err != nil {
		return nil, err
	}
	out, err := b.view(method.Name, in)
	if bad.answer != nil && err == nil {
		out, err = bad.answer(method.Name, out)
	}
	if err != nil {
		return nil, err
	}
	data, err := method.Outputs.Pack(out...)
	return hexutil.Bytes(data), err
}

// view returns the result of a contract call after this block.
func (sb *simBlock) view(method string, in []any) ([]any, error) {
	operator := func(v any) operatorState { return sb.stateOf(v.(common.Address)) } //nolint:forcetypeassert // unpacked by the ABI
	switch method {
	case "getMembers":
		return []any{sb.members()}, nil
	case "getMemberCount":
		return []any{big.NewInt(int64(len(sb.members())))}, nil
	case "isMemberOfOperatorSet":
		return []any{operator(in[0]).member}, nil
	case "DEALLOCATION_DELAY":
		return []any{uint32(400)}, nil
	case "minWithdrawalDelayBlocks":
		return []any{uint32(300)}, nil
	case "weights":
		var gwei []uint64
		for _, o := range in[0].([]common.Address) { //nolint:forcetypeassert // unpacked by the ABI
			s := sb.stateOf(o)
			if s.huge {
				return nil, &simRevert{append([]byte{1, 2, 3, 4}, common.LeftPadBytes(o[:], 32)...)}
			}
			gwei = append(gwei, s.gwei)
		}
		return []any{gwei}, nil
	case "currentKey":
		return []any{[32]byte(operator(in[0]).current)}, nil
	case "socketOf":
		return []any{operator(in[0]).socket}, nil
	case "getBN254Key":
		s := operator(in[1])
		if s.broken {
			return points(nil, 5), nil
		}
		return points(s.key, 0), nil
	}
	return nil, fmt.Errorf("the generated contracts have no %s", method)
}

// points returns a key in KeyRegistrar's format. If key is nil, every coordinate is set to otherwise.
func points(key *bls.PublicKey, otherwise int64) []any {
	n := func(b []byte) *big.Int {
		if b == nil {
			return big.NewInt(otherwise)
		}
		return new(big.Int).SetBytes(b)
	}
	pointBytes := make([][]byte, 6)
	if key != nil {
		g1, g2 := key.G1(), key.G2()
		pointBytes = [][]byte{g1[:32], g1[32:], g2[:32], g2[32:64], g2[64:96], g2[96:]}
	}
	return []any{
		*abi.ConvertType(bindings.G1Point{X: n(pointBytes[0]), Y: n(pointBytes[1])}, new(KeyRegistrar.BN254G1Point)).(*KeyRegistrar.BN254G1Point), //nolint:forcetypeassert // same fields
		KeyRegistrar.BN254G2Point{X: [2]*big.Int{n(pointBytes[2]), n(pointBytes[3])}, Y: [2]*big.Int{n(pointBytes[4]),
			n(pointBytes[5])}},
	}
}
