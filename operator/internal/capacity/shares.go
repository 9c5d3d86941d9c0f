package capacity

import "time"

// Speeds are in bytes per second.
const (
	// AssumedSpeed is the speed of a home uplink. It applies until the node has measured its own.
	AssumedSpeed = 50e6 / 8
	// MaxSpeed is the highest speed that a node distinguishes. It does not pace a faster link.
	MaxSpeed = 1e9 / 8
	// Paced is the fraction of the uplink that a node uses. The rest keeps the router's queue empty.
	Paced = 0.95

	// NearRoundTrip is the round-trip time below which operators count as being in one data center.
	NearRoundTrip = 10 * time.Millisecond
	// fastSpeed is the speed from which processor time, and not the link, limits such operators.
	fastSpeed = MaxSpeed / 2
	// disprovingQueue is a queue that jitter does not explain.
	disprovingQueue = 100 * time.Millisecond
)

// Class is a kind of bulk data. The classes share what votes and certificates leave of the uplink.
type Class uint8

// These are the classes. Their numbers are those of p2p.Turn.
const (
	Chain         Class = iota // Batches, payloads and lists, whether they are sent or requested.
	FreeBlobs                  // The shares of blobs that no reservation pays for.
	ReservedBlobs              // The shares of the other blobs.
	BlobReads                  // The shares that peers request, and the old blocks that clients download.
	Classes                    // The number of classes.
)

// Share returns the fraction of the bulk capacity that a class gets if all classes have data to send. Whatever one does
// not use goes to the others, in the same proportions.
func (c Class) Share() float64 {
	return [Classes]float64{Chain: 9, FreeBlobs: 2, ReservedBlobs: 3, BlobReads: 2}[c] / 16
}

// These are the limits within class Chain, as fractions of the bulk capacity.
const (
	// reservedPart is what all operators together may promise. Leaders give that part of each block to batches.
	reservedPart = 1.0 / 2
	// namespacePart is for the rows that new namespaces add to proposals. Without it,
	// TestWideAreaFloodOfNamespacesDoesNotSlowTheChain fails.
	namespacePart = 1.0 / 4
	// listPart is for the overhead of all operators' free lists for fair ordering. Without it,
	// TestWideAreaFairFloodBenchmark/Tiny fails.
	listPart = 1.0 / 8
)

// These are the bursts that a node may send at once, as the time that its uplink needs for them.
const (
	// urgentBurst is for the copies of a small batch that overtake the queued pieces. If larger reserved batches
	// pass a full window, TestWideAreaReservationBenchmark/SoldOut fails.
	urgentBurst = 10 * time.Millisecond
	// outrunBurst is for the pieces of a batch that overtake those of faster authors. Without it,
	// TestWideAreaSlowAuthorIsNotStarved fails.
	outrunBurst = 50 * time.Millisecond
	// earlyBurst is for a payload with uncertified batches, whose shares the leader may have to upload. Without it,
	// WAN='n=7,mbit=4,p2p.uplink_mbit=4,kB=10,tx=200,cheat=2,cheattx=100000;for=2;for=10,fault=1' has gaps of 0.85 s
	// between blocks, instead of 0.17.
	earlyBurst = 125 * time.Millisecond
	// copiesBurst is for sending a whole payload to every operator, instead of a share.
	copiesBurst = 250 * time.Millisecond
	// leafBurst is for the shares of one block that a hub sends to its leaves. Without it,
	// the simulation's scenario hubs-flood-with-large-leaves fails.
	leafBurst = 60 * time.Millisecond
	// listBurst is for the copies of the lists that are not delivered yet. Without it, the 99th percentile of
	// TestWideAreaFairFloodBenchmark/ReservedFair doubles.
	listBurst = time.Second
	// payloadPart is the fraction of a view timeout for the shares of a proposal. Without it,
	// TestWideAreaReservationBenchmark/Builder fails.
	payloadPart = 1.0 / 8
)

// These are the costs of the protocols.
const (
	voteBytes      = 4000 // The votes and certificates per second, for each operator.
	pieceExpansion = 1.5  // The bytes that every operator uploads for each byte of a batch.
	pieceContent   = 0.93 // The fraction of those bytes that is not a header or a proof.
	shareExpansion = 3    // The bytes of all shares, for each byte of a payload or a blob.
	rowBytes       = 16   // The size of a row of a block's namespace table.
	// blocksPerSecond is a block rate that a loaded wide-area network still reaches.
	blocksPerSecond = 4
)
