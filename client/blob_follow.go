package client

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// These constants limit how far a reader of blobs runs ahead of its callback.
const (
	parallelBlobs  = 32
	readAheadParts = 1024
	readAheadBytes = 64 << 20
	bytesPerEntry  = 64 // the memory that a transaction needs in addition to its data
)

// WithBlobs makes Follow deliver the transactions of blobs in place of their references, like FollowBlobs. All readers
// of a namespace must make the same choice, or they get different transactions.
func WithBlobs() Option { return func(c *Client) { c.blobs = true } }

// FollowBlobs is like Follow, but replaces each reference by the transactions of its blob. It omits references that are
// invalid or repeated, and blobs that are provably badly encoded. If no node provides a blob, it retries until ctx
// ends. The result for a height does not depend on from. Namespace.Bytes still has the references.
//
// It holds all blobs of one block in memory. Use StreamBlobs if that can be too much.
func (c *Client) FollowBlobs(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	deliver func(*Namespace) error) error {
	var txs []payload.Transaction
	return c.StreamBlobs(ctx, v, from, ns, BlobRules{}, func(p *BlockPart) error {
		if txs = append(txs, p.Transactions...); !p.Last {
			return nil
		}
		whole := *p.Block
		whole.Transactions, txs = txs, nil
		return deliver(&whole)
	})
}

// BlobRules restrict what StreamBlobs reads. All readers of a namespace must use the same rules.
type BlobRules struct {
	// First is the height at which the rollup starts. Earlier blocks are not searched for repeated references.
	First types.Height
	// Limit bounds the size and the number of the blobs in each block. References beyond it cost no signature check.
	Limit blob.Limit
	// Select, if set, returns which of the remaining entries of a block are downloaded and delivered. It is called once
	// for each block, in order, and concurrently with the delivery of earlier blocks.
	Select func(b *Namespace, entries []blob.Entry) []blob.Entry
}

// BlockPart is one blob of a block, or the ordinary transactions between two blobs.
type BlockPart struct {
	Block        *Namespace // the block as it was ordered, which must not be modified
	Transactions []payload.Transaction
	Reference    *blob.Reference // nil for ordinary transactions
	Last         bool            // Every block ends with such a part, which may be empty.
}

// StreamBlobs is like FollowBlobs, but delivers each block in parts. It downloads blobs in parallel, and small
// ones in bulk. It reads about 64 MiB ahead at most, however many blobs a block has. It can call the function of
// WithNotice concurrently.
func (c *Client) StreamBlobs(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	rules BlobRules, deliver func(*BlockPart) error) error {
	if c.decrypt {
		return ErrBlobCombination
	}
	s := &blobStream{nodes: c, verifier: v, rules: rules, queue: make(chan *queuedPart, readAheadParts),
		memory: semaphore.NewWeighted(readAheadBytes), singles: semaphore.NewWeighted(parallelBlobs)}
	s.reader.Limit = rules.Limit
	defer s.small.Wait()
	s.tasks.SetLimit(1 + parallelBlobs)
	defer func() { _ = s.tasks.Wait() }() // The queue carries the errors.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	references, err := c.referenceVerifier(ctx, v)
	if err != nil {
		return err
	}
	s.tasks.Go(func() error {
		defer close(s.queue)
		return c.FollowRaw(ctx, v, from, ns, func(b *Namespace) error { return s.addBlock(ctx, references, b) })
	})
	for p := range s.queue {
		close(p.due)
		if p.fetched.Wait(); ctx.Err() != nil {
			return ctx.Err()
		} else if p.err != nil {
			return p.err
		}
		if err := deliver(&p.BlockPart); err != nil {
			return err
		}
		s.memory.Release(p.bytes)
	}
	return s.tasks.Wait()
}

// blobStream is the state of one call to StreamBlobs. One task reads blocks, and starts a task for each blob.
type blobStream struct {
	nodes    *Client
	verifier *Verifier
	rules    BlobRules
	reader   blob.Reader
	tasks    errgroup.Group
	queue    chan *queuedPart    // Reading pauses while it is full.
	memory   *semaphore.Weighted // the bytes of the queued parts
	load     nodeLoad
	small    sync.WaitGroup      // the goroutines of the queued blobs that wait for a bulk request
	singles  *semaphore.Weighted // their own requests, if that did not provide them
}

type queuedPart struct {
	BlockPart
	bytes   int64
	due     chan struct{}  // closed when all earlier parts have been delivered
	fetched sync.WaitGroup // guards Transactions and err
	err     error
}

