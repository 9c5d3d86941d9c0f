package archive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// Disk is an Archive in a local directory. Only one process can open it at a time.
type Disk struct {
	store    *store.Store
	blobDir  string
	cursor   sync.Mutex // guards changes to the blob cursor
	creating sync.Mutex // guards the creation of directories in blobDir
}

var _ Archive = (*Disk)(nil)

// OpenDisk opens or creates the archive in dir. It calls fatal if the disk stops accepting writes, and fatal must then
// end the program.
func OpenDisk(dir string, log zerolog.Logger, fatal func(error)) (*Disk, error) {
	s, err := store.Open(dir, store.Options{Log: log, Fatal: fatal})
	if err != nil {
		return nil, fmt.Errorf("open the archive in %s: %w", dir, err)
	}
	return &Disk{store: s, blobDir: filepath.Join(dir, blobDirName)}, nil
}

// Close implements Archive.
func (d *Disk) Close() error { return d.store.Close() }

// The first byte of a payload record is one of these.
const (
	recordWhole = 0
	recordParts = 1
)

// maxPart is the maximum size of a namespace proof, which can hold a whole payload and its hashes.
const maxPart = 256 << 20

// Tip implements Archive.
func (d *Disk) Tip(context.Context) (*Tip, error) {
	at := d.store.Tip()
	if at == nil {
		return nil, nil
	}
	out := &Tip{Height: at.Height, Hash: at.Hash, Tree: at.Tree}
	r := types.NewReader(at.Agenda)
	out.Transactions, out.Bytes = r.U64(), r.U64()
	final := r.Var(len(at.Agenda))
	err := r.Finish()
	if err == nil {
		out.Final, err = types.DecodeCheckpoint(final)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the archive's tip (is this an operator's data directory?): %w", err)
	}
	return out, nil
}

// Append implements Archive. It syncs the payloads before it writes the blocks that refer to them. The blocks are
// written in order but not synced, so those lost in a power failure are fetched again.
func (d *Disk) Append(ctx context.Context, entries []Entry, final *types.Checkpoint) error {
	tip, err := d.Tip(ctx)
	if err != nil || len(entries) == 0 {
		return err
	}
	decided, err := d.prepare(tip, entries, final)
	if err != nil {
		return err
	}
	return d.store.Decide(decided, nil, types.QC{})
}

// prepare durably stores the data of entries that extend tip, and returns their blocks in the form for the store.
func (d *Disk) prepare(tip *Tip, entries []Entry, final *types.Checkpoint) ([]store.Decided, error) {
	var decided []store.Decided
	next, err := Follow(tip, entries, final, func(e *Entry, _ types.Tree, t *Tip) error {
		decided = append(decided, store.Decided{Block: e.Block, Hash: t.Hash, Tree: t.Tree})
		return d.put(e)
	})
	if err != nil {
		return nil, err
	}
	w := types.Writer{}
	w.U64(next.Transactions)
	w.U64(next.Bytes)
	w.Var(types.EncodeCheckpoint(final))
	decided[len(decided)-1].Agenda = w.Bytes()
	return decided, d.store.Sync()
}

// put stores a block's data and indexes its transactions.
func (d *Disk) put(e *Entry) error {
	if err := d.putData(e); err != nil {
		return err
	}
	txs, err := e.Transactions()
	if err != nil || len(txs) == 0 {
		return err
	}
	rows := make([]store.Tx, len(txs))
	for i, t := range txs {
		rows[i] = store.Tx{Hash: t.Hash, Namespace: t.Namespace, Index: t.Index}
	}
	return d.store.PutTransactions(e.Block.Height, rows)
}

// putData stores the retained parts of a block's payload, and the certificate that it is correctly encoded.
func (d *Disk) putData(e *Entry) error {
	epoch, commitment := e.Block.Slot.Epoch, e.Block.Header.Payload
	if e.Soundness != nil {
		if err := d.store.PutSoundness(e.Soundness); err != nil {
			return err
		}
	}
	late := store.Unsynced{Store: d.store}
	switch {
	case e.Data == nil:
		return nil
	case e.Data.BadEncoding != nil:
		return d.store.PutBadEncoding(epoch, commitment, e.Data.BadEncoding)
	case e.Data.Raw != nil:
		return late.PutPayload(epoch, commitment, []byte{recordWhole}, e.Data.Raw)
	default:
		return late.PutPayload(epoch, commitment, []byte{recordParts}, encodeParts(e.Data.Parts))
	}
}

