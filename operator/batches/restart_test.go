package batches

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// All operators crash after an author has stored a certificate, but before its announcement arrives. The author rejects
// a resubmission as a duplicate, and may be suspended as a leader. Another leader must therefore order the transaction,
// even if the author returns long before the others.
func TestAuthorAnnouncesItsCertificateAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 4)
		author, others, sent := w.nodes[0], w.nodes[1:], tx(1, "one")
		signed := make(chan struct{})
		w.faults(func(_ Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
			<-signed
			return response, nil
		})
		must(t, author.submit(sent))
		time.Sleep(time.Second)
		for _, r := range others {
			r.stop()
		}
		close(signed)
		author.certified(1)
		time.Sleep(time.Second)
		author.stop()
		author.start(0)
		if !author.x.HasCertified(sent.Hash()) {
			t.Fatal("the author has not restored the certificate")
		}
		time.Sleep(time.Minute)
		for _, r := range others {
			r.start(0)
		}
		time.Sleep(2 * announceAgain)
		for _, r := range others {
			proposed, _, err := r.x.Propose(nil, 1<<20)
			if must(t, err); proposed == nil || !slices.Equal(proposed.Txs, []types.Hash{sent.Hash()}) {
				t.Errorf("operator %d does not propose the transaction: %+v", r.i, proposed)
			}
		}
		w.faults(func(k Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
			t.Errorf("request of kind %d, although every operator has the certificate", k)
			return response, nil
		})
		time.Sleep(time.Minute)
	})
}
