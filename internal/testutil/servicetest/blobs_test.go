//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// blobOperators are the operators of a service that has blobs enabled.
var blobOperators = dependency{name: "blob-operators", redundant: 2, connect: connectOperator}

// openBlobArchive runs a full node, which must serve a blob that was ordered during the fault.
func openBlobArchive(l *lane) program {
	flags := func(r *trial) []string {
		height, err := l.net.node.Height(r.t.Context())
		must(r.t, err)
		return []string{r.config(r.settings(object{
			"data_dir":   "data",
			"api":        object{"listen": r.listen},
			"operators":  r.urls(blobOperators.name),
			"start_from": "checkpoint",
			"keep":       object{"from": height - 1, "blobs": true},
		}))}
	}
	return program{flags: flags, job: func(r *trial) []step {
		tx := newTransaction()
		var at *schema.OrderedBlob
		order := func(ctx context.Context) (err error) {
			at, err = l.net.node.SubmitBlob(ctx, nil, tx.Namespace, [][]byte{tx.Data})
			return err
		}
		return []step{order, func(ctx context.Context) error {
			path := fmt.Sprintf("/v0/availability/blob/%d/%d/%d", at.Height, tx.Namespace, at.Index)
			got, err := r.request(ctx, http.MethodGet, path, nil)
			return cmp.Or(err, require(bytes.HasSuffix(got, tx.Data), "the node returned %q", got))
		}}
	}}
}

// openAltDAWithBlobs is like openAltDA, but the server stores its inputs in blobs.
func openAltDAWithBlobs(l *lane) program {
	return program{job: openAltDA(l).job, flags: func(r *trial) []string {
		return []string{r.config(r.settings(object{"data_dir": "data", "listen": r.listen, "namespace": 901,
			"operators": r.urls(blobOperators.name), "blobs": true}))}
	}}
}
