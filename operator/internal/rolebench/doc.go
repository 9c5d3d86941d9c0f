// Package rolebench measures one real node in each role of a network with hubs. It only contains tests, which need
// Linux.
//
// The node runs in its own process. A driver holds all secret keys, and plays the other operators over loopback
// sockets. docs/internals/hubs-performance.md has the results, and lists what the driver leaves out.
package rolebench
