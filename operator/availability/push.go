package availability

import (
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// pushHead is the length of the fixed fields of a push, the message in which a leader sends payload data ahead of its
// proposal.
const pushHead = 1 + 1 + 8 + 8 + 8 + 32 + 8 + 32

// MaxPushAnswer is the maximum size of an operator's response to payload data that a leader sent ahead of its proposal.
const MaxPushAnswer = 1 + 64

// MaxPush returns the maximum size of a push, the message that a leader sends ahead of its proposal, if payloads have
// at most maxPayload bytes. A push contains either a whole payload with its namespace table, or a share.
func MaxPush(maxPayload uint64) int {
	return pushHead + max(payloadResponseLimit(maxPayload), 4*int(maxPayload))
}

// pushKind identifies what a leader sends to an operator ahead of its proposal.
type pushKind uint8

const (
	pushShare     pushKind = 1 // the receiver's share
	pushWhole     pushKind = 2 // the encoded payload, for a DA committee member
	pushReference pushKind = 3 // no body: the member fetches the payload from the relay
)

// push is the message that the leader of Slot sends before it proposes its block.
type push struct {
	Kind  pushKind
	Slot  types.Slot // the proposal's position; its lane is 0, because only leaderless consensus uses lanes
	Claim savoiardi.Claim
	Body  []byte
}

// encode returns version u8 ‖ kind u8 ‖ epoch u64 ‖ era u64 ‖ view u64 ‖ commitment ‖ size u64 ‖ table hash ‖ body.
func (p *push) encode() []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	w.U8(uint8(p.Kind))
	w.U64(uint64(p.Slot.Epoch))
	w.U64(uint64(p.Slot.Era))
	w.U64(uint64(p.Slot.View))
	w.Raw(p.Claim.Commitment[:])
	w.U64(p.Claim.Size)
	w.Raw(p.Claim.Table[:])
	out := make([]byte, 0, pushHead+len(p.Body))
	return append(append(out, w.Bytes()...), p.Body...)
}

// decodePush parses the output of push.encode. The body aliases b.
func decodePush(b []byte) (push, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("push version %d", v)
	}
	p := push{Kind: pushKind(r.U8())}
	p.Slot.Epoch, p.Slot.Era, p.Slot.View = types.Epoch(r.U64()), types.Era(r.U64()), types.View(r.U64())
	p.Claim.Commitment, p.Claim.Size, p.Claim.Table = r.Hash(), r.U64(), r.Hash()
	if p.Kind < pushShare || p.Kind > pushReference || (p.Kind == pushReference) != (r.Len() == 0) {
		r.Fail("push of kind %d with %d bytes", p.Kind, r.Len())
	}
	if err := r.Err(); err != nil {
		return push{}, err
	}
	p.Body = b[len(b)-r.Len():]
	return p, nil
}

// The response to a leader's push message starts with one byte: 0 means not accepted, 1 means verified and accepted,
// and 2 means accepted and followed by a DA committee member's signature for the payload.

func encodePushResponse(taken bool, sig *types.Signature) []byte {
	switch {
	case sig != nil:
		return append([]byte{2}, sig[:]...)
	case taken:
		return []byte{1}
	default:
		return []byte{0}
	}
}

func decodePushResponse(b []byte) (taken bool, sig *types.Signature, err error) {
	r := types.NewReader(b)
	switch kind := r.U8(); kind {
	case 0:
	case 1:
		taken = true
	case 2:
		taken, sig = true, new(types.Signature)
		r.Raw(sig[:])
	default:
		r.Fail("response of kind %d", kind)
	}
	return taken, sig, r.Finish()
}
