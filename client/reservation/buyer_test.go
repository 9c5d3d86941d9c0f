package reservation_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
)

func TestBuyerRenewsWithoutAGapAndPaysTheQuote(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		quote, err := reservation.GetQuote(t.Context(), m.cfg.HTTP, "http://a", m.cfg.Account.Address(), m.cfg.Settings)
		if err != nil || quote.DueGwei != termGwei || quote.DayGwei != 864_000 || m.paid() != 0 {
			t.Fatalf("the quote is %+v (%v), and cost %d", quote, err, m.paid())
		}
		m.useBoth()
		m.b.hangs = true
		if s := m.restart(3 * term); s.Err != nil || m.paid() != 4*termGwei {
			t.Errorf("after three terms, %d gwei are paid: %v", m.paid(), s.Err)
		}
	})
}

func TestBuyerPaysOnceDespiteLostMessagesAndRestarts(t *testing.T) {
	for name, fault := range map[string]func(*market){
		"restart":       func(*market) {},
		"lost request":  func(m *market) { m.a.losesRequests = true },
		"lost response": func(m *market) { m.a.losesResponses = true },
		"lost files":    func(m *market) { m.cfg.Dir = m.t.TempDir() },
	} {
		inMarket(t, func(t *testing.T, m *market) {
			for range 3 {
				fault(m)
				m.restart(5 * time.Second)
			}
			m.a.losesRequests, m.a.losesResponses = false, false
			if s := m.restart(0); s.Err != nil || m.paid() != termGwei {
				t.Errorf("%s: %d gwei are paid: %v", name, m.paid(), s.Err)
			}
			if s := m.restart(term / 2); s.Err != nil || m.paid() > termGwei*3/2 || m.paid() == termGwei {
				t.Errorf("%s: after a renewal, %d gwei are paid: %v", name, m.paid(), s.Err)
			}
		})
	}
}

func TestBuyerSendsNoVoucherThatItCannotRecord(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		b := m.open()
		os.RemoveAll(m.cfg.Dir)
		if err := b.Refresh(t.Context()); !errors.Is(err, os.ErrNotExist) || m.paid() != 0 {
			t.Errorf("%d gwei are paid: %v", m.paid(), err)
		}
	})
}

func TestBuyerLimitCoversAllSellersAndRestarts(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		m.cfg.LimitGwei = termGwei * 5 / 2
		for range 3 {
			m.restart(term)
		}
		if s := m.restart(0); s.Active || !errors.Is(s.Err, vouchers.ErrLimit) || m.paid() != m.cfg.LimitGwei {
			t.Errorf("%d gwei are paid: %+v", m.paid(), s)
		}
		if m.cfg.LimitGwei *= 2; !m.restart(0).Active {
			t.Error("a higher limit did not end the lapse")
		}
	})
}

func TestBuyerDoesNotPayALyingOrUnfitSeller(t *testing.T) {
	type state = schema.Reservation
	for want, lie := range map[string]func(*state){
		"already paid":      func(r *state) { r.Terms = nil },
		"charges again":     func(r *state) { r.Terms, r.ReceivedGwei = nil, r.ReceivedGwei-1 },
		"was paid until":    func(r *state) { r.Terms, r.ReceivedGwei, r.Offer.Operator = nil, 0, types.Address{9} },
		"without a voucher": func(r *state) { r.ReceivedGwei++ },
		"price is above":    func(r *state) { r.Offer.PricePerMBGwei++ },
		"price exceeds":     func(r *state) { r.Offer.PricePerMBGwei = 1 << 63 },
		"clock differs":     func(r *state) { r.Offer.NowMillis += 600_000 },
		"has no block":      func(r *state) { r.Offer.NowMillis += 31_000 },
		"another network":   func(r *state) { r.Offer.ChainID++ },
		"of the contract":   func(r *state) { r.Offer.Vouchers = types.Address{9} },
		"enough capacity":   func(r *state) { r.Terms, r.Offer.UnsoldKBPerSecond = nil, rate-1 },
	} {
		inMarket(t, func(t *testing.T, m *market) {
			m.restart(0)
			m.a.lie = lie
			if s := m.restart(term * 3 / 4); !strings.Contains(fmt.Sprint(s.Err), want) || m.paid() != termGwei {
				t.Errorf("%d gwei are paid, and the error should contain %q: %v", m.paid(), want, s.Err)
			}
		})
	}
}