// addBlock queues the parts of a block.
func (s *blobStream) addBlock(ctx context.Context, references *blob.Verifier, b *Namespace) error {
	var entries []blob.Entry
	history := func(h types.Height) ([][]byte, error) { return s.history(ctx, h, b.ID) }
	if err := s.retry(ctx, fmt.Sprint("check the blob references at height ", b.Height), func() (err error) {
		entries, err = s.reader.Read(references, b.Height, b.ID, dataOf(b), history)
		return err
	}); err != nil {
		return err
	}
	if s.rules.Select != nil {
		entries = s.rules.Select(b, entries)
	}
	ordinary := BlockPart{Block: b}
	var request *bulk
	for i, e := range entries {
		if e.Reference == nil {
			ordinary.Transactions = append(ordinary.Transactions, payload.Transaction{Namespace: b.ID, Data: e.Data})
			continue
		}
		if len(ordinary.Transactions) > 0 {
			if err := s.push(ctx, &queuedPart{BlockPart: ordinary}, 0, 0); err != nil {
				return err
			}
			ordinary.Transactions = nil
		}
		if isSmallBlob(e) && !request.covers(e) {
			request = s.startBulk(ctx, b, entries[i:])
		}
		if err := s.addBlob(ctx, b, e, request); err != nil {
			return err
		}
	}
	ordinary.Last = true
	return s.push(ctx, &queuedPart{BlockPart: ordinary}, len(b.Bytes), len(b.Transactions))
}

// addBlob queues a blob. It starts the download, unless that is part of request.
func (s *blobStream) addBlob(ctx context.Context, b *Namespace, e blob.Entry, request *bulk) error {
	p := &queuedPart{BlockPart: BlockPart{Block: b, Reference: e.Reference}}
	p.fetched.Add(1)
	if err := s.push(ctx, p, int(e.Reference.Size), int(e.Reference.Count)); err != nil {
		return err
	}
	if !request.covers(e) {
		s.tasks.Go(func() error {
			s.finish(ctx, p, e, s.fetch(ctx, p, e, true))
			return nil
		})
		return nil
	}
	s.small.Go(func() { s.finish(ctx, p, e, s.fetchSmall(ctx, p, e, request)) })
	return nil
}

// fetchSmall takes a blob from a bulk request, or else downloads it.
func (s *blobStream) fetchSmall(ctx context.Context, p *queuedPart, e blob.Entry, request *bulk) error {
	<-request.done
	if got := request.blobs[e.Index]; got != nil {
		p.setTransactions(got.Transactions)
		return nil
	}
	if err := s.singles.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.singles.Release(1)
	return s.fetch(ctx, p, e, true)
}

// fetch downloads one blob. It tries each node once. If hedge is true, it also sends a slow request to a second node.
func (s *blobStream) fetch(ctx context.Context, p *queuedPart, e blob.Entry, hedge bool) error {
	got, err := spread(ctx, &s.load, s.nodes, hedge, func(ctx context.Context, base nodeURL) (*Blob, error) {
		return s.nodes.fetchBlobVia(ctx, base, s.verifier, p.Block.Height, e.Index, e.Reference.Receipt)
	})
	if err == nil {
		p.setTransactions(got.Transactions)
	}
	return err
}

// finish lets a blob be delivered. If the first attempt has failed, it retries until it has the blob.
func (s *blobStream) finish(ctx context.Context, p *queuedPart, e blob.Entry, firstAttempt error) {
	defer p.fetched.Done()
	if firstAttempt == nil {
		return
	}
	select { // Retry one blob at a time, because parallel downloads can all time out on a slow link.
	case <-p.due:
	case <-ctx.Done():
	}
	p.err = s.retry(ctx, fmt.Sprint("fetch a blob at height ", p.Block.Height), func() error {
		return s.fetch(ctx, p, e, false)
	})
}

func (p *queuedPart) setTransactions(txs [][]byte) {
	p.Transactions = make([]payload.Transaction, len(txs))
	for i, tx := range txs {
		p.Transactions[i] = payload.Transaction{Namespace: p.Block.ID, Data: tx}
	}
}

// push queues a part once there is enough memory for size bytes in count transactions.
func (s *blobStream) push(ctx context.Context, p *queuedPart, size, count int) error {
	p.bytes, p.due = int64(min(size+count*bytesPerEntry, readAheadBytes)), make(chan struct{})
	if err := s.memory.Acquire(ctx, p.bytes); err != nil {
		return err
	}
	select {
	case s.queue <- p:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// history returns the transactions at a height before the start of the stream.
func (s *blobStream) history(ctx context.Context, h types.Height, ns types.NamespaceID) ([][]byte, error) {
	if h < s.rules.First {
		return nil, nil
	}
	return failover.First(ctx, s.nodes.group, func(ctx context.Context, base nodeURL) ([][]byte, error) {
		b, _, err := s.nodes.proveVia(ctx, base, s.verifier, h, ns, false)
		if err != nil {
			return nil, err
		}
		return dataOf(b), nil
	})
}

// retry calls try until it succeeds or ctx ends. It also stops if the verifier can never get a stake table.
func (s *blobStream) retry(ctx context.Context, action string, try func() error) error {
	for backoff, attempt := s.nodes.newBackoff(), 0; ; attempt++ {
		err := try()
		if err == nil || s.verifier.chain == nil && errors.Is(err, ErrTable) {
			return err
		}
		if attempt%maxBackoffFactor == 0 && ctx.Err() == nil {
			s.nodes.notice(fmt.Errorf("%s: %w", action, err))
		}
		if err := backoff.Wait(ctx); err != nil {
			return err
		}
	}
}

func dataOf(b *Namespace) [][]byte {
	txs := make([][]byte, len(b.Transactions))
	for i := range txs {
		txs[i] = b.Transactions[i].Data
	}
	return txs
}
