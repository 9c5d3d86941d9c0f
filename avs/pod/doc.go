// Package pod restakes the ETH of beacon chain validators in EigenLayer, and withdraws it again.
//
// An EigenPod is a contract that validators use as their withdrawal address. Deposit sends the deposits in a deposit
// tool's file. Verify proves to the pod that validators withdraw to it, after which their ETH counts as stake.
// Checkpoint updates that stake with rewards and penalties. SwitchToCompounding, Consolidate and RequestExit send
// requests to the beacon chain, and Withdraw takes ETH out of EigenLayer. FindStale and Report start an EigenPod
// checkpoint for a pod whose validator was slashed, which its owner has no reason to do.
//
// Every operation reads the chain, plans the missing transactions and simulates them. If send is true, it then sends
// them through the transaction manager in package poster, so it can be interrupted and run again.
//
// The beacon chain silently ignores invalid deposits and requests. Operations therefore apply its rules before they
// send anything, and check the result afterward. These checks trust the beacon node, and reject one that is not synced.
// Proofs need no trust, because the contracts verify them against EIP-4788. They are saved to a file as soon as they
// exist, because beacon nodes prune old states and because a machine without the key may generate them.
//
// A Pod must not be used by several goroutines at once.
package pod
