package vault

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// requiredFields lists the mandatory fields of each JSON object, keyed by the name of the field that contains the
// object. A missing field would decode as zero. The key would then appear to have stopped at an earlier view, and could
// sign in the later views a second time.
var requiredFields = map[string][]string{
	"data":             {"pubkey", "epoch", "era", "signed_votes", "signed_proposals", "signed_timeouts"},
	"signed_votes":     {"epoch", "era", "view"},
	"signed_proposals": {"epoch", "era", "view"},
	"signed_timeouts":  {"epoch", "era", "view"},
	"highest_justify":  {"epoch", "era", "view"},
	"record_lost_at":   {"epoch", "era", "view"},
	"last_resume":      {"epoch", "height", "l1_number", "block", "tree_root", "digest"},
}

// object is a JSON object or array whose closing bracket has not been read yet.
type object struct {
	parent string          // The name of the field that contains it.
	names  map[string]bool // The field names read so far, or nil for an array.
}

// close returns an error if a required field is missing.
func (o *object) close() error {
	if o.names == nil {
		return nil
	}
	for _, name := range requiredFields[o.parent] {
		if !o.names[name] {
			return fmt.Errorf("an entry of %q lacks the field %q: an incomplete file gives no slashing protection, "+
				"so export it again",
				o.parent, name)
		}
	}
	return nil
}

// add records the next field name. It rejects duplicates, because encoding/json would keep the last value and silently
// drop the signed statements in the first. It also rejects names that are not in lower case, because encoding/json
// ignores case, which would let a duplicate through.
func (o *object) add(name string) error {
	if o.names[name] {
		return fmt.Errorf("duplicate field %.40q in one object", name)
	}
	if strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
		return fmt.Errorf("invalid field name %.40q", name)
	}
	o.names[name] = true
	return nil
}

// checkNames returns an error if the JSON in b has a duplicate field, a missing required field or a null. A null is
// rejected because it decodes like a missing field.
func checkNames(b []byte) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	open := []object{{}}
	for name, isName := "", false; ; {
		token, err := dec.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		in := &open[len(open)-1]
		if text, ok := token.(string); ok && isName {
			if err := in.add(text); err != nil {
				return err
			}
			name, isName = text, false
			continue
		}
		switch token {
		case nil:
			return fmt.Errorf("%q is null", name)
		case json.Delim('{'):
			open = append(open, object{name, map[string]bool{}})
		case json.Delim('['):
			open = append(open, object{parent: name})
		case json.Delim('}'), json.Delim(']'):
			if err := in.close(); err != nil {
				return err
			}
			name, open = in.parent, open[:len(open)-1]
		}
		isName = open[len(open)-1].names != nil
	}
}
