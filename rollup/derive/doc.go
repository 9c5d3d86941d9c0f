// Package derive makes Ethereum blocks out of a namespace of the sequencer and out of Ethereum. Every node that reads
// the same two chains gets the same blocks; nodes need not know each other. These are all the rules.
//
//  1. The first sequencer block of a later second than the newest rollup block's timestamp closes a rollup block, empty
//     or not. That second is the new block's timestamp. Seconds without a sequencer block have none.
//  2. Number, parent, base fee and blob fee follow from the parent as on Ethereum; gas limit and fee recipient are the
//     genesis block's. PREVRANDAO is the hash of the closing sequencer block: its leader can try many, unlike with
//     client.Randomness. parentBeaconBlockRoot is the hash of the L1 block which that one names as final, so contracts
//     read it by EIP-4788.
//  3. First come the entries of the inbox on L1 that are not done, by number: from L1 blocks up to the named one, and,
//     if that one is old, all that are older than Rules.Deadline. So no leader can hold them back. Deposits are
//     withdrawals as Ethereum's own blocks have them. An entry for which gas, bytes or MaxDeposits leave no room waits
//     for the next block, and all behind it with it.
//  4. Then come the namespace's transactions in the sequencer's order, from the closing block back to where the block
//     Patience before this one ended. What Ethereum would refuse at its place is left out and stands in the way of
//     nothing; it is tried again as long as it is in this range. A transaction that came before its predecessor of the
//     same account is executed right after it.
//  5. A sequencer transaction is one Ethereum transaction, encoded as eth_sendRawTransaction takes it, or a Batch of
//     them. Everything else, and what carries blobs, counts for nothing: anybody may write into a namespace. Where the
//     genesis names submitters, only batches that one of them signed count: a flood of others' costs a signature each.
//  6. extraData is the Cursor: the last sequencer height, the last L1 block, the next entry of the inbox, and rule 7's
//     L1 block. With it a node goes on after a restart, and the genesis block's says where a rollup begins.
//  7. When the sequencer's last checkpoint on Ethereum is older than Rules.Silence L1 blocks, each further final L1
//     block makes a rollup block from the inbox alone, with its own time or the parent's next second. The first of them
//     stands on the last rollup block of sequencer blocks up to that checkpoint: what a node derived beyond it is taken
//     back. The next checkpoint ends this, and the sequencer's blocks behind the old one follow by rules 1 to 6.
//  8. Partners are rollups that name each other in their genesis and begin at the same place, so that the same
//     sequencer blocks close their blocks. Ether that a block's transactions send to a partner through the Outbox is
//     given out at the end of the partner's block of the same number, as a withdrawal with the sender's chain id as
//     validator. Only who executes a rollup knows that the ether was there: a node derives its partners as well, block
//     by block.
//
// A Pipeline applies rules 1, 3, 5, 6 and 7 and needs no EVM. Build executes its Attributes with go-ethereum, and
// BuildTogether executes those of partners. No other execution client has been tested. op-geth cannot be used, because
// it needs extraData for itself and rejects withdrawals. A Pipeline is not safe for concurrent use.
package derive
