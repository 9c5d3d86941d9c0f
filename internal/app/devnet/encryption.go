package devnet

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/client"
)

// encryptionScenario delays the later scenarios until transactions can be encrypted.
var encryptionScenario = scenario{
	enabled: func(c *Config) bool { return c.Encrypted },
	run:     (*session).awaitEncryption,
}

// awaitEncryption waits until the current epoch has an encryption key.
func (d *Network) awaitEncryption(ctx context.Context) error {
	announced := false
	limit := d.waitTimeout() + 3*time.Duration(d.params.EpochBlocks)*d.cfg.Timeout
	err := waitUntil(ctx, limit, func() (bool, error) {
		status, err := d.nodes[0].Status(ctx)
		if err == nil {
			_, err = d.nodes[0].EncryptionKey(ctx, client.NewFollower(d.tables), status.Epoch)
		}
		if err != nil && !announced {
			announced = true
			d.events.emit("awaiting_encryption", nil, "waiting for the first encryption key, which epoch 2 has")
		}
		return err == nil, nil
	})
	if err != nil {
		return fmt.Errorf("wait for an encryption key: %w", err)
	}
	return nil
}
