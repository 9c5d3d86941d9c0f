package api_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// notYet is a node whose payload at height 3 is unavailable, and whose payload at height 1 is pruned.
type notYet struct{ api.Node }

func (n notYet) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	switch h {
	case 1:
		return nil, api.ErrPruned
	case 3:
		return nil, api.ErrUnavailable
	default:
		return n.Node.Prove(ctx, h, ns)
	}
}

func TestPartsReturnsAvailablePrefix(t *testing.T) {
	small := limits()
	small.RangeBytes = 100
	for name, c := range map[string]struct {
		limits api.Limits
		wrap   func(api.Node) api.Node
		want   []int // number of proofs per block, or -1 if pruned
	}{
		"all":               {limits(), func(n api.Node) api.Node { return n }, []int{0, 2, 0, 2}},
		"up to the limit":   {small, func(n api.Node) api.Node { return n }, []int{0, 2}},
		"what is there now": {limits(), func(n api.Node) api.Node { return notYet{n} }, []int{0, -1, 0}},
	} {
		status, _, body := start(t, c.limits, c.wrap).call(http.MethodGet,
			"/v0/availability/block/0/4/namespaces/8,42", "", "")
		var got []schema.BlockParts
		if err := json.Unmarshal(body, &got); err != nil || status != http.StatusOK || len(got) != len(c.want) {
			t.Fatalf("%s: %d %s, %v", name, status, body, err)
		}
		for h, b := range got {
			if b.Height != uint64(h) || b.Pruned != (c.want[h] < 0) || len(b.Proofs) != max(0, c.want[h]) {
				t.Errorf("%s: height %d: %+v", name, h, b)
			}
		}
	}
}

func TestPartsRejectsInvalidNamespaceLists(t *testing.T) {
	w := start(t, limits())
	for _, list := range []string{"", "x", "42,7", "7,7", "7,", "07", "-1", "18446744073709551616"} {
		if status, _, body := w.call(http.MethodGet, "/v0/availability/block/0/4/namespaces/"+list, "",
			""); status != http.StatusBadRequest && (list != "" || status != http.StatusNotFound) {
			t.Errorf("%q: %d %s", list, status, body)
		}
	}
}
