// Package txplan runs the plan of a command that sends transactions. It simulates the plan, and then prints it as a dry
// run, exports it for a multisig, or sends it through the transaction manager.
//
// An Account simulates and sends, and an Output prints and exports. The public packages avs/enroll and avs/pod send
// their own steps, because they plan again between transactions. Their steps are converted for the Output.
//
// The names and the JSON encoding of plans and calls are stored in the transaction journal. They must not change,
// because a release has to resume the commands that an earlier release left unfinished.
package txplan
