package rollup

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/lru"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// soldDeriver derives the blocks of a rollup that sells sequencing rights (rule 9 in derive/doc.go).
//
// It also executes preconfirmations that the node received before they were final. Their blocks stay outside the
// canonical chain until they are final. A broken promise or a crash therefore never rolls that chain back.
type soldDeriver struct {
	d       *deriver
	now     func() time.Time
	market  *market.Marketplace
	holders *holders
	decoder *derive.Decoder
	signers *lru.Cache[signedDigest, types.Address] // the last signature of a preconfer in this process
	wake    chan struct{}                           // signals that a received preconfirmation lets derivation continue

	mu      sync.Mutex           // guards the fields below, and is held during each step of the deriver
	changed chan struct{}        // closed and replaced after each change
	stream  *market.Stream       // nil while the deriver has no active pipelines
	read    types.Height         // the sequencer block that the stream needs next
	draft   *derive.Draft        // the open blocks, or nil
	after   uint64               // the timestamp of the draft's parent
	added   int                  // the number of preconfirmations in the draft
	closing []*derive.Attributes // set if the draft's closing block has been read, but its second is not sealed
	ahead   []sealedDraft        // complete blocks whose preconfirmations are not final yet, oldest first
	past    []*market.Round      // the last few rounds that the stream has forgotten

	promises    lru.BasicLRU[common.Hash, *market.Preconfirmation] // those that were received, by transaction
	relied      *market.Preconfirmation                            // the last one on which a shown receipt can depend
	broken      []*market.Preconfirmation                          // waiting to be published for the slashers
	brokenRound uint64                                             // the newest round in which a promise was broken
	breaks      uint64                                             // how often that has happened
}

// sealedDraft holds one complete block of each chain.
type sealedDraft struct {
	*derive.Draft
	blocks []*gethtypes.Block
}

// newSoldDeriver returns nil if the rollup does not sell sequencing rights.
func newSoldDeriver(d *deriver) *soldDeriver {
	terms := &d.chains[0].genesis.Terms
	if terms.Sale == nil {
		return nil
	}
	s := &soldDeriver{
		d:        d,
		now:      time.Now,
		market:   marketOf(terms),
		holders:  newHolders(d.l1, terms.Sale),
		decoder:  derive.NewDecoder(),
		wake:     make(chan struct{}, 1),
		changed:  make(chan struct{}),
		promises: lru.NewBasicLRU[common.Hash, *market.Preconfirmation](rememberedPromises),
		signers:  lru.NewCache[signedDigest, types.Address](1),
	}
	s.market.Recover = s.recoverAccount
	return s
}

// signedDigest is a digest with its signature.
type signedDigest struct {
	digest    types.Hash
	signature types.AccountSignature
}

// recoverAccount skips the check of a signature that a preconfer in this process has just made.
func (s *soldDeriver) recoverAccount(digest types.Hash, signature types.AccountSignature) (types.Address, error) {
	if signer, found := s.signers.Peek(signedDigest{digest, signature}); found {
		return signer, nil
	}
	return recoverAccount(digest, signature)
}

// woken returns the channel that signals received preconfirmations. It returns nil if s is nil.
func (s *soldDeriver) woken() <-chan struct{} {
	if s == nil {
		return nil
	}
	return s.wake
}

// step runs one step of the deriver. If that needs the holder of a round, step requests it from Ethereum without
// holding the lock, so that wallets do not wait for the response.
func (s *soldDeriver) step(ctx context.Context) (progressed bool, err error) {
	s.mu.Lock()
	progressed, err = s.d.advance(ctx)
	if s.d.active == nil {
		s.reset()
	}
	if progressed {
		s.notify()
	}
	s.mu.Unlock()
	if unknown := new(unknownHolderError); errors.As(err, &unknown) {
		return s.holders.fetch(ctx, unknown.round, unknown.l1)
	}
	return progressed, err
}

