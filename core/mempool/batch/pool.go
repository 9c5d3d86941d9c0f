package batch

import (
	"cmp"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Limits bound a pool.
type Limits struct {
	AuthorBytes int // of the batches of one author that wait
	AuthorCount int // of them
	Decided     int // hashes of decided transactions that are remembered
	Blocks      int // undecided blocks whose transactions are remembered
}

// entry is a batch that waits: not all of its transactions are decided.
type entry struct {
	batch          *Batch
	digest         types.Hash
	cert           *types.AvailabilityCert
	verified       bool   // somebody verified it
	certifiedOrder uint64 // order in which certificates came
	undecided      int    // transactions that are not decided
}

// Pool knows the batches that wait. Make it with NewPool.
type Pool struct {
	limits        Limits
	entries       map[types.Hash]*entry
	holders       holders
	authors       map[Author]*authorQueue
	certified     int                       // bytes of the batches that have a certificate
	blocks        map[types.Hash]*blockTags // of undecided blocks
	order         []types.Hash              // of blocks, oldest first
	nextCertified uint64
	lastAuthor    Author // whose batch was proposed last
}

// authorQueue is what one author has waiting.
type authorQueue struct {
	bytes   int
	waiting []*entry // by seq, then digest
}

// NewPool is an empty pool.
func NewPool(l Limits) *Pool {
	return &Pool{limits: l, entries: map[types.Hash]*entry{}, holders: newHolders(l.Decided),
		authors: map[Author]*authorQueue{}, blocks: map[types.Hash]*blockTags{}}
}

// CheckRoom is nil when a batch may be added, else a *Refusal. It costs nothing, so it is asked before the batch is put
// on disk.
func (l *Pool) CheckRoom(digest types.Hash, b *Batch) error {
	if l.entries[digest] != nil {
		return refuse(Known)
	}
	if !slices.ContainsFunc(b.hashes, func(h types.Hash) bool { return !l.holders.decided(h) }) {
		return refuse(Ordered)
	}
	a := l.authors[b.Author]
	if a == nil {
		a = &authorQueue{}
	}
	if a.bytes+len(b.data) > l.limits.AuthorBytes || len(a.waiting) >= l.limits.AuthorCount {
		return refuse(AuthorFull)
	}
	return nil
}

// Add takes a batch that is on disk, or refuses it with a *Refusal.
func (l *Pool) Add(digest types.Hash, b *Batch) error {
	if err := l.CheckRoom(digest, b); err != nil {
		return err
	}
	e := &entry{batch: b, digest: digest}
	for _, h := range l.holders.first.Prefetched(b.hashes) {
		if l.holders.add(h, e) {
			e.undecided++
		}
	}
	a := l.authors[b.Author]
	if a == nil {
		a = &authorQueue{}
		l.authors[b.Author] = a
	}
	a.bytes += len(b.data)
	at, _ := slices.BinarySearchFunc(a.waiting, e, bySeq)
	a.waiting = slices.Insert(a.waiting, at, e)
	l.entries[digest] = e
	return nil
}

func bySeq(a, b *entry) int {
	if c := cmp.Compare(a.batch.Seq, b.batch.Seq); c != 0 {
		return c
	}
	return a.digest.Compare(b.digest)
}

// Get gives a batch that waits, and its certificate if it has one.
func (l *Pool) Get(digest types.Hash) (*Batch, *types.AvailabilityCert) {
	if e := l.entries[digest]; e != nil {
		return e.batch, e.cert
	}
	return nil, nil
}

// MarkDecided takes transactions for decided, whatever block has them: also what was decided before this pool was
// made, or too long ago for its memory. It returns the batches of which nothing waits any longer.
func (l *Pool) MarkDecided(txs []types.Hash) (done []types.Hash) {
	for _, h := range l.holders.first.Prefetched(txs) {
		for e := range all(l.holders.decide(h)) {
			if e.undecided--; e.undecided == 0 {
				l.remove(e)
				done = append(done, e.digest)
			}
		}
	}
	return done
}

// blockTags are a block's transactions. Most blocks are decided before this node proposes on top of them, so the set is
// made when somebody asks.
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

// NoteBlock says which transactions an undecided block has: one that this node proposed, rebuilt or retrieved, or whose
// leader told it. The list is the pool's from then on.
func (l *Pool) NoteBlock(block types.Hash, txs []Tag) {
	if _, twice := l.blocks[block]; twice {
		return
	}
	l.blocks[block] = &blockTags{list: txs}
	if l.order = append(l.order, block); len(l.order) > l.limits.Blocks {
		delete(l.blocks, l.order[0])
		l.order = l.order[1:]
	}
}

// UnknownBlocks are the undecided ancestors whose transactions are not known here: a proposal on top of them might
// order one twice.
func (l *Pool) UnknownBlocks(undecided []types.Hash) (out []types.Hash) {
	for _, b := range undecided {
		if _, ok := l.blocks[b]; !ok {
			out = append(out, b)
		}
	}
	return out
}

// Ordered reports whether a transaction is decided or stands in one of these undecided blocks.
func (l *Pool) Ordered(undecided []types.Hash, tx types.Hash) bool {
	return l.holders.decided(tx) || l.isInBlocks(undecided, tx)
}

func (l *Pool) isInBlocks(undecided []types.Hash, tx types.Hash) bool {
	tag := TagOf(tx)
	for _, b := range undecided {
		if known := l.blocks[b]; known != nil && known.has(tag) {
			return true
		}
	}
	return false
}

// Propose picks certified batches for a payload of at most limit bytes on top of undecided blocks, author after author,
// each in its own order; of one that does not fit the part that does, and then nothing more of its author. No
// transaction is in it that is decided, stands in one of those blocks, or stands twice; Unseen(undecided) must be
// empty, or it gives nothing. Their certificates are good when Heard gives none.
func (l *Pool) Propose(undecided []types.Hash, limit int) (refs []Ref, batches []*Batch) {
	if len(l.UnknownBlocks(undecided)) > 0 {
		return nil, nil
	}
	p := payloadBuild{room: limit, rows: map[types.NamespaceID]bool{}, shared: map[types.Hash]bool{}}
	for _, b := range undecided {
		p.below = append(p.below, l.blocks[b])
	}
	for queues := l.queues(); len(queues) > 0; {
		next := queues[:0]
		for _, q := range queues {
			if len(refs) == MaxRefs {
				return refs, batches
			}
			e := q[0]
			skip, some, all := p.pick(l, e)
			if some {
				refs, batches = append(refs, Ref{e.digest, skip}), append(batches, e.batch)
				l.lastAuthor = e.batch.Author
			}
			if q = q[1:]; all && len(q) > 0 {
				next = append(next, q)
			}
		}
		queues = next
	}
	return refs, batches
}

// queues are every author's certified batches, beginning behind the author whose turn was last.
func (l *Pool) queues() [][]*entry {
	authors := slices.SortedFunc(maps.Keys(l.authors), func(a, b Author) int {
		if behind := cmp.Compare(behindLast(a, l.lastAuthor), behindLast(b, l.lastAuthor)); behind != 0 {
			return behind
		}
		return compare(a, b)
	})
	out := make([][]*entry, 0, len(authors))
	for _, a := range authors {
		var q []*entry
		for _, e := range l.authors[a].waiting {
			if e.cert != nil {
				q = append(q, e)
			}
		}
		if len(q) > 0 {
			out = append(out, q)
		}
	}
	return out
}

// behindLast is 0 for authors behind the last one, 1 for the others.
func behindLast(a, last Author) int {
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

// payloadBuild is a payload that is being put together.
type payloadBuild struct {
	below  []*blockTags // of the undecided blocks
	room   int
	count  int
	rows   map[types.NamespaceID]bool
	shared map[types.Hash]bool // taken, of those that stand in several batches
}

// pick takes of a batch what is not ordered already, up to the first transaction that has no room. some: anything; all:
// nothing is left for another payload.
func (p *payloadBuild) pick(l *Pool, e *entry) (skip types.Bitmap, some, all bool) {
	b := e.batch
	hashes := l.holders.first.Prefetched(b.hashes)
	untouched := e.undecided == len(b.hashes) && len(l.holders.others) == 0 // the holders have nothing to tell
	if untouched {
		hashes = slices.All(b.hashes)
	}
	for j, h := range hashes {
		tx, waits, shared := &b.txs[j], true, false
		if !untouched { // without a holder it is decided, however long ago
			waits, shared = l.holders.waits(h)
		}
		if !waits || shared && p.shared[h] || p.isBelow(TagOf(h)) {
			skip = skip.With(types.OperatorIndex(j))
			continue
		}
		if tx.Size() > p.room || p.count == payload.MaxTransactions ||
			len(p.rows) == types.MaxNamespaces && !p.rows[tx.Namespace] {
			for rest := j; rest < len(b.txs); rest++ {
				skip = skip.With(types.OperatorIndex(rest))
			}
			return skip, some, false
		}
		some = true
		p.room, p.count = p.room-tx.Size(), p.count+1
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

// NoteDecided tells that a block and its transactions are final. It returns the batches of which nothing waits any
// longer. The block stays seen: who asks what is above the last decided one may not have heard yet.
func (l *Pool) NoteDecided(block types.Hash, txs []types.Hash) (done []types.Hash) {
	l.NoteBlock(block, nil)
	if b := l.blocks[block]; b != nil {
		*b = blockTags{}
	}
	return l.MarkDecided(txs)
}

// remove forgets a batch, but not the holders that still name it.
func (l *Pool) remove(e *entry) {
	delete(l.entries, e.digest)
	a := l.authors[e.batch.Author]
	a.bytes -= len(e.batch.data)
	if e.cert != nil {
		l.certified -= len(e.batch.data)
	}
	a.waiting = slices.DeleteFunc(a.waiting, func(o *entry) bool { return o == e })
	if len(a.waiting) == 0 {
		delete(l.authors, e.batch.Author)
	}
}

// Expired is a batch whose committee no longer vouches for it.
type Expired struct {
	Digest types.Hash
	Batch  *Batch
}

// Expire forgets the batches of epochs before first, whose committees no longer vouch for them. What was certified and
// is not decided comes back as orphans: an operator accepted it, so the next committee must have it again.
func (l *Pool) Expire(first types.Epoch) (gone []Expired, orphans []payload.Transaction) {
	var old []*entry
	for _, e := range l.entries {
		if e.batch.Author.Epoch < first {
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
		l.remove(e)
		gone = append(gone, Expired{e.digest, e.batch})
		for j, h := range e.batch.hashes {
			if l.holders.drop(h, e) && e.cert != nil && !given[h] {
				given[h] = true
				orphans = append(orphans, e.batch.txs[j])
			}
		}
	}
	return gone, orphans
}

// Digests are the batches that wait.
func (l *Pool) Digests() []types.Hash {
	return slices.SortedFunc(maps.Keys(l.entries), types.Hash.Compare)
}

// Backlog is the bytes of an author's batches that wait.
func (l *Pool) Backlog(a Author) int {
	if q := l.authors[a]; q != nil {
		return q.bytes
	}
	return 0
}

// Size is how many batches wait, how many of them are certified, and their bytes.
func (l *Pool) Size() (batches, certified, bytes int) {
	for _, e := range l.entries {
		batches, bytes = batches+1, bytes+len(e.batch.data)
		if e.cert != nil {
			certified++
		}
	}
	return batches, certified, bytes
}

// CertifiedBytes are those of the batches that have a certificate.
func (l *Pool) CertifiedBytes() int { return l.certified }
