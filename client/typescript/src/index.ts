export { parseJSON, type Integer } from "./bytes.js";
export { Client, NodeError, type Options } from "./client.js";
export { maxEncoded, TooLargeError } from "./encoding.js";
export type * as api from "./types.js";
export { NotYetKnownError, ProofError, transactionName, Verifier, type VerifiedNamespace } from "./verifier.js";
