package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
)

// errNoEpochLength means that a verifier cannot tell at which heights a reference is valid.
var errNoEpochLength = fmt.Errorf("%w: blobs need the length of an epoch; create the verifier with Trust, TrustFile "+
	"or l1.Dial", ErrTable)

// Blob is a downloaded and verified blob.
type Blob struct {
	Transactions [][]byte // empty if the blob is provably badly encoded
	Opening      []byte   // the node's response, which blob.Open verifies
}

// ReadBlob returns the transactions of the blob that b.Transactions[index] refers to. The block must be verified. The
// result is empty only if the reference is invalid, or if the blob is provably badly encoded. Unlike FollowBlobs,
// ReadBlob tries each node once, and does not check whether the reference repeats an earlier one.
func (c *Client) ReadBlob(ctx context.Context, v *Verifier, b *Namespace, index int) ([][]byte, error) {
	ref, err := c.reference(ctx, v, b, index)
	if errors.Is(err, blob.ErrInvalid) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	got, err := c.FetchBlob(ctx, v, b.Height, index, ref.Receipt)
	if err != nil {
		return nil, err
	}
	return got.Transactions, nil
}

// FetchBlob downloads a blob from the first node that has it, and verifies it against the receipt of a valid reference.
// That reference is transaction index of its namespace at height h. An error never means that the blob is empty.
func (c *Client) FetchBlob(ctx context.Context, v *Verifier, h types.Height, index int, r blob.Receipt) (*Blob, error) {
	return failover.First(ctx, c.group, func(ctx context.Context, base nodeURL) (*Blob, error) {
		return c.fetchBlobVia(ctx, base, v, h, index, r)
	})
}

func (c *Client) fetchBlobVia(ctx context.Context, base nodeURL, v *Verifier, h types.Height, index int,
	r blob.Receipt) (*Blob, error) {
	encoder, err := c.borrowEncoder(ctx, v, r.Epoch)
	if err != nil {
		return nil, err
	}
	defer v.blobEncoders.Put(encoder)
	path := fmt.Sprintf("/v0/availability/blob/%d/%d/%d", h, r.Namespace, index)
	opening, err := c.downloadBlob(ctx, base, path, r.MaxOpening(encoder.Params()))
	if err != nil {
		return nil, err
	}
	txs, err := blob.Open(encoder.Encoder, r, opening)
	if err != nil {
		return nil, unproven("%s%s: %w", base, path, err)
	}
	return &Blob{Transactions: txs, Opening: opening}, nil
}

// reference verifies a transaction of b. The error wraps blob.ErrInvalid if it is not a valid reference.
func (c *Client) reference(ctx context.Context, v *Verifier, b *Namespace, index int) (*blob.Reference, error) {
	if index < 0 || index >= len(b.Transactions) {
		return nil, unproven("namespace %d has no transaction %d at height %d", b.ID, index, b.Height)
	}
	references, err := c.referenceVerifier(ctx, v)
	if err != nil {
		return nil, err
	}
	return references.Verify(b.Height, b.ID, b.Transactions[index].Data)
}

// referenceVerifier returns a verifier that fetches the stake tables that it needs, until ctx ends.
func (c *Client) referenceVerifier(ctx context.Context, v *Verifier) (*blob.Verifier, error) {
	if v.epochs.EpochBlocks == 0 {
		return nil, errNoEpochLength
	}
	return &blob.Verifier{
		Separator: v.domain.Separator(),
		Params:    v.epochs,
		Crypto:    verify.BLS{},
		Committee: func(e types.Epoch) (verify.Committee, error) { return c.table(ctx, v, e) },
	}, nil
}

// table returns the verified stake table of an epoch, and fetches it if necessary.
func (c *Client) table(ctx context.Context, v *Verifier, e types.Epoch) (*committee.Committee, error) {
	if table, err := v.tables(e); !errors.Is(err, ErrTable) || v.chain == nil {
		return table, err
	}
	return failover.First(ctx, c.group, func(ctx context.Context, base nodeURL) (*committee.Committee, error) {
		if err := v.chain.reach(ctx, source{c, base}, e); err != nil {
			return nil, err
		}
		return v.tables(e)
	})
}

type epochEncoder struct {
	*savoiardi.Encoder
	epoch types.Epoch
}

// borrowEncoder returns an encoder for the blobs of an epoch. Put it into v.blobEncoders afterward, because creating
// one takes longer than encoding a small blob.
func (c *Client) borrowEncoder(ctx context.Context, v *Verifier, e types.Epoch) (*epochEncoder, error) {
	if idle, ok := v.blobEncoders.Get().(*epochEncoder); ok && idle.epoch == e {
		return idle, nil
	}
	table, err := c.table(ctx, v, e)
	if err != nil {
		return nil, err
	}
	code, err := savoiardi.NewParams(table.Weights())
	if err != nil {
		return nil, err
	}
	encoder, err := savoiardi.NewEncoder(code)
	return &epochEncoder{encoder, e}, err
}
