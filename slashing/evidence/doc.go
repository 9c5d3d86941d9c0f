// Package evidence represents and verifies proofs of slashable offenses. A proof consists of two statements that the
// same key signed, and that an honest operator never signs together (see docs/internals/protocol.md).
//
// Each offense is a predicate over two signed statements, defined in verify.go. The consensus state machine detects
// offenses and reports them with its Accuse effect. Evidence is transmitted in a canonical encoding, and Verify needs
// only the epoch's stake table to check it. An evidence ID is derived from the kind, the operator and the slot. It does
// not depend on the order or content of the statements, so one offense is one case however often it is reported.
//
// This package does not slash. The contract does that, with the arguments that Votes, Proposals and Lie return. The
// package only imports core, has no global state and starts no goroutines. Operator nodes, the evidence store and the
// slasher use it. Values must not be modified after New or Decode.
package evidence
