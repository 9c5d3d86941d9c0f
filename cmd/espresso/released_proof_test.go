package main

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestClientVerifiesAProofThatAReleaseSaved(t *testing.T) {
	s := newShell(t)
	s.dir = released.Storage.Unpack(t, ".")
	s.prints("client verify --proof @proof.json --table @table.json", "proven: namespace 42 has 1 transaction")
}
