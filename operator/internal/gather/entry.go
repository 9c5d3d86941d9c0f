package gather

import "github.com/espresso-avs/espresso/core/types"

// entry is the signature of one operator, or the sum of the signatures of some operators in one group.
type entry struct {
	signers  []types.OperatorIndex // In ascending order, and never empty.
	sig      types.Signature
	verified bool
}

// maxBytes returns the largest size of a response with the given number of signers.
func maxBytes(signers int) int { return signers * (2 + 2 + len(types.Signature{})) }

// encode writes each entry as count u16 ‖ signers, each u16 ‖ signature.
func encode(list []entry) []byte {
	w := types.Writer{}
	for _, e := range list {
		w.U16(uint16(len(e.signers)))
		for _, i := range e.signers {
			w.U16(uint16(i))
		}
		w.Raw(e.sig[:])
	}
	return w.Bytes()
}

// decode reads a response. It returns an error unless all of its signers are allowed, and are in ascending order.
func decode(raw []byte, allowed func(types.OperatorIndex) bool) (list []entry, err error) {
	r, lowest := types.NewReader(raw), types.OperatorIndex(0)
	for r.Len() > 0 && r.Err() == nil {
		var e entry
		for n := r.U16(); n > 0 && r.Err() == nil; n-- {
			i := types.OperatorIndex(r.U16())
			if i < lowest || !allowed(i) {
				r.Fail("signer %d is out of order, or does not belong in this response", i)
			}
			e.signers, lowest = append(e.signers, i), i+1
		}
		if r.Raw(e.sig[:]); len(e.signers) == 0 {
			r.Fail("an entry has no signers")
		}
		list = append(list, e)
	}
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return list, nil
}
