package types

// Signed is a statement with the index of its signer in the committee of the statement's epoch.
type Signed[T Statement] struct {
	Body   T
	Signer OperatorIndex
	Sig    Signature
}

// MessageKind is the first byte of a message on the wire.
type MessageKind uint8

// The kinds of message. The numbers are part of the wire format.
const (
	KindProposal     MessageKind = 1
	KindVote         MessageKind = 2
	KindTimeout      MessageKind = 3
	KindTC           MessageKind = 4
	KindQC           MessageKind = 5
	KindHandOver     MessageKind = 6
	KindLaneDone     MessageKind = 7
	KindCoinShare    MessageKind = 8
	KindCoin         MessageKind = 9
	KindAvailability MessageKind = 10
	KindPart         MessageKind = 11
	KindVoteRequest  MessageKind = 12
	KindTimeoutPart  MessageKind = 13
	KindGroupVotes   MessageKind = 14
	KindSum          MessageKind = 16
	KindOverdue      MessageKind = 17
	KindTosses       MessageKind = 18

	kindPackedProposal MessageKind = 15 // replaces KindProposal on the wire if the block has FlagHubs
)

// Message is a consensus message between operators. It is implemented by pointers to the message types in this file.
type Message interface {
	Kind() MessageKind
	// Epoch returns the epoch whose committee the message is verified against.
	Epoch() Epoch
	encode(*Writer)
}

// ProposalMsg is a block with its leader's signature. In the first views of an epoch, it also includes the handover,
// which proves that the previous epoch has ended.
type ProposalMsg struct {
	Block    *Block
	Sig      Signature // The proposer's signature on the Proposal statement.
	HandOver *HandOver
}

// Statement returns the statement that the leader signed.
func (m *ProposalMsg) Statement() Proposal { return Proposal{m.Block.Slot, m.Block.Hash()} }

// VoteMsg is one operator's vote. It is sent to the leaders of the current and next view, or to an inner node of the
// aggregation tree (Rule R3).
type VoteMsg struct{ Signed[Vote] }

// Part is a partial aggregate of the signatures of one or more operators on the same vote.
type Part struct {
	Signers Bitmap
	Sig     Signature
}

// PartMsg carries the votes that an inner node of the aggregation tree has collected to the next leader (Rule R3).
type PartMsg struct {
	Body Vote
	From OperatorIndex
	Part
}

// VoteRequestMsg asks an operator to send its vote for a slot directly, because the next leader or the proposer did
// not receive it through the aggregation tree (Rule R3). The request is not signed.
type VoteRequestMsg struct {
	Slot Slot
	From OperatorIndex
}

// TimeoutMsg is a signed timeout together with the signer's high QC. The timeout is only counted if Cert has the rank
// that it reports. LastTC lets a lagging receiver catch up.
type TimeoutMsg struct {
	Signed[Timeout]
	Cert     QC
	LastTC   *TC
	Coin     *CoinCert // Common coin that ended the previous era, until this era has a QC (Rule R4).
	HandOver *HandOver // Proof of the last epoch's end, until this one has a QC (Rule R12).
}

// TimeoutPartMsg carries the timeouts that an inner node of the tree has collected to the other inner nodes (Rule R4).
// Part has the form of a timeout certificate, but its signers do not have to be a quorum, so it does not end a view.
type TimeoutPartMsg struct{ Part TC }

// TCMsg relays a timeout certificate (R1, R5).
type TCMsg struct{ TC }

// QCMsg broadcasts a QC that would be lost if the next leader is offline (Rule R3), or the QC of a block in a fallback
// era (Rule R10).
type QCMsg struct {
	QC
	Coin *CoinCert // Set if the QC is from a fallback era whose common coin is known.
}

// HandOverMsg relays the proof that the previous epoch's last block is final, which starts an epoch (Rule R12).
type HandOverMsg struct {
	Into     Epoch
	HandOver HandOver
}

