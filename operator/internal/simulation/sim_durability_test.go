package simulation

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/vault"
)

// This file checks that a node only signs for what would survive a power failure at that instant. A crash at a random
// time would rarely show a missing sync, because the next vote soon syncs the same files.

// simSignature is a statement that a node has just signed.
type simSignature struct {
	simPromise
	key   *bls.SecretKey
	vault string        // The vault's path on the disk.
	image simdisk.Image // The durable files at that instant, or nil if the signature is not among the samples.
}

// simSignatures holds the signatures of one operator that the checks have not collected yet.
type simSignatures struct {
	mu    sync.Mutex // Guards the fields below.
	list  []simSignature
	votes map[types.Vote]bool
	whole map[types.Hash]bool // The payloads that the node had in full when it voted for them.
}

// noteSignature checks and records a signature before the node gets it. It runs without the turn.
func (o *simOperator) noteSignature(p *simProcess, statement types.Statement) {
	signed, caller := simSignature{simPromise: simPromise{statement: statement}}, signingCaller()
	situation := "" // Signatures in the same situation depend on the same syncs.
	switch st := statement.(type) {
	case blob.Receipt:
		isDurable := func(path string) bool { return len(o.disk.Image(path)[path].Data) > 0 }
		if !slices.ContainsFunc(sharePaths(st), isDurable) {
			o.failUnsynced(&signed.simPromise)
		}
	case types.Availability:
		if signed.isBatch = strings.Contains(caller, "/operator/batches."); signed.isBatch {
			o.noteBatch(&signed.simPromise, st.Payload)
			break
		}
		// The DA committee keeps whole payloads, but a signature for a soundness certificate only needs the share.
		signed.mayReduce = o.keepsOnlyShares() && strings.Contains(caller, "/soundness.")
		data, _ := p.store.Load().Payload(st.Epoch, st.Payload) // The check of the image reports missing data.
		situation = fmt.Sprint("payload", bits.Len(uint(len(data)))/4, o.signed.hadWhole(st.Payload, false))
	case types.Vote:
		var err error
		if signed.block, err = p.store.Load().Block(st.Block); err != nil {
			o.s.failf("node %d votes for a block that it has not stored: %v", o.index, err)
			return
		}
		header := &signed.block.Header
		data, _ := p.store.Load().Payload(st.Slot.Epoch, header.Payload)
		whole := o.signed.hadWhole(header.Payload, data != nil)
		situation = fmt.Sprint("vote", bits.Len64(header.PayloadSize)/4, whole, st.Slot.Lane == 0)
	case types.Proposal, types.Timeout:
		situation = fmt.Sprintf("%T", st)
	default:
		return
	}
	if situation != "" && o.s.audit.isSample(caller+situation) {
		signed.key, signed.vault, signed.image = o.key, filepath.Base(o.cfg.Key.Vault), o.disk.Image(".")
	}
	o.signed.mu.Lock()
	defer o.signed.mu.Unlock()
	o.signed.list = append(o.signed.list, signed)
}

func (o *simOperator) failUnsynced(p *simPromise) {
	o.s.failf("node %d signs for %v before that is durable", o.index, p)
}

// isNew records a vote, and reports whether the operator has not signed it before.
func (l *simSignatures) isNew(vote types.Vote) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	repeated := l.votes[vote]
	l.votes[vote] = true
	return !repeated
}

// hadWhole adds a payload to the set if add is true, and reports whether the set contains it.
func (l *simSignatures) hadWhole(payload types.Hash, add bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.whole[payload] = l.whole[payload] || add
	return l.whole[payload]
}

// signingCaller returns the names of the functions that requested a signature from simSigner.
func signingCaller() (names string) {
	var counters [3]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(4, counters[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		names += frame.Function + " "
	}
	return names
}

// isSample selects the first four signatures in each situation, and then the 8th, the 16th and so on. Opening a copy of
// the store for every signature would take most of a run's CPU time.
func (a *simAudit) isSample(situation string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.situations == nil {
		a.situations = map[string]uint{}
	}
	a.situations[situation]++
	return a.situations[situation] <= 4 || bits.OnesCount(a.situations[situation]) == 1
}

func (o *simOperator) noteBatch(p *simPromise, digest types.Hash) {
	encoded := o.durableBatches()[digest]
	if encoded == nil {
		o.failUnsynced(p)
	}
	if _, known := o.s.audit.batches.Load(digest); !known {
		var txs []types.Hash
		if b, err := batch.Decode(encoded); err == nil {
			txs = b.Hashes()
		}
		o.s.audit.batches.Store(digest, txs)
	}
}

// durableBatches returns the encoded batches in the synced parts of the batch files, by digest.
func (o *simOperator) durableBatches() map[types.Hash][]byte {
	const head, batchRecord = 1 + 4 + 32 + 4 + 4, 1 // See operator/batches/record.go.
	found := map[types.Hash][]byte{}
	for _, file := range o.disk.Image("batches") {
		for rest := file.Data; len(rest) >= head; {
			end := head + int(binary.BigEndian.Uint32(rest[1:]))
			if end > len(rest) {
				break
			}
			if rest[0] == batchRecord {
				found[types.Hash(rest[5:37])] = rest[head:end]
			}
			rest = rest[end:]
		}
	}
	return found
}

// collectSignatures checks the images of the new samples, and adds the new promises.
func (o *simOperator) collectSignatures() {
	o.signed.mu.Lock()
	list := o.signed.list
	o.signed.list = nil
	o.signed.mu.Unlock()
	for _, signed := range list {
		if signed.image != nil {
			o.checkImage(&signed)
		}
		if promise := signed.simPromise; o.lasts(&promise) {
			o.promises = append(o.promises, &promise)
		}
	}
}

// checkImage opens the vault and the store as a node would after a power failure at the time of a signature.
func (o *simOperator) checkImage(signed *simSignature) {
	s, dir := o.s, o.s.path("image")
	s.counts["power failures at signatures"]++
	s.must(signed.image.Save(dir))
	open := vault.Open
	if _, forData := signed.statement.(types.Availability); forData { // That needs no safety record.
		open = openOrObserve
	}
	v, err := open(filepath.Join(dir, signed.vault), signed.key, s.start.Domain)
	if err != nil || v.Protection().Foreign(signed.statement) {
		s.failf("node %d signs %+v before its vault has that on disk (error: %v)", o.index, signed.statement, err)
	}
	if err == nil {
		s.must(v.Close())
	}
	disk, err := store.Open(filepath.Join(dir, "store"), store.SmallOptions())
	if err != nil {
		s.failf("node %d cannot open its store after a power failure: %v", o.index, err)
		return
	}
	kept, err := simFiles{store: disk}.keeps(&signed.simPromise)
	if s.must(errors.Join(err, disk.Close())); !kept {
		o.failUnsynced(&signed.simPromise)
	}
}
