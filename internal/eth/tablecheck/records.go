package tablecheck

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const (
	maxRecords  = 512
	maxFile     = 1 << 20
	fileVersion = 1
)

// record is a table and its result.
type record struct {
	Table
	Result Result `json:"result"`

	comparison
	retryAt time.Time // Zero until a comparison has failed.
	awaited bool      // Whether Check has waited for the result.
}

func isFalse(r *record) bool { return r.Result == False }

// add returns the record of a table, and creates it if necessary. certifiedBy is an L1 block at which the table's
// certificate existed, or 0. If there are too many records, the oldest is evicted, except for the first false ones.
func (c *Checker) add(t Table, certifiedBy uint64) *record {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.records {
		// The light client reports the same table as the epoch root, but not the root's era.
		if r.Epoch == t.Epoch && r.Commitment == t.Commitment && r.L1Block == t.L1Block &&
			(r.Exact || !t.Exact && (r.Fallback || !t.Fallback)) {
			return r
		}
	}
	if len(c.records) >= maxRecords {
		i := 0
		for i < maxRecords/2 && isFalse(c.records[i]) {
			i++
		}
		c.records = slices.Delete(c.records, i, i+1)
	}
	r := &record{Table: t, Result: Unchecked}
	r.comparison = comparison{seenAt: c.cfg.Now(), next: t.L1Block, last: certifiedBy}
	c.records = append(c.records, r)
	return r
}

// inferResult returns what follows for a table from the results so far. That covers a table that is kept for another
// epoch or repeated by a resume. The caller must hold c.mu.
func (c *Checker) inferResult(r *record) Result {
	if r.Result != Unchecked {
		return r.Result
	}
	// The light client built the genesis table itself, possibly over several blocks and in any order.
	if r.Commitment == c.genesis && r.L1Block <= c.cfg.Start.Block.Header.L1.Number+1 {
		return True
	}
	result := Unchecked
	for _, known := range c.records {
		switch {
		case known.Commitment != r.Commitment:
		case isFalse(known) && known.L1Block == r.L1Block:
			return False
		case isFalse(known) && known.Epoch == r.Epoch && known.L1Block > r.L1Block && !r.Exact:
			result = False // A resume names its second table with an older L1 block.
		case known.Result == True && known.L1Block >= r.L1Block:
			return True
		}
	}
	return result
}

// isOpen reports whether record i is unchecked and still matters. That holds for the three latest tables, of which the
// oldest is in use, and for the tables of the last hour. The caller must hold c.mu.
func (c *Checker) isOpen(i int) bool {
	r := c.records[i]
	return r.Result == Unchecked && (i+3 >= len(c.records) || c.cfg.Now().Sub(r.seenAt) < time.Hour)
}

// unchecked returns the open records, newest first.
func (c *Checker) unchecked() (out []*record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, r := range slices.Backward(c.records) {
		if c.isOpen(i) {
			out = append(out, r)
		}
	}
	return out
}

// retained returns the records to store. They include the open ones, so that a restart with better endpoints compares
// them. The caller must hold c.mu.
func (c *Checker) retained() (out []*record) {
	for i, r := range c.records {
		if r.Result != Unchecked || c.isOpen(i) {
			out = append(out, r)
		}
	}
	return out
}

// file is the stored form of the results.
type file struct {
	Version int       `json:"version"`
	Tables  []*record `json:"tables"`
}

func isInvalid(r *record) bool {
	return r == nil || r.Result != True && r.Result != False && r.Result != Unchecked
}

func load(path string) ([]*record, error) {
	in, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the results of stake table checks: %w", err)
	}
	defer func() { _ = in.Close() }()
	var f file
	switch err = json.NewDecoder(io.LimitReader(in, maxFile)).Decode(&f); {
	case err != nil:
	case f.Version != fileVersion:
		err = fmt.Errorf("the file has version %d, and this binary reads version %d", f.Version, fileVersion)
	case slices.ContainsFunc(f.Tables, isInvalid):
		err = errors.New("a table has an invalid result")
	default:
		return f.Tables, nil
	}
	return nil, fmt.Errorf("read the results of stake table checks from %s: %w. The file may be removed unless a "+
		"false table has been reported", path, err)
}

// save writes the results. It retains the false tables in the file, because `aggregator resume` shares it with the
// service.
func save(path string, records []*record) error {
	stored, _ := load(path) // A damaged file is replaced.
	stored = slices.DeleteFunc(stored, func(s *record) bool {
		return !isFalse(s) || slices.ContainsFunc(records, func(r *record) bool {
			return r.Table == s.Table && isFalse(r)
		})
	})
	all := slices.Concat(stored[:min(len(stored), maxRecords)], records)
	b, err := json.Marshal(file{fileVersion, all})
	if err != nil {
		return err
	}
	if err := atomicfile.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(path, b, 0o600)
}
