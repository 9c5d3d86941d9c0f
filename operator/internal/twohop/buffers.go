package twohop

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// lifetime is how long an assembly is kept. A finished one identifies late pieces and repeated requests.
	lifetime = 10 * time.Second
	// earlyLifetime is how long a piece waits for its header.
	earlyLifetime = 3 * time.Second
	// minLifetime is how long a finished assembly is kept even if its author needs the place. Together with
	// maxAssemblies, it limits an author to about 100 batches per second.
	minLifetime = 2500 * time.Millisecond
	// maxAssemblies limits the assemblies of one author, and maxEarly the pieces without a header from one sender.
	maxAssemblies = 256
	maxEarly      = 256
)

// extraLifetime returns how much longer a large batch or piece is kept, because the rest of its batch takes longer to
// arrive.
func extraLifetime(size int) time.Duration { return time.Duration(size/(128<<10)) * time.Second }

// ErrAuthorFull means that an author has too many unfinished or recent batches.
var ErrAuthorFull = errors.New("the author has too many unfinished or recent batches")

// Buffers holds the batches whose pieces are being collected. Each author and each forwarder has its own limit, so no
// operator can displace the data of another. It is safe for concurrent use.
type Buffers struct {
	authorBytes, earlyBytes int

	mu       sync.Mutex // Guards the fields below.
	byID     map[types.Hash]*Assembly
	byAuthor map[batch.Author][]*Assembly // Oldest first.
	open     map[types.Hash]int           // The number of unfinished assemblies for each batch digest.
	early    map[types.Address][]earlyPiece
	finished chan struct{} // Closed and replaced whenever an assembly is finished.
}

// earlyPiece is a piece that arrived before its header, and could not be verified yet.
type earlyPiece struct {
	id    types.Hash
	piece Piece
	at    time.Time
}

// NewBuffers returns empty buffers. One author may have unfinished batches of authorBytes in total, and one forwarder
// may have earlyBytes of pieces whose headers have not arrived.
func NewBuffers(authorBytes, earlyBytes int) *Buffers {
	return &Buffers{authorBytes: authorBytes, earlyBytes: earlyBytes, byID: map[types.Hash]*Assembly{},
		byAuthor: map[batch.Author][]*Assembly{}, open: map[types.Hash]int{}, early: map[types.Address][]earlyPiece{},
		finished: make(chan struct{})}
}

// Open returns the assembly for a header, which the caller must have received from its author. If the assembly is new,
// Open also returns the unverified pieces that arrived before the header. The only error is ErrAuthorFull.
func (b *Buffers) Open(h Header, now time.Time) (*Assembly, []Piece, error) {
	id := h.ID()
	b.mu.Lock()
	defer b.mu.Unlock()
	if a := b.byID[id]; a != nil {
		return a, nil, nil
	}
	list, size := b.byAuthor[h.Author], h.Size
	for _, a := range list {
		if !a.finished {
			size += a.Header.Size
		}
	}
	oldest := slices.IndexFunc(list, func(a *Assembly) bool { return a.finished && now.Sub(a.opened) >= minLifetime })
	if size > b.authorBytes || len(list) == maxAssemblies && oldest < 0 {
		return nil, nil, ErrAuthorFull
	}
	if len(list) == maxAssemblies {
		delete(b.byID, list[oldest].ID)
		list = slices.Delete(list, oldest, oldest+1)
	}
	a := &Assembly{Header: h, ID: id, opened: now, pieces: map[int][]byte{}}
	b.byID[id], b.byAuthor[h.Author] = a, append(list, a)
	b.open[h.Digest]++
	return a, b.takeEarly(id), nil
}

func (b *Buffers) takeEarly(id types.Hash) (pieces []Piece) {
	for from, list := range b.early {
		b.setEarly(from, slices.DeleteFunc(list, func(e earlyPiece) bool {
			if e.id == id {
				pieces = append(pieces, e.piece)
			}
			return e.id == id
		}))
	}
	return pieces
}

func (b *Buffers) setEarly(from types.Address, list []earlyPiece) {
	if b.early[from] = list; len(list) == 0 {
		delete(b.early, from)
	}
}

