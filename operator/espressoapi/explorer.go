package espressoapi

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// summaries are blocks for a list, the newest first.
type summaries struct {
	Blocks []summary `json:"block_summaries"`
}

// summary is a block in short. One that is asked for by itself or in a range of heights has its header, too, and what
// each rollup has in it.
type summary struct {
	Hash         schema.BlockHash `json:"hash"`
	Height       uint64           `json:"height"`
	Proposer     types.Address    `json:"proposer_id"`
	Transactions uint64           `json:"num_transactions"`
	Size         uint64           `json:"size"`
	Time         string           `json:"time"`
	Header       *header          `json:"header,omitempty"`
	Namespaces   map[uint64]part  `json:"namespaces,omitzero"`
}

// part is what a rollup has in a block.
type part struct {
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// digest is a block with all but its payload.
func (s *server) digest(ctx context.Context, b *types.Block) (summary, error) {
	out, err := s.summaryOf(ctx, b)
	if err != nil {
		return out, err
	}
	h := s.headerOf(b)
	out.Header, out.Namespaces = &h, map[uint64]part{}
	bad, err := s.node.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload)
	if err != nil || bad != nil {
		out.Transactions, out.Size = 0, 0 // empty by rule
		return out, err
	}
	start := uint32(0)
	for _, n := range b.Namespaces {
		if n.ID <= math.MaxUint32 {
			out.Namespaces[uint64(n.ID)] = part{uint64(n.Count), uint64(n.End - start)}
		}
		start = n.End
	}
	return out, nil
}

func (s *server) summaryOf(ctx context.Context, b *types.Block) (summary, error) {
	committee, err := s.node.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return summary{}, err
	}
	return summary{Hash: schema.BlockHash(b.Hash()), Height: uint64(b.Height),
		Proposer:     committee.Member(b.Header.Proposer).Operator,
		Transactions: before(b.Namespaces, math.MaxUint64), Size: b.Header.PayloadSize, Time: timeOf(b)}, nil
}

// blockSummaries go down from {from}, or from the latest block.
func (s *server) blockSummaries(r *http.Request) (any, error) {
	limit, err := listLimit(r, s.limits.Headers)
	if err != nil {
		return nil, err
	}
	from, err := s.tipOr(r, "from")
	if err != nil {
		return nil, err
	}
	list, err := s.newest(r.Context(), from, limit)
	return summaries{list}, err
}

// listLimit is how long a list may get.
func listLimit(r *http.Request, most int) (uint64, error) {
	limit, err := api.Number(r, "limit")
	if err == nil && limit > uint64(most) {
		err = api.TooLong(fmt.Sprintf("%d entries, limit %d", limit, most))
	}
	return limit, err
}

