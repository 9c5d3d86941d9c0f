package pod

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/filelock"
)

// journal records which deposits of a deposit file were sent. Its file is a JSON object with three kinds of entries:
//
//   - "tx-HASH": a signed transaction in hex, which a transaction pool has accepted.
//   - "mined-DEPOSIT_DATA_ROOT": the hash of the successful transaction with that deposit.
//   - "PUBKEY": a signed transaction in hex, written by version 0.2.0 or earlier. It may never have been accepted.
type journal struct {
	file    string
	entries map[string]string
	signed  []*types.Transaction // The signed transactions that the file contained when it was read.
}

const minedPrefix = "mined-"

func minedKey(e *beaconchain.DepositEntry) string { return fmt.Sprintf("%s%x", minedPrefix, e.Root()) }

// readJournal reads a journal. A missing file is an empty journal.
func readJournal(file string) (*journal, error) {
	j := &journal{file: file, entries: map[string]string{}}
	raw, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the deposit journal: %w", err)
	}
	if err = json.Unmarshal(raw, &j.entries); err == nil && j.entries == nil {
		err = errors.New("it is not a JSON object")
	}
	for key, value := range j.entries {
		if !strings.HasPrefix(key, minedPrefix) {
			tx := new(types.Transaction)
			err = errors.Join(err, tx.UnmarshalBinary(common.FromHex(value)))
			j.signed = append(j.signed, tx)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("the deposit journal %s is damaged (check the validators' balances with `espresso "+
			"operator pod status --beacon`, then delete it): %w", file, err)
	}
	return j, nil
}

func (j *journal) recordSent(tx *types.Transaction) error {
	raw, err := tx.MarshalBinary()
	if err != nil {
		return err
	}
	j.entries[fmt.Sprintf("tx-%x", tx.Hash())] = hex.EncodeToString(raw)
	return j.save()
}

func (j *journal) recordMined(e *beaconchain.DepositEntry, tx common.Hash) error {
	j.entries[minedKey(e)] = tx.Hex()
	return j.save()
}

func (j *journal) save() error {
	if err := writeFile(j.file, j.entries); err != nil {
		return fmt.Errorf("write the deposit journal: %w", err)
	}
	return nil
}

// depositHistory is the outcome of the transactions that earlier runs recorded for one validator deposit.
type depositHistory struct {
	mined   *common.Hash // a transaction that succeeded
	unknown *common.Hash // a transaction that was either replaced, or mined and then pruned by the RPC endpoint
}

// history looks up the journal's transactions for a deposit. It returns an error if one of them, or one for the same
// validator, could still be mined in addition to a new transaction.
func (p *Pod) history(ctx context.Context, j *journal, e *beaconchain.DepositEntry) (h depositHistory, err error) {
	if hash, ok := j.entries[minedKey(e)]; ok {
		return depositHistory{mined: new(common.HexToHash(hash))}, nil
	}
	root := e.Root()
	for _, tx := range j.signed {
		if !bytes.Contains(tx.Data(), e.Pubkey[:]) {
			continue
		}
		same := bytes.Contains(tx.Data(), root[:]) // both deposit functions take the key and the root as arguments
		receipt, err := p.chain.TransactionReceipt(ctx, tx.Hash())
		switch {
		case err == nil && same && receipt.Status == types.ReceiptStatusSuccessful:
			return depositHistory{mined: new(tx.Hash())}, nil
		case err == nil:
			continue
		case !errors.Is(err, ethereum.NotFound):
			return h, fmt.Errorf("read the receipt of deposit transaction %s: %w", tx.Hash(), err)
		}
		used, err := p.checkNotPending(ctx, tx, j.file)
		if err != nil {
			return h, err
		}
		if used && same {
			h.unknown = new(tx.Hash())
		}
	}
	return h, nil
}

// checkNotPending returns an error if an earlier deposit transaction that has no receipt could still be mined in
// addition to a new one. It cannot be if its nonce is used, which the result reports, or if the account's next
// transaction will take that nonce.
func (p *Pod) checkNotPending(ctx context.Context, tx *types.Transaction, file string) (used bool, err error) {
	from, err := types.Sender(types.LatestSignerForChainID(tx.ChainId()), tx)
	if err != nil {
		return false, fmt.Errorf("read the sender of deposit transaction %s: %w", tx.Hash(), err)
	}
	pending, err := p.chain.PendingNonceAt(ctx, from)
	if err != nil {
		return false, fmt.Errorf("read the pending nonce of %s: %w", from, err)
	}
	next, err := p.chain.NonceAt(ctx, from, nil)
	if err != nil {
		return false, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	switch {
	case next > tx.Nonce():
		return true, nil
	case pending > tx.Nonce():
		return false, refused("deposit transaction %s of %s is still pending. To complete it, run this command from "+
			"that account with --broadcast", tx.Hash(), from)
	case from != p.cfg.Wallet.Address || next < tx.Nonce():
		return false, refused("deposit transaction %s in %s could still be mined, because %s has not used nonce %d. "+
			"Use that nonce for another transaction first. If the journal is from a different network, delete it",
			tx.Hash(), file, from, tx.Nonce())
	}
	return false, nil
}

// lock prevents other processes from sending deposits whose journal is in the same directory, until unlock is called or
// the process ends.
func lock(journal string) (unlock func(), err error) {
	held, err := filelock.AcquireExisting(filepath.Dir(journal))
	if errors.Is(err, filelock.ErrLocked) {
		return nil, refused("another process is sending deposits from %s: wait for it", filepath.Dir(journal))
	}
	if err != nil {
		return nil, fmt.Errorf("lock the deposits: %w", err)
	}
	return func() { _ = held.Close() }, nil
}

// writeFile atomically replaces a file with the JSON form of content.
func writeFile(file string, content any) error {
	raw, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(file, append(raw, '\n'), 0o600)
}
