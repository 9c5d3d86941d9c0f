package derive

import (
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
)

// MaxBlobBytes is the total size of the blobs that count in one sequencer block. Anyone can order blobs in a namespace,
// and the operators can store them much faster than one node can download them.
const MaxBlobBytes = 1 << 20

// BlobRules returns the rules with which a rollup that has Rules.Blobs calls client.Client.StreamBlobs (rule 14 in
// doc.go). start is the cursor of its genesis block.
func BlobRules(start Cursor) client.BlobRules {
	return client.BlobRules{First: start.Height + 1, Select: selectBlobs}
}

func selectBlobs(_ *client.Namespace, entries []blob.Entry) (out []blob.Entry) {
	left := uint32(MaxBlobBytes)
	for _, e := range entries {
		if e.Reference == nil {
			out = append(out, e)
		} else if e.Reference.Size <= left {
			out, left = append(out, e), left-e.Reference.Size
		}
	}
	return out
}
