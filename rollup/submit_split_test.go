package rollup

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

func TestSubmitterSplitsABatchThatIsTooLarge(t *testing.T) {
	s, sent := submitter{due: map[common.Hash]submittedTx{}, log: zerolog.Nop()}, 0
	s.publish = func(_ context.Context, data []byte, _ bool) error {
		if len(data) > 2500 {
			return &client.Error{Status: http.StatusRequestEntityTooLarge}
		}
		sent += len(data) / 1000
		return nil
	}
	var list []pendingTx
	for i, size := range []int{3000, 1000, 1000, 1000, 1000, 1000} {
		list = append(list, pendingTx{hash: common.Hash{byte(i)}, raw: make([]byte, size)})
	}
	if err := s.submit(t.Context(), list); err != nil || sent != 5 || len(s.due) != len(list) {
		t.Errorf("sent %d transactions, want all but the first; %d are not due: %v", sent, len(s.due), err)
	}
}

func TestPreconferSplitsABundleThatIsTooLarge(t *testing.T) {
	var messages [][]byte
	for i, size := range []int{1000, 1000, 1000, 1000, 9000, 1000} {
		messages = append(messages, (&market.Preconfirmation{Number: uint32(i), Data: make([]byte, size)}).Encode())
	}
	for status, want := range map[int][]uint32{http.StatusBadRequest: {0, 1, 2, 3}, http.StatusBadGateway: nil} {
		var paid []uint32
		p := &Preconfer{market: &market.Marketplace{Padded: true}}
		p.settings.Now, p.settings.Pay = time.Now, func(_ context.Context, txs []payload.Transaction) error {
			if len(txs[0].Data) > market.Padding+2500 {
				return &bundles.Error{Status: status}
			}
			for run := range p.market.Runs(txs[0].Data) {
				for _, message := range run {
					paid = append(paid, message.Number)
				}
			}
			return nil
		}
		if err := p.pay(t.Context(), messages); err == nil || !slices.Equal(paid, want) {
			t.Errorf("status %d: paid for %v, want %v and an error: %v", status, paid, want, err)
		}
	}
}