// newest are up to limit blocks in short, from a height down.
func (s *server) newest(ctx context.Context, from, limit uint64) ([]summary, error) {
	out := []summary{}
	for n := range min(limit, from+1) {
		b, err := s.block(ctx, types.Height(from-n))
		if n > 0 && errors.Is(err, api.ErrPruned) {
			break
		}
		if err != nil {
			return nil, err
		}
		one, err := s.summaryOf(ctx, b)
		if err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}

// detailAnswer is what their explorer shows of a block.
type detailAnswer struct {
	Detail blockDetail `json:"block_detail"`
}

type blockDetail struct {
	summary
	FeeRecipient types.Address `json:"fee_recipient"`
	Reward       []string      `json:"block_reward"` // none: EigenLayer pays operators
}

func (s *server) detailOf(ctx context.Context, b *types.Block) (detailAnswer, error) {
	short, err := s.summaryOf(ctx, b)
	return detailAnswer{blockDetail{short, short.Proposer, []string{}}}, err
}

// overview is the first page of their explorer.
type overview struct {
	Summary struct {
		Latest       blockDetail          `json:"latest_block"`
		Genesis      genesisOverview      `json:"genesis_overview"`
		Blocks       []summary            `json:"latest_blocks"`
		Transactions []transactionSummary `json:"latest_transactions"`
		Histograms   histograms           `json:"histograms"`
	} `json:"explorer_summary"`
}

type genesisOverview struct {
	Rollups      uint64 `json:"rollups"` // zero there, too
	Transactions uint64 `json:"transactions"`
	Blocks       uint64 `json:"blocks"`
}

// histograms have a column for each of the last blocks, oldest first. A time is in seconds since the block before.
type histograms struct {
	Times        []uint64 `json:"block_time"`
	Sizes        []uint64 `json:"block_size"`
	Transactions []uint64 `json:"block_transactions"`
	Heights      []uint64 `json:"block_heights"`
}

// How much the first page shows.
const (
	overviewRows    = 10
	overviewColumns = 50
)

func (s *server) overview(r *http.Request) (any, error) {
	ctx, tip := r.Context(), s.node.Tip()
	b, err := s.block(ctx, tip)
	if err != nil {
		return nil, err
	}
	detail, err := s.detailOf(ctx, b)
	if err != nil {
		return nil, err
	}
	var out overview
	out.Summary.Latest = detail.Detail
	out.Summary.Genesis = genesisOverview{Transactions: s.node.Status().Transactions, Blocks: uint64(tip) + 1}
	if out.Summary.Blocks, err = s.newest(ctx, uint64(tip), overviewRows); err != nil {
		return nil, err
	}
	if out.Summary.Transactions, err = s.transactionsDown(ctx, place{tip, math.MaxUint64}, overviewRows,
		everything); err != nil {
		return nil, err
	}
	out.Summary.Histograms, err = s.histograms(ctx, tip)
	return out, err
}

func (s *server) histograms(ctx context.Context, tip types.Height) (histograms, error) {
	out := histograms{[]uint64{}, []uint64{}, []uint64{}, []uint64{}}
	last := uint64(0)
	for h := max(tip, overviewColumns) - overviewColumns; h <= tip; h++ {
		b, err := s.block(ctx, h)
		if errors.Is(err, api.ErrPruned) {
			last = 0
			continue
		}
		if err != nil {
			return out, err
		}
		now := b.Header.TimestampMs
		if last != 0 {
			out.Times = append(out.Times, (now-last)/1000)
			out.Sizes = append(out.Sizes, b.Header.PayloadSize)
			out.Transactions = append(out.Transactions, before(b.Namespaces, math.MaxUint64))
			out.Heights = append(out.Heights, uint64(h))
		}
		last = now
	}
	return out, nil
}

// searchAnswer has what a hash names: one block, one transaction, or nothing.
type searchAnswer struct {
	Results *searchResult `json:"search_results"`
	Earlier *searchResult `json:"search_result"` // the same, under the name that this API had for it first
}

type searchResult struct {
	Blocks       []summary            `json:"blocks"`
	Transactions []transactionSummary `json:"transactions"`
}

func (s *server) search(r *http.Request) (any, error) {
	tag, _, err := schema.ParseTagged(r.PathValue("hash"))
	if err != nil {
		return nil, api.BadRequest("Give a whole hash, BLOCK~… or TX~….", "%v", err)
	}
	found := &searchResult{[]summary{}, []transactionSummary{}}
	out := searchAnswer{found, found}
	if tag == schema.TagBlock {
		b, err := s.blockAt(r)
		if err == nil {
			found.Blocks, err = s.newest(r.Context(), uint64(b.Height), 1)
		}
		return out, ignoreAbsent(err)
	}
	b, tx, err := s.find(r)
	if err == nil {
		found.Transactions = append(found.Transactions, transactionSummaryOf(b, tx.Transaction, tx.Index))
	}
	return out, ignoreAbsent(err)
}

func ignoreAbsent(err error) error {
	if errors.Is(err, api.ErrNotFound) {
		return nil
	}
	return err
}

// timeOf is a block's time as their explorer writes it.
func timeOf(b *types.Block) string {
	return time.UnixMilli(int64(b.Header.TimestampMs)).UTC().Format(time.RFC3339Nano)
}
