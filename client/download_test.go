package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

func TestDownloadContinuesWhileExpectedDataArrives(t *testing.T) {
	const size = 4 << 20
	for _, c := range []struct {
		perSecond, payload int
		want               error
	}{{100_000, size, nil}, {10_000, size, context.DeadlineExceeded}, {100_000, 1000, context.DeadlineExceeded}} {
		synctest.Test(t, func(t *testing.T) {
			listener := pipetest.New()
			server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				text := strings.NewReader(`"` + strings.Repeat("a", size) + `"`)
				io.Copy(w, pipetest.Line{Reader: text, PerSecond: c.perSecond})
			})}
			go server.Serve(listener)
			defer time.Sleep(time.Minute) // The handler must end within the test.
			defer server.Close()
			nodes, err := New([]string{"http://node.test"}, WithHTTP(listener.Client()))
			if err != nil {
				t.Fatal(err)
			}
			block, got := &types.Block{}, ""
			block.Header.PayloadSize = uint64(c.payload)
			err = nodes.download(t.Context(), nodes.urls[0], "/", []*types.Block{block}, &got)
			if !errors.Is(err, c.want) || err == nil && len(got) != size {
				t.Errorf("%+v: got %d bytes and the error %v", c, len(got), err)
			}
		})
	}
}
