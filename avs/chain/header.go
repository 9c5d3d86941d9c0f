package chain

import (
	"encoding/json"
	"sync"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/core/types"
)

// headerReply is a block header together with the hash that the server reports for it. It stays empty if the response
// is null, which means that the block was not found.
type headerReply struct {
	Hash   common.Hash
	Header gethtypes.Header
}

func (h *headerReply) isFound() bool { return h.Header.Number != nil }

// UnmarshalJSON parses the result of eth_getBlockByNumber or eth_getBlockByHash, ignoring the transactions.
func (h *headerReply) UnmarshalJSON(b []byte) error {
	if string(b) == "null" {
		return nil
	}
	var claimed struct {
		Hash common.Hash `json:"hash"`
	}
	if err := json.Unmarshal(b, &claimed); err != nil {
		return err
	}
	h.Hash = claimed.Hash
	return json.Unmarshal(b, &h.Header)
}

// maxHeaders is the capacity of the header cache, which is a few hours of Ethereum blocks.
const maxHeaders = 2 * maxWalk

// headerCache holds recently verified headers by hash, so that they do not have to be fetched again.
type headerCache struct {
	mu    sync.Mutex // Guards the fields below.
	known map[types.Hash]*gethtypes.Header
	order []types.Hash // Oldest first.
}

// keep caches a header if it has the given hash. To bound memory use, it skips a header with more extra data than
// Ethereum allows.
func (h *headerCache) keep(hash types.Hash, header *gethtypes.Header) {
	if len(header.Extra) > int(params.MaximumExtraDataSize) || types.Hash(header.Hash()) != hash {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.known[hash] != nil {
		return
	}
	if len(h.order) == maxHeaders {
		delete(h.known, h.order[0])
		h.order = h.order[1:]
	}
	h.known[hash], h.order = gethtypes.CopyHeader(header), append(h.order, hash)
}

func (h *headerCache) find(hash types.Hash) *gethtypes.Header {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.known[hash]
}
