package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// receiveLanes passes the queued proposals to node 0 as one group of inputs, and counts the resulting effects.
func (cl *cluster) receiveLanes() (writes, signatures, sent int) {
	r, inputs := cl.nodes[0], []hotshot.Event(nil)
	for _, d := range cl.deliveries {
		if p, ok := d.msg.(*types.ProposalMsg); ok && d.to == 0 {
			received, err := hotshot.Decode(r.verifier, types.EncodeMessage(p))
			if err != nil {
				cl.t.Fatal(err)
			}
			inputs = append(inputs, received)
		}
	}
	for ; len(inputs) > 0; inputs = inputs[1:] {
		effects, err := r.Step(hotshot.Input{NowMs: cl.nowMs, Event: inputs[0], More: len(inputs) > 1})
		if err != nil {
			cl.t.Fatal(err)
		}
		for _, e := range effects {
			switch inputs = append(inputs, cl.perform(r, e)...); e.(type) {
			case hotshot.Persist:
				writes++
			case hotshot.Sign:
				signatures++
			case hotshot.Send:
				sent++
			}
		}
	}
	return writes, signatures, sent
}

func TestLaneVotesShareOneWriteAndAreRepeatedWithoutAny(t *testing.T) {
	h := newFallbackCluster(t, 7)
	h.answerLaneBuilds()
	if writes, signatures, sent := h.receiveLanes(); writes != 1 || signatures != 6 || sent != 6 {
		t.Errorf("six lanes caused %d writes, %d signatures and %d messages", writes, signatures, sent)
	}
	if writes, signatures, sent := h.receiveLanes(); writes+signatures != 0 || sent != 6 {
		t.Errorf("their copies caused %d writes, %d signatures and %d messages", writes, signatures, sent)
	}
}
