package poster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"
	"strconv"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// ErrJournal means that the transaction journal cannot be read or written. The process must stop, because it cannot
// track what it has sent. The journal file must not be deleted.
var ErrJournal = errors.New("transaction journal")

// errLocked means that another process holds the journal's lock.
var errLocked = errors.New("another process is using this transaction journal")

// errNewer means that a later version of this package wrote the journal.
var errNewer = errors.New("it was written by a newer release: run that release again")

// keepAdvice tells the user not to delete the transaction journal. It is appended to every error about an unreadable
// one.
const keepAdvice = "never delete it while the account has a pending transaction, because it is the only record of " +
	"what was sent, and a call could be paid for twice"

// Format and size limits of the journal.
const (
	maxJournalBytes = 64 << 20
	// The first line holds the name, the format version and a checksum. Earlier releases reject a journal with unknown
	// fields, so a new field must be omitted while it is empty.
	journalName   = "espresso-poster "
	journalHeader = journalName + "1 "
	maxOutcomes   = 256
	maxQueue      = 256
	maxAttempts   = 512
	crcHexLength  = 8
)

// journal is the record of an account's jobs and signed transactions, which must survive a restart.
type journal struct {
	ChainID  uint64         `json:"chain_id"`
	Account  common.Address `json:"account"`
	Queue    []Job          `json:"queue"`
	Nonces   []*nonceEntry  `json:"seats"` // Pending transactions, sorted by nonce.
	Outcomes []Outcome      `json:"outcomes"`
	Settled  []*nonceEntry  `json:"settled,omitempty"` // Confirmed but not finalized, sorted by nonce (see settled.go).
	// Actions are the records of CLI commands that have sent transactions through a Sender and have not finished. A
	// service's journal has none.
	Actions []*action `json:"actions,omitempty"`
}

// nonceEntry tracks one nonce of the account. It holds the job that is assigned to the nonce, and every transaction
// that was signed with it. At most one of those transactions can be mined.
type nonceEntry struct {
	Nonce    uint64    `json:"nonce"`
	Job      Job       `json:"job"`
	Gas      uint64    `json:"gas"`
	Attempts []attempt `json:"attempts"`
	Mined    *mined    `json:"mined,omitempty"`
	// Abandoned means that a Sender no longer broadcasts the transactions signed with this nonce, because no pool
	// accepted them. They are kept in case one is mined after all, and the next call reuses the nonce, so that at most
	// one of the two calls is executed.
	Abandoned bool `json:"abandoned,omitempty"`

	pooled        *attempt    // the newest signed transaction that a pool accepted from this process
	rejection     error       // why pools rejected the newest signed transaction at its last broadcast
	overtaken     bool        // the nonce is used, but none of our transactions has a receipt; only set for a Sender
	atLimit       bool        // a replacement is due, but would exceed the fee limit
	resend        bool        // the network may have dropped the transaction, so it must be broadcast again
	underpriced   bool        // a pool has another transaction with this nonce, and wants a higher fee to replace it
	lastSentBlock uint64      // the block at which this process last broadcast the transaction
	lastSentTx    common.Hash // the hash of the transaction in that broadcast
	missingSince  uint64      // the first block at which the nonce was used but no receipt was found
}

// attempt is one signed transaction.
type attempt struct {
	Tx     common.Hash   `json:"tx"`
	Job    common.Hash   `json:"job"`
	Tip    *hexutil.Big  `json:"tip"`
	Cap    *hexutil.Big  `json:"cap"`
	SentAt uint64        `json:"sent_at"` // The L1 block at which it was signed.
	Raw    hexutil.Bytes `json:"raw"`
}

type mined struct {
	Tx       common.Hash  `json:"tx"`
	Job      common.Hash  `json:"job"`
	Block    uint64       `json:"block"`
	Hash     common.Hash  `json:"hash"`
	OK       bool         `json:"ok"`
	GasUsed  uint64       `json:"gas_used"`
	GasPrice *hexutil.Big `json:"gas_price"`

	receipt *types.Receipt // nil if the entry was loaded from disk
}

