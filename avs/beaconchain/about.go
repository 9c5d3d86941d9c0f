package beaconchain

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// provenAtOnce is the number of validators in one request for a Merkle multiproof. The Lodestar beacon node rejects a
// request that describes the proof in more than 1,024 bytes, and one validator with its balance needs about 23.
const provenAtOnce = 40

// About returns a beacon block and its state like Block, but the result only needs to prove the given validators. If
// the node serves Merkle multiproofs, as Lodestar can, About downloads a few kilobytes. Otherwise, it reports the
// reason and downloads the whole state.
func (n *Node) About(ctx context.Context, root Root, validators ...int) (Header, View, error) {
	h, err := n.header(ctx, root)
	if err != nil {
		return h, nil, err
	}
	e, err := n.excerpt(ctx, h, validators)
	if err == nil {
		return h, e, nil
	}
	if ctx.Err() != nil {
		return h, nil, err
	}
	n.notify(fmt.Sprintf("downloading the whole beacon state, because the beacon node served no usable proof (%v). "+
		"Only Lodestar serves proofs, and only if --rest.namespace includes \"proof\"", err))
	h, s, err := n.Block(ctx, root)
	if err != nil {
		return h, nil, err
	}
	for _, i := range validators {
		if i >= len(s.parts[validatorsField])/validatorSize {
			return h, nil, fmt.Errorf("the beacon state of slot %d has no validator %d yet", h.Slot, i)
		}
	}
	return h, s, nil
}

// excerpt requests multiproofs for the validators. After any error, the caller falls back to the whole state.
func (n *Node) excerpt(ctx context.Context, h Header, validators []int) (*Excerpt, error) {
	tree, keys := partialTree{1: h.State}, map[int]Pubkey{}
	for batch := range slices.Chunk(validators, provenAtOnce) {
		part, err := n.multiproof(ctx, "0x"+hex.EncodeToString(h.State[:]), positionsOf(batch))
		if err != nil { // Some nodes only find a state by its slot.
			part, err = n.multiproof(ctx, strconv.FormatUint(h.Slot, 10), positionsOf(batch))
		}
		if err != nil {
			return nil, err
		}
		if part[1] != h.State {
			return nil, errOtherBlock
		}
		for at, node := range part {
			tree[at] = node
		}
		listed, err := n.ByIndex(ctx, batch...)
		if err != nil {
			return nil, err
		}
		for _, v := range listed {
			keys[int(v.Index)] = v.Pubkey
		}
	}
	for _, i := range validators {
		if _, known := keys[i]; !known {
			return nil, fmt.Errorf("the beacon node lists no validator %d", i)
		}
	}
	return newExcerpt(tree, keys)
}

// multiproof requests the given nodes of a state's Merkle tree, with their proof.
func (n *Node) multiproof(ctx context.Context, state string, wanted []position) (partialTree, error) {
	shape := shapeOf(wanted)
	var reply struct {
		Version string `json:"version"`
		Data    struct {
			Leaves []string `json:"leaves"`
		} `json:"data"`
	}
	if err := n.json(ctx, "/eth/v0/beacon/proof/state/"+state+"?format=0x"+hex.EncodeToString(pack(shape)),
		&reply); err != nil {
		return nil, err
	}
	if reply.Version == "" {
		return nil, errors.New("the proof does not name its fork")
	}
	if err := CheckFork(reply.Version); err != nil {
		return nil, err
	}
	given := make([]Root, len(reply.Data.Leaves))
	var wrong error
	for i, text := range reply.Data.Leaves {
		wrong = errors.Join(wrong, decodeHex(given[i][:], text))
	}
	if wrong != nil {
		return nil, fmt.Errorf("read the beacon node's proof: %w", wrong)
	}
	return newPartialTree(shape, given)
}

// ByIndex returns the validators with the given indices at the node's head. It omits unknown indices.
func (n *Node) ByIndex(ctx context.Context, indices ...int) (out []Listed, err error) {
	for batch := range slices.Chunk(indices, idsAtOnce) {
		ids := make([]string, len(batch))
		for k, i := range batch {
			ids[k] = strconv.Itoa(i)
		}
		found, err := n.validators(ctx, "head", "id="+strings.Join(ids, ","))
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}
