package epochs

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// PresentMembers returns the bitmap of the given operators that are in the stake table.
func PresentMembers(table *committee.Committee, operators []types.Address) types.Bitmap {
	var here types.Bitmap
	for _, a := range operators {
		if i, ok := table.Index(a); ok {
			here = here.With(i)
		}
	}
	return here
}

// IsQuorumAlone reports whether an operator has more than two thirds of the table's stake.
func IsQuorumAlone(table *committee.Committee, operator types.Address) bool {
	i, ok := table.Index(operator)
	return ok && table.Member(i).Weight >= table.Quorum()
}