// Cert returns the certificate that represents the handover and opens the new epoch. It does not depend on which pair
// of QCs proves it.
func (m *HandOverMsg) Cert() QC { return HandOverQC(m.Into, m.HandOver.Last.Hash()) }

// LaneDoneMsg announces that both blocks of the sender's lane, its own chain in a fallback era, are certified (Rule
// R9). Cert is the QC at height 2.
type LaneDoneMsg struct{ Cert QC }

// CoinShareMsg is one operator's share of the common coin that ends a fallback era (Rule R10). It holds the result of
// bls.SecretKey.Toss if the operators have jointly generated a coin for the epoch, and a signature on the Coin
// statement otherwise.
type CoinShareMsg struct{ Signed[Coin] }

// CoinMsg broadcasts the common coin that ends a fallback era, together with the sender's highest QC from the
// operator's chain (lane) that the coin elects (Rule R10).
type CoinMsg struct {
	Coin CoinCert
	Best *QC
}

// AvailabilityMsg is one operator's signature that a payload is correctly encoded (see docs/internals/tiramisu.md).
type AvailabilityMsg struct{ Signed[Availability] }

// Kind implements Message.
func (*ProposalMsg) Kind() MessageKind { return KindProposal }

// Epoch implements Message.
func (m *ProposalMsg) Epoch() Epoch { return m.Block.Slot.Epoch }

// Kind implements Message.
func (*VoteMsg) Kind() MessageKind { return KindVote }

// Epoch implements Message.
func (m *VoteMsg) Epoch() Epoch { return m.Body.Slot.Epoch }

// Kind implements Message.
func (*TimeoutMsg) Kind() MessageKind { return KindTimeout }

// Epoch implements Message.
func (m *TimeoutMsg) Epoch() Epoch { return m.Body.Epoch }

// Kind implements Message.
func (*TCMsg) Kind() MessageKind { return KindTC }

// Epoch implements Message.
func (m *TCMsg) Epoch() Epoch { return m.TC.Epoch }

// Kind implements Message.
func (*QCMsg) Kind() MessageKind { return KindQC }

// Epoch implements Message.
func (m *QCMsg) Epoch() Epoch { return m.Slot.Epoch }

// Kind implements Message.
func (*HandOverMsg) Kind() MessageKind { return KindHandOver }

// Epoch implements Message. It returns the epoch that is ending, because that committee signed the certificates.
func (m *HandOverMsg) Epoch() Epoch { return m.HandOver.Last.Slot.Epoch }

// Kind implements Message.
func (*LaneDoneMsg) Kind() MessageKind { return KindLaneDone }

// Epoch implements Message.
func (m *LaneDoneMsg) Epoch() Epoch { return m.Cert.Slot.Epoch }

// Kind implements Message.
func (*CoinShareMsg) Kind() MessageKind { return KindCoinShare }

// Epoch implements Message.
func (m *CoinShareMsg) Epoch() Epoch { return m.Body.Epoch }

// Kind implements Message.
func (*CoinMsg) Kind() MessageKind { return KindCoin }

// Epoch implements Message.
func (m *CoinMsg) Epoch() Epoch { return m.Coin.Epoch }

// Kind implements Message.
func (*AvailabilityMsg) Kind() MessageKind { return KindAvailability }

// Epoch implements Message.
func (m *AvailabilityMsg) Epoch() Epoch { return m.Body.Epoch }

// Kind implements Message.
func (*PartMsg) Kind() MessageKind { return KindPart }

// Epoch implements Message.
func (m *PartMsg) Epoch() Epoch { return m.Body.Slot.Epoch }

// Kind implements Message.
func (*VoteRequestMsg) Kind() MessageKind { return KindVoteRequest }

// Epoch implements Message.
func (m *VoteRequestMsg) Epoch() Epoch { return m.Slot.Epoch }

// Kind implements Message.
func (*TimeoutPartMsg) Kind() MessageKind { return KindTimeoutPart }

// Epoch implements Message.
func (m *TimeoutPartMsg) Epoch() Epoch { return m.Part.Epoch }