func (s *soldDeriver) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// reset discards everything that is not in the canonical chain.
func (s *soldDeriver) reset() {
	if s.draft != nil {
		s.draft.Close()
	}
	s.d.active, s.stream, s.draft, s.closing, s.ahead, s.past, s.relied = nil, nil, nil, nil, nil, nil, nil
}

// missingHeight is like deriver.missingHeight, and takes the lock.
func (s *soldDeriver) missingHeight() (types.Height, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.firstMissing()
}

func (s *soldDeriver) firstMissing() (types.Height, error) {
	d := s.d
	if d.active == nil {
		first, err := d.firstNeeded(number(d.own().CurrentBlock()))
		if err != nil {
			return 0, err
		}
		s.reset()
		for i, c := range d.chains {
			terms := &c.genesis.Terms
			history := func(h types.Height) (*client.Namespace, error) { return d.blocks.get(h, terms.Namespace) }
			pipeline := derive.New(terms.Rules, aheadChain{s, i}, d.l1.inboxOf(c.genesis))
			d.active = append(d.active, pipeline.WithHistory(history))
		}
		s.stream, s.read, d.next = market.NewStream(s.market, s.holders.cached), first, first
	}
	return d.blocks.firstMissing(d.next, d.chains[0].genesis.Terms.Namespace)
}

// derive does one piece of work. The stream only reads another block when nothing else is possible, so that its
// position is the height at which a rollup block became final.
func (s *soldDeriver) derive(ctx context.Context) (progressed bool, err error) {
	missing, err := s.firstMissing()
	switch {
	case err != nil:
		return false, err
	case len(s.ahead) > 0 && s.stream.Final(s.ahead[0].blocks[0].Time()):
		blocks := s.ahead[0].blocks
		s.ahead = s.ahead[1:]
		return true, s.commit(blocks)
	case s.closing != nil && s.stream.Sealed(s.closing[0].Time):
		return true, s.seal(ctx)
	case s.closing == nil && s.d.next < s.read:
		return s.feedPipelines(ctx)
	}
	if opened, err := s.open(ctx); err != nil || opened {
		return opened, err
	}
	s.d.passed.Store(max(s.d.passed.Load(), uint64(s.read-1)))
	if s.read >= missing {
		return false, nil
	}
	return true, s.feedStream(ctx)
}

func (s *soldDeriver) feedStream(ctx context.Context) error {
	b, err := s.d.blocks.marketBlock(s.read)
	if err != nil {
		return err
	}
	if err := s.stream.Next(b); errors.Is(err, market.ErrBroken) {
		return s.discardBroken(err)
	} else if err != nil {
		return err
	}
	s.read++
	s.forget()
	s.execute(ctx)
	return nil
}

// feedPipelines passes the next sequencer block to each chain's pipeline.
func (s *soldDeriver) feedPipelines(ctx context.Context) (progressed bool, err error) {
	var closing []*derive.Attributes
	for i, c := range s.d.chains {
		b, err := s.d.blocks.get(s.d.next, c.genesis.Terms.Namespace)
		if err != nil {
			return false, err
		}
		a, err := s.d.active[i].Next(ctx, b)
		if errors.Is(err, errInboxPending) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if a != nil {
			closing = append(closing, a)
		}
	}
	if s.closing = closing; closing == nil {
		s.d.next++
	}
	return true, nil
}

