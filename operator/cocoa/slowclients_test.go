package cocoa_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// dial opens a raw TCP connection to a relay.
func dial(t *testing.T, s *cocoa.Server) net.Conn {
	t.Helper()
	c, err := new(net.Dialer).DialContext(t.Context(), "tcp", s.Addr())
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.SetDeadline(time.Now().Add(timeout)))
	return c
}

// usePipes makes the fixture's only relay reachable through pipes, which work in virtual time. The function that it
// returns opens a raw connection.
func (f *fixture) usePipes() (dial func() net.Conn) {
	listener := pipetest.New()
	f.listen, httpClient = func() net.Listener { return listener }, listener.Client()
	f.t.Cleanup(func() { httpClient = http.DefaultClient })
	return func() net.Conn {
		c, err := httpClient.Transport.(*http.Transport).DialContext(f.t.Context(), "", "")
		must(f.t, err)
		f.t.Cleanup(func() { _ = c.Close() })
		must(f.t, c.SetDeadline(time.Now().Add(timeout)))
		return c
	}
}

// cut reads until the relay closes the connection.
func cut(t *testing.T, c net.Conn) {
	t.Helper()
	if _, err := io.Copy(io.Discard, c); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the relay never cut the connection")
	}
}

// Clients that stall while sending a header or an upload, or while reading, are disconnected and release their slots.
func TestRelayDisconnectsSlowClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFixture(t, 1, 1, 1, 1)
		cfg := config(t.TempDir())
		cfg.Time = cocoa.Time{Header: 100 * time.Millisecond, Request: 100 * time.Millisecond, MinSpeed: 1 << 30,
			Beat: 10 * time.Millisecond}
		cfg.Writers.Uploads = 1
		dial := w.usePipes()
		s, _ := w.relay(cfg)

		header := dial()
		_, err := io.WriteString(header, "GET /healthz HTTP/1.1\r\nHost: x\r\nX-Slow: ")
		must(t, err)
		cut(t, header)

		p, token := w.payload(0, 30_000), w.token(s, 0)["Authorization"]
		raw := wire.EncodeDocument(p.doc)
		for range 3 { // each stalled upload must release the upload slot for the next one
			upload := dial()
			_, err = fmt.Fprintf(upload,
				"PUT %s?epoch=0 HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s", p.path(),
				token, len(raw), raw[:100])
			must(t, err)
			answer, err := http.ReadResponse(bufio.NewReader(upload), nil)
			if err != nil || answer.StatusCode != http.StatusRequestTimeout {
				t.Fatalf("a slow upload: %v, %v", answer, err)
			}
			must(t, answer.Body.Close())
			cut(t, upload)
		}

		stream := dial()
		_, err = fmt.Fprintf(stream, "GET %s HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\n\r\n", wire.PathStream,
			w.token(s, 1)["Authorization"])
		must(t, err)
		until(t, "a subscriber", func() bool { return gauge(t, s, "espresso_cocoa_subscribers") == "1" })
		_, err = http.ReadResponse(bufio.NewReader(stream), nil)
		must(t, err)
		until(t, "the subscriber that does not read is cut", func() bool {
			w.clock.add(time.Second)
			time.Sleep(cfg.Time.Request / 2)
			p := w.payload(0, 30_000)
			answer, body := do(t, http.MethodPut, "http://relay"+p.path()+"?epoch=0",
				bytes.NewReader(wire.EncodeDocument(p.doc)), map[string]string{"Authorization": token})
			if answer.StatusCode >= 300 {
				t.Fatalf("upload: %s %s", answer.Status, body)
			}
			return gauge(t, s, "espresso_cocoa_subscribers") == "0"
		})
		if left := gauge(t, s, "espresso_cocoa_queued_bytes"); left != "0" {
			t.Errorf("%s bytes still wait for it", left)
		}
	})
}

// Connections above the limit are closed immediately, and closed ones free up capacity.
func TestRelayLimitsConnections(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	cfg.Readers.Connections = 3
	s, _ := w.relay(cfg)
	held := make([]net.Conn, 3)
	for i := range held {
		held[i] = dial(t, s)
		_, err := io.WriteString(held[i], "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n")
		must(t, err)
		answer, err := http.ReadResponse(bufio.NewReader(held[i]), nil)
		must(t, err)
		must(t, answer.Body.Close())
	}
	cut(t, dial(t, s))
	must(t, held[0].Close())
	until(t, "room for another one", func() bool {
		c := dial(t, s)
		if _, err := io.WriteString(c, "GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"); err != nil {
			return false
		}
		b, err := io.ReadAll(c)
		return err == nil && bytes.Contains(b, []byte("200 OK"))
	})
}

