package batches

import (
	"slices"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// cachedCommittees is the number of terms whose hubs stay cached. An Exchange uses three terms at a time.
const cachedCommittees = 8

// Holders provides the operators that exchange batches in each term (see batch.Term). Those are its hubs if it has any,
// and otherwise its epoch's whole committee. The indexes in batches, in their certificates and in Network.Ask refer to
// these operators. It is safe for concurrent use.
type Holders struct {
	tables verify.Committees
	hubs   *lru.Cache[types.Epoch, *hubCommittee]
}

// NewHolders returns the holders of the epochs in tables. Pass it as Config.Committees.
func NewHolders(tables verify.Committees) *Holders {
	return &Holders{tables: tables, hubs: lru.NewCache[types.Epoch, *hubCommittee](cachedCommittees)}
}

// Committee implements verify.Committees. It may have to draw the hubs, so a peer must not choose the term.
func (h *Holders) Committee(term types.Epoch) (verify.Committee, bool) {
	e, draw := batch.SplitTerm(term)
	com, ok := h.tables.Committee(e)
	table, _ := com.(*committee.Committee)
	if !ok || table == nil || table.Hubs() == nil {
		return com, ok && draw == 0
	}
	if hubs, cached := h.hubs.Get(term); cached {
		return hubs, true
	}
	hubs, err := newHubCommittee(term, table.WithEra(types.Era(2*draw)))
	if err != nil {
		return nil, false // This cannot happen, because every part of a valid table is valid.
	}
	h.hubs.Add(term, hubs)
	return hubs, true
}

// Operator returns the address of a holder. It returns false if the epoch is not open or has no such holder.
func (h *Holders) Operator(e types.Epoch, i types.OperatorIndex) (types.Address, bool) {
	com, ok := h.Committee(e)
	if !ok || int(i) >= com.N() {
		return types.Address{}, false
	}
	return com.Operator(i), true
}

// Count returns the number of operators that exchange batches in a committee.
func Count(c *committee.Committee) int {
	if h := c.Hubs(); h != nil {
		return len(h.All())
	}
	return c.N()
}

// hubCommittee is a committee of a term's hubs. Each has the weight 1, because they were already drawn by stake.
type hubCommittee struct {
	*committee.Committee
	table     *committee.Committee // The epoch's whole stake table.
	leafStake float64              // See capacity.LargestLeafStake.
}

func newHubCommittee(term types.Epoch, table *committee.Committee) (*hubCommittee, error) {
	var members []committee.Member
	for _, i := range table.Hubs().All() {
		members = append(members, committee.Member{Operator: table.Operator(i), Key: table.Member(i).Key, Weight: 1})
	}
	c, err := committee.New(term, table.Seed(), members)
	if err != nil {
		return nil, err
	}
	c = c.WithTerms(committee.Terms{Expires: table.Expires(), Protocol: table.Protocol()})
	return &hubCommittee{c, table, capacity.LargestLeafStake(table)}, nil
}

// Quorum returns more than half of the hubs. Two quorums need no honest hub in common, because safety does not rest on
// the certificates of batches.
func (c *hubCommittee) Quorum() types.Weight { return c.Total()/2 + 1 }

func isHubs(com verify.Committee) bool {
	_, ok := com.(*hubCommittee)
	return ok
}

// holderIndex converts an index in the stake table into one in com. It returns false for a leaf.
func holderIndex(com verify.Committee, i types.OperatorIndex) (types.OperatorIndex, bool) {
	hubs, ok := com.(*hubCommittee)
	if !ok {
		return i, true
	}
	at, found := slices.BinarySearch(hubs.table.Hubs().All(), i)
	return types.OperatorIndex(at), found
}

// isLeaf reports whether com consists of hubs, and this node is not one of them.
func (ex *Exchange) isLeaf(com verify.Committee) bool {
	_, member := com.Index(ex.cfg.Self)
	return isHubs(com) && !member
}
