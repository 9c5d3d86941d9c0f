package reserved_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const now = 1_800_000_000

var (
	update = flag.Bool("update", false, "rewrite the vectors of the TypeScript client")

	key, secret = types.Hash{31: 1}, types.Hash{5}
	account     = vouchers.Key(crypto.ToECDSAUnsafe(key[:]))
	held        = schema.Reservation{
		Offer: schema.ReservationOffer{ChainID: 1, AVS: types.Address{1}, Operator: types.Address{2},
			Vouchers: types.Address{3}, NowMillis: now * 1000, PricePerMBGwei: 1500},
		Account:            account.Address(),
		KBPerSecond:        30,
		GrantedKBPerSecond: 5,
		Terms:              []schema.ReservationTerm{term(30, 10), term(20, 100)},
	}
	seller = reserved.SellerOf(&held.Offer)
)

func term(rate, seconds uint64) schema.ReservationTerm {
	return schema.ReservationTerm{KBPerSecond: rate, Until: now + seconds}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestCostCountsOnlyWhatIsNotHeld(t *testing.T) {
	for want, gwei := range map[schema.ReservationTerm]uint64{
		{}: 0, term(30, 10): 0, term(20, 100): 0, term(5, 3600): 0, term(31, 1): 2, term(20, 200): 2250,
		term(40, 200): (10*10 + 20*90 + 35*100) * 1.5,
	} {
		if got, err := reserved.Cost(&held, want); err != nil || got != gwei {
			t.Errorf("%+v costs %d (%v), want %d", want, got, err, gwei)
		}
	}
	for _, want := range []schema.ReservationTerm{term(1, 3700), term(1<<60, 16)} {
		if _, err := reserved.Cost(&held, want); err == nil {
			t.Errorf("%+v has a price", want)
		}
	}
}

func TestHeaderIsBoundToItsFieldsAndSeller(t *testing.T) {
	h := must(reserved.ParseHeader(must(seller.SignHeader(account, secret, types.Hash{9}, time.Unix(now, 0))).String()))
	if seller.VerifyHeader(h) != nil || !h.HasTag(secret) || h.HasTag(types.Hash{}) {
		t.Fatal("the header does not verify with exactly its own secret")
	}
	changed := [4]reserved.Header{h, h, h, h}
	changed[0].Account[0]++
	changed[1].Hash[0]++
	changed[2].SignedMillis++
	changed[3].Signature[40]++
	for i, c := range changed {
		if seller.VerifyHeader(c) == nil || c.HasTag(secret) {
			t.Errorf("field %d is not covered", i)
		}
	}
	for _, other := range []reserved.Seller{{Domain: seller.Domain}, {Operator: seller.Operator}} {
		if other.VerifyHeader(h) == nil {
			t.Errorf("the header is valid for %+v", other)
		}
	}
}

func TestTypeScriptVectorsAreCurrent(t *testing.T) {
	payer := must(vouchers.OpenPayer(t.TempDir(), vouchers.Contract{ChainID: 1, Address: held.Offer.Vouchers}, account))
	defer payer.Close()
	p := schema.ReservationPurchase{ReservationTerm: term(40, 200), SignedMillis: now * 1000}
	cost := must(reserved.Cost(&held, p.ReservationTerm))
	p.Voucher = (*schema.Voucher)(must(payer.Pay(seller.Operator, vouchers.Received{}, cost)))
	if err := seller.SignPurchase(&p, account); err != nil || seller.VerifyPurchase(&p) != nil {
		t.Fatal("the purchase does not verify", err)
	}
	tx := payload.Transaction{Namespace: 42, Data: []byte("hello")}
	h := must(seller.SignHeader(account, secret, tx.Hash(), time.Unix(now, 0)))
	got := append(must(json.MarshalIndent(map[string]any{
		"key": key, "secret": secret, "reservation": held, "cost_gwei": cost,
		"purchase": p, "purchase_digest": seller.PurchaseDigest(&p),
		"transaction": schema.NewTransaction(tx), "header": h.String(), "header_digest": seller.HeaderDigest(h),
	}, "", "  ")), '\n')
	const path = "../typescript/testdata/reserved.json"
	if *update {
		os.WriteFile(path, got, 0o644)
	}
	if !bytes.Equal(got, must(os.ReadFile(path))) {
		t.Fatal("the vectors differ; if the change is intended, run this test with -update")
	}
}
