package operator

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// apiValues holds the values of parameters by their name, or by the name of their schema. The key "" is for all other
// path parameters.
type apiValues map[string]any

// with returns a copy with more values, which are given as pairs of a name and a value.
func (v apiValues) with(pairs ...any) apiValues {
	v = maps.Clone(v)
	for i := 0; i < len(pairs); i += 2 {
		v[pairs[i].(string)] = pairs[i+1]
	}
	return v
}

// path returns a route's path and query with these values.
func (v apiValues) path(route apiRoute) string {
	result, separator := route.path, "?"
	for _, p := range route.Parameters {
		switch value, ok := v["?"+p.Name]; {
		case p.In == "query" && ok:
			result, separator = fmt.Sprint(result, separator, p.Name, "=", value), "&"
		case p.In == "path":
			for _, key := range []string{p.Name, path.Base(p.Schema.Ref), ""} {
				if value, ok := v[key]; ok {
					result = strings.Replace(result, "{"+p.Name+"}", fmt.Sprint(value), 1)
				}
			}
		}
	}
	return result
}

var (
	// malformedValues cannot be parsed.
	malformedValues = apiValues{"": "x", "?after": "x", "?before": "x", "?last": "x", "?group": "x", "?offset": "x",
		"?limit": "x"}
	// unknownValues name data that no node has.
	unknownValues = apiValues{"": 1 << 40, "until": 1<<40 + 1, "anchor": 1<<40 + 1, "root": 1<<40 + 1, "limit": 1,
		"TxHash": types.Hash{1}, "BlockHash": types.Hash{1}, "PayloadHash": types.Hash{1}, "commit": types.Hash{1},
		"Address": types.Address{1}, "?group": 9}
)

// apiNamespace is the namespace of the test's transactions.
const apiNamespace = 7

// apiServer is a node whose responses are validated.
type apiServer struct {
	*openAPI
	url      string
	starting bool
}

// get decodes a successful response.
func (s apiServer) get(path string, out any) bool {
	response, err := http.Get(s.url + path)
	s.must(err)
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK && json.NewDecoder(response.Body).Decode(out) == nil
}

// valuesAt returns the values that name the block at height h and a transaction, and later blocks up to the tip.
func (s apiServer) valuesAt(h types.Height, tx types.Hash) apiValues {
	var leaf schema.Leaf
	var status schema.Status
	var tip struct{ Fields map[string]any }
	if !s.get(fmt.Sprint("/v0/availability/leaf/", h), &leaf) || !s.get("/v0/status", &status) ||
		!s.get(fmt.Sprint("/v1/availability/header/", status.Height), &tip) {
		s.t.Fatalf("%s does not serve height %d", s.url, h)
	}
	return apiValues{"": h, "until": h + 1, "anchor": status.Height, "root": status.Height, "epoch": 0, "limit": 2,
		"namespace": apiNamespace, "namespaces": apiNamespace, "index": 0, "offset": 0, "start": 0, "end": 1 << 40,
		"TxHash": tx, "BlockHash": leaf.Hash, "PayloadHash": leaf.Header.Fields.Payload, "id": "network",
		"commit": tip.Fields["block_merkle_tree_root"], "Address": status.Operator, "?limit": 3, "indexes": 0}
}

// sweep requests every route once with each set of values. It also requests the /v1 routes without their prefix.
func (s apiServer) sweep(sets ...apiValues) {
	for _, route := range s.routes {
		requested := map[string]bool{}
		for i, values := range sets {
			target := values.path(route)
			if requested[target] {
				continue
			}
			requested[target] = true
			s.request(route, target, nil, nil)
			if short, ok := strings.CutPrefix(target, "/v1"); ok && i == 0 {
				s.request(route, short, nil, nil)
			}
		}
	}
}

// post sends a body to the route with the given path, and returns the response.
func (s apiServer) post(path string, body []byte, header ...string) []byte {
	for _, route := range s.routes {
		if route.method == "post" && route.path == path {
			target := apiValues{"namespace": apiNamespace}.path(route)
			return bytes.Join(s.request(route, target, body, header), nil)
		}
	}
	s.t.Fatalf("%s is not documented", path)
	return nil
}

// request validates the response to one request. The header has pairs of a name and a value.
func (s apiServer) request(route apiRoute, target string, body []byte, header []string) [][]byte {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, strings.ToUpper(route.method), s.url+target, bytes.NewReader(body))
	s.must(err)
	r.Close = true // The server closes a connection when it restarts, and after a body that is too large.
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	response, err := http.DefaultClient.Do(r)
	s.must(err)
	defer response.Body.Close()
	x := apiExchange{route: route, url: r.URL.String(), status: response.StatusCode, starting: s.starting}
	x.contentType, _, _ = mime.ParseMediaType(response.Header.Get("Content-Type"))
	if x.contentType == "application/x-ndjson" {
		// A stream may have nothing to send. The nodes that run in virtual time cover all streams.
		defer time.AfterFunc(20*time.Millisecond, cancel).Stop()
		for lines := bufio.NewReader(response.Body); len(x.bodies) < 2; {
			line, err := lines.ReadBytes('\n')
			if err != nil {
				break
			} else if len(line) > 1 {
				x.bodies = append(x.bodies, line)
			}
		}
	} else {
		all, err := io.ReadAll(response.Body)
		s.must(err)
		x.bodies = [][]byte{all}
	}
	s.check(x)
	return x.bodies
}
