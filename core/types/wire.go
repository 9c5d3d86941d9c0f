package types

// WireVersion is the first byte of every message between nodes. Stored data uses CanonicalVersion instead.
const WireVersion = 1

// Limits of the wire format. Decoders check them before they allocate memory.
const (
	// MaxMessage is the maximum size of an encoded message. It fits a namespace table and certificates for 16,384
	// operators.
	MaxMessage  = 4 << 20
	maxGroups   = 256 // distinct high QC ranks in a timeout certificate
	maxClosing  = 4096
	bitmapBytes = (MaxOperators + 7) / 8
	rankBytes   = 24
)

// EncodeMessage returns the wire encoding of a message.
func EncodeMessage(m Message) []byte { return AppendMessage(make([]byte, 0, 1024), m) }

// AppendMessage appends the wire encoding of m to b.
func AppendMessage(b []byte, m Message) []byte {
	w := Writer{b: b}
	w.U8(WireVersion)
	if isPacked(m) {
		var raw Writer
		m.encode(&raw)
		w.U8(uint8(kindPackedProposal))
		return appendPacked(w.Bytes(), raw.Bytes())
	}
	w.U8(uint8(m.Kind()))
	m.encode(&w)
	return w.Bytes()
}

// DecodeMessage decodes the output of EncodeMessage. Any other input returns an error that wraps ErrMalformed.
func DecodeMessage(b []byte) (Message, error) {
	r := NewReader(b)
	if len(b) > MaxMessage {
		r.Fail("message of %d bytes exceeds the limit of %d", len(b), MaxMessage)
		return nil, r.Err()
	}
	r.Version()
	m := r.message(MessageKind(r.U8()))
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return m, nil
}

// Version reads and checks the version byte.
func (r *Reader) Version() {
	if v := r.U8(); r.err == nil && v != WireVersion {
		r.Fail("unsupported version %d, want %d", v, WireVersion)
	}
}

func (r *Reader) message(k MessageKind) Message {
	switch k {
	case KindProposal, kindPackedProposal:
		return r.proposalMsg(k == kindPackedProposal)
	case KindVote:
		return &VoteMsg{signed(r, r.vote)}
	case KindTimeout:
		return r.timeoutMsg()
	case KindTC:
		return &TCMsg{*r.TC()}
	case KindQC:
		return &QCMsg{r.QC(), option(r, r.coinCert)}
	case KindHandOver:
		return &HandOverMsg{Epoch(r.U64()), *r.handOver()}
	case KindLaneDone:
		return &LaneDoneMsg{r.QC()}
	case KindCoinShare:
		return &CoinShareMsg{signed(r, r.coin)}
	case KindCoin:
		return &CoinMsg{*r.coinCert(), option(r, r.qc)}
	case KindAvailability:
		return &AvailabilityMsg{signed(r, r.availability)}
	case KindPart:
		return &PartMsg{r.vote(), OperatorIndex(r.U32()), Part{r.Bitmap(), r.sig()}}
	case KindVoteRequest:
		return &VoteRequestMsg{r.Slot(), OperatorIndex(r.U32())}
	case KindGroupVotes:
		return r.groupVotesMsg()
	case KindSum:
		return r.sumMsg()
	case KindTosses:
		return r.tossesMsg()
	case KindOverdue:
		return r.overdueMsg()
	case KindTimeoutPart:
		return &TimeoutPartMsg{*r.TC()}
	default:
		r.Fail("unknown message kind %d", k)
		return nil
	}
}

func (m *ProposalMsg) encode(w *Writer) {
	w.Block(m.Block)
	w.Raw(m.Sig[:])
	w.optHandOver(m.HandOver)
}

func (m *VoteMsg) encode(w *Writer) {
	w.vote(m.Body)
	w.signer(m.Signer, m.Sig)
}

func (m *TimeoutMsg) encode(w *Writer) {
	w.timeout(m.Body)
	w.signer(m.Signer, m.Sig)
	w.QC(&m.Cert)
	w.elected(m.Body.Elected)
	w.optTC(m.LastTC)
	w.optCoin(m.Coin)
	w.optHandOver(m.HandOver)
}

func (r *Reader) timeoutMsg() *TimeoutMsg {
	m := &TimeoutMsg{Signed: signed(r, r.timeout), Cert: r.QC()}
	m.Body.Elected = r.elected()
	m.LastTC, m.Coin, m.HandOver = option(r, r.TC), option(r, r.coinCert), option(r, r.handOver)
	return m
}

func (m *TCMsg) encode(w *Writer) { w.TC(&m.TC) }

func (m *TimeoutPartMsg) encode(w *Writer) { w.TC(&m.Part) }

