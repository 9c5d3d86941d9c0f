package derive

import (
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
)

// MaxBlobBytes is the total size of the blobs that count in one sequencer block. Anyone can order blobs in a namespace,
// and the operators can store them much faster than one node can download them.
const MaxBlobBytes = 1 << 20

// minBlobCharge is the least that a blob uses of MaxBlobBytes in version 4, which allows eight blobs per block. Each
// costs a node a signature check and a download, however small it is.
const minBlobCharge = 128 << 10

// BlobLimit returns the limit with which a rollup that has Rules.Blobs calls client.Client.StreamBlobs (rules 14 and 15
// in doc.go).
func (r Rules) BlobLimit() blob.Limit {
	if r.Version >= Version4 {
		return blob.Limit{Bytes: MaxBlobBytes, MinBytes: minBlobCharge}
	}
	return blob.Limit{Bytes: MaxBlobBytes}
}

// BlobRules returns the rules of version 3 for client.Client.StreamBlobs. start is the cursor of the rollup's genesis
// block.
//
// They do not bound the number of blobs. A new rollup should use Rules.BlobLimit with version 4.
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
