package operator

import (
	"crypto/aes"
	"crypto/cipher"
	"io"
	"net"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// blockProbe times what a full block cannot do without, as long as every node has every byte: each hashes the
// transactions and encodes the payload, all but the author receive it, and there is a view. Disks, indexes and pools
// are left out, and the caches are warm, so this is a lower bound. Like cryptoProbe it is asked while the chain runs.
type blockProbe struct {
	*cryptoProbe
	txs      []payload.Transaction
	data     []byte
	table    types.Hash
	encoder  *savoiardi.Encoder
	aead     cipher.AEAD
	from, to net.Conn

	hashing, coding, sending time.Duration // of one node, in all samples
}

func newBlockProbe(b *testing.B, w *cluster, size, tx int) *blockProbe {
	p := &blockProbe{cryptoProbe: newCryptoProbe(b, w)}
	p.txs = slices.Repeat([]payload.Transaction{{Data: make([]byte, tx)}}, size/(payload.PrefixSize+tx))
	data, table, err := payload.Build(p.txs, size)
	p.must(err)
	p.data, p.table = data, payload.HashTable(table)
	params, err := savoiardi.NewParams(w.start.Tables[0].Weights())
	p.must(err)
	p.encoder, err = savoiardi.NewEncoder(params)
	p.must(err)
	key, err := aes.NewCipher(make([]byte, 16))
	p.must(err)
	p.aead, err = cipher.NewGCM(key)
	p.must(err)
	p.connect()
	return p
}

func (p *blockProbe) connect() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	defer listener.Close()
	p.from, err = net.Dial("tcp", listener.Addr().String())
	p.must(err)
	p.to, err = listener.Accept()
	p.must(err)
	p.b.Cleanup(func() { _, _ = p.from.Close(), p.to.Close() })
}

// sample is the processor time of one more block at one node, and of its view.
func (p *blockProbe) sample() time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	timed := func(sum *time.Duration, work func()) time.Duration {
		began := p.threadTime()
		work()
		took := p.threadTime() - began
		*sum += took
		return took
	}
	return timed(&p.hashing, func() { payload.Hashes(p.txs) }) + timed(&p.coding, p.encode) +
		timed(&p.sending, p.send) + p.cryptoProbe.sample()
}

func (p *blockProbe) encode() {
	_, err := p.encoder.Encode(p.data, p.table, p.encoder.Params().KeepNone())
	p.must(err)
}

// send is TLS's cipher and a socket with nothing around them. A piece fits the socket's buffer, so one thread does both
// sides.
func (p *blockProbe) send() {
	const piece = 64 << 10
	nonce, buffer := make([]byte, p.aead.NonceSize()), make([]byte, 0, piece+p.aead.Overhead())
	for plain := range slices.Chunk(p.data, piece) {
		sealed := p.aead.Seal(buffer, nonce, plain, nil)
		_, err := p.from.Write(sealed)
		p.must(err)
		_, err = io.ReadFull(p.to, sealed)
		p.must(err)
		_, err = p.aead.Open(buffer, nonce, sealed, nil)
		p.must(err)
	}
}

// report gives the parts for all nodes together, in ms for a MB, and returns their sum.
func (p *blockProbe) report() (least float64) {
	n, mb := time.Duration(len(p.w.nodes)), float64(p.samples*len(p.data))/1e6
	for name, took := range map[string]time.Duration{
		"hashing": n * p.hashing, "coding": n * p.coding, "sending": (n - 1) * p.sending, "signing": p.spent,
	} {
		ms := took.Seconds() * 1000 / mb
		p.b.ReportMetric(ms, name+"-ms/MB")
		least += ms
	}
	p.b.ReportMetric(least, "least-ms/MB")
	return least
}
