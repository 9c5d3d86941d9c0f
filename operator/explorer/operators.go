package explorer

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxPage is the largest number of operators in one page of totals.
const MaxPage = 1000

// Page selects some operators of the current stake table.
type Page struct {
	Offset, Limit uint64          // A range of the operators, in descending order of stake.
	Also          []types.Address // Operators that are added if they are outside of that range.
}

// operatorList holds the totals of each operator in the current stake table. It is immutable.
type operatorList struct {
	table  *committee.Committee // nil if the node does not have it
	totals []schema.OperatorTotals
	ranked []types.OperatorIndex // in descending order of stake, and then in the table's order
}

func newOperatorList(ctx context.Context, chain Chain, counted map[types.Epoch]*record, now types.Epoch,
	peers map[types.Address]Peer) operatorList {
	out := operatorList{totals: []schema.OperatorTotals{}}
	table, err := chain.Committee(ctx, now)
	if err != nil {
		return out
	}
	members := table.Members()
	for i, m := range members {
		p := peers[m.Operator]
		t := schema.OperatorTotals{Operator: m.Operator, Name: p.Name, Version: p.Version, Connected: p.Connected}
		for _, r := range counted {
			r.addTo(&t)
		}
		out.totals, out.ranked = append(out.totals, t), append(out.ranked, types.OperatorIndex(i))
	}
	slices.SortFunc(out.ranked, func(a, b types.OperatorIndex) int {
		return cmp.Or(cmp.Compare(members[b].Weight, members[a].Weight), cmp.Compare(a, b))
	})
	out.table = table
	return out
}

// Totals returns an encoded schema.Totals with all operators.
func (s *Snapshot) Totals() []byte { return s.allTotals() }

// TotalsPage returns an encoded schema.Totals with the selected operators.
func (s *Snapshot) TotalsPage(p Page) []byte {
	list, out := &s.operators, []schema.OperatorTotals{}
	if list.table == nil {
		return s.encodeTotals(out)
	}
	selected := list.ranked[min(p.Offset, uint64(len(list.ranked))):]
	selected = slices.Clone(selected[:min(p.Limit, MaxPage, uint64(len(selected)))])
	for _, operator := range p.Also {
		if i, ok := list.table.Index(operator); ok && !slices.Contains(selected, i) {
			selected = append(selected, i)
		}
	}
	for _, i := range selected {
		out = append(out, list.totals[i])
	}
	return s.encodeTotals(out)
}

func (s *Snapshot) encodeTotals(operators []schema.OperatorTotals) []byte {
	totals := s.totals
	totals.Operators = operators
	raw, _ := json.Marshal(totals) //nolint:errchkjson // Every value of these types can be encoded.
	return raw
}

// SummaryFor is like Summary, but lists no other signer than the given operator. The complete list has about 50 kB in
// the largest committee.
func SummaryFor(table *committee.Committee, operator types.Address, b, child *types.Block) schema.BlockSummary {
	out := Summary(b, nil)
	if i, ok := table.Index(operator); ok && child != nil && child.Cert.Signers.Has(i) {
		out.Signers = append(out.Signers, uint32(i))
	}
	return out
}