func TestBuyerPaysForEachSecondOnceWhateverTheSellerReports(t *testing.T) {
	for seed := range uint64(4) {
		inMarket(t, func(t *testing.T, m *market) {
			const skew = 50 // in seconds
			random := rand.New(rand.NewPCG(seed, 0))
			m.a.losesRequests, m.a.blockAge = true, -time.Hour
			m.a.lie = func(r *schema.Reservation) {
				r.Offer.Operator[2] = byte(random.IntN(2))
				r.Offer.NowMillis += (random.Uint64N(3) - 1) * skew * 1000
				total := m.vouchers[r.Offer.Operator]
				r.ReceivedGwei = []uint64{0, total, random.Uint64N(total + 1)}[random.IntN(3)]
				r.Terms = []schema.ReservationTerm{{KBPerSecond: rate, Until: r.Offer.NowMillis/1000 + seed*10}}
			}
			for range 10 {
				m.restart(term)
			}
			if most := uint64(11*termGwei + 2*skew*rate); m.paid() > most || m.paid() <= termGwei {
				t.Errorf("seed %d: %d gwei are paid, want at most %d", seed, m.paid(), most)
			}
		})
	}
}

func TestBuyerUsesFreeRatesWithoutAContractOrDirectory(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.cfg.LimitGwei, m.cfg.Dir, m.cfg.Vouchers = 0, "", types.Address{}
		m.a.GrantedKBPerSecond = rate - 1
		if s := m.restart(0); s.KBPerSecond != rate-1 || s.Active || !errors.Is(s.Err, vouchers.ErrLimit) {
			t.Errorf("with a grant that is too small: %+v", s)
		}
		m.useBoth()
		m.a.GrantedKBPerSecond, m.b.Offer.PricePerMBGwei = rate, 0
		b := m.open()
		m.run(b, 2*term)
		if s := b.Status(); !s[0].Active || !s[1].Active || m.paid() != 0 {
			t.Errorf("%d gwei are paid: %+v", m.paid(), s)
		}
	})
}

func TestBuyerReportsALapseAndItsEnd(t *testing.T) {
	for name, fault := range map[string]func(*seller){
		"offline":  func(s *seller) { s.offline = true },
		"hangs":    func(s *seller) { s.hangs = true },
		"stale":    func(s *seller) { s.blockAge = time.Minute },
		"oversold": func(s *seller) { s.lie = func(r *schema.Reservation) { r.KBPerSecond-- } },
	} {
		inMarket(t, func(t *testing.T, m *market) {
			var active []bool
			m.cfg.Operators = []string{"http://user:s3cret@a"}
			m.cfg.Notify = func(s reservation.Status) { active = append(active, s.Active) }
			b := m.open()
			before, good := m.run(b, 0), *m.a
			fault(m.a)
			during := m.run(b, term/4)
			*m.a = good
			if after := m.run(b, 0); before != nil || during == nil || after != nil ||
				strings.Contains(during.Error(), "s3cret") || fmt.Sprint(active) != "[true false true]" {
				t.Errorf("%s: got the errors %v, %v and %v, and the notices %v", name, before, during, after, active)
			}
		})
	}
}

func TestClientChoosesAmongSellersAndFallsBackToFreeData(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		b := m.open()
		expect := func(host, data string) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			m.submitted = nil
			if _, err := m.client(b).Submit(ctx, 42, []byte(data)); err != nil || m.submitted[0] != host {
				t.Errorf("%.30s: went to %v, want %s: %v", data, m.submitted, host, err)
			}
		}
		expect("free", "before the purchase")
		b.Refresh(t.Context())
		for _, host := range []string{"a", "b", "a"} { // The third needs a header that differs from the first.
			expect(host, "repeated")
		}
		expect("a", strings.Repeat("large", 300*rate))
		expect("b", "beyond the rate of a")
		time.Sleep(time.Second)
		expect("a", "within the rate again")
		m.a.secret[0]++
		expect("b", "a has a new secret")
		b.Refresh(t.Context())
		m.b.hangs = true
		expect("a", "b hangs")
		m.a.hangs = true
		expect("free", "both hang")
		m.a.hangs, m.b.hangs = false, false
		time.Sleep(term)
		expect("free", "after the term")
		if accepted, free := b.Submissions(); accepted != 8 || free != 3 || b.Err() == nil || m.paid() != 2*termGwei {
			t.Errorf("counted %d and %d submissions, and paid %d gwei: %v", accepted, free, m.paid(), b.Err())
		}
	})
}

func TestSettingsReportAllErrorsOfAPartialSection(t *testing.T) {
	if err := (&reservation.Settings{Operators: []string{}}).Validate(); err != nil {
		t.Error(err)
	}
	err := (&reservation.Settings{Term: time.Second, LimitGwei: 1 << 60}).Validate()
	for key := range strings.FieldsSeq("operators kb_per_second term keystore max_price_per_mb_gwei limit_gwei") {
		if !strings.Contains(fmt.Sprint(err), "reservation."+key+":") {
			t.Errorf("no error for %s in %v", key, err)
		}
	}
}
