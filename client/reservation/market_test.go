package reservation_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	rate, price = 10, 1000 // One second costs 10 gwei.
	term        = 80 * time.Second
	termGwei    = 800
)

var errOffline = errors.New("connection refused")

// seller is an operator that checks purchases and headers. Its other fields simulate faults.
type seller struct {
	schema.Reservation
	secret types.Hash

	offline, hangs, losesRequests, losesResponses bool
	blockAge                                      time.Duration
	lie                                           func(*schema.Reservation) // changes the response to a poll

	rejects, drops bool
	reports        string // the state that it reports for every transaction
}

// market is a transport to the sellers a and b, and to the node free.
type market struct {
	t          *testing.T
	cfg        reservation.Config
	a, b, free *seller

	mu        sync.Mutex
	vouchers  map[types.Address]uint64 // the highest total that has left the buyer, by payee
	headers   map[reserved.Header]bool
	final     map[string]bool
	submitted []string // the hosts that accepted submissions
}

// inMarket runs a test in virtual time. The buyer's default configuration only names seller a.
func inMarket(t *testing.T, test func(*testing.T, *market)) {
	synctest.Test(t, func(t *testing.T) {
		m := &market{t: t, vouchers: map[types.Address]uint64{}, headers: map[reserved.Header]bool{}}
		m.cfg = reservation.Config{
			Settings: reservation.Settings{Operators: []string{"http://a"}, KBPerSecond: rate, Term: term,
				MaxPricePerMBGwei: price, LimitGwei: 1e9},
			Account:  vouchers.Key(crypto.ToECDSAUnsafe([]byte{31: 1})),
			Domain:   types.Domain{ChainID: 1, AVS: types.Address{1}},
			Vouchers: types.Address{2},
			Dir:      t.TempDir(),
			HTTP:     &http.Client{Transport: m},
		}
		m.a, m.b, m.free, m.final = new(seller), new(seller), new(seller), map[string]bool{}
		for i, s := range []*seller{m.a, m.b} {
			s.Offer = schema.ReservationOffer{ChainID: 1, AVS: m.cfg.Domain.AVS, Operator: types.Address{3, byte(i)},
				Vouchers: m.cfg.Vouchers, PricePerMBGwei: price, UnsoldKBPerSecond: 100}
		}
		test(t, m)
	})
}

func (m *market) useBoth() { m.cfg.Operators = []string{"http://a", "http://b"} }

func (m *market) open() *reservation.Buyer {
	b, err := reservation.Open(m.cfg)
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() { b.Close() })
	return b
}

// run lets a buyer renew for a while, and returns its error at the end.
func (m *market) run(b *reservation.Buyer, d time.Duration) error {
	ctx, cancel := context.WithCancel(m.t.Context())
	time.AfterFunc(d+time.Millisecond, cancel)
	b.Run(ctx)
	return b.Err()
}

// restart runs a new buyer for a while, and returns its status at the first seller.
func (m *market) restart(d time.Duration) reservation.Status {
	b := m.open()
	defer b.Close()
	m.run(b, d)
	return b.Status()[0]
}

func (m *market) client(b *reservation.Buyer) *client.Client {
	c, _ := client.New([]string{"http://free"}, client.WithHTTP(m.cfg.HTTP), client.WithReservation(b))
	return c
}

// paid returns what all sellers together could redeem.
func (m *market) paid() (sum uint64) {
	for _, total := range m.vouchers {
		sum += total
	}
	return sum
}

func (m *market) RoundTrip(r *http.Request) (*http.Response, error) {
	s := map[string]*seller{"a": m.a, "b": m.b, "free": m.free}[r.URL.Host]
	if s.hangs {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	w, body := httptest.NewRecorder(), m.serve(s, r)
	if body == nil {
		return nil, errOffline
	}
	if _, rejected := body.(schema.Error); rejected {
		w.WriteHeader(http.StatusConflict)
	}
	json.NewEncoder(w).Encode(body)
	return w.Result(), nil
}

func (m *market) serve(s *seller, r *http.Request) any {
	switch path := r.URL.Path; {
	case s.offline:
		return nil
	case strings.HasSuffix(path, "/block-height"):
		return 1
	case strings.Contains(path, "/header/"):
		var h schema.Header
		h.Version.Version.Major = 1
		h.Fields.TimestampMillis = uint64(time.Now().Add(-s.blockAge).UnixMilli())
		return h
	case strings.Contains(path, "/transaction/"):
		state := schema.StateUnknown
		if m.final[strings.TrimPrefix(path, "/v0/explorer/transaction/")] {
			state = schema.StateDecided
		}
		return schema.TransactionState{State: cmp.Or(s.reports, state)}
	case strings.HasSuffix(path, "/submit"):
		return m.submit(s, r)
	case r.Method == http.MethodPost:
		return m.sell(s, r)
	}
	state := s.state()
	if s.lie != nil {
		s.lie(state)
	}
	return state
}

func (s *seller) state() *schema.Reservation {
	r := s.Reservation
	r.Offer.NowMillis, r.KBPerSecond = uint64(time.Now().UnixMilli()), r.GrantedKBPerSecond
	if len(r.Terms) > 0 && r.Terms[0].Until > r.Offer.NowMillis/1000 {
		r.KBPerSecond = r.Terms[0].KBPerSecond
	}
	return &r
}

func (m *market) sell(s *seller, r *http.Request) any {
	var p schema.ReservationPurchase
	json.NewDecoder(r.Body).Decode(&p)
	if v := p.Voucher; v != nil {
		m.vouchers[v.Payee] = max(m.vouchers[v.Payee], v.TotalGwei)
	}
	cost, err := reserved.Cost(s.state(), p.ReservationTerm)
	switch {
	case s.losesRequests:
		return nil
	case err != nil || reserved.SellerOf(&s.Offer).VerifyPurchase(&p) != nil:
		return schema.Error{Reason: schema.ReasonReservationInvalid}
	case cost > 0 && (p.Voucher == nil || p.Voucher.TotalGwei < s.ReceivedGwei+cost):
		return schema.Error{Reason: schema.ReasonReservationUnpaid}
	case p.Voucher != nil:
		s.Voucher, s.ReceivedGwei = p.Voucher, p.Voucher.TotalGwei
	}
	if p.KBPerSecond > 0 {
		s.Terms = []schema.ReservationTerm{p.ReservationTerm}
	}
	if s.losesResponses {
		return nil
	}
	state := s.state()
	state.Secret = &s.secret
	return state
}

func (m *market) submit(s *seller, r *http.Request) any {
	var tx schema.Transaction
	json.NewDecoder(r.Body).Decode(&tx)
	hash := payload.Transaction{Namespace: types.NamespaceID(tx.Namespace), Data: tx.Payload}.Hash()
	h, err := reserved.ParseHeader(r.Header.Get(reserved.HeaderName))
	switch {
	case s.rejects:
		return schema.Error{Reason: schema.ReasonUnavailable}
	case (s == m.free || s.drops) && err != nil:
	case h.Hash != hash || !h.HasTag(s.secret) || reserved.SellerOf(&s.Offer).VerifyHeader(h) != nil:
		return schema.Error{Reason: schema.ReasonReservationInvalid}
	case m.headers[h]:
		return schema.Error{Reason: schema.ReasonReservationReplayed}
	}
	m.headers[h], m.submitted = true, append(m.submitted, r.URL.Host)
	m.final[schema.TxHash(hash).String()] = !s.drops
	return schema.TxHash(hash)
}
