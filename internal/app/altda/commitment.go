package altda

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/espresso-avs/espresso/core/types"
)

// These constants define the first three bytes and the length of a commitment, which is the reference to stored data
// that an OP Stack chain posts to Ethereum. Commitments stay there forever, so a new layout needs a new version.
const (
	typeKeccak     = 0x00 // the OP Stack's commitment types
	typeGeneric    = 0x01
	layerEspresso  = 0x45 // identifies the DA layer
	version        = 0x00 // The transaction is the input.
	versionBlob    = 0x01 // The transaction refers to a blob that contains the input.
	commitmentSize = 3 + 8 + 8 + 32
)

var errKeccak = errors.New("keccak commitments are not supported; start op-batcher and op-node with " +
	"--altda.da-service=true, and use GenericCommitment in the rollup configuration")

// commitment identifies a transaction in a final block.
type commitment struct {
	namespace types.NamespaceID
	height    types.Height
	tx        types.Hash
	blob      bool
}

func (c commitment) encode() []byte {
	out := binary.BigEndian.AppendUint64([]byte{typeGeneric, layerEspresso, version}, uint64(c.namespace))
	if c.blob {
		out[2] = versionBlob
	}
	return append(binary.BigEndian.AppendUint64(out, uint64(c.height)), c.tx[:]...)
}

// parseCommitment decodes a commitment in hex, with or without 0x.
func parseCommitment(text string) (commitment, error) {
	b, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(text), "0x"))
	switch {
	case err != nil || len(b) < 3:
		return commitment{}, fmt.Errorf("invalid commitment: expected %d bytes in hex", commitmentSize)
	case b[0] == typeKeccak:
		return commitment{}, errKeccak
	case b[0] != typeGeneric || b[1] != layerEspresso:
		return commitment{}, fmt.Errorf("the commitment is for another DA layer: it starts with %#x", b[:2])
	case b[2] > versionBlob:
		return commitment{}, fmt.Errorf("unknown commitment version %d; upgrade this server", b[2])
	case len(b) != commitmentSize:
		return commitment{}, fmt.Errorf("invalid commitment: %d bytes, expected %d", len(b), commitmentSize)
	}
	return commitment{
		namespace: types.NamespaceID(binary.BigEndian.Uint64(b[3:])),
		height:    types.Height(binary.BigEndian.Uint64(b[11:])),
		tx:        types.Hash(b[19:]),
		blob:      b[2] == versionBlob,
	}, nil
}
