package remote

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

// Reading is a namespace of a final block that the contracts on the second chain have verified.
type Reading struct {
	Height       types.Height      `json:"height"`
	Namespace    types.NamespaceID `json:"namespace"`
	Transactions []hexutil.Bytes   `json:"transactions"`
	// To and Data are the call to the namespace reader that verifies the proof.
	To   common.Address `json:"to"`
	Data hexutil.Bytes  `json:"data"`
	// Parts are the transactions that must be sent before that call, if the list of the operators that did not sign the
	// proof's certificate does not fit into it.
	Parts []certparts.Part `json:"parts,omitempty"`
}

// proofCall is a call to the namespace reader.
type proofCall struct {
	method    string
	arguments []any
	table     *committee.Committee // The signers' stake table. It is nil if the call has no certificate.
}

// certificateArgument is the position of the certificate in a call that has one.
const certificateArgument = 2

// fit shortens r.Data and sets r.Parts, if the call is too large for a transaction and has a certificate.
func (l *LightClient) fit(ctx context.Context, r *Reading, call proofCall) error {
	if call.table == nil {
		return nil
	}
	reader, err := bindings.NamespaceReaderMetaData.GetAbi()
	if err != nil {
		return err
	}
	sound, _ := call.arguments[certificateArgument].(bindings.QuorumCertificate)
	r.Data, r.Parts, err = certparts.Fit(ctx, l.chain, l.Address, func() ([]byte, error) {
		call.arguments[certificateArgument] = sound
		return reader.Pack(call.method, call.arguments...)
	}, certparts.Certificate{Table: call.table, Value: &sound})
	return err
}

// Read fetches the proof of a namespace in a block from the nodes, and lets the namespace reader on the second chain
// verify it in an eth_call. The nodes are not trusted. It returns an error if the contract rejects the proof.
func (l *LightClient) Read(ctx context.Context, nodes *client.Client, height types.Height,
	id types.NamespaceID) (*Reading, error) {
	head, err := l.chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read the second chain's newest block: %w", err)
	}
	at := &bind.CallOpts{Context: ctx, BlockNumber: head.Number}
	r := &Reading{Height: height, Namespace: id, Transactions: []hexutil.Bytes{}}
	if r.To, err = l.contract.READER(at); err != nil {
		return nil, fmt.Errorf("read the address of the namespace reader: %w", err)
	}
	below, err := l.proveFinal(at, nodes, height)
	if err != nil {
		return nil, err
	}
	data, err := nodes.NamespaceBlock(ctx, height, id)
	if err != nil {
		return nil, fmt.Errorf("fetch namespace %d of block %d: %w", id, height, err)
	}
	if data.Proof == nil || data.Proof.Finality.Header.Words().Height != height {
		return nil, fmt.Errorf("the node did not return a proof for block %d", height)
	}
	call, err := l.readerCall(ctx, nodes, data.Proof, below, id)
	if err != nil {
		return nil, err
	}
	verified, err := l.callReader(at, r, call.method, call.arguments)
	if err != nil {
		return nil, err
	}
	for tx := range payload.Of(schema.Table(data.Proof.Table), id, verified) {
		r.Transactions = append(r.Transactions, tx)
	}
	return r, l.fit(ctx, r, call)
}

// callReader calls the namespace reader, stores the calldata in r, and returns the namespace's bytes.
func (l *LightClient) callReader(at *bind.CallOpts, r *Reading, method string, arguments []any) ([]byte, error) {
	reader, err := bindings.NamespaceReaderMetaData.GetAbi()
	if err != nil {
		return nil, err
	}
	if r.Data, err = reader.Pack(method, arguments...); err != nil {
		return nil, fmt.Errorf("encode the namespace proof: %w", err)
	}
	result, err := l.chain.CallContract(at.Context, ethereum.CallMsg{To: &r.To, Data: r.Data}, at.BlockNumber)
	if err != nil {
		return nil, fmt.Errorf("verify the proof on the second chain: %w", revert.Explain(err))
	}
	var verified []byte
	if method == "read" {
		err = reader.UnpackIntoInterface(&verified, method, result)
	}
	return verified, err
}

