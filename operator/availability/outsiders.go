package availability

import "github.com/espresso-avs/espresso/core/types"

// OutsiderFetcher is a Fetcher that can also reach operators outside an epoch's committee. They have no shares of that
// epoch, but can have its whole payloads after all members have left. The commitment verifies a copy from any source.
type OutsiderFetcher interface {
	// Outsiders returns the number of such operators. Their indexes follow those of the committee.
	Outsiders(types.Epoch) int
}

// outsiders returns the indexes of the operators outside an epoch's committee, rotated by turn. Penalized operators
// come last.
func (l *Layer) outsiders(number types.Epoch, e *epoch, turn int) []types.OperatorIndex {
	fetcher, ok := l.fetcher.(OutsiderFetcher)
	if !ok {
		return nil
	}
	list := make([]types.OperatorIndex, fetcher.Outsiders(number))
	for i := range list {
		list[i] = types.OperatorIndex(e.params.Operators() + (turn+i)%len(list))
	}
	l.reputations.sort(number, list)
	return list
}
