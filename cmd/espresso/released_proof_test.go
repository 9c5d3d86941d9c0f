package main

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestClientVerifiesAProofThatAReleaseSaved(t *testing.T) {
	s := newShell(t)
	for _, scenario := range []released.Scenario{released.Storage, released.Storage040, released.Storage050} {
		s.dir = scenario.Unpack(t, ".")
		s.prints("client verify --proof @proof.json --table @table.json", "proven: namespace 42 has 1 transaction")
	}
}
