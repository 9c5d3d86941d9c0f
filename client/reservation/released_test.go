package reservation

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// addressOnly is an account that cannot sign.
type addressOnly struct {
	vouchers.Account
	address types.Address
}

func (a addressOnly) Address() types.Address { return a.address }

// A buyer that did not find its payments would pay for the same term again, and could exceed its limit.
func TestOpenFindsThePaymentsOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedPayments(t, released.Blobs040, 1798548053) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedPayments(t, released.Blobs050, 1798837875) })
}

func checkReleasedPayments(t *testing.T, scenario released.Scenario, until uint64) {
	dir := scenario.Unpack(t, ".")
	d, err := deployment.Load(filepath.Join(dir, "deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	const url = "http://127.0.0.1:8770" // Open makes no request.
	b, err := Open(Config{
		Settings: Settings{Operators: []string{url}, KBPerSecond: 20, MaxPricePerMBGwei: 1000, LimitGwei: 1e8},
		Account: addressOnly{
			address: types.Address(common.HexToAddress("0xc3ab08b931bdb48afef4f561649706a8b2e4c189")),
		},
		Domain:   d.Domain(),
		Vouchers: types.Address(d.Vouchers),
		Dir:      filepath.Join(dir, "buyer/reservation"),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if got := b.SpentGwei(); got != 12_000 {
		t.Errorf("spent %d gwei, want 12000", got)
	}
	want := []payment{{
		ReservationTerm: schema.ReservationTerm{KBPerSecond: 20, Until: until},
		Operator:        types.Address(common.HexToAddress("0x7a2b51c10831e8604fbe8df6d51cd22f757c0277")),
	}}
	if got, err := openPayments(&b.cfg, url); err != nil || !slices.Equal(got.Terms, want) {
		t.Errorf("the payments are %+v, want %+v: %v", got, want, err)
	}
}