func encodeJournal(j *journal) ([]byte, error) {
	body, err := json.Marshal(j)
	if err != nil {
		return nil, err
	}
	return append(fmt.Appendf(nil, "%s%s\n", journalHeader, checksum(body)), body...), nil
}

// decodeJournal parses the output of encodeJournal. It rejects any other input, because a forgotten nonce could make
// the account pay twice.
func decodeJournal(b []byte) (*journal, error) {
	head := len(journalHeader) + crcHexLength + 1
	if isNewerJournal(b) {
		return nil, errNewer
	}
	if len(b) > maxJournalBytes || len(b) < head || !bytes.HasPrefix(b, []byte(journalHeader)) || b[head-1] != '\n' {
		return nil, errors.New("the file is truncated or is not a transaction journal")
	}
	body := b[head:]
	if checksum(body) != string(b[head-1-crcHexLength:head-1]) {
		return nil, errors.New("checksum does not match")
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	var j journal
	if err := d.Decode(&j); err != nil { // The checksum matches, so the file is intact but has a newer format.
		return nil, fmt.Errorf("%w (%w)", errNewer, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected data after the end of the journal")
	}
	return &j, j.check()
}

func checksum(body []byte) string {
	return fmt.Sprintf("%08x", crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
}

// isNewerJournal reports whether the header has a higher format version than this release supports.
func isNewerJournal(b []byte) bool {
	rest, ours := bytes.CutPrefix(b, []byte(journalName))
	number, _, _ := bytes.Cut(rest, []byte(" "))
	v, err := strconv.ParseUint(string(number), 10, 32)
	return ours && err == nil && v > 1
}

func (j *journal) check() error {
	if len(j.Queue) > maxQueue || len(j.Outcomes) > maxOutcomes {
		return errors.New("too many jobs")
	}
	for i := range j.Queue {
		if err := j.Queue[i].check(); err != nil {
			return err
		}
	}
	for _, s := range j.Settled {
		if s == nil || s.Mined == nil || len(s.Attempts) == 0 {
			return errors.New("settled transaction malformed")
		}
	}
	if slices.Contains(j.Actions, nil) {
		return errors.New("malformed action")
	}
	return errors.Join(checkNonces(j.Nonces), checkNonces(j.Settled))
}

func checkNonces(entries []*nonceEntry) error {
	for i, s := range entries {
		if s == nil || i > 0 && s.Nonce <= entries[i-1].Nonce || len(s.Attempts) > maxAttempts {
			return fmt.Errorf("nonce entry %d malformed", i)
		}
		for k := range s.Attempts {
			if s.Attempts[k].Tip == nil || s.Attempts[k].Cap == nil {
				return fmt.Errorf("attempt %d of nonce %d malformed", k, s.Nonce)
			}
		}
	}
	return nil
}

// disk stores one journal, either in a file or in a test's simulated disk. read returns nil if there is no journal yet.
type disk interface {
	read() ([]byte, error)
	write(b []byte) error
}

// file implements disk with the file at this path.
type file string

func (f file) read() ([]byte, error) {
	b, err := os.ReadFile(string(f))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

func (f file) write(b []byte) error { return atomicfile.Write(string(f), b, 0o600) }

// loadJournal reads the stored journal. It returns an empty journal if none has been stored.
func loadJournal(from disk) (*journal, error) {
	b, err := from.read()
	if err != nil {
		return nil, fmt.Errorf("%w: read: %w", ErrJournal, err)
	}
	if b == nil {
		return &journal{}, nil
	}
	j, err := decodeJournal(b)
	if err != nil {
		return nil, fmt.Errorf("%w %v: %w; %s", ErrJournal, from, err, keepAdvice)
	}
	return j, nil
}

func (j *journal) addOutcome(o Outcome) {
	for _, a := range j.Actions {
		if _, ours := a.Outcomes[o.ID]; ours {
			a.Outcomes[o.ID] = &o
		}
	}
	for i := range j.Outcomes {
		if j.Outcomes[i].ID == o.ID {
			j.Outcomes = append(j.Outcomes[:i], j.Outcomes[i+1:]...)
			break
		}
	}
	if len(j.Outcomes) >= maxOutcomes {
		j.Outcomes = j.Outcomes[1:]
	}
	j.Outcomes = append(j.Outcomes, o)
}
