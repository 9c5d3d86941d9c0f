// Package admission decides which submissions of clients an operator accepts.
package admission

import (
	"time"

	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/places"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/traces"
)

// Config holds the limits of a Gate, and the services that it uses.
type Config struct {
	TxBytes           int  // The largest transaction.
	BlockBytes        int  // The largest payload.
	ReservedBlobsOnly bool // Rejects the blobs that no reservation pays for.

	Tables     *epochs.Tables
	Pool       *proposer.Pool
	Batches    *batches.Exchange
	Decryption *decryption.Service
	FairOrder  *fairorder.Service
	Traces     *traces.Tracer
	Uplink     func() int
	Sendable   func() int
	Now        func() time.Time
}

// Gate accepts or rejects submissions. It is safe for concurrent use.
type Gate struct {
	Config
	backlog    *backlog
	namespaces *places.Table
}

// New returns a Gate.
func New(cfg Config) *Gate {
	return &Gate{Config: cfg, namespaces: places.New(),
		backlog: &backlog{block: cfg.BlockBytes, decided: cfg.Pool.Settled, now: cfg.Now,
			transit: cfg.Batches.ExtraDelay, ahead: cfg.Pool.BytesAhead, sendable: cfg.Sendable, waiting: func() int {
				_, bytes := cfg.Pool.Size()
				return bytes
			}}}
}
