// Package traces exports the lifecycle of transactions and views to an OpenTelemetry collector. A transaction is traced
// from its submission to this node, through the mempool and consensus, to its checkpoint on Ethereum. A view is traced
// from when this node enters it, together with the block that was decided from it.
//
// If no collector is configured, the Tracer is nil, and its methods do nothing. Spans are sent as OTLP JSON over HTTP,
// only to the configured URL. Environment variables, proxies and redirects are ignored. The package does not use
// OpenTelemetry's own exporter, which would link gRPC into the binary.
//
// A trace ID is the first half of the transaction's hash, or of a hash of the view. All operators therefore sample the
// same traces and contribute to them, and a transaction's trace can be found from its hash. Tracing never blocks
// consensus, because spans are dropped if the queue is full.
package traces
