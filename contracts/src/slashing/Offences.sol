// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {G1Point} from "../interfaces/EigenLayer.sol";
import {BlockTree} from "../lib/BlockTree.sol";
import {Statements} from "../lib/Statements.sol";
import {Rank, Slot} from "../lib/Words.sol";

/// @title Offences
/// @notice Checks whether two statements form a slashable offense (docs/internals/protocol.md, section 8), and finds
/// the operators that signed both of two certificates.
library Offences {
    using Statements for Slot;
    using Statements for Rank;

    error NotConflicting();
    error NotCanonical();
    error NoLie();
    error NobodyGuilty();

    /// @dev The kinds of offense. These numbers are hashed into evidence IDs.
    uint8 internal constant TWO_VOTES = 1;
    uint8 internal constant TWO_PROPOSALS = 2;
    uint8 internal constant LYING_TIMEOUT = 3;
    uint8 internal constant FORK = 4;

    /// @dev The fields of a vote other than its slot.
    struct VoteBody {
        bytes32 blockHash;
        Rank justify;
    }

    /// @dev The fields of a timeout. `view_` is the maximum uint64 in an era timeout. `high` is the rank of the
    /// signer's high QC.
    struct TimeoutBody {
        uint64 epoch;
        uint64 era;
        uint64 view_;
        Rank high;
    }

    /// @dev The `elected` field of a timeout, which is the root of a tree with the elected lane of each earlier
    /// fallback era of the epoch. `path` proves one of those lanes.
    struct Election {
        bytes32 root;
        bytes32[] path;
    }

    function voteDigest(bytes32 domain, Slot calldata slot, VoteBody calldata v) internal pure returns (bytes32) {
        return Statements.vote(domain, slot.hash(), v.blockHash, v.justify.hash());
    }

    function timeoutDigest(bytes32 domain, TimeoutBody calldata t, bytes32 elected) internal pure returns (bytes32) {
        return Statements.timeout(domain, t.epoch, t.era, t.view_, t.high.hash(), elected);
    }

    function slotOf(TimeoutBody calldata t) internal pure returns (Slot memory) {
        return Slot({epoch: t.epoch, era: t.era, view_: t.view_, lane: 0});
    }

    /// @notice Returns whether a timeout of `era` names the lane of `slot` as the elected lane of the slot's era.
    function elects(Election calldata e, uint64 era, Slot calldata slot) internal pure returns (bool) {
        return BlockTree.verify(e.root, era / 2, slot.era / 2, keccak256(abi.encode(slot.era, slot.lane)), e.path);
    }

    /// @notice Reverts unless two digests for one slot (E1 or E2) differ and are in ascending order. The fixed order
    /// gives the evidence a single canonical form.
    function checkConflict(bytes32 digestA, bytes32 digestB) internal pure {
        require(digestA != digestB, NotConflicting());
        require(digestA < digestB, NotCanonical());
    }

    /// @notice Reverts unless a vote and a timeout form an E3 offense that L1 can slash. Both must be in the same
    /// epoch. The vote must not come after the timeout, and the timeout must report a high QC below the vote's justify.
    /// @param elected Whether the timeout names the vote's lane as elected. A vote for the second block of a lane only
    /// counts in that case, because an honest operator votes for the second block of every lane, and raises its high QC
    /// only for the elected one.
    function checkLie(Slot calldata slot, Rank calldata justify, TimeoutBody calldata t, bool elected) internal pure {
        require(slot.epoch == t.epoch && justify.epoch == t.epoch && t.high.epoch == t.epoch, NoLie());
        require(slot.lane == 0 || slot.view_ == 1 || elected, NoLie());
        require(slot.era < t.era || (slot.era == t.era && slot.view_ <= t.view_), NoLie());
        require(t.high.era < justify.era || (t.high.era == justify.era && t.high.view_ < justify.view_), NoLie());
    }

    /// @notice Returns the operators that are in both of two bitmaps of the same length, and overwrites `a`. It reverts
    /// if there are none.
    function common(uint256[] memory a, uint256[] memory b) internal pure returns (uint256[] memory) {
        uint256 any = 0;
        for (uint256 i = 0; i < a.length; ++i) {
            a[i] &= b[i];
            any |= a[i];
        }
        require(any != 0, NobodyGuilty());
        return a;
    }

    function has(uint256[] calldata bitmap, uint256 index) internal pure returns (bool) {
        return index / 256 < bitmap.length && (bitmap[index / 256] >> (index % 256)) & 1 == 1;
    }

    function signatures(G1Point calldata a, G1Point calldata b) internal pure returns (bytes32) {
        return keccak256(abi.encode(a, b));
    }
}
