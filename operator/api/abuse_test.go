package api_test

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// Connections that send a header byte by byte, or never finish it, are closed. Other clients are served meanwhile.
func TestServerDisconnectsSlowHeaders(t *testing.T) {
	l := limits()
	l.Header, l.Request = 100*time.Millisecond, 100*time.Millisecond
	inVirtualTime(t, l, func(t *testing.T, w *fixture) {
		var slow []net.Conn
		for range 100 {
			c, err := w.client.Transport.(*http.Transport).DialContext(t.Context(), "", "")
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if _, err := c.Write([]byte("GET /v0/status HTTP/1.1\r\nHost: x\r\nX-Slow: ")); err != nil {
				t.Fatal(err)
			}
			slow = append(slow, c)
		}
		var height uint64
		if w.get("/v0/status/block-height", &height); height != 3 {
			t.Fatalf("height %d", height)
		}
		for i, c := range slow {
			_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
			if _, err := io.ReadAll(c); err != nil {
				t.Fatalf("connection %d was not closed: %v", i, err)
			}
		}
	})
}

func TestServerDisconnectsStalledBody(t *testing.T) {
	l := limits()
	l.Header, l.Request = 100*time.Millisecond, 100*time.Millisecond
	inVirtualTime(t, l, func(t *testing.T, w *fixture) {
		c, err := w.client.Transport.(*http.Transport).DialContext(t.Context(), "", "")
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := c.Write([]byte("POST /v0/submit/submit HTTP/1.1\r\nHost: x\r\nContent-Type: " +
			"application/json\r\nContent-Length: 1000\r\n\r\n{")); err != nil {
			t.Fatal(err)
		}
		_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
		if b, err := io.ReadAll(c); err != nil || !strings.Contains(string(b), "400 Bad Request") {
			t.Fatalf("%q, %v", b, err)
		}
	})
}

func TestServerSurvivesMalformedHTTP(t *testing.T) {
	w := start(t, limits())
	for _, garbage := range []string{"\x00\x01\x02\xff\r\n\r\n", "GET\r\n\r\n", "GET /v0/status HTTP/9.9\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: x\r\nX: " + strings.Repeat("a", 40<<10) + "\r\n\r\n",
		"POST /v0/submit/submit HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
		"POST /v0/submit/submit HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n\r\n"} {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(w.base, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		_, _ = c.Write([]byte(garbage))
		_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
		b, _ := io.ReadAll(c)
		_ = c.Close()
		if strings.Contains(string(b), " 200 ") {
			t.Errorf("%.40q was answered %q", garbage, b)
		}
	}
	var height uint64
	w.get("/v0/status/block-height", &height)
}
