package types

// Words appends the hashed fields of a block.
func (w *Writer) Words(b *Words) {
	h := &b.Header
	w.Slot(b.Slot)
	w.U64(uint64(b.Height))
	w.Raw(b.Parent[:])
	w.Slot(b.Justify)
	w.U64(h.Flags)
	w.Raw(h.Payload[:])
	w.U64(h.PayloadSize)
	w.Raw(h.DACert[:])
	w.U64(h.L1.Number)
	w.Raw(h.L1.Hash[:])
	w.U64(h.TimestampMs)
	w.Raw(h.TreeRoot[:])
	w.U32(uint32(h.Proposer))
	w.Raw(h.FeeAccount[:])
	w.U64(h.FeeGwei)
	for _, x := range []*Hash{&h.NextTable, &h.CoinSeed, &h.BeaconInput, &h.BeaconOutput, &h.BeaconProof} {
		w.Raw(x[:])
	}
}

// Words reads the hashed fields of a block.
func (r *Reader) Words() (b Words) {
	h := &b.Header
	b.Slot = r.Slot()
	b.Height = Height(r.U64())
	b.Parent = r.Hash()
	b.Justify = r.Slot()
	h.Flags = r.U64()
	h.Payload = r.Hash()
	h.PayloadSize = r.U64()
	h.DACert = r.Hash()
	h.L1 = L1Ref{r.U64(), r.Hash()}
	h.TimestampMs = r.U64()
	h.TreeRoot = r.Hash()
	h.Proposer = OperatorIndex(r.U32())
	r.Raw(h.FeeAccount[:])
	h.FeeGwei = r.U64()
	for _, x := range []*Hash{&h.NextTable, &h.CoinSeed, &h.BeaconInput, &h.BeaconOutput, &h.BeaconProof} {
		*x = r.Hash()
	}
	return b
}

const wordsBytes = 28 + 8 + 32 + 28 + 8 + 32 + 8 + 32 + 8 + 32 + 8 + 32 + 4 + 20 + 8 + 5*32

// Block appends a block. The slot and block hash of the parent's QC are omitted, because the hashed fields contain
// them.
func (w *Writer) Block(b *Block) {
	w.Words(&b.Words)
	w.Rank(b.Cert.Justify)
	w.Bitmap(b.Cert.Signers)
	w.Raw(b.Cert.Sig[:])
	w.optTC(b.TC)
	w.optCoin(b.Coin)
	if w.Option(b.DA != nil) {
		w.AvailabilityCert(b.DA)
	}
	w.U32(uint32(len(b.Namespaces)))
	for _, n := range b.Namespaces {
		w.U64(uint64(n.ID))
		w.U32(n.End)
		w.U32(n.Count)
	}
	if w.Option(b.Builder != nil) {
		w.Raw(b.Builder[:])
	}
	w.Var(b.Beacon)
	// Only a block that proposes an upgrade encodes this field, so other blocks have the same bytes in every protocol
	// version.
	if b.Header.Protocol() != 0 && b.Ready != nil {
		w.readyCert(b.Ready)
	}
	if _, named := b.Header.Reinstated(); named && b.Alive != nil {
		w.vote(b.Alive.Body)
		w.signer(b.Alive.Signer, b.Alive.Sig)
	}
}

// Block reads a block.
func (r *Reader) Block() *Block {
	b := &Block{Words: r.Words()}
	b.Cert = QC{Slot: b.Words.Justify, Block: b.Parent, Justify: r.Rank(), Signers: r.Bitmap(), Sig: r.sig()}
	b.TC = option(r, r.TC)
	b.Coin = option(r, r.coinCert)
	b.DA = option(r, r.AvailabilityCert)
	n := r.Count(MaxNamespaces, 16)
	for range n {
		b.Namespaces = append(b.Namespaces, Namespace{NamespaceID(r.U64()), r.U32(), r.U32()})
	}
	b.Builder = option(r, r.accountSignature)
	b.Beacon = r.Var(MaxBeacon)
	if b.Header.Protocol() != 0 {
		b.Ready = r.readyCert()
	}
	if _, named := b.Header.Reinstated(); named {
		alive := signed(r, r.vote)
		b.Alive = &alive
	}
	return b
}

func (r *Reader) accountSignature() *AccountSignature {
	s := new(AccountSignature)
	r.Raw(s[:])
	return s
}

func (w *Writer) handOver(h *HandOver) {
	w.Words(&h.Last)
	w.U32(uint32(len(h.Closing)))
	for i := range h.Closing {
		w.Words(&h.Closing[i])
	}
	w.QC(&h.First)
	w.QC(&h.Second)
	w.optCoin(h.Coin)
}

func (r *Reader) handOver() *HandOver {
	h := &HandOver{Last: r.Words()}
	n := r.Count(maxClosing, wordsBytes)
	for range n {
		h.Closing = append(h.Closing, r.Words())
	}
	h.First, h.Second = r.QC(), r.QC()
	h.Coin = option(r, r.coinCert)
	return h
}

func (w *Writer) optHandOver(h *HandOver) {
	if w.Option(h != nil) {
		w.handOver(h)
	}
}
