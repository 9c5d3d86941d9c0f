package httpx

import (
	"errors"
	"io"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// costly makes a body of a few KiB as expensive as one of many MiB.
var costly = BodyRule{Copies: 1 << 10}

// fullClient is the size of a costly body that takes all of one client's memory.
const fullClient = (clientBytes + unchargedBytes) >> 10

func clientAt(n int) netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(n)}), 32)
}

// receive reads a complete body, which keeps its memory.
func receive(b *Bodies, client int, rule BodyRule, text string) (*Body, error) {
	body := b.Open(clientAt(client), strings.NewReader(text), rule, nil)
	_, err := io.Copy(io.Discard, body)
	return body, err
}

// upload is a body whose sender the test controls.
type upload struct {
	*io.PipeWriter
	result chan error
}

func startUpload(b *Bodies, client, size int) upload {
	source, sender := io.Pipe()
	u := upload{sender, make(chan error, 1)}
	body := b.Open(clientAt(client), source, costly, func() { source.Close() })
	go func() {
		_, err := io.Copy(io.Discard, body)
		body.Release()
		source.Close()
		u.result <- err
	}()
	u.Write(make([]byte, size))
	synctest.Wait()
	return u
}

func TestBudgetLimitsClientsAndTotalUntilRelease(t *testing.T) {
	b, large := NewBodies(), strings.Repeat("a", fullClient)
	expect := func(client int, rule BodyRule, text string, want error) *Body {
		t.Helper()
		body, err := receive(b, client, rule, text)
		if !errors.Is(err, want) {
			t.Fatalf("client %d, %d bytes: got %v, want %v", client, len(text), err, want)
		}
		return body
	}
	first := expect(1, costly, large+large, nil) // A body that exceeds a client's part fits while it is alone.
	expect(1, costly, large[:1000], ErrBusy).Release()
	second := expect(2, costly, large, nil)
	expect(3, costly, large[:1000], ErrBusy).Release()
	json := BodyRule{Copies: JSONCopies}
	expect(1, json, large[:(16<<10)*4/3+100], nil).Release()
	expect(3, json, strings.Repeat("0,", 2000), ErrBusy).Release() // A short list can be large in memory.
	first.Release()
	expect(3, costly, large, nil).Release()
	if second.Release(); b.common.total != 0 || len(b.common.of) != 0 || len(b.common.holders) != 0 {
		t.Errorf("%d bytes of %d holders are still charged", b.common.total, len(b.common.holders))
	}
}

func TestBudgetEvictsOnlyLateSendersWhenExhausted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, large := NewBodies(), strings.Repeat("a", fullClient)
		trickling, steady := startUpload(b, 1, fullClient), startUpload(b, 2, fullClient)
		if _, err := receive(b, 3, costly, large); !errors.Is(err, ErrBusy) {
			t.Fatalf("a third body got %v while both senders were on time", err)
		}
		for range 30 {
			time.Sleep(100 * time.Millisecond)
			trickling.Write(make([]byte, 1))
			steady.Write(make([]byte, paceBytes/10))
		}
		if synctest.Wait(); len(trickling.result) > 0 {
			t.Fatal("a slow sender was evicted although no request needed its memory")
		}
		if _, err := receive(b, 3, costly, large); err != nil {
			t.Fatalf("a slow sender locks out another client: %v", err)
		}
		if _, err := receive(b, 4, costly, large); !errors.Is(err, ErrBusy) {
			t.Errorf("a fourth body got %v", err)
		}
		steady.Close()
		if slow, fast := <-trickling.result, <-steady.result; !errors.Is(slow, ErrBusy) || fast != nil {
			t.Errorf("the slow sender got %v, and the fast one %v", slow, fast)
		}
	})
}

// Together, the bodies need 20 times the budget, and all of them grow at the same pace.
func TestBudgetLetsSomePartialBodiesFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBodies()
		var uploads []upload
		var senders sync.WaitGroup
		for client := range 160 {
			u := startUpload(b, client, 1)
			uploads = append(uploads, u)
			senders.Go(func() {
				defer u.Close()
				for range 16 {
					time.Sleep(time.Second)
					u.Write(make([]byte, 1<<10))
				}
			})
		}
		senders.Wait()
		finished := 0
		for _, u := range uploads {
			if <-u.result == nil {
				finished++
			}
		}
		if finished == 0 || finished == len(uploads) {
			t.Errorf("%d of %d bodies were received", finished, len(uploads))
		}
	})
}

func TestBase64SizerDecodesEscapes(t *testing.T) {
	for text, want := range map[string]int{
		`{"payload":"AAAAAAAAAAAAAA=="}`:                           10,
		`[{"p":"AAAA"},{"p":"AAAAAAAAAAAAAAA="},{"p":"AAAAAAAA"}]`: 11,
		`{"p":"\/\/\u002b\u002BAAAA\r\n\u000aAA\u003d\u003d"}`:     7,
	} {
		var s, whole base64Sizer
		for i := range len(text) {
			s.scan([]byte{text[i]})
		}
		if whole.scan([]byte(text)); s.size() != want || whole.size() != want {
			t.Errorf("%s: size %d in parts and %d at once, want %d", text, s.size(), whole.size(), want)
		}
	}
}

// Values take no memory until they are decoded, and charging them earlier would make holding memory 17 times cheaper.
func TestBudgetChargesValuesOnlyOnceTheBodyIsComplete(t *testing.T) {
	const size = 1 << 20
	b := NewBodies()
	body := b.Open(clientAt(1), strings.NewReader(strings.Repeat(",", size)), BodyRule{Copies: JSONCopies}, nil)
	if _, err := io.CopyN(io.Discard, body, size-1); err != nil || b.common.total > JSONCopies*size {
		t.Errorf("an incomplete body holds %d bytes: %v", b.common.total, err)
	}
	if _, err := io.Copy(io.Discard, body); err != nil || b.common.total != clientBytes {
		t.Errorf("the complete body holds %d bytes: %v", b.common.total, err)
	}
}