// Find returns the assembly that a forwarded piece belongs to. If its header has not arrived, Find keeps the piece for
// Open and returns nil. It then drops the oldest such pieces of the same sender that exceed the limit.
func (b *Buffers) Find(from types.Address, id types.Hash, p Piece, now time.Time) *Assembly {
	b.mu.Lock()
	defer b.mu.Unlock()
	if a := b.byID[id]; a != nil {
		return a
	}
	list := append(b.early[from], earlyPiece{id, p, now})
	keep := len(list)
	for size := 0; keep > 0 && len(list)-keep < maxEarly; keep-- {
		if size += len(list[keep-1].piece.Body); size > b.earlyBytes {
			break
		}
	}
	b.setEarly(from, slices.Delete(list, 0, keep))
	return nil
}

// Finish records that an assembly's batch was stored or rejected, and frees its space. The signature is this node's
// signature of the batch, or nil. Finish returns the certificate that HoldCertificate kept for the batch, or nil.
func (b *Buffers) Finish(a *Assembly, signature *types.Signature) (certificate []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a.signature = signature
	return b.finish(a)
}

func (b *Buffers) finish(a *Assembly) (certificate []byte) {
	if a.finished {
		return nil
	}
	a.discard()
	certificate, a.certificate, a.finished = a.certificate, nil, true
	if b.open[a.Header.Digest]--; b.open[a.Header.Digest] == 0 {
		delete(b.open, a.Header.Digest)
	}
	close(b.finished)
	b.finished = make(chan struct{})
	return certificate
}

// Signature returns the signature that was passed to Finish, or nil.
func (b *Buffers) Signature(a *Assembly) *types.Signature {
	b.mu.Lock()
	defer b.mu.Unlock()
	return a.signature
}

// Collecting returns nil if no pieces are being collected for a batch. Otherwise it returns a channel that is closed
// when any assembly is finished.
func (b *Buffers) Collecting(digest types.Hash) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open[digest] == 0 {
		return nil
	}
	return b.finished
}

// HoldCertificate keeps an author's certificate until the pieces of its batch have arrived. It returns false if none
// are being collected. A certificate needs only the fastest two thirds of the stake, so it often arrives first.
func (b *Buffers) HoldCertificate(author batch.Author, digest types.Hash, certificate []byte) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, a := range b.byAuthor[author] {
		if !a.finished && a.Header.Digest == digest {
			a.certificate = certificate
			return true
		}
	}
	return false
}

// HeldCertificates returns the unverified certificates that HoldCertificate keeps for a batch, at most one per author.
func (b *Buffers) HeldCertificates(digest types.Hash) (certificates [][]byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open[digest] == 0 {
		return nil
	}
	for _, list := range b.byAuthor {
		for _, a := range list {
			if a.certificate != nil && a.Header.Digest == digest {
				certificates = append(certificates, a.certificate)
				break
			}
		}
	}
	return certificates
}

// Finished returns a channel that is closed when the next assembly is finished.
func (b *Buffers) Finished() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.finished
}

// Expire removes old assemblies and pieces. It returns the certificates of the batches whose pieces did not arrive in
// time, so that the caller can fetch those batches whole.
func (b *Buffers) Expire(now time.Time) (certificates [][]byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for author, list := range b.byAuthor {
		list = slices.DeleteFunc(list, func(a *Assembly) bool {
			age := now.Sub(a.opened) - extraLifetime(a.Header.Size)
			if age >= lifetime || age >= earlyLifetime && a.certificate != nil {
				if c := b.finish(a); c != nil {
					certificates = append(certificates, c)
				}
			}
			if age >= lifetime {
				delete(b.byID, a.ID)
			}
			return age >= lifetime
		})
		if b.byAuthor[author] = list; len(list) == 0 {
			delete(b.byAuthor, author)
		}
	}
	for from, list := range b.early {
		b.setEarly(from, slices.DeleteFunc(list, func(e earlyPiece) bool {
			return now.Sub(e.at) >= earlyLifetime+extraLifetime(len(e.piece.Body))
		}))
	}
	return certificates
}

// Authors returns the number of operators that have sent a header since the given time.
func (b *Buffers) Authors(since time.Time) (count int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, list := range b.byAuthor {
		if list[len(list)-1].opened.After(since) {
			count++
		}
	}
	return count
}
