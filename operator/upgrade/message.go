package upgrade

import (
	"strings"

	"github.com/espresso-avs/espresso/core/types"
)

// These are the maximum sizes of a request, a version string and a response.
const (
	RequestBytes = 8 + 2 + 2
	maxVersion   = 64
	AnswerBytes  = 2 + 4 + maxVersion + 1 + len(types.Signature{})
)

// response holds an operator's version, and its signature that it is ready for the requested protocol upgrade.
type response struct {
	latest  types.Protocol // The highest protocol version that the operator supports.
	version string
	ready   *types.Signature // Nil if the operator is not ready.
}

func encodeRequest(r types.Ready) []byte {
	w := types.Writer{}
	w.U64(uint64(r.Epoch))
	w.U16(uint16(r.Protocol))
	if r.HubsFrom != 0 { // Releases without hubs reject these bytes.
		w.U16(r.HubsFrom)
	}
	return w.Bytes()
}

func decodeRequest(b []byte) (types.Ready, error) {
	r := types.NewReader(b)
	out := types.Ready{Epoch: types.Epoch(r.U64()), Protocol: types.Protocol(r.U16())}
	if r.Len() > 0 {
		out.HubsFrom = r.U16()
	}
	return out, r.Finish()
}

func (r *response) encode() []byte {
	w := types.Writer{}
	w.U16(uint16(r.latest))
	w.Var([]byte(r.version[:min(len(r.version), maxVersion)]))
	if w.Option(r.ready != nil) {
		w.Raw(r.ready[:])
	}
	return w.Bytes()
}

func decodeResponse(b []byte) (a response, err error) {
	r := types.NewReader(b)
	a.latest, a.version = types.Protocol(r.U16()), printable(string(r.Var(maxVersion)))
	if r.Option() {
		a.ready = new(types.Signature)
		r.Raw(a.ready[:])
	}
	return a, r.Finish()
}

// printable removes everything except visible ASCII characters, so that a peer's text is safe in logs, web pages and
// terminals.
func printable(s string) string {
	return strings.Map(func(c rune) rune {
		if c <= ' ' || c > '~' {
			return -1
		}
		return c
	}, s)
}