// After a relay restarts with an empty disk and no sessions, its clients subscribe and upload again automatically.
func TestClientReconnectsAfterRelayRestart(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	s, stop := w.relay(cfg)
	leader, sink := w.client(0, s.URL()), w.subscribe(1, s.URL())
	for range 3 {
		until(t, "a subscriber", func() bool {
			w.clock.add(time.Minute)
			return gauge(t, s,
				"espresso_cocoa_subscribers") == "1"
		})
		p := w.payload(1, 5_000)
		until(t, "an upload", func() bool {
			w.clock.add(time.Minute) // end the backoff
			return leader.Upload(t.Context(), 1, p.claim.Commitment, p.doc) == nil
		})
		if got := wait(t, sink.shares); got.Claim != p.claim {
			t.Error("another share")
		}
		stop()
		cfg.Listen, cfg.DataDir = s.Addr(), t.TempDir()
		s, stop = w.relay(cfg)
	}
}

// A node without stake can read. Its failures to subscribe or upload are not held against the relay.
func TestClientReadsWithoutStake(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	p := w.payload(0, 5_000)
	must(t, w.client(0, s.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	asked := make(chan struct{}, 100)
	c, err := client.New(client.Config{Relays: []string{s.URL()}, Domain: domain, Signer: signer{w.keys[0]},
		Now:  w.clock.now,
		Self: func() (types.Epoch, types.Address, bool) { asked <- struct{}{}; return 0, types.Address{}, false }})
	must(t, err)
	must(t, c.Open(0, w.tables[0].Weights(), 0, false))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx, nil) }()
	wait(t, asked)
	if err := c.Upload(t.Context(), 0, p.claim.Commitment, p.doc); err == nil {
		t.Error("an observer uploads")
	}
	if _, err := c.Document(t.Context(), 0, p.claim, nil); err != nil {
		t.Errorf("an observer reads: %v", err)
	}
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// If the relay has lost the session, one call logs in again and repeats the upload.
func TestClientRenewsLostSession(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	s, stop := w.relay(cfg)
	leader := w.client(0, s.URL())
	p, next := w.payload(0, 5_000), w.payload(0, 5_000)
	must(t, leader.Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	stop()
	cfg.Listen = s.Addr()
	_, _ = w.relay(cfg)
	until(t, "the relay is back", func() bool {
		w.clock.add(time.Second) // ends any backoff, but not the session
		_, err := leader.Document(t.Context(), 0, p.claim, nil)
		return err == nil
	})
	must(t, leader.Upload(t.Context(), 0, next.claim.Commitment, next.doc))
}

// A proposal is pushed to every subscriber of its epoch, but only if its proposer signed it.
func TestRelayForwardsOnlySignedProposals(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	var sinks []*pushReceiver
	for i := 1; i < 4; i++ {
		sinks = append(sinks, w.subscribe(i, s.URL()))
	}
	until(t, "three subscribers", func() bool { return gauge(t, s, "espresso_cocoa_subscribers") == "3" })
	make := func(proposer types.OperatorIndex, key int, view types.View) []byte {
		b := &types.Block{Words: types.Words{Slot: types.Slot{View: view}, Height: 1,
			Header: types.Header{Proposer: proposer}}}
		m := &types.ProposalMsg{Block: b}
		m.Sig = w.keys[key].Sign(domain.Digest(m.Statement()))
		return types.EncodeMessage(m)
	}
	session := w.token(s, 0)
	for name, body := range map[string][]byte{
		"another key's":     make(0, 1, 1),
		"another leader's":  make(1, 1, 1),
		"no such operator":  make(99, 0, 1),
		"no message":        []byte("hello"),
		"nothing":           nil,
		"another statement": types.EncodeMessage(&types.AvailabilityMsg{}),
	} {
		answer, b := do(t, http.MethodPost, s.URL()+wire.PathProposals+"?epoch=0", bytes.NewReader(body), session)
		if answer.StatusCode != http.StatusUnprocessableEntity || reason(t, b) != cocoa.BadProposal {
			t.Errorf("%s: status %d, %s", name, answer.StatusCode, b)
		}
	}
	want := make(0, 0, 7)
	if answer, b := do(t, http.MethodPost, s.URL()+wire.PathProposals+"?epoch=1", bytes.NewReader(want),
		session); answer.StatusCode != http.StatusUnprocessableEntity {
		t.Errorf("a proposal of another epoch: status %d, %s", answer.StatusCode, b)
	}
	must(t, w.client(0, s.URL()).Propose(t.Context(), 0, want))
	for _, sink := range sinks {
		if got := wait(t, sink.proposals); !bytes.Equal(got, want) {
			t.Errorf("%x", got)
		}
	}
}

// stalledClient is a client that reads nothing until it is released.
type stalledClient struct {
	*httptest.ResponseRecorder
	asked chan<- struct{}
	free  <-chan struct{}
}

func (s stalledClient) Write(b []byte) (int, error) {
	select {
	case s.asked <- struct{}{}:
	default: // the test no longer waits for this signal
	}
	<-s.free
	return len(b), nil
}

func TestSlowReadersDoNotBlockProofs(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	p := w.payload(0, 30_000)
	must(t, w.client(0, s.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	ask := func(ctx context.Context, from string, out http.ResponseWriter) {
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("%s/namespaces/%d", p.path(),
			p.doc.Namespaces[0].ID), nil)
		r.RemoteAddr = from
		s.Handler().ServeHTTP(out, r)
	}
	const slow = 8
	asked, release := make(chan struct{}, slow), make(chan struct{})
	var group sync.WaitGroup
	for range slow {
		group.Go(func() { ask(t.Context(), "192.0.2.1:1000", stalledClient{httptest.NewRecorder(), asked, release}) })
	}
	for range 4 {
		wait(t, asked)
	}
	ctx, cancel := context.WithTimeout(t.Context(), timeout/4)
	defer cancel()
	out := httptest.NewRecorder()
	if ask(ctx, "192.0.2.2:1000", out); out.Body.Len() < 1000 {
		t.Errorf("status %d, %d bytes for who reads", out.Code, out.Body.Len())
	}
	close(release)
	group.Wait()
}

// If slow uploads occupy all slots, one is displaced in favor of an operator that has none, and its sender is banned
// for a while.
func TestSlowUploadsAreDisplaced(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	cfg.Storage.Uploads, cfg.Writers.Uploads = 4, 2
	s, _ := w.relay(cfg)
	raw := wire.EncodeDocument(w.payload(0, 30_000).doc)
	slow := func(i int) *bufio.Reader {
		conn := dial(t, s)
		_, err := fmt.Fprintf(conn,
			"PUT %s?epoch=0 HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s",
			w.payload(0, 3_000).path(),
			w.token(s, i)["Authorization"], len(raw), raw[:100])
		must(t, err)
		return bufio.NewReader(conn)
	}
	first := slow(0)
	until(t, "the first upload", func() bool { return gauge(t, s, "espresso_cocoa_receiving") == "1" })
	slow(0)
	slow(1)
	slow(1)
	until(t, "all places are taken", func() bool { return gauge(t, s, "espresso_cocoa_receiving") == "4" })
	upload := func(i int) (*http.Response, []byte) {
		p := w.payload(0, 30_000)
		return do(t, http.MethodPut, s.URL()+p.path()+"?epoch=0", bytes.NewReader(wire.EncodeDocument(p.doc)),
			w.token(s, i))
	}
	if answer, body := upload(2); answer.StatusCode != http.StatusServiceUnavailable {
		t.Fatalf("uploads that have just begun were cut: %d, %s", answer.StatusCode, body)
	}
	w.clock.add(2 * time.Second)
	if answer, body := upload(2); answer.StatusCode != http.StatusCreated {
		t.Fatalf("slow uploads keep others out: %d, %s", answer.StatusCode, body)
	}
	answer, err := http.ReadResponse(first, nil)
	if err != nil || answer.StatusCode != http.StatusRequestTimeout {
		t.Fatalf("the slowest upload: %v, %v", answer, err)
	}
	must(t, answer.Body.Close())
	if answer, body := upload(0); answer.StatusCode != http.StatusTooManyRequests {
		t.Errorf("who was too slow comes again at once: %d, %s", answer.StatusCode, body)
	}
	w.clock.add(time.Minute)
	if answer, body := upload(0); answer.StatusCode != http.StatusCreated {
		t.Errorf("after its rest: %d, %s", answer.StatusCode, body)
	}
}
