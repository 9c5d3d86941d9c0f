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
