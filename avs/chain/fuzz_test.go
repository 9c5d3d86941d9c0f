package chain

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// Parsing a block must never panic, and any header that is found must be hashable.
func FuzzHeaderReply(f *testing.F) {
	f.Add([]byte("null"))
	f.Add([]byte(`{"hash":"0x00"}`))
	f.Add(
		[]byte(
			`{"number":"0x1","difficulty":"0x0",` +
				`"hash":"0x0000000000000000000000000000000000000000000000000000000000000001"}`))
	f.Fuzz(func(_ *testing.T, raw []byte) {
		var h headerReply
		if json.Unmarshal(raw, &h) == nil && h.isFound() {
			h.Header.Hash()
		}
	})
}

// Parsing the file that stores the last finalized block must never panic, and any accepted input must encode to the
// same bytes.
func FuzzPosition(f *testing.F) {
	f.Add(encodePosition(31337, types.L1Ref{Number: 7, Hash: types.Hash{1}}))
	f.Add([]byte(positionMagic))
	f.Fuzz(func(t *testing.T, raw []byte) {
		id, ref, err := decodePosition(raw)
		if err == nil && !bytes.Equal(encodePosition(id, ref), raw) {
			t.Errorf("%x is read as %d, %v", raw, id, ref)
		}
	})
}

// Redact must remove every part of a URL that could be an API key.
func FuzzRedact(f *testing.F) {
	f.Add("https", "eth.example", "v3/abcdef", "token", "hunter22")
	f.Fuzz(func(t *testing.T, scheme, host, path, user, password string) {
		raw := scheme + "://" + user + ":" + password + "@" + host + "/" + path
		shown := Redact(raw)
		if len(password) >= 8 && strings.Contains(shown, password) &&
			!strings.Contains(scheme+"://"+host+"/… (unreadable URL)", password) {
			t.Errorf("%q shows the password of %q", shown, raw)
		}
	})
}
