package reservations

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// shop is a Book that sells 100 kB/s for 1 gwei per kB, to accounts with a deposit of 100,000 gwei.
type shop struct {
	*Book
	t        *testing.T
	config   Config
	payee    *vouchers.Payee
	now      time.Time
	capacity uint64
	ann, bob *vouchers.Payer
}

func (*shop) Contract() vouchers.Contract { return vouchers.Contract{ChainID: 1} }

func (*shop) Deposit(context.Context, types.Address, types.Address) (vouchers.Deposit, error) {
	return vouchers.Deposit{BalanceGwei: 100_000}, nil
}

func newShop(t *testing.T) *shop {
	s := &shop{t: t, now: time.Unix(1_800_000_000, 0), capacity: 200}
	s.config = Config{File: filepath.Join(t.TempDir(), "book"), Seller: reserved.Seller{Operator: types.Address{1}},
		Limit: 100, PricePerMBGwei: 1000, Now: func() time.Time { return s.now },
		Deliverable: func() uint64 { return s.capacity }, Sellable: func(bool) uint64 { return s.capacity }}
	s.ann = must(vouchers.OpenPayer(t.TempDir(), s.Contract(), vouchers.Key(must(crypto.GenerateKey()))))
	s.bob = must(vouchers.OpenPayer(t.TempDir(), s.Contract(), vouchers.Key(must(crypto.GenerateKey()))))
	s.restart()
	t.Cleanup(func() { s.ann.Close(); s.bob.Close(); s.payee.Close() })
	return s
}

func (s *shop) restart() {
	if s.payee != nil {
		s.payee.Close()
	}
	s.payee = must(vouchers.OpenPayee(vouchers.PayeeConfig{Dir: filepath.Dir(s.config.File),
		Self: s.config.Seller.Operator, Deposits: s, Now: s.config.Now}))
	s.config.Payee = s.payee
	s.Book = must(Open(s.config))
}

func (s *shop) pass(d time.Duration) { s.now = s.now.Add(d) }

func (s *shop) of(by *vouchers.Payer) *schema.Reservation {
	return s.Reservation(s.t.Context(), by.Account().Address())
}

// order returns a purchase with the right voucher.
func (s *shop) order(by *vouchers.Payer, rate, seconds uint64) *schema.ReservationPurchase {
	r, p := s.of(by), &schema.ReservationPurchase{SignedMillis: uint64(s.now.UnixMilli())}
	p.KBPerSecond, p.Until = rate, uint64(s.now.Unix())+seconds
	if cost, _ := reserved.Cost(r, p.ReservationTerm); cost > 0 {
		has := vouchers.Received{TotalGwei: r.ReceivedGwei}
		p.Voucher = (*schema.Voucher)(must(by.Pay(r.Offer.Operator, has, cost)))
	}
	s.config.Seller.SignPurchase(p, by.Account())
	return p
}

func (s *shop) expect(err error, reason string) {
	s.t.Helper()
	var e *Error
	if (err != nil || reason != "") && (!errors.As(err, &e) || e.Reason != reason) {
		s.t.Errorf("got %v, want the reason %q", err, reason)
	}
}

func (s *shop) buy(p *schema.ReservationPurchase, reason string) {
	s.t.Helper()
	_, err := s.Purchase(s.t.Context(), p, netip.Prefix{})
	s.expect(err, reason)
}

func (s *shop) holds(by *vouchers.Payer, rate, paid uint64) {
	s.t.Helper()
	if r := s.of(by); r.KBPerSecond != rate || r.ReceivedGwei != paid || r.Secret != nil {
		s.t.Errorf("the account has %d kB/s for %d gwei, want %d for %d", r.KBPerSecond, r.ReceivedGwei, rate, paid)
	}
}

func (s *shop) secret(by *vouchers.Payer) types.Hash {
	return *must(s.Purchase(s.t.Context(), s.order(by, 0, 0), netip.Prefix{})).Secret
}