func (m *QCMsg) encode(w *Writer) {
	w.QC(&m.QC)
	w.optCoin(m.Coin)
}

func (m *HandOverMsg) encode(w *Writer) {
	w.U64(uint64(m.Into))
	w.handOver(&m.HandOver)
}

func (m *LaneDoneMsg) encode(w *Writer) { w.QC(&m.Cert) }

func (m *CoinShareMsg) encode(w *Writer) {
	w.U64(uint64(m.Body.Epoch))
	w.U64(uint64(m.Body.Era))
	w.signer(m.Signer, m.Sig)
}

func (m *CoinMsg) encode(w *Writer) {
	w.CoinCert(&m.Coin)
	if w.Option(m.Best != nil) {
		w.QC(m.Best)
	}
}

func (m *AvailabilityMsg) encode(w *Writer) {
	w.U64(uint64(m.Body.Epoch))
	w.Raw(m.Body.Payload[:])
	w.signer(m.Signer, m.Sig)
}

func (m *PartMsg) encode(w *Writer) {
	w.vote(m.Body)
	w.U32(uint32(m.From))
	w.Bitmap(m.Signers)
	w.Raw(m.Sig[:])
}

func (m *VoteRequestMsg) encode(w *Writer) {
	w.Slot(m.Slot)
	w.U32(uint32(m.From))
}

// EncodeBlock returns the canonical encoding of a block and its certificates.
func EncodeBlock(b *Block) []byte {
	w := Writer{b: make([]byte, 0, 1280)}
	w.U8(CanonicalVersion)
	w.Block(b)
	return w.Bytes()
}

// DecodeBlock decodes the output of EncodeBlock. Any other input returns an error that wraps ErrMalformed.
func DecodeBlock(b []byte) (*Block, error) {
	return decode(b, (*Reader).Block)
}

// EncodeQC returns the canonical encoding of a quorum certificate.
func EncodeQC(q *QC) []byte {
	w := Writer{b: make([]byte, 0, 256)}
	w.U8(CanonicalVersion)
	w.QC(q)
	return w.Bytes()
}

// DecodeQC decodes the output of EncodeQC. Any other input returns an error that wraps ErrMalformed.
func DecodeQC(b []byte) (*QC, error) { return decode(b, (*Reader).qc) }

// EncodeCheckpoint returns the canonical encoding of a checkpoint.
func EncodeCheckpoint(c *Checkpoint) []byte {
	w := Writer{}
	w.U8(CanonicalVersion)
	w.Words(&c.Child)
	w.Words(&c.Parent)
	w.QC(&c.Cert)
	return w.Bytes()
}

// DecodeCheckpoint decodes the output of EncodeCheckpoint. Any other input returns an error that wraps ErrMalformed.
func DecodeCheckpoint(b []byte) (*Checkpoint, error) {
	return decode(b, func(r *Reader) *Checkpoint { return &Checkpoint{r.Words(), r.Words(), r.QC()} })
}

func decode[T any](b []byte, read func(*Reader) *T) (*T, error) {
	r := NewReader(b)
	if len(b) > MaxMessage {
		r.Fail("record of %d bytes exceeds the limit of %d", len(b), MaxMessage)
		return nil, r.Err()
	}
	r.canonical()
	v := read(r)
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return v, nil
}

func signed[T Statement](r *Reader, body func() T) Signed[T] {
	return Signed[T]{Body: body(), Signer: OperatorIndex(r.U32()), Sig: r.sig()}
}

func option[T any](r *Reader, read func() *T) *T {
	if r.Option() {
		return read()
	}
	return nil
}

func (w *Writer) signer(i OperatorIndex, s Signature) {
	w.U32(uint32(i))
	w.Raw(s[:])
}

func (r *Reader) sig() (s Signature) {
	r.Raw(s[:])
	return s
}

// Rank appends a rank (24 bytes).
func (w *Writer) Rank(k Rank) {
	w.U64(uint64(k.Epoch))
	w.U64(uint64(k.Era))
	w.U64(uint64(k.View))
}

// Rank reads a rank (24 bytes).
func (r *Reader) Rank() Rank { return Rank{Epoch(r.U64()), Era(r.U64()), View(r.U64())} }

// Slot appends a slot (28 bytes).
func (w *Writer) Slot(s Slot) {
	w.Rank(s.Rank())
	w.U32(uint32(s.Lane))
}

// Slot reads a slot (28 bytes).
func (r *Reader) Slot() Slot {
	k := r.Rank()
	return Slot{k.Epoch, k.Era, k.View, Lane(r.U32())}
}

func (w *Writer) vote(v Vote) {
	w.Slot(v.Slot)
	w.Raw(v.Block[:])
	w.Rank(v.Justify)
}

