package devl1_test

import (
	"math/big"
	"net/http"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

func TestPruneHidesOldState(t *testing.T) {
	const head = 130
	for _, prune := range []bool{false, true} {
		cfg := manual()
		cfg.Prune = prune
		s, ctx := staker{t, start(t, cfg)}, t.Context()
		s.check(s.l1.Mine(head))
		client, account := s.l1.Client(), s.l1.Account(0).Address
		node, err := beaconchain.NewNode(s.l1.Beacon(), nil)
		s.check(err)
		for _, age := range []int64{64, 65, 128, 129} {
			h, err := client.HeaderByNumber(ctx, big.NewInt(head-age))
			s.check(err)
			_, call := client.CallContractAtHash(ctx, ethereum.CallMsg{To: &account}, h.Hash())
			_, balance := client.BalanceAt(ctx, account, h.Number)
			_, code := client.CodeAt(ctx, account, h.Number)
			_, nonce := client.NonceAt(ctx, account, h.Number)
			_, storage := client.StorageAt(ctx, account, common.Hash{}, h.Number)
			for i, err := range []error{call, balance, code, nonce, storage} {
				if (err != nil) != (prune && age > 128) {
					t.Errorf("prune %t, age %d, read %d: %v", prune, age, i, err)
				}
			}
			if _, err := node.Snapshot(ctx, h.Number.Uint64()); (err != nil) != (prune && age > 64) {
				t.Errorf("prune %t, age %d, beacon state: %v", prune, age, err)
			}
		}
		if node.ServesHistory(ctx) == prune {
			t.Errorf("prune %t: ServesHistory is wrong", prune)
		}
	}
}

func TestBeaconAPILimitsValidatorIDs(t *testing.T) {
	l1 := start(t, manual())
	for ids, want := range map[int]int{20: http.StatusOK, 21: http.StatusBadRequest} {
		resp, err := http.Get(l1.Beacon() + "/eth/v1/beacon/states/head/validators?id=0" + strings.Repeat(",1", ids-1))
		if err != nil || resp.StatusCode != want {
			t.Fatalf("%d IDs: %+v, %v", ids, resp, err)
		}
		resp.Body.Close()
	}
}
