package chain

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
)

// maxDigests is the number of digests that fit in the output of a contract creation (EIP-170).
const maxDigests = 24_575 / common.HashLength

// Template is a call that can be made for any account.
type Template struct {
	Call
	Offset int // The position in Data of the 32-byte word that holds the account's address.
}

// For returns the call for one account.
func (t Template) For(account common.Address) Call {
	data := slices.Clone(t.Data)
	copy(data[t.Offset:], common.LeftPadBytes(account[:], wordSize))
	return Call{To: t.To, Data: data}
}

// Digest returns the hash of the results of one account's calls, or zero if a call reverted.
func Digest(results []Result) (digest common.Hash) {
	for _, r := range results {
		if r.Err != nil {
			return common.Hash{}
		}
		digest = crypto.Keccak256Hash(digest[:], r.Data)
	}
	return digest
}

// Digests makes all calls for each account in a single eth_call, and returns the Digest of each account's results. It
// lets a caller confirm that results which it already has are still true. The eth_call simulates a contract creation,
// so no contract has to be deployed.
//
// Digests returns an error if any call reverts, or if the endpoints do not support such an eth_call. The caller should
// then use CallAll. An endpoint is therefore only dropped if it returns false digests, and not if it fails.
func (v View) Digests(ctx context.Context, calls []Template, accounts []common.Address) ([]common.Hash, error) {
	if len(accounts) == 0 {
		return nil, nil
	}
	if len(accounts) > maxDigests {
		return nil, fmt.Errorf("digests of %d accounts: the limit is %d", len(accounts), maxDigests)
	}
	creation := map[string]any{"input": hexutil.Bytes(digestProgram(calls, accounts))}
	output, err := decide(ctx, v.chain, "eth_call", func(ctx context.Context, e *endpoint) (hexutil.Bytes, error) {
		var output hexutil.Bytes
		if err := e.call(ctx, v.chain.cfg.ChainID, &output, "eth_call", creation, v.block()); err != nil {
			return nil, &declinedError{text: err.Error()}
		}
		if len(output) != 1+len(accounts)*common.HashLength {
			return nil, &declinedError{text: "the endpoint does not return the output of a contract creation"}
		}
		return output, nil
	})
	if err != nil {
		return nil, fmt.Errorf("digests of %d accounts: %w", len(accounts), err)
	}
	digests := make([]common.Hash, len(accounts))
	for i := range digests {
		digests[i] = common.Hash(output[1+i*common.HashLength:])
	}
	return digests, nil
}