func encodeParts(parts map[types.NamespaceID][]byte) []byte {
	w := types.Writer{}
	w.U32(uint32(len(parts)))
	for _, ns := range sortedKeys(parts) {
		w.U64(uint64(ns))
		w.Var(parts[ns])
	}
	return w.Bytes()
}

func sortedKeys(parts map[types.NamespaceID][]byte) []types.NamespaceID {
	var out []types.NamespaceID
	for ns := range parts {
		out = append(out, ns)
	}
	slices.Sort(out)
	return out
}

func decodeParts(b []byte) (map[types.NamespaceID][]byte, error) {
	r := types.NewReader(b)
	out := map[types.NamespaceID][]byte{}
	for range r.Count(types.MaxNamespaces, 12) {
		ns := types.NamespaceID(r.U64())
		out[ns] = r.Var(maxPart)
	}
	return out, r.Finish()
}

// AddSoundness implements Archive.
func (d *Disk) AddSoundness(_ context.Context, certs []*types.AvailabilityCert) error {
	for _, c := range certs {
		if err := d.store.PutSoundness(c); err != nil {
			return err
		}
	}
	return nil
}

// Prune implements Archive.
func (d *Disk) Prune(ctx context.Context, keep types.Height) error {
	_, err := d.store.Prune(ctx, keep)
	return err
}

func translateNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// Block implements Archive.
func (d *Disk) Block(_ context.Context, h types.Height) (*types.Block, error) {
	b, err := d.store.BlockAt(h)
	return b, translateNotFound(err)
}

// HeightOf implements Archive.
func (d *Disk) HeightOf(_ context.Context, block types.Hash) (types.Height, error) {
	h, err := d.store.HeightOf(block)
	return h, translateNotFound(err)
}

// Path implements Archive.
func (d *Disk) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	path, err := d.store.Path(h, anchor)
	return path, translateNotFound(err)
}

// Data implements Archive.
func (d *Disk) Data(ctx context.Context, b *types.Block) (*Data, error) {
	record, err := d.store.Payload(b.Slot.Epoch, b.Header.Payload)
	if err != nil {
		return nil, err
	}
	if len(record) == 0 {
		bad, err := d.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload)
		if err == nil && bad == nil {
			err = d.absent(b)
		}
		return &Data{BadEncoding: bad}, err
	}
	if record[0] == recordWhole {
		return &Data{Raw: record[1:]}, nil
	}
	parts, err := decodeParts(record[1:])
	return &Data{Parts: parts}, err
}

// Soundness implements Archive.
func (d *Disk) Soundness(_ context.Context, e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	return d.store.Soundness(e, commitment)
}

// BadEncoding implements Archive.
func (d *Disk) BadEncoding(_ context.Context, e types.Epoch, commitment types.Hash) ([]byte, error) {
	return d.store.BadEncoding(e, commitment)
}

// Transaction implements Archive.
func (d *Disk) Transaction(_ context.Context, tx types.Hash) (*Location, error) {
	at, err := d.store.Transaction(tx)
	if err != nil {
		return nil, translateNotFound(err)
	}
	return &Location{at.Height, at.Namespace, int(at.Index)}, nil
}

// HeightOfPayload implements Archive.
func (d *Disk) HeightOfPayload(_ context.Context, commitment types.Hash) (types.Height, error) {
	h, err := d.store.HeightOfPayload(commitment)
	return h, translateNotFound(err)
}

// Search implements Archive.
func (d *Disk) Search(context.Context, Query) ([]Found, error) { return nil, ErrNoIndex }

// Table implements Archive.
func (d *Disk) Table(_ context.Context, e types.Epoch) ([]byte, error) {
	table, err := d.store.Table(e)
	return table, translateNotFound(err)
}

// PutTable implements Archive.
func (d *Disk) PutTable(_ context.Context, e types.Epoch, table []byte) error {
	return d.store.PutTable(e, table)
}
