package operator

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/apiview"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/store"
)

// Blobs limits the blobs that this node accepts, and the shares that it stores (docs/operators/blobs.md). A zero field
// selects its default.
type Blobs struct {
	DiskGB        float64 `yaml:"disk_gb,omitempty"`      // The default is a quarter of the available space.
	KeepFreeGB    float64 `yaml:"keep_free_gb,omitempty"` // The free space that shares never use.
	MaxBytes      int     `yaml:"max_bytes,omitempty"`    // The largest blob that the API accepts.
	FetchMBPerSec int     `yaml:"fetch_mb_per_second,omitempty"`
	ReservedOnly  bool    `yaml:"reserved_only,omitempty"` // The API rejects blobs without a reservation.
}

func (b Blobs) withDefaults() Blobs {
	b.KeepFreeGB, b.MaxBytes = cmp.Or(b.KeepFreeGB, 4), cmp.Or(b.MaxBytes, 4<<20)
	b.FetchMBPerSec = cmp.Or(b.FetchMBPerSec, 16)
	return b
}

func (b Blobs) validate(errs *configfile.Faults) {
	errs.Check(b.DiskGB >= 0 && b.DiskGB <= 1e6, "blobs.disk_gb: must be between 0 and 1000000")
	errs.Check(b.KeepFreeGB >= 0 && b.KeepFreeGB <= 1e6, "blobs.keep_free_gb: must be between 0 and 1000000")
	errs.Check(b.MaxBytes >= 0 && b.MaxBytes <= blob.MaxSize, "blobs.max_bytes: must be between 0 and %d", blob.MaxSize)
	errs.Check(b.FetchMBPerSec >= 0 && b.FetchMBPerSec <= 1<<20,
		"blobs.fetch_mb_per_second: must be between 0 and 1048576")
}

// openBlobs creates the service for blobs, and adds it to the API server.
func (n *Node) openBlobs(v *apiview.View) error {
	limits := n.cfg.Blobs.withDefaults()
	shares := blobs.NewStore(filepath.Join(n.cfg.DataDir, "blobs"), blobs.Limits{
		Bytes:    int64(limits.DiskGB * 1e9),
		KeepFree: int64(limits.KeepFreeGB * 1e9),
		Free:     func() uint64 { return store.FreeSpace(n.cfg.DataDir) },
	})
	data, err := availability.NewBlobs(n.data, shares.Share, blobFetcher{n.links()}, limits.FetchMBPerSec<<20)
	if err != nil {
		return err
	}
	cfg := blobs.Config{
		Self:         n.self,
		Separator:    n.deps.Start.Domain.Separator(),
		Params:       n.deps.Start.Params,
		Crypto:       n.deps.crypto(),
		Sign:         n.signer.Sign,
		Chain:        v.BlobChain(n.promised, n.isCurrent),
		Store:        shares,
		Data:         data,
		Network:      n.network,
		Reservations: n.reservations != nil,
		Log:          n.deps.Log,
		HasHubs:      n.hasHubs,
		LeafHubs:     n.leafHubs,
		Connected:    n.network.IsConnected,
	}
	if n.relays != nil {
		cfg.Upload = n.uploadBlob
	}
	n.blobs = blobs.New(cfg)
	n.blobs.Handle(n.network)
	n.blobs.HandleHubs(n.network)
	n.registry.MustRegister(n.blobs.Metrics()...)
	n.blobScan = blobs.NewScan(n.blobs, limits.FetchMBPerSec<<20)
	n.registry.MustRegister(n.blobMetrics()...)
	n.server.ServeBlobs(blobAPI{n})
	return nil
}

// leafHubs implements blobs.Config.LeafHubs.
func (n *Node) leafHubs() []types.Address {
	if e := n.progress.Epoch(); n.tables.Role(e) == epochs.RoleLeaf {
		return n.tables.OwnHubs(e)
	}
	return nil
}

func (n *Node) uploadBlob(ctx context.Context, r blob.Receipt, data []byte) error {
	if uint64(len(data)) > n.deps.Start.Params.MaxPayload {
		return errors.New("operators accept no share of this size from a relay")
	}
	return n.relays.UploadPaced(ctx, r.Epoch, r.Commitment, &wire.Document{Namespaces: r.Table(), Payload: data},
		n.network.BackgroundReader)
}

// blobFetcher requests the shares of blobs from operators.
type blobFetcher struct{ epochs.Links }

// Fetch implements availability.Fetcher.
func (f blobFetcher) Fetch(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte,
	limit int) ([]byte, error) {
	return f.Request(ctx, e, to, blobs.ProtoShare, request, limit)
}

// blobAPI implements api.Blobs.
type blobAPI struct{ n *Node }

// MaxBlob implements api.Blobs.
func (b blobAPI) MaxBlob() int { return b.n.cfg.Blobs.withDefaults().MaxBytes }

// SubmitBlob implements api.Blobs.
func (b blobAPI) SubmitBlob(ctx context.Context, ns types.NamespaceID, data []byte) (schema.OrderedBlob, error) {
	return b.n.admission.SubmitBlob(ctx, b.n.blobs, ns, data)
}

// Blob implements api.Blobs.
func (b blobAPI) Blob(ctx context.Context, h types.Height, ns types.NamespaceID, index int) ([]byte, error) {
	opening, err := b.n.blobs.Blob(ctx, h, ns, index)
	return opening, apiview.WrapError(err)
}
