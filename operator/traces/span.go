package traces

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// span is an OTLP span in its JSON form, in which IDs are hexadecimal and timestamps are strings.
type span struct {
	Trace      string      `json:"traceId"`
	ID         string      `json:"spanId"`
	Parent     string      `json:"parentSpanId,omitempty"`
	Name       string      `json:"name"`
	Kind       int         `json:"kind"`
	Start      string      `json:"startTimeUnixNano"`
	End        string      `json:"endTimeUnixNano"`
	Attributes []attribute `json:"attributes,omitempty"`

	trace types.Hash
	end   time.Time
}

// internalKind is SPAN_KIND_INTERNAL.
const internalKind = 1

type attribute struct {
	Key   string `json:"key"`
	Value struct {
		String string `json:"stringValue"`
	} `json:"value"`
}

// span returns a new span. Its ID is derived from the trace, the name and this operator, so that child spans can
// compute it.
func (t *Tracer) span(trace types.Hash, name, parent string, start, end time.Time, attrs map[string]string) span {
	return span{Trace: hex.EncodeToString(trace[:16]), ID: t.id(trace, name), Parent: parent, Name: name,
		Kind: internalKind, Start: strconv.FormatInt(start.UnixNano(), 10), End: strconv.FormatInt(end.UnixNano(), 10),
		Attributes: attributes(attrs), trace: trace, end: end}
}

func (t *Tracer) id(trace types.Hash, name string) string {
	h := types.Keccak(trace[:], t.cfg.Self[:], []byte(name))
	return hex.EncodeToString(h[:8])
}

func attributes(attrs map[string]string) []attribute {
	out := make([]attribute, 0, len(attrs))
	for _, key := range slices.Sorted(maps.Keys(attrs)) {
		a := attribute{Key: key}
		a.Value.String = attrs[key]
		out = append(out, a)
	}
	return out
}

// request returns the JSON body of an ExportTraceServiceRequest.
func (t *Tracer) request(spans []span) ([]byte, error) {
	type scope struct {
		Name string `json:"name"`
	}
	type scopeSpans struct {
		Scope scope  `json:"scope"`
		Spans []span `json:"spans"`
	}
	type resource struct {
		Attributes []attribute `json:"attributes"`
	}
	type resourceSpans struct {
		Resource resource     `json:"resource"`
		Scopes   []scopeSpans `json:"scopeSpans"`
	}
	return json.Marshal(map[string][]resourceSpans{"resourceSpans": {{
		Resource: resource{attributes(map[string]string{"service.name": "espresso-operator",
			"service.version": t.cfg.Version, "service.instance.id": t.cfg.Self.String()})},
		Scopes: []scopeSpans{{scope{"github.com/espresso-avs/espresso"}, spans}},
	}}})
}
