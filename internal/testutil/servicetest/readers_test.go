//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"net/http"

	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/client"
)

// openFullNode runs a full node, which must serve a transaction that was decided during the fault.
func openFullNode(l *lane) program {
	flags := func(r *trial) []string {
		height, err := l.net.node.Height(r.t.Context())
		must(r.t, err)
		settings := r.settings(object{
			"data_dir":   "data",
			"api":        object{"listen": r.listen},
			"start_from": "checkpoint",
			"keep":       object{"from": height - 1},
		})
		if url := r.url(postgres.name); url != "" {
			settings["postgres"] = object{"enabled": true, "url_file": r.write([]byte(url))}
		}
		return []string{r.config(settings)}
	}
	return program{flags: flags, duringStall: nodeRejectsWork, job: func(r *trial) []step {
		node, err := client.New([]string{"http://" + r.listen}, client.WithHTTP(r.web))
		must(r.t, err)
		tx := newTransaction()
		return []step{submit(l.net.node, tx), serves(node, tx)}
	}}
}

// openAltDA runs an alt-DA server, which must store an input and return it.
func openAltDA(*lane) program {
	flags := func(r *trial) []string {
		return []string{r.config(r.settings(object{"data_dir": "data", "listen": r.listen, "namespace": 901,
			"reservation": r.reservation()}))}
	}
	return program{flags: flags, job: func(r *trial) []step {
		input := bytes.Repeat([]byte(rand.Text()), 1000) // A server does not use blobs for less than 16 KiB.
		var commitment []byte
		put := func(ctx context.Context) (err error) {
			commitment, err = r.request(ctx, http.MethodPost, "/put", input, "Content-Type", "application/octet-stream")
			return err
		}
		return []step{put, func(ctx context.Context) error {
			got, err := r.request(ctx, http.MethodGet, "/get/"+hexutil.Encode(commitment), nil)
			return cmp.Or(err, require(bytes.Equal(got, input), "the server returned %.100q", got))
		}}
	}}
}