// open creates the draft if there is none and its opening block has been read.
func (s *soldDeriver) open(ctx context.Context) (opened bool, err error) {
	if s.draft != nil {
		return false, nil
	}
	inputs := s.closing
	for i := 0; s.closing == nil && i < len(s.d.active); i++ {
		a, err := s.d.active[i].Opening(ctx)
		if errors.Is(err, errInboxPending) || err == nil && a == nil {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		inputs = append(inputs, a)
	}
	if len(inputs) != len(s.d.chains) {
		return false, derive.ErrApart
	}
	var sides []derive.OpenSide
	for i, c := range s.d.chains {
		sides = append(sides, derive.OpenSide{Side: derive.Side{Chain: c.BlockChain, Attributes: inputs[i]},
			Parent: aheadChain{s, i}.CurrentBlock(), Namespace: c.genesis.Terms.Namespace, Decoder: s.decoder})
	}
	var preconfer *common.Address
	if r := s.stream.Round(s.market.RoundOf(inputs[0].Time)); r != nil {
		preconfer = new(common.Address(r.Preconfer))
	}
	if s.draft, err = derive.Open(ctx, sides, preconfer); err != nil {
		return false, err
	}
	s.after, s.added = sides[0].Parent.Time, 0
	s.execute(ctx)
	return true, nil
}

// execute adds the preconfirmations to the draft that it does not have yet.
func (s *soldDeriver) execute(ctx context.Context) {
	if s.draft == nil {
		return
	}
	for _, p := range s.stream.Between(s.after, s.draft.Header(0).Time, s.added) {
		s.draft.Add(ctx, p.Transactions())
		s.added++
	}
}

// seal completes the draft. If its preconfirmations are not final yet, seal stores its blocks and their state without
// making them canonical, so that the next draft can build on them.
func (s *soldDeriver) seal(ctx context.Context) error {
	if _, err := s.open(ctx); err != nil {
		return err
	}
	draft := s.draft
	blocks, err := draft.Seal(ctx, s.closing)
	s.draft, s.closing = nil, nil
	if err != nil {
		return err
	}
	s.d.next++
	if len(s.ahead) == 0 && s.stream.Final(blocks[0].Time()) {
		return s.commit(blocks)
	}
	for i, c := range s.d.chains {
		if c.HasBlockAndState(blocks[i].Hash(), blocks[i].NumberU64()) {
			continue // go-ethereum would make a known block canonical
		}
		if _, err := c.InsertBlockWithoutSetHead(ctx, blocks[i], false); err != nil {
			return fmt.Errorf("store block %d of chain %d: %w", blocks[i].Number(), c.genesis.chainID(), err)
		}
	}
	s.ahead = append(s.ahead, sealedDraft{draft, blocks})
	return nil
}

// commit appends blocks whose preconfirmations are final to the canonical chains.
func (s *soldDeriver) commit(blocks []*gethtypes.Block) error {
	if err := s.d.storeSealHeight(blocks[0].Header(), s.read-1); err != nil {
		return err
	}
	if err := s.d.insert(blocks); err != nil {
		return err
	}
	s.forget()
	return nil
}

// keptRounds is the number of finished rounds that a preconfer can still look up.
const keptRounds = 8

// forget drops the rounds that the canonical chain has passed.
func (s *soldDeriver) forget() {
	before := s.stream.Rounds()
	s.stream.Forget(s.d.own().CurrentBlock().Time)
	s.past = append(s.past, before[:len(before)-len(s.stream.Rounds())]...)
	s.past = s.past[max(len(s.past), keptRounds)-keptRounds:]
}

// aheadChain is one of the chains, followed by its blocks that are not canonical yet.
type aheadChain struct {
	s    *soldDeriver
	side int
}

// CurrentBlock returns the newest complete block.
func (c aheadChain) CurrentBlock() *gethtypes.Header {
	if n := len(c.s.ahead); n > 0 {
		return c.s.ahead[n-1].blocks[c.side].Header()
	}
	return c.s.d.chains[c.side].CurrentBlock()
}

// GetHeaderByNumber returns nil if there is no such block.
func (c aheadChain) GetHeaderByNumber(n uint64) *gethtypes.Header {
	for _, sealed := range c.s.ahead {
		if b := sealed.blocks[c.side]; b.NumberU64() == n {
			return b.Header()
		}
	}
	return c.s.d.chains[c.side].GetHeaderByNumber(n)
}
