package main

import (
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestClientVerifiesASavedOpeningOffline(t *testing.T) {
	c := apitest.FallbackChain(t, 2, "real")
	w := serveChain(t, c)
	proof := filepath.Join(w.dir, "proof.json")
	next := w.write("next.json", schema.NewStakeTable(c.Domain, c.Epochs, c.Table(2)))
	w.want(0, "proven", "verify", "--namespace", "42", "--height", "20", "--table", w.table, "--save", proof)
	w.want(1, "--next-table", "verify", "--proof", proof, "--table", w.table)
	w.want(0, "proven", "verify", "--proof", proof, "--table", w.table, "--next-table", next)
	w.want(1, "table of epoch 2", "verify", "--proof", proof, "--table", w.table, "--next-table", w.table)
	w.want(1, "needs --proof", "verify", "--table", w.table, "--next-table", next)
}
