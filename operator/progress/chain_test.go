package progress

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

func TestChainServiceIsDownWithoutNewBlocks(t *testing.T) {
	now := time.Unix(0, 0)
	p := New(func() time.Time { return now })
	expect := func(status api.ServiceStatus, text string) {
		t.Helper()
		if s := p.ChainService(time.Minute); s.Status != status || !strings.Contains(s.Reason, text) {
			t.Errorf("%+v, want %v %q", s, status, text)
		}
	}
	expect(api.Up, "")
	now = now.Add(time.Minute)
	expect(api.Down, "no block was decided")
	p.Restore(0, 5, 3, 0, 0)
	expect(api.Down, "the payload at height 4")
	p.NoteIndexed(4, 0, 0)
	expect(api.Up, "")
}
