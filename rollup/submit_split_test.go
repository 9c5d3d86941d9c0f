package rollup

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client"
)

func TestSubmitterSplitsABatchThatIsTooLarge(t *testing.T) {
	s := submitter{due: map[common.Hash]time.Time{}, publish: func(_ context.Context, data []byte) error {
		if len(data) > 2500 {
			return &client.Error{Status: http.StatusRequestEntityTooLarge}
		}
		return nil
	}}
	var list []pendingTx
	for i, size := range []int{1000, 1000, 1000, 1000, 1000, 3000} {
		list = append(list, pendingTx{hash: common.Hash{byte(i)}, raw: make([]byte, size)})
	}
	if err := s.submit(t.Context(), list); !exceedsSizeLimit(err) || len(s.due) != 5 {
		t.Errorf("submitted %d transactions, want all but the last: %v", len(s.due), err)
	}
}
