package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func encryptFlags() []cli.Flag {
	return append([]cli.Flag{&cli.BoolFlag{Name: "encrypt", Usage: "Encrypt the transaction, so that it can only be " +
		"read once its position is final; needs --deployment and --rpc, or --table (experimental, see " +
		"docs/rollups/encryption.md)"}}, trustFlags()...)
}

// submittedEncrypted is the JSON output of `client submit --encrypt`.
type submittedEncrypted struct {
	Hash      schema.TxHash `json:"hash"`
	Height    *uint64       `json:"height,omitempty"`
	KeyHeight *uint64       `json:"key_height,omitempty"`
}

// clientSubmitEncrypted encrypts and submits a transaction. With --wait, it waits until the transaction is decrypted.
func clientSubmitEncrypted(c *cli.Context, node *client.Client, data []byte) error {
	if len(data) == 0 {
		return clientRefused("--encrypt needs a transaction that is not empty")
	}
	v, err := clientVerifier(c)
	if err != nil {
		return err
	}
	ns := types.NamespaceID(c.Uint64("namespace"))
	hash, err := node.SubmitEncrypted(c.Context, v, ns, data)
	if errors.Is(err, client.ErrNoEncryptionKey) {
		if s, failed := node.Status(c.Context); failed == nil && s.Upgrade.Hubs != nil && s.Upgrade.Hubs.Active {
			return clientRefused("cannot encrypt: %w", err) // A later epoch has no key either.
		}
		return clientRefused("cannot encrypt: %w; retry in a later epoch", err)
	} else if err != nil {
		return clientExit(err)
	}
	out := submittedEncrypted{Hash: schema.TxHash(hash)}
	if c.Duration("wait") == 0 {
		return showClient(c, out, "%s", out.Hash)
	}
	ctx, cancel := context.WithTimeout(c.Context, c.Duration("wait"))
	defer cancel()
	found, err := node.Decided(ctx, hash, c.Duration("wait"))
	if err != nil {
		return clientExit(fmt.Errorf("transaction %s was submitted, but was not seen in a decided block: %w", out.Hash,
			err))
	}
	result, err := node.WaitDecrypted(ctx, v, types.Height(found.BlockHeight), ns, hash)
	if err != nil {
		return clientExit(fmt.Errorf("transaction %s is at height %d, but its decryption key was not seen: %w",
			out.Hash, found.BlockHeight, err))
	}
	if result.Dropped != nil {
		return clientRefused("transaction %s is at height %d, but was dropped: %w; submit it again", out.Hash,
			found.BlockHeight, result.Dropped)
	}
	keyHeight := uint64(result.KeyHeight)
	out.Height, out.KeyHeight = &found.BlockHeight, &keyHeight
	return showClient(c, out, "%s height %d, decrypted at height %d", out.Hash, found.BlockHeight, keyHeight)
}

// followVerified calls Client.Follow, or the variant that --blobs or --decrypt selects.
func followVerified(c *cli.Context, node *client.Client, v *client.Verifier, from types.Height,
	deliver func(*client.Namespace) error) error {
	ns := types.NamespaceID(c.Uint64("namespace"))
	if c.Bool("blobs") {
		return node.FollowBlobs(c.Context, v, from, ns, deliver)
	}
	if !c.Bool("decrypt") {
		return node.Follow(c.Context, v, from, ns, deliver)
	}
	return node.FollowDecrypted(c.Context, v, from, ns, func(b *client.Decrypted) error {
		for _, tx := range b.Ciphertexts {
			if tx.Dropped != nil { // A failure to print a notice is no reason to stop.
				_, _ = fmt.Fprintf(c.App.ErrWriter, "height %d: dropped %s: %v\n", b.Height, schema.TxHash(tx.Hash),
					tx.Dropped)
			}
		}
		return deliver(&b.Namespace)
	})
}
