package reservation_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/fair"
)

// use submits new data every 5 seconds, like a rollup node. It returns how many submissions each host has accepted.
func (m *market) use(b *reservation.Buyer, c *client.Client, d time.Duration, prefix []byte) map[string]int {
	m.submitted = nil
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(5 * time.Second) {
		b.Refresh(m.t.Context())
		c.Submit(m.t.Context(), 42, fmt.Append(prefix, time.Now().Unix()))
	}
	counts := map[string]int{}
	for _, host := range m.submitted {
		counts[host]++
	}
	return counts
}

func TestBuyerStopsUsingAndPayingASellerThatDoesNotDeliver(t *testing.T) {
	for name, fault := range map[string]func(*seller){
		"rejects":        func(s *seller) { s.rejects = true },
		"drops":          func(s *seller) { s.drops = true },
		"drops and lies": func(s *seller) { s.drops, s.reports = true, "decided" },
	} {
		inMarket(t, func(t *testing.T, m *market) {
			m.useBoth()
			fault(m.a)
			b := m.open()
			c := m.client(b)
			if got := m.use(b, c, 8*term, nil); got["a"] > 8 || got["free"] > 0 {
				t.Errorf("%s: the submissions went to %v", name, got)
			}
			paid := m.a.ReceivedGwei
			m.use(b, c, 3*term, nil)
			if s := b.Status()[0]; s.Active || !errors.Is(s.Err, reservation.ErrNotDelivering) || b.Err() != nil ||
				m.a.ReceivedGwei != paid {
				t.Errorf("%s: the total rose from %d to %d gwei: %+v", name, paid, m.a.ReceivedGwei, s)
			}
			m.a.rejects, m.a.drops = false, false
			if m.use(b, c, 4*term, nil); b.Status()[0].Err != nil {
				t.Errorf("%s: after the repair: %v", name, b.Status()[0].Err)
			}
		})
	}
}

func TestBuyerStopsPayingASellerThatNeverProvidesTheRate(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.a.losesResponses, m.a.lie = true, func(r *schema.Reservation) { r.KBPerSecond = 0 }
		b := m.open()
		if err := m.run(b, 20*term); !errors.Is(err, reservation.ErrNotDelivering) || m.paid() > 7*termGwei {
			t.Errorf("%d gwei are paid: %v", m.paid(), err)
		}
		m.a.losesResponses, m.a.lie = false, nil
		if err := m.run(b, 10*term); err != nil {
			t.Errorf("after the repair: %v", err)
		}
	})
}

func TestClientSubmitsFreeDataElsewhereIfItsOnlySellerDropsData(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.a.drops = true
		b := m.open()
		c, _ := client.New([]string{"http://a", "http://free"}, client.WithHTTP(m.cfg.HTTP), client.WithReservation(b))
		m.use(b, c, term, nil)
		if got := m.use(b, c, term, nil); got["a"] != 1 || !errors.Is(b.Err(), reservation.ErrNotDelivering) {
			t.Errorf("the submissions went to %v: %v", got, b.Err())
		}
	})
}

func TestBuyerDoesNotBlameASellerForWhatItDidNotPromise(t *testing.T) {
	beyondRate := make([]byte, 1000*rate*term/time.Second/3)
	for name, prepare := range map[string]func(*market) []byte{
		"a rival lies":          func(m *market) []byte { m.b.reports, m.free.offline = "unknown", true; return nil },
		"fair data has no hash": func(m *market) []byte { m.a.drops = true; return fair.Submission(nil) },
		"rejected excess":       func(m *market) []byte { m.a.rejects = true; return beyondRate },
		"slow excess":           func(m *market) []byte { m.a.drops = true; return beyondRate },
		"the others are behind": func(m *market) []byte {
			for _, s := range []*seller{m.b, m.free} {
				s.reports, s.blockAge = "unknown", time.Hour
			}
			return nil
		},
	} {
		inMarket(t, func(t *testing.T, m *market) {
			m.useBoth()
			b := m.open()
			if m.use(b, m.client(b), term*3/2, prepare(m)); b.Status()[0].Err != nil {
				t.Errorf("%s: %v", name, b.Status()[0].Err)
			}
		})
	}
}

func TestClientSwitchesItsSellerOnceForOverdueData(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		b := m.open()
		c, began := m.client(b), time.Now()
		for i, host := range []string{"a", "b", "b"} {
			if got := m.use(b, c, time.Second, fair.Submission(nil)); got[host] != 1 {
				t.Errorf("submission %d went to %v, want %s", i, got, host)
			}
			c.ReportOverdue(began)
		}
	})
}

func TestClientCountsTheSurchargeOfFairSubmissions(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		b := m.open()
		b.Refresh(t.Context())
		for i := range byte(4) {
			m.client(b).SubmitFair(t.Context(), 42, []byte{i})
		}
		if !slices.Equal(m.submitted, []string{"a", "a", "a", "b"}) {
			t.Errorf("the submissions went to %v", m.submitted)
		}
	})
}

// The mock sellers reject a copy without a valid header.
func TestResubmitSendsACopyToEachSellerAndPaysNothing(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		b := m.open()
		b.Refresh(t.Context())
		paid := m.paid()
		c, _ := client.New([]string{"http://a", "http://free"}, client.WithHTTP(m.cfg.HTTP), client.WithReservation(b))
		_, err := c.Resubmit(t.Context(), 42, []byte("late"))
		synctest.Wait()
		b.Refresh(t.Context())
		if slices.Sort(m.submitted); err != nil || !slices.Equal(m.submitted, []string{"a", "b", "free"}) ||
			m.paid() != paid {
			t.Errorf("the copies went to %v, and cost %d gwei: %v", m.submitted, m.paid()-paid, err)
		}
	})
}

func TestCopyAtAnotherSellerDoesNotClearASellerThatDropsData(t *testing.T) {
	inMarket(t, func(t *testing.T, m *market) {
		m.useBoth()
		m.a.drops = true
		b := m.open()
		c := m.client(b)
		m.use(b, c, 4*term, nil)
		for end := time.Now().Add(8 * term); time.Now().Before(end); time.Sleep(5 * time.Second) {
			b.Refresh(t.Context())
			data := fmt.Append(nil, time.Now().Unix())
			hash, _ := c.Submit(t.Context(), 42, data)
			c.Resubmit(t.Context(), 42, data)
			synctest.Wait()
			m.final[schema.TxHash(hash).String()] = true
			if err := b.Status()[0].Err; !errors.Is(err, reservation.ErrNotDelivering) {
				t.Fatalf("the seller has the status %v", err)
			}
		}
	})
}
