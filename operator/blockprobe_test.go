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

// blockProbe measures the unavoidable work for a full block that every node receives. Each node hashes the transactions
// and encodes the payload, all but the proposer receive it, and one view runs. The result is a lower bound, because it
// excludes disks, indexes and pools, and uses warm caches. Like cryptoProbe, it is sampled while the chain runs.
type blockProbe struct {
	*cryptoProbe
	txs      []payload.Transaction
	data     []byte
	table    types.Hash
	encoder  *savoiardi.Encoder
	aead     cipher.AEAD
	from, to net.Conn

	hashing, coding, sending time.Duration // The totals for one node over all samples.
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

// sample returns the CPU time of one block at one node, plus its view.
func (p *blockProbe) sample() time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cachedBlock := func(sum *time.Duration, work func()) time.Duration {
		began := p.threadTime()
		work()
		took := p.threadTime() - began
		*sum += took
		return took
	}
	return cachedBlock(&p.hashing, func() { payload.Hashes(p.txs) }) + cachedBlock(&p.coding, p.encode) +
		cachedBlock(&p.sending, p.send) + p.cryptoProbe.sample()
}

func (p *blockProbe) encode() {
	_, err := p.encoder.Encode(p.data, p.table, p.encoder.Params().KeepNone())
	p.must(err)
}

// send measures the cost of transferring a block, counting only the TLS cipher and the socket. Each chunk fits into the
// socket buffer, so one thread can act as both sides.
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

// report adds each measured cost of a block to the benchmark's output, for all nodes together and in milliseconds per
// MB. It returns their sum.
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
