package api_test

import (
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// haltedNode has only decided block 1, but knows from L1 that block 2 is final.
type haltedNode struct {
	api.Node
	posted *types.Block
}

func (haltedNode) Tip() types.Height { return 1 }

func (n haltedNode) PostedBlock(h types.Height) *types.Block {
	if h == n.posted.Height {
		return n.posted
	}
	return nil
}

func TestHeaderOfAPostedBlockIsServedAboveTheTip(t *testing.T) {
	var posted *types.Block
	w := start(t, limits(), func(node api.Node) api.Node {
		var err error
		if posted, err = node.Block(t.Context(), 2); err != nil {
			t.Fatal(err)
		}
		return haltedNode{node, posted}
	})
	var header schema.Header
	w.get("/v0/availability/header/2", &header)
	if got := header.Words(); got.Hash() != posted.Hash() {
		t.Errorf("got the header %+v, want that of the posted block", header)
	}
	for _, path := range []string{"header/3", "block/2"} {
		if status, _, _ := w.call(http.MethodGet, "/v0/availability/"+path, "", ""); status != http.StatusNotFound {
			t.Errorf("%s: got status %d, want 404", path, status)
		}
	}
}
