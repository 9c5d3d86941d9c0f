package reservations

import (
	"net/netip"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	queryRate, queryBurst       = 2, 2 // For all queries together. Further ones get the stored total.
	purchaseRate, purchaseBurst = 1, 8 // For the purchases of one client.
	maxClients                  = 1024
)

// lookups divides the Payee's 20 reads per second for accounts that have never paid. Anyone can name such an account,
// or create one and sign with it.
type lookups struct {
	queries *rate.Limiter

	mu        sync.Mutex // Guards purchases.
	purchases lru.BasicLRU[netip.Prefix, *rate.Limiter]
}

func newLookups() *lookups {
	return &lookups{
		queries:   rate.NewLimiter(queryRate, queryBurst),
		purchases: lru.NewBasicLRU[netip.Prefix, *rate.Limiter](maxClients),
	}
}

func (l *lookups) allowPurchase(client netip.Prefix, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	limiter, ok := l.purchases.Get(client)
	if !ok {
		limiter = rate.NewLimiter(purchaseRate, purchaseBurst)
		l.purchases.Add(client, limiter)
	}
	return limiter.AllowN(now, 1)
}

func (b *Book) hasPaid(address types.Address) bool { return b.cfg.Payee.Cached(address).TotalGwei > 0 }
