package mascarpone

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// Errors for invalid DA committee parameters and certificates.
var (
	ErrParams      = errors.New("invalid DA committee parameters")
	ErrStatement   = errors.New("certificate is for a different payload or epoch")
	ErrSigners     = errors.New("signer is not in the DA committee")
	ErrTooFewDraws = errors.New("certificate does not reach the DA committee's threshold")
)

// Table is the stake table from which a DA committee is drawn. *committee.Committee implements it.
type Table interface {
	Epoch() types.Epoch
	Seed() types.Hash // The epoch's seed from the randomness beacon.
	Sample(types.Hash) types.OperatorIndex
}

// Committee is the DA committee of an epoch, whose members store complete payloads.
type Committee struct {
	epoch     types.Epoch
	draws     map[types.OperatorIndex]uint32
	members   []types.OperatorIndex
	set       types.Bitmap
	threshold uint32
}

// maxDraws limits the number of seats that Draw samples for a DA committee. A chain's parameters allow far fewer.
const maxDraws = 1 << 16

// Draw selects a DA committee. Draw j is the operator that the table samples from keccak256("espresso/mascarpone" ‖
// seed ‖ epoch u64 ‖ j u32). An operator can be drawn several times, and each draw counts. The threshold is percent of
// the draws, rounded up.
func Draw(t Table, draws, percent uint32) (*Committee, error) {
	if draws == 0 || draws > maxDraws || percent == 0 || percent > 100 {
		return nil, fmt.Errorf("%w: %d draws, %d percent", ErrParams, draws, percent)
	}
	c := &Committee{epoch: t.Epoch(), draws: map[types.OperatorIndex]uint32{}, threshold: (draws*percent + 99) / 100}
	seed := t.Seed()
	for j := range draws {
		var place [12]byte
		binary.BigEndian.PutUint64(place[:], uint64(c.epoch))
		binary.BigEndian.PutUint32(place[8:], j)
		i := t.Sample(types.Keccak([]byte("espresso/mascarpone"), seed[:], place[:]))
		c.draws[i]++
		c.set = c.set.With(i)
	}
	for i := range c.set.All() {
		c.members = append(c.members, i)
	}
	return c, nil
}

// Epoch returns the committee's epoch.
func (c *Committee) Epoch() types.Epoch { return c.epoch }

// Members returns the distinct members in ascending order. The caller must not modify the slice.
func (c *Committee) Members() []types.OperatorIndex { return c.members }

// Has reports whether an operator is a member.
func (c *Committee) Has(i types.OperatorIndex) bool { return c.set.Has(i) }

// Draws returns the number of times that operator i was drawn.
func (c *Committee) Draws(i types.OperatorIndex) uint32 { return c.draws[i] }

// Threshold returns the number of seats (draws) whose holders must sign a DA certificate.
func (c *Committee) Threshold() uint32 { return c.threshold }

// Weight returns the signers' total number of seats (draws) on the DA committee. It returns ErrSigners if a signer is
// not a member.
func (c *Committee) Weight(signers types.Bitmap) (uint32, error) {
	sum := uint32(0)
	for i := range signers.All() {
		if !c.set.Has(i) {
			return 0, fmt.Errorf("%w: operator %d", ErrSigners, i)
		}
		sum += c.draws[i]
	}
	return sum, nil
}

// Check validates a block's DA certificate, except for its signature. The caller must verify the signature on
// types.Availability{epoch, payload} with the signers' aggregate key. An empty payload must not have a certificate.
func (c *Committee) Check(h *types.Header, epoch types.Epoch, cert *types.AvailabilityCert) error {
	if epoch != c.epoch || cert.Epoch != epoch || cert.Payload != h.Payload || cert.Hash() != h.DACert ||
		h.PayloadSize == 0 {
		return fmt.Errorf("%w: payload %s of epoch %d", ErrStatement, cert.Payload.Short(), cert.Epoch)
	}
	draws, err := c.Weight(cert.Signers)
	if err != nil {
		return err
	}
	if draws < c.threshold {
		return fmt.Errorf("%w: %d, want %d", ErrTooFewDraws, draws, c.threshold)
	}
	return nil
}
