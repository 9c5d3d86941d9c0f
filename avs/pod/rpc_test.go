package pod_test

import (
	"context"
	"errors"
	"math/big"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/pod"
)

// faultyRPC is an endpoint that changes logs, or fails calls to one address.
type faultyRPC struct {
	*ethclient.Client
	logs    func([]types.Log) ([]types.Log, error)
	address common.Address
	callErr error
}

func (f faultyRPC) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error) {
	logs, err := f.Client.FilterLogs(ctx, q)
	if err != nil {
		return nil, err
	}
	return f.logs(logs)
}

func (f faultyRPC) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	if f.callErr != nil && *call.To == f.address {
		return nil, f.callErr
	}
	return f.Client.CallContract(ctx, call, block)
}

type rpcError string

func (e rpcError) Error() string  { return string(e) }
func (e rpcError) ErrorCode() int { return -32000 }

func TestCheckpointDoesNotRelyOnLogs(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.restake(w.open(), 1, 32e9, 1, 2)
	for name, logs := range map[string]func([]types.Log) ([]types.Log, error){
		"error":    func([]types.Log) ([]types.Log, error) { return nil, errors.New("pruned history") },
		"empty":    func([]types.Log) ([]types.Log, error) { return nil, nil },
		"partial":  func(all []types.Log) ([]types.Log, error) { return all[1:], nil },
		"repeated": func(all []types.Log) ([]types.Log, error) { return []types.Log{all[0], all[0]}, nil },
	} {
		var messages string
		w.cfg.Notify = func(message string) { messages += message }
		p, err := pod.Open(ctx, faultyRPC{Client: w.l1.Client(), logs: logs}, w.cfg)
		must(t, err)
		steps, err := p.Checkpoint(ctx, pod.Source{Node: w.node}, true)
		w.did(steps, err, pod.StartCheckpoint, pod.ProveBalances)
		if s, err := p.Status(ctx, nil); err != nil || s.Checkpoint != 0 || !strings.Contains(messages, "logs") {
			t.Errorf("%s: status %+v, messages %q: %v", name, s, messages, err)
		}
	}
}

func TestFindStaleReportsRPCErrors(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	w.l1.SlashValidator(w.restake(p, 1, 32e9, 1)[0], 2e9)
	must(t, w.l1.Mine(2))
	for message, fails := range map[string]bool{
		"rate limit exceeded": true, "missing trie node": true, "execution reverted": false, "invalid opcode: X": false,
	} {
		chain := faultyRPC{Client: w.l1.Client(), address: p.Address, callErr: rpcError(message)}
		if _, err := pod.FindStale(ctx, chain, w.cfg, w.node, 1); (err != nil) != fails {
			t.Errorf("%s: got %v", message, err)
		}
	}
}

func TestVerifyReplacesProofsThatThePodWouldReject(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.withValidators(1)
	from := pod.Source{Node: w.node, File: filepath.Join(t.TempDir(), "verify.json")}
	_, _, err := p.Verify(ctx, from, false)
	must(t, err)
	_, err = p.Checkpoint(ctx, pod.Source{Node: w.node}, true)
	must(t, err)
	must(t, w.l1.Mine(1))
	_, _, err = p.Verify(ctx, pod.Source{File: from.File}, true)
	w.refuses(err, "older than the pod's latest checkpoint")
	steps, _, err := p.Verify(ctx, from, true)
	w.did(steps, err, pod.Verify)
	steps, _, err = p.Verify(ctx, pod.Source{File: from.File}, true)
	w.did(steps, err)
	w.counts("after the new proofs", 32_000)
}
