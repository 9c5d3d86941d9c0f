package hotshot_test

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// stored returns a verified chain from the blocks that any node has stored, newest first.
func (cl *cluster) stored(hash types.Hash, ancestors int) (chain []verify.Verified[*types.Block]) {
	for len(chain) <= ancestors {
		var b *types.Block
		for _, r := range cl.nodes {
			if b == nil {
				b = r.stored[hash]
			}
		}
		if b == nil {
			return chain
		}
		v, err := cl.verifier.Block(b)
		if err != nil {
			cl.t.Fatal(err)
		}
		chain = append(chain, v)
		hash = b.Parent
	}
	return chain
}
