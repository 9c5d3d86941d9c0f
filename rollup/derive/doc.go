// Package derive computes the blocks of an EVM rollup from a namespace of the sequencer and from Ethereum (L1). Nodes
// that read the same two chains derive the same blocks, without talking to each other.
//
// The genesis selects one of four versions of the rules, whose results must never change. New rollups use version 3,
// or version 4 if they have blobs. docs/internals/derivation.md explains both. They extend these rules of version 2:
//
//  1. A boundary is a sequencer block whose timestamp is in a later second than that of the previous boundary. The
//     rollup's starting height counts as a boundary at second 0. A group consists of the sequencer blocks after one
//     boundary, up to and including the next. A boundary that is later than the newest rollup block opens a rollup
//     block, and the next boundary closes it. The opening block alone determines the timestamp, PREVRANDAO and the
//     inbox entries, so they are fixed before any transaction of the group is ordered.
//  2. The timestamp is the opening block's second, and PREVRANDAO is its hash. parentBeaconBlockRoot is the hash of
//     the finalized L1 block that it refers to. The base fee follows EIP-1559, and the gas limit is that of the
//     genesis. Rules.FeeRecipient receives the priority fees. It also receives the base fees, rounded down to gwei, as
//     a withdrawal whose validator index is the rollup's chain id.
//  3. Inbox entries come first, in order. An entry is due if it is in the L1 block that the opening block refers to or
//     an earlier one, or if it is at least Rules.Deadline seconds old. A block takes the first MaxSignatures due
//     entries that are not done. It credits their deposits at its end, as withdrawals. If a forced transaction does
//     not fit, or follows a deposit that this block credits, it and all later forced transactions wait for the next
//     block. An invalid forced transaction is dropped.
//  4. The sequenced transactions follow, group by group. A block first retries the groups that the previous
//     RetryWindow-1 blocks completed. It then takes the groups that are not complete, up to the closing block, while
//     they total at most 1,024 groups and twice the limits of rule 5. An invalid transaction is skipped. If its nonce
//     is too high, it runs directly after its predecessor. If a transaction does not fit, the block ends, and the next
//     block continues with the same group. A transaction that does not fit into an empty block is invalid.
//  5. A sequencer transaction is an Ethereum transaction in the encoding of eth_sendRawTransaction, or a Batch of
//     them. Anything else is ignored, as are blob transactions and entries shorter than 64 bytes. If there are
//     Rules.Submitters, only batches that one of them signed count. A group is read up to MaxSignatures entries and
//     signed batches, valid or not. A sequencer transaction that would take it beyond MaxGroupBytes is ignored.
//  6. extraData holds the Cursor, which is all the state that derivation needs in addition to the two chains.
//  7. If Ethereum has accepted no checkpoint for more than Rules.Silence L1 blocks, the sequencer has an outage. Each
//     further finalized L1 block then produces a rollup block from the inbox alone. Its timestamp is that of the L1
//     block, or the parent's plus one if that is later. The first such block follows the last rollup block whose
//     closing block the last checkpoint covers, and any later blocks are rolled back. The next checkpoint ends the
//     outage. The groups that were incomplete or being retried, and all later ones, then form a backlog. While blocks
//     replay the backlog, sequenced transactions only fill them up to the gas target, so that the base fee does not
//     rise. The replay ends when no backlog remains, or after two blocks for each group of the initial backlog.
//  8. Partners are rollups that list each other in their genesis and start at the same place, so their blocks have the
//     same numbers and timestamps. ETH that a block sends to a partner through the Outbox is credited at the end of
//     the partner's block with the same number, as a withdrawal whose validator index is the sender's chain id. A node
//     therefore derives the blocks of its partners too.
//
// Two more rules apply if the rollup sells the right to order its transactions (Rules.Sale):
//
//  9. A preconfirmed section comes between the inbox entries and the sequenced transactions. It consists of the
//     preconfirmations that count (see market.Stream) for the seconds after the parent's timestamp, up to the block's
//     own. Their first MaxSignatures entries for the rollup and its partners are tried once, in order. The section can
//     use half of the gas and half of the bytes that the inbox entries have left, and nothing during a replay. If the
//     block's round has a preconfer, it receives all priority fees of the block. A block is complete when no further
//     preconfirmation can count for it. In rule 7, the checkpoint must cover that sequencer block too. Blocks of an
//     outage have no preconfirmed section, and the preconfirmations of rolled-back blocks are not replayed.
//  10. A tied transaction (see package tie) is invalid, unless a preconfirmation has exactly the transactions of its
//     tie for the rollup and its partners, in order, all of type 2 and on different rollups, and all of them succeed.
//     Once the gas limits of a section's invalid ties exceed the block's gas limit, its further ties are invalid too.
//
// One more rule applies if the rollup has Rules.FairOrder, Rules.Encrypted or both:
//
//  11. Before rule 5, the transactions of each sequencer block are replaced by those that its cut-offs deliver (see
//     package fair), and then each ciphertext is replaced by its plaintext (see package encrypted). Decryption keys
//     count without being in a list. A rollup block is complete when the sequencer blocks up to its closing block wait
//     for no key, in any partner's namespace. In rule 7, the checkpoint must cover that sequencer block too.
//
// Version 3 adds these rules, which bound the work that junk causes:
//
//  12. A labeled batch has at least MinBatchBytes, and its last entry names the sender of each other entry (see
//     Batch.Labeled). The limits of rule 5 only apply to other data, and are MaxUnlabeled entries and 1 MiB. A group
//     also keeps each labeled batch that it does not have yet, if it is signed as rule 5 requires. While those exceed
//     MaxGroupBytes, it drops the last one. With Rules.Submitters, it drops the last one with the lowest salt. In rule
//     4, the groups may total 10 MiB and twice MaxSignatures unlabeled entries.
//  13. A labeled transaction is first compared with the account that its label names. If the nonce, the balance, the
//     base fee or a tie rules it out, or if its gas limit is below 21,000 or too high for a block that is still empty,
//     rule 4 skips it without a signature check. If it is invalid for any other reason, or has a different sender, the
//     block rejects the rest of its batch. The retry of a group ends after 4 rejected batches, or after it has skipped
//     512 transactions with unused nonces.
//
// One more rule applies in version 3 if the rollup has Rules.Blobs:
//
//  14. Before rule 5, each reference that counts (see blob.Reader) is replaced by the transactions of its blob, unless
//     the blobs of its sequencer block would then exceed MaxBlobBytes. All other references are removed. A reference
//     does not count as repeated because of a block before the rollup's start.
//
// Version 4 only adds this rule:
//
//  15. In rule 14, a blob of less than 128 KiB counts as that large, and is considered after all larger blobs of its
//     sequencer block. Its transactions still take the position of its reference.
//
// Version 1 differs as follows:
//
//   - Rules 1 to 3 use the closing block instead of the opening block. It is the first sequencer block in a later
//     second than the newest rollup block.
//   - Priority fees go to the coinbase of the genesis block, and base fees are burned.
//   - A block takes up to MaxDeposits deposits. A forced transaction cannot spend a deposit of the same block.
//   - A block tries all transactions that were sequenced after the block RetryWindow blocks before it. It skips those
//     that do not fit. There is no backlog, and there are no limits in rule 5.
//
// A Pipeline turns sequencer blocks into Attributes and needs no EVM. Build executes them with go-ethereum, and
// BuildTogether executes those of partners. No other execution client has been tested. op-geth cannot be used, because
// it needs extraData for itself and rejects withdrawals.
package derive
