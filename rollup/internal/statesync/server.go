package statesync

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethdb"
)

// Namespace is the JSON-RPC namespace of API.
const Namespace = "sync"

const (
	// maxItems is the maximum number of blocks or preimages in a response.
	maxItems = 1024
	// softBytes is the size at which a response ends. Its last item may exceed it.
	softBytes = 1 << 20
)

// Block is a block and its receipts, each in go-ethereum's RLP encoding for storage. JSON encodes them in base64.
type Block struct {
	Header   []byte `json:"header"`
	Body     []byte `json:"body"`
	Receipts []byte `json:"receipts"`
}

// API serves chains to other nodes. Requests identify a chain by the hash of its genesis block.
type API struct {
	chains map[common.Hash]ethdb.Database
}

// NewAPI returns an API for databases that use go-ethereum's hash scheme.
func NewAPI(chains ...ethdb.Database) *API {
	api := &API{chains: map[common.Hash]ethdb.Database{}}
	for _, db := range chains {
		api.chains[rawdb.ReadCanonicalHash(db, 0)] = db
	}
	return api
}

func (a *API) chain(genesis common.Hash) (ethdb.Database, error) {
	if db := a.chains[genesis]; db != nil {
		return db, nil
	}
	return nil, fmt.Errorf("this node has no chain with the genesis block %s", genesis)
}

// Blocks is sync_blocks. It returns the block with a hash, followed by its ancestors. The response has at least one
// and at most count blocks.
func (a *API) Blocks(genesis, hash common.Hash, count uint64) ([]Block, error) {
	db, err := a.chain(genesis)
	if err != nil {
		return nil, err
	}
	var out []Block
	for size := 0; uint64(len(out)) < min(max(count, 1), maxItems) && size < softBytes; {
		header := storedHeader(db, hash)
		if header == nil {
			break
		}
		number := header.Number.Uint64()
		b := Block{
			Header:   rawdb.ReadHeaderRLP(db, hash, number),
			Body:     rawdb.ReadBodyRLP(db, hash, number),
			Receipts: rawdb.ReadReceiptsRLP(db, hash, number),
		}
		out, size, hash = append(out, b), size+len(b.Header)+len(b.Body)+len(b.Receipts), header.ParentHash
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("this node does not have the block %s", hash)
	}
	return out, nil
}

// Preimages implements the JSON-RPC method sync_preimages. It returns the trie node or the contract code for each hash.
// The response may end early, but has at least one item.
func (a *API) Preimages(genesis common.Hash, hashes []common.Hash) ([][]byte, error) {
	db, err := a.chain(genesis)
	if err != nil {
		return nil, err
	}
	var out [][]byte
	for size := 0; len(out) < min(len(hashes), maxItems) && size < softBytes; {
		hash := hashes[len(out)]
		data := rawdb.ReadLegacyTrieNode(db, hash)
		if len(data) == 0 {
			data = rawdb.ReadCode(db, hash)
		}
		// The key is missing, or it belongs to an unrelated database record whose key also has 32 bytes.
		if crypto.Keccak256Hash(data) != hash {
			break
		}
		out, size = append(out, data), size+len(data)
	}
	if len(out) == 0 {
		return nil, errors.New("this node does not have the requested state")
	}
	return out, nil
}