func (s *shop) sign(by reserved.Signer, secret types.Hash, hash byte, lead time.Duration) string {
	return must(s.config.Seller.SignHeader(by, secret, types.Hash{hash}, s.now.Add(lead))).String()
}

func (s *shop) claim(header string, hash byte) (*Claim, error) {
	ticket, err := s.Admit(header, netip.Prefix{})
	if ticket == nil {
		return nil, err
	}
	return ticket.Claim(s.t.Context(), types.Hash{hash})
}

func TestPurchaseChargesOnce(t *testing.T) {
	s := newShop(t)
	first := s.order(s.ann, 10, 100)
	var repeats sync.WaitGroup
	for range 4 {
		repeats.Go(func() { s.buy(first, "") })
	}
	repeats.Wait()
	s.restart()
	s.holds(s.ann, 10, 1000)
	s.buy(s.order(s.ann, 5, 200), "")
	s.buy(first, "")
	s.holds(s.ann, 10, 1500)
	s.pass(100 * time.Second)
	s.holds(s.ann, 5, 1500)
	s.buy(first, schema.ReasonReservationExpired)
}

// crashingPayee fails before or after it stores a voucher.
type crashingPayee struct {
	Payee
	stores bool
}

func (c crashingPayee) Collect(ctx context.Context, payer types.Address, v *vouchers.Voucher, gwei uint64,
	prepare func() error) error {
	if c.stores {
		c.Payee.Collect(ctx, payer, v, gwei, prepare)
	} else {
		prepare()
	}
	return errors.New("crash")
}

func TestPurchaseSurvivesCrashAroundPayment(t *testing.T) {
	for stored := range uint64(2) {
		s := newShop(t)
		s.cfg.Payee = crashingPayee{s.payee, stored == 1}
		if _, err := s.Purchase(t.Context(), s.order(s.ann, 10, 100), netip.Prefix{}); err == nil {
			t.Fatal("the purchase succeeded")
		}
		s.restart()
		s.buy(s.order(s.bob, 1, 1), "")
		s.restart()
		s.holds(s.ann, 10*stored, 1000*stored)
		s.buy(s.order(s.ann, 10, 100), "")
		s.holds(s.ann, 10, 1000)
	}
}

func TestRejectedPurchaseCostsNothing(t *testing.T) {
	s := newShop(t)
	paid := s.order(s.ann, 10, 100)
	s.buy(paid, "")
	for _, v := range []*schema.Voucher{nil, paid.Voucher, s.order(s.ann, 10, 199).Voucher,
		s.order(s.bob, 10, 500).Voucher} {
		p := s.order(s.ann, 10, 200)
		p.Voucher = v
		s.buy(p, schema.ReasonReservationInvalid)
		s.config.Seller.SignPurchase(p, s.ann.Account())
		s.buy(p, schema.ReasonReservationUnpaid)
	}
	s.buy(s.order(s.ann, 101, 10), schema.ReasonReservationSoldOut)
	s.buy(s.order(s.ann, 100, 3600), schema.ReasonReservationDeposit)
	s.buy(s.order(s.ann, 1, 4000), schema.ReasonBadRequest)
	s.holds(s.ann, 10, 1000)
}

func TestBookSellsOnlyWhatItCanDeliver(t *testing.T) {
	s := newShop(t)
	s.buy(s.order(s.ann, 60, 10), "")
	s.buy(s.order(s.bob, 41, 100), schema.ReasonReservationSoldOut)
	s.buy(s.order(s.bob, 40, 100), "")
	s.buy(s.order(s.ann, 60, 20), "") // A holder can renew although nothing is unsold.
	s.capacity = 50
	s.holds(s.ann, 30, 1200)
	s.holds(s.bob, 20, 4000)
	s.buy(s.order(s.ann, 60, 30), schema.ReasonReservationSoldOut)
	s.pass(20 * time.Second)
	s.holds(s.bob, 40, 4000)
	if unsold := s.Offer().UnsoldKBPerSecond; unsold != 10 {
		t.Errorf("%d kB/s are unsold, want 10", unsold)
	}
	s.config.Limit = 0
	s.restart()
	s.holds(s.bob, 40, 4000)
}

