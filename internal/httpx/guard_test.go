package httpx_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

// guarded responds with the status in the path. It reads the body only for status 200.
func guarded(rule httpx.BodyRule) http.Handler {
	return httpx.NewBodies().Guard(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == "reserved" {
			httpx.UseReserve(r)
		}
		status, _ := strconv.Atoi(r.URL.Path[1:])
		if status == http.StatusOK {
			if _, err := io.Copy(io.Discard, r.Body); err != nil {
				status = http.StatusBadRequest
			}
		}
		w.WriteHeader(status)
	}), func(*http.Request) httpx.BodyRule { return rule },
		func(w http.ResponseWriter, _ *http.Request, status int, err error) {
			http.Error(w, err.Error(), status)
		})
}

func serveGuarded(t *testing.T, rule httpx.BodyRule) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := httpx.NewServer(guarded(rule), httpx.ServerOptions{Stall: time.Hour, HeaderTimeout: time.Hour})
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return listener.Addr().String()
}

func post(path, body string, chunked bool) string {
	head := "POST " + path + " HTTP/1.1\r\nHost: localhost\r\n"
	if chunked {
		return fmt.Sprintf("%sTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", head, len(body), body)
	}
	return fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", head, len(body), body)
}

// exchange sends the whole request before it reads the response, as many clients do.
func exchange(t *testing.T, conn net.Conn, request string, want int) {
	t.Helper()
	if _, err := io.WriteString(conn, request); err != nil {
		t.Fatalf("%.60q: %v", request, err)
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err == nil {
		_, err = io.Copy(io.Discard, response.Body)
	}
	if err != nil {
		t.Fatalf("%.60q: %v", request, err)
	}
	retry := response.Header.Get("Retry-After")
	if response.StatusCode != want || (retry != "") != (want == 429 || want == 503) {
		t.Errorf("%.60q: status %d with Retry-After %q, want %d", request, response.StatusCode, retry, want)
	}
}

func TestGuardReportsOversizedBodyBeforeOtherErrors(t *testing.T) {
	address := serveGuarded(t, httpx.BodyRule{Limit: 1 << 20, DataLimit: 3000, Copies: httpx.JSONCopies})
	huge, fits := strings.Repeat(" ", 16<<20), `"`+strings.Repeat("A", 4000)+`"`
	for _, chunked := range []bool{false, true} {
		for _, status := range []int{200, 429, 503} {
			path := fmt.Sprint("/", status)
			exchange(t, httpxtest.Hold(t, 1, address, ""), post(path, huge, chunked), 413)
			exchange(t, httpxtest.Hold(t, 1, address, ""), post(path, fits+huge[:1<<20-len(fits)], chunked), status)
			if status != 200 {
				exchange(t, httpxtest.Hold(t, 1, address, ""), post(path, `"AA`+fits[1:], chunked), 413)
			}
		}
	}
	// The response does not wait for a body that is only announced.
	exchange(t, httpxtest.Hold(t, 1, address, ""), strings.TrimSuffix(post("/429", huge, false), huge), 413)
}

func TestGuardKeepsConnectionAfterSmallRejectedBody(t *testing.T) {
	conn := httpxtest.Hold(t, 1, serveGuarded(t, httpx.BodyRule{Limit: 1000}), "")
	for _, status := range []int{429, 400, 200} {
		exchange(t, conn, post(fmt.Sprint("/", status), strings.Repeat("a\n", 500), false), status)
	}
}

func TestServerLimitsHeaderLines(t *testing.T) {
	conn := httpxtest.Hold(t, 1, serveGuarded(t, httpx.BodyRule{}), "")
	start := "GET /200 HTTP/1.1\r\nHost: localhost\r\n"
	for range 2 {
		exchange(t, conn, start+strings.Repeat("A: b\r\n", 100)+"\r\n", 200)
	}
	exchange(t, conn, start+strings.Repeat("A: b\r\n", 200), 400) // The header is not complete.
}

// pipes is a listener whose connections work in virtual time.
type pipes chan net.Conn

type pipeConn struct {
	net.Conn
	client byte
}

func (c pipeConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, c.client)} }

func (p pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error { close(p); return nil }
func (pipes) Addr() net.Addr { return &net.TCPAddr{} }

func TestGuardServesOthersDuringFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener := make(pipes)
		rule := httpx.BodyRule{Limit: 1 << 20, DataLimit: 100_000, Copies: 1 << 10}
		server := httpx.NewServer(guarded(rule), httpx.ServerOptions{})
		go server.Serve(listener)
		defer server.Close()
		dial := func(client byte, start string) net.Conn {
			near, far := net.Pipe()
			listener <- pipeConn{far, client}
			io.WriteString(near, start)
			synctest.Wait()
			return near
		}
		body := strings.Repeat("A", 100_000) // It takes all the memory of one client.
		request := post("/200", body, false)
		for client := range byte(100) {
			dial(100+client, strings.TrimSuffix(request, body))
		}
		exchange(t, dial(3, ""), request, 200) // Announcing a body costs nothing.

		first := dial(1, request[:len(request)-1])
		time.Sleep(time.Millisecond)
		second := dial(2, request[:len(request)-1])
		exchange(t, dial(3, ""), request, 503)
		exchange(t, dial(3, ""), post("/200", `"`+body+body+`"`, false), 413)
		exchange(t, dial(3, ""), post("/200", "small", false), 200)
		exchange(t, dial(3, ""), post("/200?reserved", body, false), 200)

		time.Sleep(2 * time.Second)
		exchange(t, dial(3, ""), request, 200)
		exchange(t, second, "A", 200)
		go io.WriteString(first, "A")
		response, err := http.ReadResponse(bufio.NewReader(first), nil)
		if err != nil || response.StatusCode != 503 || !response.Close {
			t.Errorf("the evicted sender got %v, %v", response, err)
		}
		server.Close()
		time.Sleep(time.Minute) // Closing a connection takes half a second.
	})
}

func TestGuardEvictsClientsThatDoNotReadTheirResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				w.WriteHeader(http.StatusBadRequest)
			}
			w.Write(body)
		})
		listener := make(pipes)
		server := httpx.NewServer(httpx.NewBodies().Guard(echo,
			func(*http.Request) httpx.BodyRule { return httpx.BodyRule{Copies: 1 << 10} },
			func(w http.ResponseWriter, _ *http.Request, status int, _ error) { w.WriteHeader(status) },
		), httpx.ServerOptions{})
		go server.Serve(listener)
		dial := func(client byte) net.Conn {
			near, far := net.Pipe()
			listener <- pipeConn{far, client}
			return near
		}
		request := post("/", strings.Repeat("A", 100_000), false) // It takes all the memory of one client.
		first, second := dial(1), dial(2)
		io.WriteString(first, request)
		time.Sleep(time.Millisecond)
		io.WriteString(second, request)
		synctest.Wait()
		exchange(t, dial(3), post("/", strings.Repeat("A", 1000), false), 503)
		time.Sleep(2 * time.Second)
		exchange(t, dial(3), post("/", strings.Repeat("A", 1000), false), 200)
		if response, err := http.ReadResponse(bufio.NewReader(second), nil); err != nil || response.StatusCode != 200 {
			t.Errorf("the client whose memory was not needed got %v, %v", response, err)
		}
		if _, err := http.ReadResponse(bufio.NewReader(first), nil); err == nil {
			t.Error("the evicted client's response is still in memory")
		}
		server.Close()
		time.Sleep(time.Minute) // Closing a connection takes half a second.
	})
}
