package tablecheck

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxAhead is the number of L1 blocks by which a table may be ahead of a recent head without being false. It is a
	// margin for chains that finalize faster than Ethereum. They get one more for each second of the head's age.
	maxAhead = 64
	// maxHeadAge is less than the time that Ethereum needs to finalize a block. An endpoint with such a recent head
	// therefore has every block that an operator can have seen as finalized.
	maxHeadAge = 5 * time.Minute
)

// comparison is the progress of comparing one table.
type comparison struct {
	seenAt time.Time // When this process first saw the table's certificate.
	// next is the first L1 block that has not been compared.
	next uint64
	// last is the latest L1 block at which the table can have been read, or 0 if that is not known yet.
	last          uint64
	recentDiffers bool // Whether the table differed from that of a recent finalized block.
}

// compare continues a comparison. If the result is Unchecked, the error gives the reason.
func (c *Checker) compare(ctx context.Context, t Table, work *comparison) (Result, error) {
	final, err := c.cfg.Chain.Finalized(ctx)
	if err != nil {
		return Unchecked, err
	}
	if t.L1Block > final.Number {
		// Honest operators only name finalized blocks. A light client on a second chain cannot check that.
		if head, age, err := c.recentHead(ctx, work); err == nil && t.L1Block > head+maxAhead+age {
			return False, nil
		}
		return Unchecked, fmt.Errorf("the endpoints have only finalized L1 block %d", final.Number)
	}
	result, err := c.scan(ctx, t, work, t.L1Block)
	if result == False && !t.Exact {
		result, err = Unchecked, c.checkRenewed(ctx, t)
		if err == nil && work.last == 0 {
			work.last, _, err = c.recentHead(ctx, work)
		}
		if err == nil {
			result, err = c.scan(ctx, t, work, work.last)
		}
	}
	if result == Unchecked && !work.recentDiffers {
		// The old state may be pruned, but a table that EigenLayer has now is true as well.
		found, recentErr := c.commitmentAt(ctx, final.Number)
		if recentErr == nil && found == t.Commitment {
			return True, nil
		}
		work.recentDiffers = recentErr == nil
	}
	return result, err
}

// scan compares the L1 blocks up to last, and returns False if none has the table. It starts with the oldest, whose
// state is pruned first. A reorg cannot hide an honest table, because that is from a finalized block.
func (c *Checker) scan(ctx context.Context, t Table, work *comparison, last uint64) (Result, error) {
	for ; work.next <= last; work.next++ {
		found, err := c.commitmentAt(ctx, work.next)
		if err != nil {
			return Unchecked, err
		}
		if found == t.Commitment {
			return True, nil
		}
	}
	return False, nil
}

// recentHead returns the number of the L1 head. It returns an error if the head is much older than the table's
// certificate.
func (c *Checker) recentHead(ctx context.Context, work *comparison) (number, ageSeconds uint64, err error) {
	head, err := c.cfg.Chain.Head(ctx)
	if err != nil {
		return 0, 0, err
	}
	header, err := c.cfg.Chain.Header(ctx, head.Hash)
	if err != nil {
		return 0, 0, err
	}
	age := work.seenAt.Sub(time.Unix(int64(header.Time), 0))
	if age > maxHeadAge {
		return 0, 0, errors.New("the table may be from a later L1 block, and the endpoints are behind")
	}
	return head.Number, uint64(max(0, age/time.Second)), nil
}

// commitmentAt returns the commitment to EigenLayer's table at an L1 block, or zero if there is no valid table. The
// weights are those that the AVS contract computed at that block, so a later upgrade does not change them.
func (c *Checker) commitmentAt(ctx context.Context, number uint64) (commitment types.Hash, err error) {
	select {
	case c.reading <- struct{}{}:
		defer func() { <-c.reading }()
	case <-ctx.Done():
		return commitment, ctx.Err()
	}
	at, err := c.cfg.Chain.Number(ctx, number)
	if err != nil {
		return commitment, err
	}
	table, err := c.reader.Table(ctx, at)
	if err != nil {
		return commitment, err
	}
	if valid, err := committee.New(0, types.Hash{}, table.Members); err == nil {
		commitment = valid.Commitment()
	}
	return commitment, nil
}