// proveFinal returns the proof that the block at a height is the contract's latest final block or one of its ancestors.
func (l *LightClient) proveFinal(at *bind.CallOpts, nodes *client.Client,
	height types.Height) (proof bindings.ILightClientBlockProof, err error) {
	final, err := l.contract.Finalized(at)
	if err != nil {
		return proof, fmt.Errorf("read the light client on the second chain: %w", err)
	}
	top := types.Height(final.Height)
	if height > top {
		return proof, fmt.Errorf("block %d is not final on the second chain yet, which is at height %d; wait for the "+
			"next checkpoint", height, top)
	}
	entry, err := l.entryOf(at, final.BlockHash)
	if err != nil {
		return proof, err
	}
	header, err := nodes.Header(at.Context, top)
	if err != nil {
		return proof, fmt.Errorf("fetch the header of block %d: %w", top, err)
	}
	anchor := header.Words()
	if height == top {
		return calldata.Below(entry, &anchor, nil), nil
	}
	ancestry, err := nodes.Ancestry(at.Context, height, top)
	if err != nil {
		return proof, fmt.Errorf("fetch the proof that block %d is an ancestor of block %d: %w", height, top, err)
	}
	return calldata.Below(entry, &anchor, ancestry.Path), nil
}

// entryOf returns the index of a block hash in the contract's history.
func (l *LightClient) entryOf(at *bind.CallOpts, hash types.Hash) (uint64, error) {
	size, err := l.contract.HISTORY(at)
	for entry := uint64(0); err == nil && entry < size.Uint64(); entry++ {
		var found types.Hash
		if found, err = l.contract.HistoryEntry(at, new(big.Int).SetUint64(entry)); found == hash {
			return entry, nil
		}
	}
	if err != nil {
		return 0, fmt.Errorf("read the light client's history: %w", err)
	}
	return 0, errors.New("the light client's history lacks its latest block")
}

// readerCall returns the call to the namespace reader that verifies a node's proof.
func (l *LightClient) readerCall(ctx context.Context, nodes *client.Client, p *schema.NamespaceProof,
	below bindings.ILightClientBlockProof, id types.NamespaceID) (call proofCall, err error) {
	block, namespaces := p.Finality.Header.Words(), schema.Table(p.Table)
	absent := func(proof bindings.NamespacesAbsence) proofCall {
		return proofCall{"requireAbsent", []any{calldata.Words(&block), below, proof, uint64(id)}, nil}
	}
	if block.Header.PayloadSize == 0 {
		return absent(bindings.NamespacesAbsence{}), nil
	}
	if p.BadEncoding != nil {
		return call, errors.New("the block's payload was encoded incorrectly, which contracts cannot verify")
	}
	proof, err := payload.DecodeProof(p.Proof)
	if err != nil {
		return call, fmt.Errorf("decode the namespace proof: %w", err)
	}
	served, err := nodes.StakeTable(ctx, block.Slot.Epoch)
	if err != nil {
		return call, fmt.Errorf("fetch the stake table of epoch %d: %w", block.Slot.Epoch, err)
	}
	table, err := served.Committee()
	if err != nil {
		return call, fmt.Errorf("decode the stake table of epoch %d: %w", block.Slot.Epoch, err)
	}
	params, err := savoiardi.NewParams(table.Weights())
	if err != nil {
		return call, err
	}
	if !proof.Present {
		absence, err := calldata.Absence(namespaces, params.Code, proof)
		return absent(absence), err
	}
	if p.Soundness == nil && block.WithHubs() {
		return call, errors.New("the node has no certificate that the block's payload was encoded correctly; " +
			"a block with hubs only gets one if they hold more than a third of the stake, and leaves do not serve it")
	}
	if p.Soundness == nil {
		return call, errors.New("the node has no certificate yet that the block's payload was encoded correctly; " +
			"try again later")
	}
	cert := p.Soundness.Cert()
	digest := types.Digest(l.domain, types.Availability{Epoch: cert.Epoch, Payload: cert.Payload})
	sound, err := calldata.Certificate(table, cert.Signers, cert.Sig, digest)
	if err != nil {
		return call, err
	}
	opening, err := calldata.Opening(namespaces, params.Code, id, proof)
	return proofCall{"read", []any{calldata.Words(&block), below, sound, opening, uint64(id)}, table}, err
}
