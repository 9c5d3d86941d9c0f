package epochs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// Before protocol 6, no header of an epoch without hubs commits to the suspended leaders, and they can depend on the
// whole chain. The same holds for a seed that no beacon output determined. A node that lacks the old blocks therefore
// accepts these values if operators with more than one third of the stake send the same bytes, because at least one of
// them is honest (docs/operators/syncing.md).

// The responses of these protocols are lists of byte strings. An empty list means that the peer lacks the data.
var (
	// protoSchedule returns the epoch schedule at the first block of an epoch.
	protoSchedule = p2p.Protocol{Name: "schedule", MaxRequest: 8, MaxResponse: maxListBytes, Timeout: 5 * time.Second,
		Concurrent: 16, PerPeer: 1, Rate: 5}
	// protoRecords returns the parameters (epochRecord) of an epoch and of a number of epochs before it, newest first.
	protoRecords = p2p.Protocol{Name: "epoch-records", MaxRequest: 12, MaxResponse: maxListBytes,
		Timeout: 5 * time.Second, Concurrent: 16, PerPeer: 1, Rate: 5}
)

const (
	maxListBytes = 256 << 10
	maxRecords   = 256 // The maximum number of records in a response.
	askAtOnce    = 16  // The number of peers that are asked concurrently.
	// maxDialed limits the operators that are dialed for one request. It covers any committee that can form a mesh.
	maxDialed = 1024
)

func (e *Epochs) serveSchedule(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	epoch := types.Epoch(r.U64())
	if err := r.Finish(); err != nil {
		return nil, err
	}
	schedule, err := e.storedSchedule(epoch)
	if err != nil {
		return orEmpty(nil, err)
	}
	w := types.Writer{}
	w.Var(schedule)
	return w.Bytes(), nil
}

func (e *Epochs) serveRecords(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	last, count := types.Epoch(r.U64()), types.Epoch(min(r.U32(), maxRecords))
	if err := r.Finish(); err != nil {
		return nil, err
	}
	w := types.Writer{}
	for i := range min(count, last) {
		record, err := e.disk.Table(last - i)
		if errors.Is(err, store.ErrNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		if len(w.Bytes())+4+len(record) > maxListBytes { // The record of an epoch with hubs can have 4 kB.
			break
		}
		w.Var(record)
	}
	return w.Bytes(), nil
}

// responses holds the lists that peers returned for one request. The list of a peer that lacks the data is empty.
type responses map[types.Address][][]byte

// agreed returns the leading items that operators with more than one third of the stake in table have sent.
func (r responses) agreed(table *committee.Committee) (items [][]byte) {
	for i := 0; i == len(items); i++ {
		weights := map[string]types.Weight{}
		for operator, list := range r {
			index, member := table.Index(operator)
			if !member || i >= len(list) {
				continue
			}
			if weights[string(list[i])] += table.Member(index).Weight; weights[string(list[i])] >= table.Blocking() {
				items = append(items, list[i])
				break
			}
		}
	}
	return items
}

// lacking returns the stake of the operators that responded without any data.
func (r responses) lacking(table *committee.Committee) (weight types.Weight) {
	for operator, list := range r {
		if index, member := table.Index(operator); member && len(list) == 0 {
			weight += table.Member(index).Weight
		}
	}
	return weight
}

// askMembers sends a request to the connected members of table, until they agree on the wanted number of items or all
// have been asked. If dial is set, it then continues with members that are not connected.
func (e *Epochs) askMembers(ctx context.Context, table *committee.Committee, p p2p.Protocol, body []byte,
	wanted int, dial bool) responses {
	members := slices.DeleteFunc(ShuffledPeers("", e.peers()), func(a types.Address) bool {
		_, member := table.Index(a)
		return !member
	})
	groups := slices.Collect(slices.Chunk(members, askAtOnce))
	if dial {
		groups = slices.AppendSeq(groups, slices.Chunk(e.heaviestDialable(table, members), askAtOnce))
	}
	got := responses{}
	var mu sync.Mutex // Guards got.
	for _, group := range groups {
		var requests sync.WaitGroup
		for _, to := range group {
			requests.Go(func() {
				if list, ok := e.requestList(ctx, to, p, body, wanted); ok {
					mu.Lock()
					defer mu.Unlock()
					got[to] = list
				}
			})
		}
		if requests.Wait(); ctx.Err() != nil || len(got.agreed(table)) >= wanted {
			break
		}
	}
	return got
}

// heaviestDialable returns up to maxDialed other members of table that have a socket, with the largest stake first.
func (e *Epochs) heaviestDialable(table *committee.Committee, except []types.Address) (operators []types.Address) {
	skipped, members := PresentMembers(table, append(slices.Clone(except), e.tables.self)), table.Members()
	slices.SortStableFunc(members, func(a, b committee.Member) int { return cmp.Compare(b.Weight, a.Weight) })
	p := e.peerManager
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range members {
		if i, _ := table.Index(m.Operator); !skipped.Has(i) && p.sockets[m.Operator] != "" {
			operators = append(operators, m.Operator)
		}
	}
	return operators[:min(len(operators), maxDialed)]
}

// requestList returns at most limit items from one peer, or false if the peer gave no valid response. A release that
// does not know the protocol counts as lacking the data.
func (e *Epochs) requestList(ctx context.Context, to types.Address, p p2p.Protocol, body []byte,
	limit int) (list [][]byte, ok bool) {
	raw, err := e.requester.Request(ctx, to, p, body)
	if err != nil {
		return nil, errors.As(err, new(multistream.ErrNotSupported[protocol.ID]))
	}
	r := types.NewReader(raw)
	for r.Len() > 0 && r.Err() == nil && len(list) < limit {
		list = append(list, r.Var(maxListBytes))
	}
	return list, r.Finish() == nil
}

// agreedRecords returns up to count encoded epoch records that the members of table agree on, starting with that of
// epoch last and going back in time. For dial, see askMembers.
func (e *Epochs) agreedRecords(ctx context.Context, table *committee.Committee, last types.Epoch, count int,
	dial bool) [][]byte {
	w := types.Writer{}
	count = min(count, int(last)-1) // Epochs 0 and 1 have no record.
	w.U64(uint64(last))
	w.U32(uint32(count))
	return e.askMembers(ctx, table, protoRecords, w.Bytes(), count, dial).agreed(table)
}

// adoptRecord stores a verified epoch record, after it has fetched the stake table and the coin that the record names.
func (e *Epochs) adoptRecord(ctx context.Context, epoch types.Epoch, raw []byte) error {
	record, err := decodeEpochRecord(raw)
	if err != nil {
		return err
	}
	if _, err := e.findTable(ctx, record.table); err != nil {
		return err
	}
	if err := e.obtainDealing(ctx, &record); err != nil {
		return err
	}
	return e.disk.PutTable(epoch, raw)
}
