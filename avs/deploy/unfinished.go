package deploy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// ErrCannotResume means that a deployment can never be completed. Its contracts refer to each other by addresses that
// follow from the account's nonces, and one of those nonces was used without creating the planned contract.
var ErrCannotResume = errors.New("the deployment cannot be resumed")

// Unfinished records a deployment that has begun. The addresses of its contracts follow from the account and the first
// nonce, so a later run can find out which ones are missing. The record is stored next to the deployment file until
// that file is written.
type Unfinished struct {
	ChainID uint64         `json:"chain_id"`
	From    common.Address `json:"from"`
	Nonce   uint64         `json:"nonce"`  // The nonce of the first transaction.
	Block   uint64         `json:"block"`  // the head block before the first transaction
	Config  hexutil.Bytes  `json:"config"` // digest of the configuration
}

// UnfinishedFile returns the path of the file that records an unfinished deployment, given the path of the deployment
// file.
func UnfinishedFile(deployment string) string { return deployment + ".unfinished" }

// Begin returns the record of the unfinished deployment for a deployment file. If there is none, it writes a new one.
func Begin(ctx context.Context, backend Backend, file string, chainID uint64, from common.Address,
	config []byte) (*Unfinished, error) {
	u, err := FindUnfinished(file, chainID, from, config)
	if u != nil || err != nil {
		return u, err
	}
	if u, err = beginNow(ctx, backend, from); err != nil {
		return nil, err
	}
	u.ChainID, u.Config = chainID, crypto.Keccak256(config)
	raw, err := json.MarshalIndent(u, "", "  ")
	if err != nil {
		return nil, err
	}
	if err := atomicfile.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return nil, fmt.Errorf("create the directory of the deployment file: %w", err)
	}
	if err := atomicfile.Write(UnfinishedFile(file), append(raw, '\n'), 0o644); err != nil {
		return nil, fmt.Errorf("record the start of the deployment: %w", err)
	}
	return u, nil
}

// beginNow describes a deployment that starts with the account's next transaction.
func beginNow(ctx context.Context, backend Backend, from common.Address) (*Unfinished, error) {
	nonce, err := backend.PendingNonceAt(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	block, err := backend.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the head block: %w", err)
	}
	mined, err := minedNonce(ctx, backend, from, nil) // a transaction pool can lag behind its chain
	if err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	return &Unfinished{From: from, Nonce: max(nonce, mined), Block: block}, nil
}

// FindUnfinished reads the record that Begin wrote, and returns nil if there is none. It returns an error if the record
// is for a different chain, account or configuration.
func FindUnfinished(file string, chainID uint64, from common.Address, config []byte) (*Unfinished, error) {
	path := UnfinishedFile(file)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for an unfinished deployment: %w", err)
	}
	u := new(Unfinished)
	if err := json.Unmarshal(raw, u); err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): delete it to start over", path, err)
	}
	if u.ChainID != chainID || u.From != from || !bytes.Equal(u.Config, crypto.Keccak256(config)) {
		return nil, fmt.Errorf("%s records an unfinished deployment by %s on chain %d, with another configuration or "+
			"account: repeat the original command to resume it, or delete the file to start over",
			path, u.From, u.ChainID)
	}
	return u, nil
}

// Done deletes the record of the unfinished deployment. Call it after the deployment file has been written.
func (u *Unfinished) Done(file string) error {
	if err := os.Remove(UnfinishedFile(file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the deployment is complete, but its record cannot be deleted: %w", err)
	}
	return nil
}

// missing returns the contract creations that have not been executed yet. Creation i belongs to the nonce u.Nonce+i. It
// returns ErrCannotResume if a nonce was used by anything other than its creation.
func (u *Unfinished) missing(ctx context.Context, backend Backend, creations []Step) ([]Step, error) {
	// All reads refer to one block, so that a transaction that is mined meanwhile cannot look like a failed one.
	head, err := backend.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the head block: %w", err)
	}
	block := new(big.Int).SetUint64(head)
	for i, step := range creations {
		code, err := backend.CodeAt(ctx, *step.At, block)
		if err != nil {
			return nil, fmt.Errorf("read the code at %s: %w", step.At, err)
		}
		nonce := u.Nonce + uint64(i)
		if len(code) == 0 {
			return creations[i:], u.checkUnused(ctx, backend, block, nonce, step)
		}
		if !containsRuntime(step.Data, code) {
			return nil, fmt.Errorf("%w: nonce %d of account %s was reserved for %q, but created a different contract. "+
				"If another release began the deployment, you can finish it with that release",
				ErrCannotResume, nonce, u.From, step.Name)
		}
	}
	return nil, nil
}

// containsRuntime reports whether creation code contains a contract's runtime code, apart from the values of its
// immutable variables. It compares all of the code, because two releases of a contract can begin and end alike.
func containsRuntime(creation, runtime []byte) bool {
	const push32 = 0x7f
	placeholder := [1 + common.HashLength]byte{push32} // The constructor replaces these zeros with an immutable.
	for ; len(creation) >= len(runtime); creation = creation[1:] {
		i := 0
		for i < len(runtime) && runtime[i] == creation[i] {
			if bytes.HasPrefix(creation[i:], placeholder[:]) {
				i += common.HashLength
			}
			i++
		}
		if i == len(runtime) {
			return true
		}
	}
	return false
}

// checkUnused checks that nonce is the account's next one at a block.
func (u *Unfinished) checkUnused(ctx context.Context, backend Backend, block *big.Int, nonce uint64, step Step) error {
	next, err := minedNonce(ctx, backend, u.From, block)
	switch {
	case err != nil:
		return fmt.Errorf("read the nonce of %s: %w", u.From, err)
	case next > nonce:
		return fmt.Errorf("%w: nonce %d of account %s was reserved for %q, but there is no contract at %s. The "+
			"transaction reverted, or another program used the account",
			ErrCannotResume, nonce, u.From, step.Name, step.At)
	case next < nonce:
		return fmt.Errorf("the next nonce of account %s is %d, but the deployment continues at %d: wait until its "+
			"pending transactions are mined, and check that the Ethereum node is synchronized", u.From, next, nonce)
	}
	return nil
}

// nonceReader is a Backend that reads the nonce of an account at a block.
type nonceReader interface {
	NonceAt(ctx context.Context, account common.Address, block *big.Int) (uint64, error)
}

var _ nonceReader = (*ethclient.Client)(nil)

// minedNonce returns the account's nonce at a block. Backend does not require NonceAt, so it may have to use the
// pending nonce, which is the same if the account has no pending transactions.
func minedNonce(ctx context.Context, backend Backend, account common.Address, block *big.Int) (uint64, error) {
	if reader, ok := backend.(nonceReader); ok {
		return reader.NonceAt(ctx, account, block)
	}
	return backend.PendingNonceAt(ctx, account)
}
