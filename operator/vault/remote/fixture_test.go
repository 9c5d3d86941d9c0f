package remote

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xA5}}

func newKey(t testing.TB) *bls.SecretKey {
	t.Helper()
	k, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 7))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func vote(view types.View, block byte) types.Vote {
	return types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{block}, Justify: types.Rank{View: view - 1}}
}

func newPair(t testing.TB, name string) (tls.Certificate, []byte) {
	t.Helper()
	cert, key, err := NewPair(name)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(cert)
	return pair, block.Bytes
}

// fixture holds a signer's key, directory and certificates.
type fixture struct {
	t                    testing.TB
	key                  *bls.SecretKey
	dir                  string
	signer, node         tls.Certificate
	signerDER, nodeDER   []byte
	allowReturn, observe bool
}

func newFixture(t testing.TB) *fixture {
	t.Helper()
	w := &fixture{t: t, key: newKey(t), dir: filepath.Join(t.TempDir(), "vault")}
	w.signer, w.signerDER = newPair(t, "signer")
	w.node, w.nodeDER = newPair(t, "node")
	if err := vault.Init(w.dir, w.key, domain); err != nil {
		t.Fatal(err)
	}
	return w
}

// testServer is a signer in this process.
type testServer struct {
	address string
	server  *Server
	vault   *vault.Vault
	stop    func() error // Stops the server, waits for it and closes the vault.
}

func (f *fixture) start(address string) *testServer {
	f.t.Helper()
	var v *vault.Vault
	var err error
	if f.observe {
		v, err = vault.Observe(f.dir, f.key, domain)
	} else {
		v, err = vault.Open(f.dir, f.key, domain)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	s, err := NewServer(ServerConfig{Authority: v, Certificate: f.signer, Client: f.nodeDER, AllowReturn: f.allowReturn,
		Log: zerolog.Nop()})
	if err != nil {
		f.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(f.t.Context())
	l, err := Listen(ctx, address)
	if err != nil {
		f.t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx, l) }()
	stopped := false
	r := &testServer{address: l.Addr().String(), server: s, vault: v}
	r.stop = func() error {
		if stopped {
			return nil
		}
		stopped = true
		cancel()
		err := <-done
		if closed := v.Close(); err == nil {
			err = closed
		}
		return err
	}
	f.t.Cleanup(func() { _ = r.stop() })
	return r
}

func (f *fixture) config(address string) ClientConfig {
	return ClientConfig{Address: address, Certificate: f.node, Server: f.signerDER, Domain: domain,
		Patience: 30 * time.Second, Log: zerolog.Nop()}
}

func (f *fixture) dial(address string) *Client {
	f.t.Helper()
	c, err := Dial(f.t.Context(), f.config(address))
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = c.Close() })
	return c
}

// cuttingProxy forwards connections, and closes one of them after a given number of bytes in one direction.
type cuttingProxy struct {
	net.Listener
	to    string
	after chan cutPoint
}

type cutPoint struct {
	bytes    int
	response bool // If set, count the signer's bytes instead of the node's.
}

func newCuttingProxy(t testing.TB, to string) *cuttingProxy {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &cuttingProxy{l, to, make(chan cutPoint, 64)}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go s.forward(conn)
		}
	}()
	return s
}

func (p *cuttingProxy) forward(a net.Conn) {
	b, err := net.Dial("tcp", p.to)
	if err != nil {
		_ = a.Close()
		return
	}
	c := cutPoint{bytes: -1}
	select {
	case c = <-p.after:
	default:
	}
	end := func() { _, _ = a.Close(), b.Close() }
	pipe := func(to, from net.Conn, left int) {
		defer end()
		buf := make([]byte, 4096)
		for {
			n, err := from.Read(buf)
			if left >= 0 && n > left {
				_, _ = to.Write(buf[:left])
				return
			}
			if _, werr := to.Write(buf[:n]); err != nil || werr != nil {
				return
			}
			if left >= 0 {
				left -= n
			}
		}
	}
	up, down := c.bytes, -1
	if c.response {
		up, down = -1, c.bytes
	}
	go pipe(b, a, up)
	pipe(a, b, down)
}