func (r *Reader) vote() Vote { return Vote{r.Slot(), r.Hash(), r.Rank()} }

func (w *Writer) timeout(t Timeout) {
	w.Rank(Rank{t.Epoch, t.Era, t.View})
	w.Rank(t.High)
}

func (r *Reader) timeout() Timeout {
	k := r.Rank()
	return Timeout{Epoch: k.Epoch, Era: k.Era, View: k.View, High: r.Rank()}
}

func (r *Reader) coin() Coin { return Coin{Epoch(r.U64()), Era(r.U64())} }

func (r *Reader) availability() Availability { return Availability{Epoch(r.U64()), r.Hash()} }

// Bitmap appends a bitmap in canonical form, prefixed with its length.
func (w *Writer) Bitmap(b Bitmap) {
	b = b.trim()
	w.U16(uint16(len(b)))
	w.Raw(b)
}

// Bitmap reads a bitmap. It rejects a trailing zero byte, because that is not canonical.
func (r *Reader) Bitmap() Bitmap {
	n := int(r.U16())
	if n > bitmapBytes {
		r.Fail("bitmap of %d bytes exceeds the limit of %d", n, bitmapBytes)
		return nil
	}
	b := r.take(n)
	if len(b) == 0 {
		return nil
	}
	if b[n-1] == 0 {
		r.Fail("bitmap ends with a zero byte")
		return nil
	}
	return append(Bitmap(nil), b...)
}

// QC appends a quorum certificate.
func (w *Writer) QC(q *QC) {
	w.vote(q.Vote())
	w.Bitmap(q.Signers)
	w.Raw(q.Sig[:])
}

// QC reads a quorum certificate.
func (r *Reader) QC() QC {
	v := r.vote()
	return QC{v.Slot, v.Block, v.Justify, r.Bitmap(), r.sig()}
}

func (r *Reader) qc() *QC {
	q := r.QC()
	return &q
}

// TC appends a timeout certificate.
func (w *Writer) TC(t *TC) {
	w.Rank(t.Rank())
	w.U32(uint32(len(t.Groups)))
	for i := range t.Groups {
		w.Rank(t.Groups[i].High)
		w.Bitmap(t.Groups[i].Signers)
		w.Raw(t.Groups[i].Sig[:])
	}
	w.QC(&t.Highest)
	if w.elected(t.Elected) {
		w.ElectedLanes(t.Lanes)
	}
	w.optCoin(t.Coin)
}

// TC reads a timeout certificate.
func (r *Reader) TC() *TC {
	k := r.Rank()
	t := &TC{Epoch: k.Epoch, Era: k.Era, View: k.View}
	n := r.Count(maxGroups, rankBytes+2+64)
	for range n {
		t.Groups = append(t.Groups, TCGroup{r.Rank(), r.Bitmap(), r.sig()})
	}
	t.Highest = r.QC()
	if t.Elected = r.elected(); !t.Elected.IsZero() {
		t.Lanes = r.ElectedLanes()
	}
	t.Coin = option(r, r.coinCert)
	return t
}

func (w *Writer) optTC(t *TC) {
	if w.Option(t != nil) {
		w.TC(t)
	}
}

// CoinCert appends a coin certificate.
func (w *Writer) CoinCert(c *CoinCert) {
	w.U64(uint64(c.Epoch))
	w.U64(uint64(c.Era))
	w.U32(uint32(c.Lane))
	w.Bitmap(c.Signers)
	w.U32(uint32(len(c.Sigs)))
	for i := range c.Sigs {
		w.Raw(c.Sigs[i][:])
	}
}

// CoinCert reads a coin certificate.
func (r *Reader) CoinCert() CoinCert {
	c := CoinCert{Epoch: Epoch(r.U64()), Era: Era(r.U64()), Lane: Lane(r.U32()), Signers: r.Bitmap()}
	for range r.Count(MaxOperators, len(Signature{})) {
		c.Sigs = append(c.Sigs, r.sig())
	}
	return c
}

func (r *Reader) coinCert() *CoinCert {
	c := r.CoinCert()
	return &c
}

func (w *Writer) optCoin(c *CoinCert) {
	if w.Option(c != nil) {
		w.CoinCert(c)
	}
}

// AvailabilityCert appends an availability certificate.
func (w *Writer) AvailabilityCert(c *AvailabilityCert) {
	w.U64(uint64(c.Epoch))
	w.Raw(c.Payload[:])
	w.Bitmap(c.Signers)
	w.Raw(c.Sig[:])
}

// AvailabilityCert reads an availability certificate.
func (r *Reader) AvailabilityCert() *AvailabilityCert {
	return &AvailabilityCert{Epoch(r.U64()), r.Hash(), r.Bitmap(), r.sig()}
}
