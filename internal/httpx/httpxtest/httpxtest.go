// Package httpxtest lets a test act as several clients of a server on 127.0.0.1. Client n connects from 127.0.0.n.
package httpxtest

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"runtime"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx"
)

func dialer(n byte) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, n)}}
}

// From returns client n, which opens a new connection for each request.
func From(n byte) *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: dialer(n).DialContext, DisableKeepAlives: true}}
}

// Hold connects as client n, sends the text, and keeps the connection open until the test ends.
func Hold(t testing.TB, n byte, address, text string) net.Conn {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has several loopback addresses by default")
	}
	conn, err := dialer(n).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_, _ = conn.Write([]byte(text)) // The server may already have rejected the connection.
	return conn
}

// SlowPost returns the start of a POST request whose body never arrives. The server sends "100 Continue" when its
// handler starts to read the body.
func SlowPost(path string) string {
	return fmt.Sprintf("POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"+
		"Content-Length: 1000\r\nExpect: 100-continue\r\n\r\n", path)
}

// CheckConnectionLimit opens perClient connections as client 2. It checks that the server then rejects that client,
// and still responds to a GET request for path from client 3 with status 200.
func CheckConnectionLimit(t testing.TB, address, path string, perClient int) {
	t.Helper()
	for range perClient {
		conn := Hold(t, 2, address, "")
		defer func() { _ = conn.Close() }()
	}
	request := httpx.Request{URL: "http://" + address, Path: path}
	if _, err := httpx.Fetch(t.Context(), From(2), request, 1<<20); err == nil {
		t.Errorf("the server accepted more than %d connections from one client", perClient)
	}
	response, err := httpx.Fetch(t.Context(), From(3), request, 1<<20)
	if err != nil {
		t.Fatalf("the second client is locked out: %v", err)
	}
	if response.StatusCode != http.StatusOK {
		t.Fatalf("the second client got %s: %s", response.Status, response.Body)
	}
}

// Status sends the text like Hold, and returns the status of the first response.
func Status(t testing.TB, n byte, address, text string) int {
	t.Helper()
	//nolint:bodyclose // The request stays in progress until the test ends.
	response, err := http.ReadResponse(bufio.NewReader(Hold(t, n, address, text)), nil)
	if err != nil {
		t.Fatalf("client %d got no response: %v", n, err)
	}
	return response.StatusCode
}

// Get returns the text of a GET request.
func Get(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n" }

// CheckRequestLimit sends a request perClient times as client 4, and leaves them all open. It checks that the server
// then rejects that client with status 429 or 503, and still admits the same request from client 5.
func CheckRequestLimit(t testing.TB, address, request string, perClient int) {
	t.Helper()
	for i := range perClient {
		if status := Status(t, 4, address, request); status > http.StatusOK {
			t.Fatalf("request %d of %d got status %d", i+1, perClient, status)
		}
	}
	status := Status(t, 4, address, request)
	if status != http.StatusTooManyRequests && status != http.StatusServiceUnavailable {
		t.Errorf("the request above the limit got status %d", status)
	}
	if status := Status(t, 5, address, request); status > http.StatusOK {
		t.Errorf("the second client is locked out with status %d", status)
	}
}
