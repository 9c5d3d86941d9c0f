package remote

import (
	"errors"
	"reflect"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

func TestSignerRejectsTimeoutThatHidesTheElectedLane(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	c := w.dial(r.address)
	first, lanes := types.Rank{Era: 1, View: 1}, types.ElectedLanes{3}
	for _, s := range []types.Statement{types.Ready{Protocol: types.ProtocolElected},
		types.Vote{Slot: types.Slot{Era: 1, View: 2, Lane: 3}, Justify: first}} {
		if _, err := c.Sign(s); err != nil {
			t.Fatal(err)
		}
	}
	record := hotshot.EncodeRecord(&hotshot.Record{Era: 2, Elected: lanes})
	timeout := types.Timeout{Era: 2, Elected: lanes.Root()}
	var refusal *vault.Refusal
	if err := c.Persist(record, timeout); !errors.As(err, &refusal) || refusal.Reason != vault.RefusedLowTimeout {
		t.Fatalf("with the lanes: %v", err)
	}
	if _, err := c.Sign(timeout); !errors.As(err, &refusal) {
		t.Fatalf("without the lanes: %v", err)
	}
	timeout.High = first
	if err := c.Persist(record, timeout); err != nil {
		t.Fatal(err)
	}
	if sig, err := c.Sign(timeout); err != nil || sig != w.key.Sign(domain.Digest(timeout)) {
		t.Fatalf("no valid signature for the true timeout: %v", err)
	}
	if !reflect.DeepEqual(c.Protection(), r.vault.Protection()) {
		t.Error("the client's state differs from the signer's")
	}
}

// Version 0.3.0 knows the statement types up to kindComplete.
func TestOlderSignerCannotReportReadinessForProtocol4(t *testing.T) {
	if readyKind(types.Ready{Protocol: 3}) != kindReady || readyKind(types.Ready{Protocol: 4}) <= kindComplete {
		t.Error("version 0.3.0 must understand readiness for protocol 3, but not for protocol 4")
	}
	released := reply{status: replyBad, detail: "malformed bytes: unknown kind of statement 14"}
	if err := released.err(); !errors.Is(err, ErrProtocol) {
		t.Errorf("its response is reported as: %v", err)
	}
}
