package capacity

import (
	"math"
	"time"
)

// Budget says how much an operator may send and accept. It is cheap to create, and reads its Meter on each call.
type Budget struct {
	meter     Meter
	operators float64 // The number of operators that exchange batches.
	members   float64 // The size of the committee, which only differs from that if there are hubs.
	leaves    float64 // The number of leaves of one hub.
	hub       bool
}

// For returns the budget of one operator in a committee of the given size that has no hubs. See also In.
func For(m Meter, operators int) Budget {
	return Budget{meter: m, operators: float64(max(operators, 1)), members: float64(max(operators, 1))}
}

// speed returns the speed of the uplink. A node only measures that by filling the link. Until then, a link within a
// data center is no limit, and any other has AssumedSpeed, or twice what it has carried if that is more.
func (b Budget) speed() float64 {
	if measured := b.meter.Uplink(); measured > 0 {
		return float64(measured)
	}
	if b.meter.RoundTrip() < NearRoundTrip {
		return MaxSpeed
	}
	if c, ok := b.meter.(Carrier); ok {
		return min(max(AssumedSpeed, 2*float64(c.Carried())), MaxSpeed)
	}
	return AssumedSpeed
}

// IsFast reports whether the links are so fast that saving processor time matters more than saving bytes.
func (b Budget) IsFast() bool { return b.meter.RoundTrip() < NearRoundTrip && b.speed() >= fastSpeed }

// Votes returns the bytes per second that are set aside for votes and certificates, and for a hub's leaves. On a link
// that is too slow for its committee, they get half, because views take longer there.
func (b Budget) Votes() float64 { return min(b.urgent(), Paced*b.speed()/2) }

// bulk returns the bytes per second that the classes share.
func (b Budget) bulk() float64 { return Paced*b.speed() - b.Votes() }

// Guaranteed returns the bytes per second that a class gets, however much the others send.
func (b Budget) Guaranteed(c Class) float64 { return c.Share() * b.bulk() }

// OrderRate returns the most bytes of this node's transactions per second that its batches can carry. Without two hops,
// each peer gets the whole batch from this node.
func (b Budget) OrderRate(twoHops bool) int {
	if twoHops {
		return int(pieceContent * b.bulk() / (pieceExpansion + b.leafExpansion()))
	}
	return int(b.bulk() / max(1, b.operators-1))
}

// SoleRate returns the most bytes per second that an operator may order if it is a quorum alone. No vote then shows
// that another node has the data. Members get it in pieces, and each of the given outsiders may download all of it.
func (b Budget) SoleRate(outsiders int) float64 {
	return b.Guaranteed(Chain) / (pieceExpansion + float64(outsiders))
}

// IsOverestimated reports whether the uplink is unmeasured, and has a queue that shows it to be slower than assumed.
func (b Budget) IsOverestimated() bool {
	return b.meter.Uplink() == 0 && b.meter.Queued() > disprovingQueue
}

// Reservable returns the bytes per second that a seller can promise (see MaySell), if blocks have the given size. It is
// 0 if the link is too slow for the votes of its committee.
func (b Budget) Reservable(blockBytes int) int {
	return int(b.ReservableTotal(blockBytes) / b.sellers())
}

// ReservableTotal is like Reservable, for all operators together.
func (b Budget) ReservableTotal(blockBytes int) float64 {
	if b.Votes() < b.urgent() {
		return 0
	}
	return reservedPart * float64(min(b.OrderRate(true), blocksPerSecond*blockBytes))
}

// NewNamespaces returns the number of namespaces per second that free transactions may open at this operator. However
// small such a transaction is, it adds a row to a proposal, which the leader uploads to every operator.
func (b Budget) NewNamespaces() float64 {
	return namespacePart * b.bulk() / (rowBytes * (b.operators + b.leaves)) / b.operators
}

// FreeLists returns the number of free lists per second that this operator may create, if the given number of operators
// create some. Each list costs its creator an upload of sent bytes, and adds ordered bytes to everyone's batches.
func (b Budget) FreeLists(sent, ordered, creators int) float64 {
	return listPart * b.bulk() / (float64(sent) + pieceExpansion*float64(ordered*creators))
}

// ListBytes returns the size of the undelivered free lists that this operator may hold, if it uploads each of them the
// given number of times.
func (b Budget) ListBytes(copies int) int { return b.bytesIn(listBurst) / max(1, copies) }

// UrgentBytes returns the most that an author sends for one small batch without waiting behind other batches.
func (b Budget) UrgentBytes() int { return b.bytesIn(urgentBurst) }

// OutrunBytes returns how many bytes of a batch's first round may overtake the queued pieces of faster authors.
func (b Budget) OutrunBytes() int { return b.bytesIn(outrunBurst) }

// EarlyBytes returns the size limit of a payload with uncertified batches.
func (b Budget) EarlyBytes() int { return b.bytesIn(earlyBurst) }

// SupplyBytes returns the most that a leader sends along with a proposal, to voters that may lack its batches.
func (b Budget) SupplyBytes() int { return b.bytesIn(b.meter.RoundTrip() / 2) }

// CopyBytes returns the most that a node sends as whole copies of one payload.
func (b Budget) CopyBytes() int { return b.bytesIn(copiesBurst) }

// PayloadBytes returns the size limit of a payload that the leader sends in shares. A leader with hubs sends the whole
// payload to each of them instead.
func (b Budget) PayloadBytes(viewTimeout time.Duration) int {
	if b.hub {
		return int(payloadPart * float64(b.bytesIn(viewTimeout)) / max(1, b.operators-1))
	}
	if b.IsFast() {
		return math.MaxInt
	}
	return int(payloadPart * float64(b.bytesIn(viewTimeout)) / shareExpansion)
}

// ForwardedIn returns the size of the batches whose pieces an operator forwards in the given time.
func (b Budget) ForwardedIn(d time.Duration) int { return int(float64(b.bytesIn(d)) / pieceExpansion) }

// SendTime returns how long the whole uplink needs for the given number of bytes.
func (b Budget) SendTime(bytes int) time.Duration { return duration(float64(bytes) / b.speed()) }

// TwoHopTime returns how long a batch of the given size needs for both of its hops.
func (b Budget) TwoHopTime(size int) time.Duration { return b.SendTime(2 * pieceExpansion * size) }

// FetchTime returns how long a busy peer needs to send data of a class, if it is as fast as this node.
func (b Budget) FetchTime(c Class, size int) time.Duration {
	return duration(float64(size) / b.Guaranteed(c))
}

// RetryDelay returns what a node adds to a timeout before it sends something again, because a copy would add to the
// congestion. All operators have about the same queue, and pieces, signatures and proposals all wait in one.
func (b Budget) RetryDelay() time.Duration { return 3 * b.meter.Queued() }

func (b Budget) bytesIn(d time.Duration) int { return int(b.speed() * d.Seconds()) }

func duration(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }
