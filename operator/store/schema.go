package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// firstSchema is the version of the key space in the first release. Every migration raises it by one.
const firstSchema = 3

// pebbleFormat is the version of Pebble's own files. Pebble raises it in place and never lowers it, so a release that
// goes up cuts off the way back to all that do not read the new format. It goes up on purpose and alone: one release
// brings a Pebble that reads the next format, the release after it writes that format.
const pebbleFormat = pebble.FormatValueSeparation

// ErrSchema: a newer program wrote the directory, or one from before the first release.
var ErrSchema = errors.New("the store was written by another version of this program")

// advice ends each refusal to open a store.
const advice = "if there is no other way, stop the node, remove this directory and nothing else, on one operator at " +
	"a time, and start again: the other operators have what is in it. Never remove the vault or the file evidence"

// schemaRow says of which version all rows are, and when a migration was begun, how far it came.
type schemaRow struct {
	is   uint32
	into uint32 // the version that the migration leads to; 0: none was begun
	done []byte // the last key that it went through
}

// encode is the version alone, unless a migration was begun: no release takes such a row for its own version, so none
// reads a store that is half of this schema and half of that.
func (r schemaRow) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, r.is)
	if r.into == 0 {
		return b
	}
	return append(binary.BigEndian.AppendUint32(b, r.into), r.done...)
}

func decodeSchema(b []byte) (schemaRow, error) {
	r := types.NewReader(b)
	row := schemaRow{is: r.U32()}
	if r.Len() > 0 {
		row.into = r.U32()
		row.done = b[len(b)-r.Len():]
	}
	return row, r.Err()
}

// check refuses a store that a program with this schema cannot read.
func (r schemaRow) check(known uint32) error {
	switch {
	case max(r.is, r.into) > known:
		return fmt.Errorf("%w: it has schema %d, this release reads up to %d. Start the newer release again; %s",
			ErrSchema, max(r.is, r.into), known, advice)
	case r.is < firstSchema:
		return fmt.Errorf("%w: it has schema %d, from before the first release. Remove the directory", ErrSchema, r.is)
	}
	return nil
}

// otherFormat tells from Pebble's refusal that another version wrote the files; nil for any other fault.
func otherFormat(err error) error {
	switch {
	case strings.Contains(err.Error(), "unknown format major version"):
		return fmt.Errorf("%w: %w. Start the newer release again; %s", ErrSchema, err, advice)
	case strings.Contains(err.Error(), "comparer name"):
		return fmt.Errorf("%w: %w. Start the release that wrote it; %s", ErrSchema, err, advice)
	}
	return nil
}
