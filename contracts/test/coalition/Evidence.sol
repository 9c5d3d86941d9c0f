// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ICore} from "../World.sol";
import {Chain} from "./Chain.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {Rank, Slot} from "../../src/lib/Words.sol";
import {Cases} from "../../src/slashing/Cases.sol";
import {Offences} from "../../src/slashing/Offences.sol";

/// @notice Turns the signatures that operators have made into calls of the slasher, in any table, and measures what
/// EigenLayer takes as a result. Calls that revert are ignored.
abstract contract Evidence is Chain {
    /// @dev A certified vote, and the signatures that conflict with it. Its bitmaps have one bit for each member.
    struct Offense {
        uint256 reading; // The table in which the chain certified the vote.
        Slot slot;
        bool timeouts; // Whether the conflicting statements are timeouts that hide the vote's justify, or other votes.
        uint256 voters;
        uint256 others; // The signers of a conflicting statement. Only those that are also voters are offenders.
        bool apart; // Whether each of them has signed a different statement.
    }

    /// @dev The evidence against the offenders that signed the same conflicting statement.
    struct Joint {
        Cases.Case verdict;
        bytes32 vote;
        uint256 offenders; // The members that have signed both statements. A forged table also names other ones.
        bytes proof; // The call that proves the case. It is empty if there are no such offenders.
    }

    /// @dev EigenLayer rounds slashed shares down. This is the tolerance for that, in wei.
    uint256 private constant ROUNDING = 1 gwei;
    uint256 internal constant ALLOCATED = 5e17;

    // The magnitude that each member outside the coalition may lose, because of what its key has signed.
    uint256[N] internal liable;

    function jointsOf(Offense memory o, Book memory b) internal view returns (Joint[N] memory joints) {
        for (uint64 group = 0; group < (o.apart ? N : 1); ++group) {
            joints[group] = jointOf(o, b, group);
        }
    }

    function jointOf(Offense memory o, Book memory b, uint64 group) private view returns (Joint memory j) {
        uint256 others = o.apart ? o.others & 1 << group : o.others;
        Cases.Case memory c = j.verdict;
        c.guilty = new uint256[](1);
        c.guilty[0] = rowsOf(b, o.voters) & rowsOf(b, others);
        if (others == 0 || c.guilty[0] == 0) return j;
        Rank memory justify = Rank(o.slot.epoch, 0, o.slot.view_ - 1);
        Offences.VoteBody memory vote = Offences.VoteBody(0, justify);
        Offences.VoteBody memory second = Offences.VoteBody(bytes32(uint256(group) + 1), justify);
        Offences.TimeoutBody memory t =
            Offences.TimeoutBody(o.slot.epoch, 0, o.slot.view_, Rank(o.slot.epoch, 0, group));
        (j.vote, j.offenders) = (this.voteOf(o.slot, vote), o.voters & others);
        (c.kind, c.slot, c.table) = (o.timeouts ? Offences.LYING_TIMEOUT : Offences.TWO_VOTES, o.slot, commitmentOf(b));
        (c.digestA, c.digestB) = (j.vote, o.timeouts ? this.timeoutOf(t) : this.voteOf(o.slot, second));
        Quorum.Certificate memory x = certificate(b, rowsOf(b, o.voters), c.digestA);
        Quorum.Certificate memory y = certificate(b, rowsOf(b, others), c.digestB);
        j.proof = o.timeouts
            ? abi.encodeCall(slasher.proveLyingCertificates, (o.slot, vote, t, x, y))
            : abi.encodeCall(slasher.proveCertificates, (o.slot, vote, second, x, y));
        if (!o.timeouts && c.digestA > c.digestB) (c.digestA, c.digestB, x, y) = (c.digestB, c.digestA, y, x);
        c.signatures = keccak256(abi.encode(x.sigma, y.sigma));
    }

    /// @dev Returns a joint that has offenders, if there is one.
    function firstOf(Joint[N] memory joints) internal pure returns (Joint memory) {
        uint256 k = 0;
        while (k < N - 1 && joints[k].proof.length == 0) ++k;
        return joints[k];
    }

    /// @dev Returns the case as it is after an escalation.
    function asFork(Cases.Case memory c) internal pure returns (Cases.Case memory) {
        Slot memory slot = Slot(c.slot.epoch, 0, 0, 0);
        return Cases.Case(Offences.FORK, slot, c.digestA, c.digestB, c.table, c.signatures, c.guilty);
    }

    /// @dev Submits the certificates, and returns whether the slasher has accepted all of them.
    function proveAll(Joint[N] memory joints) internal returns (bool all) {
        all = true;
        for (uint256 k = 0; k < N; ++k) {
            if (joints[k].proof.length == 0) continue;
            callAs(address(this), address(slasher), joints[k].proof);
            all = all && slasher.proven(keccak256(abi.encode(joints[k].verdict)));
        }
    }

    /// @dev Counts the offenders of one list against the vote of another, and escalates the cases of the latter.
    function escalateAll(Joint[N] memory joints, Joint[N] memory counted, Book memory b) internal {
        for (uint256 k = 0; k < N; ++k) {
            if (counted[k].proof.length == 0) continue;
            Cases.Case memory c = counted[k].verdict;
            (bytes32[] memory proof,) = prove(b, c.guilty[0]);
            try slasher.weigh(c, firstOf(joints).vote, tableOf(b), rows(b, c.guilty[0]), proof) {} catch {}
        }
        for (uint256 k = 0; k < N; ++k) {
            if (joints[k].proof.length != 0) try slasher.escalate(joints[k].verdict) {} catch {}
        }
    }

    /// @dev Executes the cases or their escalations for some members, and returns the members that were slashed.
    function executeAll(Joint[N] memory joints, Book memory b, uint256 who, bool escalated)
        internal
        returns (uint256 slashed)
    {
        for (uint256 k = 0; k < N * b.n; ++k) {
            (Cases.Case memory c, uint256 row) = (joints[k % N].verdict, k / N);
            if (joints[k % N].proof.length == 0 || !has(c.guilty[0], row) || !has(who, b.who[row])) continue;
            if (!slashRow(escalated ? asFork(c) : c, b, row)) continue;
            holds(has(joints[k % N].offenders | coalition, b.who[row]), "C15: a key was slashed for another key");
            slashed |= 1 << b.who[row];
        }
    }

    /// @dev Adds the shares that EigenLayer takes to `lost`, including those of queued withdrawals.
    function slashRow(Cases.Case memory c, Book memory b, uint256 row) private returns (bool) {
        uint256[2] memory before = [slashCount(0), slashCount(1)];
        if (!execute(c, b, 1 << row)) return false;
        for (uint32 set = 0; set < 2; ++set) {
            for (uint256 id = slashCount(set); id > before[set]; --id) {
                lost[b.who[row]][set] += manager.getBurnOrRedistributableShares(setOf(set), id, strategies[set]);
            }
        }
        return true;
    }

    function slashCount(uint32 set) private view returns (uint256) {
        return ICore(address(core)).getSlashCount(setOf(set));
    }

    /// @dev Returns whether the offenders have more than one third of the weight, and each has lost all of its weight
    /// since the table was read.
    function aThirdHasPaid(Offense memory o) internal view returns (bool) {
        Reading memory r = readings[o.reading];
        uint256 guilty = rowsOf(r.book, o.voters & o.others);
        for (uint256 row = 0; row < r.book.n; ++row) {
            (uint256 i, uint256 cost) = (r.book.who[row], ROUNDING);
            for (uint256 set = 0; set < 2; ++set) {
                cost += (lost[i][set] - r.lost[i][set]) * r.value[set] / 1e18;
            }
            if (has(guilty, row) && cost < uint256(r.book.weight[row]) * 1 gwei) return false;
        }
        return isThird(r.book, guilty);
    }

    /// @notice Reverts if a member outside the coalition has lost more than it is liable for.
    function check() public view {
        for (uint256 k = 0; k < 2 * N; ++k) {
            uint256 i = k / 2;
            if (has(coalition, i)) continue;
            uint256 loss = 1e18 - ICore(address(core)).getMaxMagnitude(members[i], strategies[k % 2]);
            if (liable[i] == 0) holds(loss == 0, "C15: an honest operator lost stake");
            else holds(loss <= liable[i], "C18: an accident cost more than the ordinary share");
        }
    }
}
