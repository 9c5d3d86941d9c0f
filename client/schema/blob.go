package schema

// OrderedBlob is the response to the submission of a blob. It locates a valid reference in a final block.
type OrderedBlob struct {
	Height     uint64      `json:"height"`
	Index      uint32      `json:"index"` // position among the namespace's transactions in that block
	Hash       TxHash      `json:"hash"`  // of the reference
	Commitment PayloadHash `json:"commitment"`
}
