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

// summaries is a list of blocks, newest first.
type summaries struct {
	Blocks []summary `json:"block_summaries"`
}

// summary is a block summary. Header and Namespaces are only set by the availability routes, not by the explorer
// routes.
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

// part gives the transaction count and size of one namespace in a block.
type part struct {
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// digest returns a block's summary, including its header and namespaces.
func (s *server) digest(ctx context.Context, b *types.Block) (summary, error) {
	out, err := s.summaryOf(ctx, b)
	if err != nil {
		return out, err
	}
	h := s.headerOf(b)
	out.Header, out.Namespaces = &h, map[uint64]part{}
	bad, err := s.node.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload)
	if err != nil || bad != nil {
		out.Transactions, out.Size = 0, 0 // an incorrectly encoded payload counts as empty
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
		Transactions: countBefore(b.Namespaces, math.MaxUint64), Size: b.Header.PayloadSize, Time: timeOf(b)}, nil
}

// blockSummaries lists blocks in descending order, starting at {from} or at the latest block.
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

// listLimit returns the path parameter {limit}, or an error if it exceeds most.
func listLimit(r *http.Request, most int) (uint64, error) {
	limit, err := api.Number(r, "limit")
	if err == nil && limit > uint64(most) {
		err = api.TooLong(fmt.Sprintf("%d entries, limit %d", limit, most))
	}
	return limit, err
}

// newest returns up to limit block summaries in descending order, starting at height from.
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

// detailResponse is the block detail response of Espresso's explorer API.
type detailResponse struct {
	Detail blockDetail `json:"block_detail"`
}

type blockDetail struct {
	summary
	FeeRecipient types.Address `json:"fee_recipient"`
	Reward       []string      `json:"block_reward"` // always empty, because EigenLayer pays operators
}

func (s *server) detailOf(ctx context.Context, b *types.Block) (detailResponse, error) {
	short, err := s.summaryOf(ctx, b)
	return detailResponse{blockDetail{short, short.Proposer, []string{}}}, err
}

// overview is the data for the home page of Espresso's explorer.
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
	Rollups      uint64 `json:"rollups"` // always zero, as in Espresso's API
	Transactions uint64 `json:"transactions"`
	Blocks       uint64 `json:"blocks"`
}

// histograms has one column for each recent block, oldest first. Times are in seconds since the previous block.
type histograms struct {
	Times        []uint64 `json:"block_time"`
	Sizes        []uint64 `json:"block_size"`
	Transactions []uint64 `json:"block_transactions"`
	Heights      []uint64 `json:"block_heights"`
}

// These are the sizes of the overview's lists and histograms.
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
	if out.Summary.Transactions, err = s.transactionsDown(ctx, txPosition{tip, math.MaxUint64}, overviewRows,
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
			out.Transactions = append(out.Transactions, countBefore(b.Namespaces, math.MaxUint64))
			out.Heights = append(out.Heights, uint64(h))
		}
		last = now
	}
	return out, nil
}

// searchResponse holds the block or the transaction that has the requested hash, if there is one.
type searchResponse struct {
	Results *searchResult `json:"search_results"`
	Earlier *searchResult `json:"search_result"` // a copy of Results, under the key that earlier releases used
}

type searchResult struct {
	Blocks       []summary            `json:"blocks"`
	Transactions []transactionSummary `json:"transactions"`
}

func (s *server) search(r *http.Request) (any, error) {
	tag, _, err := schema.ParseTagged(r.PathValue("hash"))
	if err != nil {
		return nil, api.BadRequest("Use a complete hash, BLOCK~… or TX~….", "%v", err)
	}
	found := &searchResult{[]summary{}, []transactionSummary{}}
	out := searchResponse{found, found}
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

// timeOf formats a block's timestamp as Espresso's explorer API does.
func timeOf(b *types.Block) string {
	return time.UnixMilli(int64(b.Header.TimestampMs)).UTC().Format(time.RFC3339Nano)
}
