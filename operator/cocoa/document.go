package cocoa

import (
	"container/list"
	"fmt"
	"io"
	"sync"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/cache"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// cachedDocument is an in-memory payload with its namespace table, and the hashes that namespace proofs need. It is
// immutable.
type cachedDocument struct {
	doc   *wire.Document
	raw   []byte // the encoded document, which doc aliases
	code  savoiardi.Code
	roots []types.Hash // the roots of all shards
}

// head returns the header that precedes a payload in the disk cache: the erasure code's parameters k and N as u32, and
// then the Merkle roots of the shards.
func (c *cachedDocument) head() []byte {
	w := types.Writer{}
	w.U32(uint32(c.code.K))
	w.U32(uint32(c.code.N))
	for i := range c.roots {
		w.Raw(c.roots[i][:])
	}
	return w.Bytes()
}

// headOf returns the erasure code in an item's header, and the header's length.
func headOf(item *cache.Item) (savoiardi.Code, int64, error) {
	b := make([]byte, 8)
	if _, err := item.ReadAt(b, 0); err != nil {
		return savoiardi.Code{}, 0, err
	}
	r := types.NewReader(b)
	c := savoiardi.Code{K: int(r.U32()), N: int(r.U32())}
	n := 8 + int64(len(types.Hash{}))*int64(c.N)
	if err := c.Check(); err != nil {
		return c, 0, err
	}
	if n > item.Size() {
		return c, 0, fmt.Errorf("%w: %d roots in %d bytes", types.ErrMalformed, c.N, item.Size())
	}
	return c, n, nil
}

// body returns a reader for the encoded payload and namespace table in a cached item.
func body(item *cache.Item) (*io.SectionReader, error) {
	_, n, err := headOf(item)
	if err != nil {
		return nil, err
	}
	return io.NewSectionReader(item, n, item.Size()-n), nil
}

// loadDocument reads a whole item into memory.
func loadDocument(item *cache.Item, limit uint64) (*cachedDocument, error) {
	c, n, err := headOf(item)
	if err != nil {
		return nil, err
	}
	if item.Size()-n > wire.MaxDocument(limit) {
		return nil, fmt.Errorf("%w: document of %d bytes", types.ErrMalformed, item.Size()-n)
	}
	b := make([]byte, item.Size())
	if _, err := io.ReadFull(io.NewSectionReader(item, 0, item.Size()), b); err != nil {
		return nil, err
	}
	k := &cachedDocument{code: c, raw: b[n:], roots: make([]types.Hash, c.N)}
	r := types.NewReader(b[8:n])
	for i := range k.roots {
		k.roots[i] = r.Hash()
	}
	if k.doc, err = wire.DecodeDocument(k.raw, limit); err != nil {
		return nil, err
	}
	return k, r.Finish()
}

// documentCache is an in-memory LRU cache of payloads with their namespace tables. It has a limit in bytes.
type documentCache struct {
	limit int64

	// guards the fields below
	mu    sync.Mutex
	items map[types.Hash]*list.Element
	order *list.List // of cacheItem, most recently used first
	bytes int64
}

type cacheItem struct {
	key      types.Hash
	document *cachedDocument
}

func newDocumentCache(limit int64) *documentCache {
	return &documentCache{limit: limit, items: map[types.Hash]*list.Element{}, order: list.New()}
}

func (d *documentCache) get(key types.Hash) *cachedDocument {
	d.mu.Lock()
	defer d.mu.Unlock()
	at := d.items[key]
	if at == nil {
		return nil
	}
	d.order.MoveToFront(at)
	return at.Value.(cacheItem).document
}

func (d *documentCache) put(key types.Hash, k *cachedDocument) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.items[key] != nil || cost(k) > d.limit {
		return
	}
	d.items[key] = d.order.PushFront(cacheItem{key, k})
	for d.bytes += cost(k); d.bytes > d.limit; {
		last := d.order.Remove(d.order.Back()).(cacheItem)
		delete(d.items, last.key)
		d.bytes -= cost(last.document)
	}
}

func cost(k *cachedDocument) int64 {
	return int64(len(k.raw)) + int64(len(types.Hash{}))*int64(len(k.roots)) + 16*int64(len(k.doc.Namespaces)) + 512
}
