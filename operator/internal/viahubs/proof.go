package viahubs

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

// proveTimeout is the time after which a hub responds with the proofs that it has so far.
const proveTimeout = 500 * time.Millisecond

// inclusion proves that adjacent transactions are in a payload. It omits their bytes, because the leaf has them.
type inclusion struct {
	start uint32 // The offset of the first transaction in the payload.
	txs   []int  // The positions of the transactions in the query.
	proof savoiardi.RangeProof
}

// prove returns up to maxProofs proofs for the transactions at the given positions of hashes, oldest block first. It
// leaves out what it cannot prove, because the leaf can read that block instead.
func (s *Service) prove(ctx context.Context, hashes []types.Hash, wanted map[types.Height][]int) (out []inclusion) {
	if len(wanted) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, proveTimeout)
	defer cancel()
	for _, h := range slices.Sorted(maps.Keys(wanted)) {
		positions := map[types.Hash]int{}
		for _, k := range wanted[h] {
			positions[hashes[k]] = k
		}
		select {
		case s.proving <- struct{}{}:
		case <-ctx.Done():
			return out
		}
		if b, data, err := s.read(ctx, h); err == nil {
			out = append(out, s.proveInBlock(b, data, positions, maxProofs-len(out))...)
		}
		if <-s.proving; len(out) == maxProofs || ctx.Err() != nil {
			break
		}
	}
	return out
}

// proveInBlock returns up to limit proofs for the transactions in positions, and removes those from the map.
func (s *Service) proveInBlock(b *types.Block, data *availability.Data, positions map[types.Hash]int,
	limit int) (out []inclusion) {
	code, err := s.code(b.Slot.Epoch)
	if err != nil || !data.Sound {
		return nil
	}
	var ends []uint32
	hashes, n, start := data.Transactions(), 0, uint32(0)
	for _, ns := range data.Namespaces {
		at := start
		for tx := range payload.Transactions(data.Payload[start:ns.End], ns.Count) {
			end := at + uint32(payload.PrefixSize+len(tx))
			if k, ok := positions[hashes[n]]; ok {
				delete(positions, hashes[n])
				if last := len(out) - 1; last >= 0 && ends[last] == at {
					out[last].txs, ends[last] = append(out[last].txs, k), end
				} else if len(out) < limit {
					out, ends = append(out, inclusion{start: at, txs: []int{k}}), append(ends, end)
				}
			}
			at, n = end, n+1
		}
		start = ns.End
	}
	for i := range out {
		proof, err := code.ProveRange(data.Payload, data.Roots, out[i].start, ends[i])
		if err != nil {
			return out[:i]
		}
		out[i].proof = *proof
	}
	return out
}

// verify checks a proof against this node's own block at height h. The list holds the transactions of the query.
func (s *Service) verify(h types.Height, p *inclusion, list []*transfer) error {
	b, err := s.cfg.Chain.Block(h)
	if err != nil {
		return err
	}
	code, err := s.code(b.Slot.Epoch)
	if err != nil {
		return err
	}
	var data []byte
	for _, k := range p.txs {
		tx, at := list[k].tx, uint64(p.start)+uint64(len(data))
		start, end, ok := payload.Find(b.Namespaces, tx.Namespace)
		if !ok || at < uint64(start) || at+uint64(tx.Size()) > uint64(end) {
			return fmt.Errorf("offset %d is outside of namespace %d", at, tx.Namespace)
		}
		data = append(binary.BigEndian.AppendUint32(data, uint32(len(tx.Data))), tx.Data...)
	}
	return code.VerifyRange(payload.ClaimOf(&b.Header, b.Namespaces), p.start, data, &p.proof)
}

// code returns the erasure code of an epoch.
func (s *Service) code(e types.Epoch) (savoiardi.Code, error) {
	if code, ok := s.codes.Get(e); ok {
		return code, nil
	}
	weights := s.cfg.Chain.Weights(e)
	if weights == nil {
		return savoiardi.Code{}, errors.New("unknown stake table")
	}
	params, err := savoiardi.NewParams(weights)
	if err != nil {
		return savoiardi.Code{}, err
	}
	s.codes.Add(e, params.Code)
	return params.Code, nil
}

// read returns the block at height h and its whole payload.
func (s *Service) read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error) {
	b, err := s.cfg.Chain.Block(h)
	if err != nil {
		return nil, nil, err
	}
	data, err := s.cfg.Chain.Payload(ctx, b)
	return b, data, err
}
