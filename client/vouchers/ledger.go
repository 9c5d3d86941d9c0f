package vouchers

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/filelock"
)

// The kinds of record, which are the prefixes of their file names. A directory can hold both.
const (
	kindSigned   = "signed"
	kindReceived = "received"
)

const recordVersion = 1

// Record is the stored state of the payments from one payer to one payee.
type Record struct {
	Version  int           `json:"version"`
	Contract Contract      `json:"contract"`
	Payer    types.Address `json:"payer"`
	Payee    types.Address `json:"payee"`
	Received
	// SpentGwei is the part of the total for which the payee has provided its service. The rest is the payer's credit.
	SpentGwei uint64 `json:"spent_gwei,omitempty"`
}

// ledger is a directory with one file for each Record of one kind. Only one process can open it.
type ledger struct {
	dir, kind string
	lock      io.Closer
}

// openLedger locks a directory, and returns the records in it that belong to the contract.
func openLedger(dir, kind string, c Contract) (*ledger, []Record, error) {
	if err := atomicfile.MkdirAll(dir, 0o700); err != nil {
		return nil, nil, fmt.Errorf("create the voucher directory: %w", err)
	}
	lock, err := filelock.Acquire(filepath.Join(dir, kind+".lock"))
	if err != nil {
		return nil, nil, fmt.Errorf("open the voucher directory %s: %w", dir, err)
	}
	records, err := readRecords(dir, kind, c)
	if err != nil {
		return nil, nil, errors.Join(err, lock.Close())
	}
	return &ledger{dir, kind, lock}, records, nil
}

// ReadReceived returns the records that a Payee has stored in dir for the contract. The Payee may be running.
func ReadReceived(dir string, c Contract) ([]Record, error) { return readRecords(dir, kindReceived, c) }

func readRecords(dir, kind string, c Contract) (records []Record, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the voucher directory %s does not exist: %w", dir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("read the voucher directory: %w", err)
	}
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), kind+"-") || filepath.Ext(entry.Name()) != ".json" {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read a voucher: %w", err)
		}
		var r Record
		if err := json.Unmarshal(text, &r); err != nil {
			return nil, fmt.Errorf("the voucher file %s is damaged; restore it from a backup or delete it: %w", path,
				err)
		}
		if r.Version != recordVersion {
			return nil, fmt.Errorf("the voucher file %s has version %d, but this program only reads version %d", path,
				r.Version, recordVersion)
		}
		if r.Contract == c {
			records = append(records, r)
		}
	}
	return records, nil
}

// write stores a record durably.
func (l *ledger) write(r Record) error {
	r.Version = recordVersion
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode a voucher: %w", err)
	}
	name := fmt.Sprintf("%s-%d-%s-%s-%s.json", l.kind, r.Contract.ChainID, hex.EncodeToString(r.Contract.Address[:]),
		hex.EncodeToString(r.Payer[:]), hex.EncodeToString(r.Payee[:]))
	if err := atomicfile.Write(filepath.Join(l.dir, name), append(text, '\n'), 0o600); err != nil {
		return fmt.Errorf("store a voucher: %w", err)
	}
	return nil
}
