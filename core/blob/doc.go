// Package blob defines blobs and the references by which the chain orders them (docs/internals/blobs.md).
//
// A blob is a payload with the transactions of one namespace. An operator, its author, sends each operator a Savoiardi
// share. Each of them stores its share and signs a Receipt. The author then submits a Reference, which holds a quorum's
// aggregate signature, as an ordinary transaction of the namespace.
//
// A Reader decides which references of a block count. Open verifies a downloaded blob, and returns the transactions
// that take the reference's position. An error from either of them never means that a blob is empty.
package blob
