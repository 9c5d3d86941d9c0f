// Package altda implements the server side of the OP Stack's alt-DA protocol on top of the verifying client
// (docs/rollups/op-stack.md).
//
// op-batcher sends each input to POST /put and posts the returned commitment to Ethereum. op-node reads the commitment
// there and requests the input with GET /get/0x…. op-node does not check the response for a generic commitment, so this
// server verifies every input against the stake table before it returns the input or its commitment.
//
// The server stores no inputs. Run starts the HTTP server, and one goroutine each to poll the chain for the health
// check, to find nodes that do not respond, and to check that a node keeps the inputs permanently.
package altda
