package poster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
)

// ErrJournal means that this process can no longer remember what it sent: it must stop, the disk must be kept.
var ErrJournal = errors.New("poster journal")

// errLocked means that another process holds the journal's lock.
var errLocked = errors.New("another process posts with this journal")

// errNewer: a later version of this package wrote the journal.
var errNewer = errors.New("a newer release of this program wrote it: start that release again")

// keepAdvice ends each refusal to read a journal.
const keepAdvice = "never remove it while a transaction of the account waits at Ethereum, for nothing else knows " +
	"what was " +
	"sent, and it may be paid for twice"

// journalMax bounds a journal file: jobs waiting and in flight, and remembered outcomes.
const (
	journalMax = 64 << 20
	// The first line is name, version and checksum. A field that the release before does not know makes that one refuse
	// the journal, so a new field is left out while it is empty.
	journalName  = "espresso-poster "
	journalHead  = journalName + "1 "
	maxOutcomes  = 256
	maxQueue     = 256
	maxAttempts  = 512
	crcHexLength = 8
)

// journal is everything that must survive the process.
type journal struct {
	ChainID  uint64         `json:"chain_id"`
	Account  common.Address `json:"account"`
	Queue    []Job          `json:"queue"`
	Nonces   []*nonceEntry  `json:"seats"` // ascending by nonce
	Outcomes []Outcome      `json:"outcomes"`
	Settled  []*nonceEntry  `json:"settled,omitempty"` // ascending by nonce, see settled.go
	// Actions are the unfinished commands of a Sender. A service's journal has none.
	Actions []*action `json:"actions,omitempty"`
}

// nonceEntry is one nonce of the account: the job that sits on it and every transaction that was signed for it. At most
// one of them is ever mined.
type nonceEntry struct {
	Nonce    uint64    `json:"nonce"`
	Job      Job       `json:"job"`
	Gas      uint64    `json:"gas"`
	Attempts []attempt `json:"attempts"`
	Mined    *mined    `json:"mined,omitempty"`
	// Abandoned means that a Sender no longer broadcasts the attempts, because no pool accepted them. They are kept in
	// case one is mined after all, and the next call reuses the nonce, so that at most one of the two is executed.
	Abandoned bool `json:"abandoned,omitempty"`

	pooled        *attempt    // the newest attempt that a pool accepted from this process
	rejection     error       // why the newest attempt was not accepted when it was last broadcast
	overtaken     bool        // the nonce is used, but no attempt has a receipt; only set for a Sender
	atLimit       bool        // a replacement is due, but would exceed the fee limit
	resend        bool        // the network may have lost it
	underpriced   bool        // a pool has another transaction with this nonce, and wants a higher fee to replace it
	lastSentBlock uint64      // block at which the network last heard of it in this process
	lastSentTx    common.Hash // what it heard then
	missingSince  uint64      // block at which no receipt was found first, although the nonce is taken
}

// attempt is one signed transaction.
type attempt struct {
	Tx     common.Hash   `json:"tx"`
	Job    common.Hash   `json:"job"`
	Tip    *hexutil.Big  `json:"tip"`
	Cap    *hexutil.Big  `json:"cap"`
	SentAt uint64        `json:"sent_at"` // L1 block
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
	return append(fmt.Appendf(nil, "%s%s\n", journalHead, checksum(body)), body...), nil
}

// decodeJournal reads what encodeJournal wrote. Anything else is a fault: forgetting a nonce costs money.
func decodeJournal(b []byte) (*journal, error) {
	head := len(journalHead) + crcHexLength + 1
	if isNewerJournal(b) {
		return nil, errNewer
	}
	if len(b) > journalMax || len(b) < head || !bytes.HasPrefix(b, []byte(journalHead)) || b[head-1] != '\n' {
		return nil, errors.New("it is no journal, or was cut off")
	}
	body := b[head:]
	if checksum(body) != string(b[head-1-crcHexLength:head-1]) {
		return nil, errors.New("checksum does not match")
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	var j journal
	if err := d.Decode(&j); err != nil { // the checksum is right
		return nil, fmt.Errorf("%w (%w)", errNewer, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("bytes behind the journal")
	}
	return &j, j.check()
}

func checksum(body []byte) string {
	return fmt.Sprintf("%08x", crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
}

// isNewerJournal says that the first line names a version above this one's.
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

// disk keeps one journal: the file, or the simulated disk of a test. read gives nil when there is none yet.
type disk interface {
	read() ([]byte, error)
	write(b []byte) error
}

// file is a disk: one path.
type file string

func (f file) read() ([]byte, error) {
	b, err := os.ReadFile(string(f))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

func (f file) write(b []byte) error { return writeDurably(string(f), b) }

// loadJournal reads what is on disk; nothing there is an empty journal.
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

// writeDurably replaces the file as a whole: new file, fsync, rename, fsync of the directory.
func writeDurably(path string, b []byte) error {
	next := path + ".next"
	f, err := os.OpenFile(next, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(next, path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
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