func TestBookWithoutPriceOnlyGrants(t *testing.T) {
	s := newShop(t)
	s.config.PricePerMBGwei, s.config.Payee = 0, nil
	s.config.Grants = map[types.Address]uint64{s.ann.Account().Address(): 30}
	s.Book = must(Open(s.config))
	s.buy(s.order(s.ann, 30, 100), "")
	s.buy(s.order(s.ann, 31, 100), schema.ReasonReservationSoldOut)
	s.buy(s.order(s.bob, 1, 100), schema.ReasonReservationSoldOut)
	s.pass(24 * time.Hour)
	if !must(s.claim(s.sign(s.ann.Account(), s.secret(s.ann), 1, 0), 1)).Charge(1 << 20) {
		t.Error("the grant is not usable")
	}
}

func TestOpenRejectsUnreadableFile(t *testing.T) {
	s := newShop(t)
	for _, text := range []string{"", `{"version": 1}`, `{"version": 2, "key": "` + s.key.String() + `"}`} {
		os.WriteFile(s.config.File, []byte(text), 0o600)
		if _, err := Open(s.config); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// impostor signs in the name of another account.
type impostor struct {
	reserved.Signer
	victim types.Address
}

func (i impostor) Address() types.Address { return i.victim }

func TestBadHeaderConsumesNothing(t *testing.T) {
	s := newShop(t)
	s.buy(s.order(s.ann, 10, 1000), "")
	ann, secret := s.ann.Account(), s.secret(s.ann)
	s.pass(time.Minute)
	used := s.sign(ann, secret, 1, 0)
	must(s.claim(used, 1))
	for _, replay := range []string{schema.ReasonReservationReplayed, schema.ReasonReservationExpired} {
		before := *s.accounts[ann.Address()]
		for header, reason := range map[string]string{
			used:                                    replay,
			used[:100]:                              schema.ReasonReservationInvalid,
			s.sign(ann, s.secret(s.bob), 1, 0):      schema.ReasonReservationInvalid,
			s.sign(ann, secret, 1, -31*time.Second): schema.ReasonReservationExpired,
			s.sign(ann, secret, 1, 3*time.Second):   schema.ReasonReservationExpired,
			s.sign(s.bob.Account(), s.secret(s.bob), 1, 0): schema.ReasonReservationUnknown,
		} {
			_, err := s.Admit(header, netip.Prefix{})
			s.expect(err, reason)
		}
		if a := s.accounts[ann.Address()]; a.bytes != before.bytes || a.requests != before.requests {
			t.Error("a bad header was counted")
		}
		s.pass(time.Millisecond)
		s.restart()
	}
	for _, header := range []string{s.sign(ann, secret, 2, 0),
		s.sign(impostor{s.bob.Account(), ann.Address()}, secret, 1, 0)} {
		_, err := s.claim(header, 1)
		s.expect(err, schema.ReasonReservationInvalid)
	}
	if !must(s.claim(s.sign(ann, secret, 1, 0), 1)).Charge(1) {
		t.Error("the honest retry is not reserved")
	}
}

func TestAdmitLimitsSignatureChecks(t *testing.T) {
	s := newShop(t)
	s.buy(s.order(s.ann, 1, 100), "")
	secret, tickets := s.secret(s.ann), 0
	for i := range byte(100) {
		if !must(s.Admit(s.sign(s.ann.Account(), secret, i, 0), netip.Prefix{})).Excess {
			tickets++
		}
	}
	if tickets != 2*(20+7) {
		t.Errorf("%d requests were admitted", tickets)
	}
}

func TestForgerWithTheSecretCannotDisableAReservation(t *testing.T) {
	s := newShop(t)
	s.buy(s.order(s.ann, 1, 100), "")
	ann, secret := s.ann.Account(), s.secret(s.ann)
	for i := range byte(100) {
		_, err := s.claim(s.sign(impostor{s.bob.Account(), ann.Address()}, secret, i, 0), i)
		s.expect(err, schema.ReasonReservationInvalid)
	}
	honest := s.sign(ann, secret, 1, 0)
	if !must(s.claim(honest, 1)).Charge(1) {
		t.Error("the holder's data is not reserved")
	}
	_, err := s.claim(honest, 1)
	s.expect(err, schema.ReasonReservationReplayed)
}

func TestChargeMetersTheRate(t *testing.T) {
	s := newShop(t)
	s.buy(s.order(s.ann, 10, 100), "")
	c := must(s.claim(s.sign(s.ann.Account(), s.secret(s.ann), 1, 0), 1))
	if c.Charge(1_000_001) || c.Lane().Rate != 0 {
		t.Error("the account can use more than its whole term has paid for")
	}
	if !c.Charge(19_999) || !c.Charge(500_000) || c.Charge(1) || c.Lane().Rate != 10_000 {
		t.Error("the bucket must hold two seconds, and one more transaction")
	}
	c.Refund()
	total := 0
	for second := range 110 {
		for c.Charge(1000) {
			total += 1000
		}
		if want := min(10_000*(second+2), 1_000_000); total != want {
			t.Fatalf("%d bytes were charged after %d seconds, want %d", total, second, want)
		}
		s.pass(time.Second)
	}
}

// racingPayee receives the same total for something else, just before each sale.
type racingPayee struct{ *vouchers.Payee }

func (r racingPayee) Collect(ctx context.Context, payer types.Address, v *vouchers.Voucher, gwei uint64,
	prepare func() error) error {
	r.Accept(ctx, payer, v)
	return r.Payee.Collect(ctx, payer, v, gwei, prepare)
}

func TestPurchaseDoesNotCountAPaymentForSomethingElse(t *testing.T) {
	s := newShop(t)
	s.cfg.Payee = racingPayee{s.payee}
	s.buy(s.order(s.ann, 10, 100), schema.ReasonReservationUnpaid)
	s.restart()
	s.holds(s.ann, 0, 1000)

	s.cfg.Payee = crashingPayee{s.payee, false}
	p := s.order(s.bob, 10, 100)
	s.Purchase(t.Context(), p, netip.Prefix{})
	s.restart()
	s.payee.Accept(t.Context(), p.Account, (*vouchers.Voucher)(p.Voucher))
	s.restart()
	s.holds(s.bob, 0, 1000)
}

func TestRequestsForUnknownAccountsDoNotBlockAFirstPurchase(t *testing.T) {
	s := newShop(t)
	for i := range byte(25) {
		s.Reservation(t.Context(), types.Address{i})
		stranger := must(vouchers.OpenPayer(t.TempDir(), s.Contract(), vouchers.Key(must(crypto.GenerateKey()))))
		s.Purchase(t.Context(), s.order(stranger, 100, 3600), netip.MustParsePrefix("192.0.2.1/32"))
		stranger.Close()
	}
	s.buy(s.order(s.ann, 10, 100), "")
}

func TestHeaderDatedAheadCannotBeReplayedAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		s.now, s.config.Now = time.Now(), time.Now
		s.restart()
		s.buy(s.order(s.ann, 10, 100), "")
		header := s.sign(s.ann.Account(), s.secret(s.ann), 1, reserved.MaxClockLead)
		must(s.claim(header, 1))
		time.Sleep(time.Millisecond)
		s.restart()
		_, err := s.claim(header, 1)
		s.expect(err, schema.ReasonReservationExpired)
	})
}
