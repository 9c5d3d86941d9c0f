package chain_test

import (
	"errors"
	"testing"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
)

// Two providers that have pruned a range agree on an empty list. They must not outvote the one that has the logs.
func TestLogsDoesNotCountProvidersThatHavePrunedTheRange(t *testing.T) {
	l1, token := ethereum(t, "a")
	mint(t, l1, token, 8)
	pruned := func() string { return rpctest.New(t, l1.HTTP(), rpctest.Behaviour{LogsKept: 2, Forgets: true}).URL }
	query := geth.FilterQuery{Addresses: []common.Address{tokenAddress(l1)}, FromBlock: big(0), ToBlock: big(11)}

	c, _, _ := newReader(t, chain.Config{URLs: []string{pruned(), pruned(), l1.HTTP()}})
	if logs, err := c.Logs(t.Context(), query); !errors.Is(err, chain.ErrUnavailable) {
		t.Errorf("with two pruned providers: %d logs, %v", len(logs), err)
	}
	for _, e := range c.Endpoints() {
		if !e.Live {
			t.Errorf("%s was dropped: %s", e.Endpoint, e.Reason)
		}
	}
	c, _, _ = newReader(t, chain.Config{URLs: []string{pruned(), l1.HTTP(), newProvider(t, l1.HTTP()).URL}})
	if logs, err := c.Logs(t.Context(), query); err != nil || len(logs) != 2 {
		t.Errorf("with one pruned provider: %d logs, %v", len(logs), err)
	}
}
