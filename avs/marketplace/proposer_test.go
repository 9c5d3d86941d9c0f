package marketplace

import (
	"bytes"
	"context"
	"errors"
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// podBackend returns a fixed result for podOwner. In its Lookahead contract, only owner has appointed an agent.
type podBackend struct {
	selector, result []byte
	err              error
	owner, agent     common.Hash
}

func (b podBackend) CallContract(_ context.Context, call ethereum.CallMsg, _ *big.Int) ([]byte, error) {
	switch {
	case bytes.Equal(call.Data, b.selector):
		return b.result, b.err
	case bytes.HasSuffix(call.Data, b.owner[:]):
		return b.agent[:], nil
	}
	return make([]byte, common.HashLength), nil
}

func (podBackend) CodeAt(context.Context, common.Address, *big.Int) ([]byte, error) { return nil, nil }

func TestActsForReportsAFailedEndpoint(t *testing.T) {
	pod, err := EigenPod.EigenPodMetaData.GetAbi()
	if err != nil {
		t.Fatal(err)
	}
	owner, agent := common.Hash{31: 2}, common.Hash{31: 3}
	for name, c := range map[string]struct {
		result      []byte
		err         error
		acts, fails bool
	}{
		"EigenPod":        {result: owner[:], acts: true},
		"no code":         {},
		"other contract":  {err: errors.New("execution reverted")},
		"old contract":    {err: errors.New("invalid jump destination")},
		"failed endpoint": {err: errors.New("429 Too Many Requests"), fails: true},
	} {
		contract := &Contract{backend: podBackend{pod.Methods["podOwner"].ID, c.result, c.err, owner, agent}}
		acts, _, err := contract.ActsFor(t.Context(), common.BytesToAddress(agent[:]), beaconchain.Root{0: 1, 31: 1})
		if acts != c.acts || (err != nil) != c.fails {
			t.Errorf("%s: got %t, %v", name, acts, err)
		}
	}
}
