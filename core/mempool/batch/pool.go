package batch

import (
	"cmp"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Limits holds the capacity limits of a Pool.
type Limits struct {
	AuthorBytes int // Total size of the pending batches that one operator has created.
	AuthorCount int // Number of pending batches that one operator has created.
	Decided     int // Number of finalized transaction hashes to remember.
	Blocks      int // Number of unfinalized blocks whose transactions to remember.
}

// entry is a pending batch, which has at least one transaction that is not finalized.
type entry struct {
	batch          *Batch
	digest         types.Hash
	cert           *types.AvailabilityCert
	verified       bool   // Whether cert has been verified.
	certifiedOrder uint64 // Position in the order in which certificates arrived.
	undecided      int    // Number of transactions that are not finalized.
}

// Pool tracks the pending batches. Create it with NewPool.
type Pool struct {
	limits        Limits
	entries       map[types.Hash]*entry
	holders       holders
	authors       map[Author]*authorQueue
	certified     int                       // Total size of the batches that have a certificate.
	blocks        map[types.Hash]*blockTags // Transactions of unfinalized blocks.
	order         []types.Hash              // Keys of blocks, oldest first.
	nextCertified uint64
	lastAuthor    Author // The next proposal starts with the author after this one.
}

// authorQueue holds the pending batches that one operator has created.
type authorQueue struct {
	bytes   int
	waiting []*entry // Sorted by sequence number, then by digest.
}

// NewPool returns an empty pool.
func NewPool(l Limits) *Pool {
	return &Pool{limits: l, entries: map[types.Hash]*entry{}, holders: newHolders(l.Decided),
		authors: map[Author]*authorQueue{}, blocks: map[types.Hash]*blockTags{}}
}

// CheckRoom returns a *Refusal if Add would reject the batch. It is cheap, so call it before writing the batch to disk.
func (po *Pool) CheckRoom(digest types.Hash, b *Batch) error {
	if po.entries[digest] != nil {
		return reject(Known)
	}
	if !slices.ContainsFunc(b.hashes, func(h types.Hash) bool { return !po.holders.decided(h) }) {
		return reject(Ordered)
	}
	a := po.authors[b.Author]
	if a == nil {
		a = &authorQueue{}
	}
	if a.bytes+len(b.data) > po.limits.AuthorBytes || len(a.waiting) >= po.limits.AuthorCount {
		return reject(AuthorFull)
	}
	return nil
}

// Add adds a batch that has been written to disk, or rejects it with a *Refusal.
func (po *Pool) Add(digest types.Hash, b *Batch) error {
	if err := po.CheckRoom(digest, b); err != nil {
		return err
	}
	e := &entry{batch: b, digest: digest}
	for _, h := range po.holders.first.Prefetched(b.hashes) {
		if po.holders.add(h, e) {
			e.undecided++
		}
	}
	a := po.authors[b.Author]
	if a == nil {
		a = &authorQueue{}
		po.authors[b.Author] = a
	}
	a.bytes += len(b.data)
	at, _ := slices.BinarySearchFunc(a.waiting, e, bySeq)
	a.waiting = slices.Insert(a.waiting, at, e)
	po.entries[digest] = e
	return nil
}

func bySeq(a, b *entry) int {
	if c := cmp.Compare(a.batch.Seq, b.batch.Seq); c != 0 {
		return c
	}
	return a.digest.Compare(b.digest)
}

// Get returns a pending batch and its certificate. Either is nil if the pool does not have it.
func (po *Pool) Get(digest types.Hash) (*Batch, *types.AvailabilityCert) {
	if e := po.entries[digest]; e != nil {
		return e.batch, e.cert
	}
	return nil, nil
}

// MarkDecided marks transactions as finalized without reference to a block. Use it for transactions that were finalized
// before the pool was created, or that it no longer remembers. It returns the digests of the batches that are now
// completely finalized.
func (po *Pool) MarkDecided(txs []types.Hash) (done []types.Hash) {
	for _, h := range po.holders.first.Prefetched(txs) {
		for e := range all(po.holders.decide(h)) {
			if e.undecided--; e.undecided == 0 {
				po.remove(e)
				done = append(done, e.digest)
			}
		}
	}
	return done
}

// blockTags holds the hash prefixes (tags) of a block's transactions. The set is built on first use, because most
// blocks are finalized before this node proposes on top of them.
type blockTags struct {
	list []Tag
	set  *tagSet
}

func (b *blockTags) has(t Tag) bool {
	if b.set == nil {
		b.set = newTagSet(len(b.list))
		for _, t := range b.list {
			b.set.add(t)
		}
		b.list = nil
	}
	return b.set.has(t)
}

// NoteBlock records the transactions of an unfinalized block that this node proposed, assembled from batches or
// retrieved, or whose leader sent their hash prefixes (tags). The pool takes ownership of txs.
func (po *Pool) NoteBlock(block types.Hash, txs []Tag) {
	if _, twice := po.blocks[block]; twice {
		return
	}
	po.blocks[block] = &blockTags{list: txs}
	if po.order = append(po.order, block); len(po.order) > po.limits.Blocks {
		delete(po.blocks, po.order[0])
		po.order = po.order[1:]
	}
}

// UnknownBlocks returns the blocks in undecided whose transactions the pool does not know. A proposal on top of them
// could order a transaction twice.
func (po *Pool) UnknownBlocks(undecided []types.Hash) (out []types.Hash) {
	for _, b := range undecided {
		if _, ok := po.blocks[b]; !ok {
			out = append(out, b)
		}
	}
	return out
}

// Ordered reports whether tx is finalized or is in one of the given unfinalized blocks.
func (po *Pool) Ordered(undecided []types.Hash, tx types.Hash) bool {
	return po.holders.decided(tx) || po.isInBlocks(undecided, tx)
}

func (po *Pool) isInBlocks(undecided []types.Hash, tx types.Hash) bool {
	tag := TagOf(tx)
	for _, b := range undecided {
		if known := po.blocks[b]; known != nil && known.has(tag) {
			return true
		}
	}
	return false
}

// Propose selects certified batches for a payload of at most limit bytes on top of the unfinalized blocks in undecided.
// The authors take turns to go first. After that, the next batch is from the author that then has the fewest bytes in
// the payload, so large batches do not displace small ones. Each author's batches are taken in sequence. If a batch
// does not fit, Propose takes the part that does and then nothing more from that author. It skips transactions that are
// finalized, are in one of those blocks or have already been selected.
//
// It returns nothing unless UnknownBlocks(undecided) is empty. The caller must verify the certificates that Unverified
// returns for the result.
func (po *Pool) Propose(undecided []types.Hash, limit int) (refs []Ref, batches []*Batch) {
	return po.ProposeEarly(undecided, limit, onlyCertified)
}

// ProposeEarly is like Propose, but also selects batches without a certificate. It passes each author's uncertified
// batches and their digests to allow, in sequence, until that returns false.
func (po *Pool) ProposeEarly(undecided []types.Hash, limit int,
	allow func(types.Hash, *Batch) bool) (refs []Ref, batches []*Batch) {
	return po.propose(undecided, limit, limit, po.turns(allow))
}

// ProposeSmall is like Propose, for a limit that single transactions can exceed. The first transaction may have up to
// largest bytes. The preferred author goes first if it has a certified batch, and otherwise the random number selects
// one. The leaders do not know each other's turns, so with those they could all leave the same author for last.
func (po *Pool) ProposeSmall(undecided []types.Hash, limit, largest int, preferred Author,
	random uint64) (refs []Ref, batches []*Batch) {
	turns := po.turns(onlyCertified)
	first := slices.IndexFunc(turns, func(t *turn) bool { return t.author == preferred })
	if first < 0 {
		first = int(random % uint64(max(1, len(turns))))
	}
	return po.propose(undecided, limit, largest, slices.Concat(turns[first:], turns[:first]))
}

func onlyCertified(types.Hash, *Batch) bool { return false }

func (po *Pool) propose(undecided []types.Hash, limit, largest int, turns []*turn) (refs []Ref, batches []*Batch) {
	if len(po.UnknownBlocks(undecided)) > 0 {
		return nil, nil
	}
	p := payloadBuild{capacity: limit, largest: largest, rows: map[types.NamespaceID]bool{},
		shared: map[types.Hash]bool{}}
	for _, b := range undecided {
		p.below = append(p.below, po.blocks[b])
	}
	for open := slices.Clone(turns); len(open) > 0 && len(refs) < MaxRefs; {
		t := open[0]
		if len(refs) > 0 {
			t = slices.MinFunc(open, func(a, b *turn) int { return cmp.Compare(a.bytesWithNext(), b.bytesWithNext()) })
		}
		e, before := t.left[0], p.capacity
		skip, some, all := p.pick(po, e)
		if some {
			refs, batches = append(refs, Ref{e.digest, skip}), append(batches, e.batch)
			t.bytes += max(before-p.capacity, limit/MaxRefs) // Tiny batches must not use up the references.
		}
		if all {
			t.left = t.left[1:]
		}
		if !all || len(t.left) == 0 {
			open = slices.DeleteFunc(open, func(o *turn) bool { return o == t })
		}
	}
	po.rotate(turns)
	return refs, batches
}

// turn is one author's part of a payload under construction.
type turn struct {
	author Author
	left   []*entry // The batches that may be selected, and have not been selected completely.
	bytes  int      // What the author's selected transactions count as.
}

func (t *turn) bytesWithNext() int { return t.bytes + len(t.left[0].batch.data) }

// rotate makes the next proposal start with the next author whose batches did not all fit. An author whose transaction
// only fits at the start of a payload could otherwise starve.
func (po *Pool) rotate(turns []*turn) {
	first := slices.IndexFunc(turns, func(t *turn) bool { return t.bytes > 0 })
	for i := first; first >= 0 && i < len(turns) && (i == first || len(turns[i].left) == 0); i++ {
		po.lastAuthor = turns[i].author
	}
}

// turns returns each author's certified and allowed batches, starting with the author after lastAuthor.
func (po *Pool) turns(allow func(types.Hash, *Batch) bool) []*turn {
	authors := slices.SortedFunc(maps.Keys(po.authors), func(a, b Author) int {
		if behind := cmp.Compare(afterLast(a, po.lastAuthor), afterLast(b, po.lastAuthor)); behind != 0 {
			return behind
		}
		return compare(a, b)
	})
	out := make([]*turn, 0, len(authors))
	for _, a := range authors {
		t, allowed := &turn{author: a}, true
		for _, e := range po.authors[a].waiting {
			if allowed = allowed && (e.cert != nil || allow(e.digest, e.batch)); allowed || e.cert != nil {
				t.left = append(t.left, e)
			}
		}
		if len(t.left) > 0 {
			out = append(out, t)
		}
	}
	return out
}

// afterLast returns 0 if a sorts after last, and 1 otherwise.
func afterLast(a, last Author) int {
	if compare(a, last) > 0 {
		return 0
	}
	return 1
}

func compare(a, b Author) int {
	if c := cmp.Compare(a.Epoch, b.Epoch); c != 0 {
		return c
	}
	return cmp.Compare(a.Operator, b.Operator)
}

// payloadBuild is the state of a payload under construction.
type payloadBuild struct {
	below    []*blockTags // Transactions of the unfinalized ancestors.
	capacity int
	largest  int // The size up to which the first transaction may exceed the capacity.
	count    int
	rows     map[types.NamespaceID]bool
	shared   map[types.Hash]bool // Selected transactions that are in more than one batch.
}

// pick selects the transactions of a batch that are not ordered yet, up to the first one that does not fit. some
// reports whether it selected any, and all reports whether none are left for a later payload.
func (p *payloadBuild) pick(l *Pool, e *entry) (skip types.Bitmap, some, all bool) {
	b := e.batch
	hashes := l.holders.first.Prefetched(b.hashes)
	// If none of the batch's transactions is finalized, and no transaction is in several batches, the lookups can be
	// skipped.
	untouched := e.undecided == len(b.hashes) && len(l.holders.others) == 0
	if untouched {
		hashes = slices.All(b.hashes)
	}
	for j, h := range hashes {
		tx, waits, shared := &b.txs[j], true, false
		if !untouched { // A transaction that is no longer listed as pending has been finalized.
			waits, shared = l.holders.waits(h)
		}
		if !waits || shared && p.shared[h] || p.isBelow(TagOf(h)) {
			skip = skip.With(types.OperatorIndex(j))
			continue
		}
		fits := tx.Size() <= p.capacity || p.count == 0 && tx.Size() <= p.largest
		if !fits || p.count == payload.MaxTransactions ||
			len(p.rows) == types.MaxNamespaces && !p.rows[tx.Namespace] {
			for rest := j; rest < len(b.txs); rest++ {
				skip = skip.With(types.OperatorIndex(rest))
			}
			return skip, some, false
		}
		some = true
		p.capacity, p.count = p.capacity-tx.Size(), p.count+1
		p.rows[tx.Namespace] = true
		if shared {
			p.shared[h] = true
		}
	}
	return skip, some, true
}

func (p *payloadBuild) isBelow(t Tag) bool {
	return slices.ContainsFunc(p.below, func(b *blockTags) bool { return b.has(t) })
}

// NoteDecided records that a block and its transactions are final. It returns the digests of the batches that are now
// completely finalized. The block remains known, because a caller may still list it as unfinalized.
func (po *Pool) NoteDecided(block types.Hash, txs []types.Hash) (done []types.Hash) {
	po.NoteBlock(block, nil)
	if b := po.blocks[block]; b != nil {
		*b = blockTags{}
	}
	return po.MarkDecided(txs)
}

// remove removes a batch from the pool, but does not update the index from transactions to batches (holders).
func (po *Pool) remove(e *entry) {
	delete(po.entries, e.digest)
	a := po.authors[e.batch.Author]
	a.bytes -= len(e.batch.data)
	if e.cert != nil {
		po.certified -= len(e.batch.data)
	}
	a.waiting = slices.DeleteFunc(a.waiting, func(o *entry) bool { return o == e })
	if len(a.waiting) == 0 {
		delete(po.authors, e.batch.Author)
	}
}

// Expired is a batch whose certificate is no longer valid, because its epoch is too old.
type Expired struct {
	Digest types.Hash
	Batch  *Batch
}

// Expire removes the batches from terms before first. It returns them, together with their transactions that were
// certified but not finalized. An operator has accepted those transactions (the orphans), so the caller must resubmit
// them to the current committee.
func (po *Pool) Expire(first types.Epoch) (gone []Expired, orphans []payload.Transaction) {
	var old []*entry
	for _, e := range po.entries {
		if Precedes(e.batch.Author.Epoch, first) {
			old = append(old, e)
		}
	}
	slices.SortFunc(old, func(a, b *entry) int {
		if c := compare(a.batch.Author, b.batch.Author); c != 0 {
			return c
		}
		return bySeq(a, b)
	})
	given := map[types.Hash]bool{}
	for _, e := range old {
		po.remove(e)
		gone = append(gone, Expired{e.digest, e.batch})
		for j, h := range e.batch.hashes {
			if po.holders.drop(h, e) && e.cert != nil && !given[h] {
				given[h] = true
				orphans = append(orphans, e.batch.txs[j])
			}
		}
	}
	return gone, orphans
}

// Digests returns the sorted digests of the pending batches.
func (po *Pool) Digests() []types.Hash {
	return slices.SortedFunc(maps.Keys(po.entries), types.Hash.Compare)
}

// Backlog returns the total size of an author's pending batches in bytes.
func (po *Pool) Backlog(a Author) int {
	if q := po.authors[a]; q != nil {
		return q.bytes
	}
	return 0
}

// Count returns the number of an author's pending batches.
func (po *Pool) Count(a Author) int {
	if q := po.authors[a]; q != nil {
		return len(q.waiting)
	}
	return 0
}

// Size returns the number of pending batches, the number of those that are certified, and their total size.
func (po *Pool) Size() (batches, certified, bytes int) {
	for _, e := range po.entries {
		batches, bytes = batches+1, bytes+len(e.batch.data)
		if e.cert != nil {
			certified++
		}
	}
	return batches, certified, bytes
}

// CertifiedBytes returns the total size of the batches that have a certificate.
func (po *Pool) CertifiedBytes() int { return po.certified }
