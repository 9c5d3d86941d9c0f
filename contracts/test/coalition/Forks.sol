// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Chain} from "./Chain.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Rank, Slot, Words} from "../../src/lib/Words.sol";
import {Cases} from "../../src/slashing/Cases.sol";
import {Offences} from "../../src/slashing/Offences.sol";

/// @notice Lets the coalition fork, and submits the evidence at any time up to its deadline.
contract Forks is Chain {
    struct Fork {
        uint256 reading;
        Slot slot;
        uint256[2] signers; // The rows that certified each branch.
    }

    /// @dev EigenLayer rounds slashed shares down. This is the tolerance for that, in wei.
    uint256 private constant ROUNDING = 1 gwei;

    Fork[] private pending;
    uint256 public punishedForks;
    uint256 public forgedForks;

    /// @dev Certifies two branches in a table that is still valid. The coalition signs both, and each honest operator
    /// signs one. In a forged table, the certificates also name the honest operators as signers of both.
    function fork(uint256 seed) public {
        form(seed);
        (uint64 due,) = light.nextRoot();
        uint64 epoch = due + 1;
        if (draw(seed, "older", 3) == 0) epoch -= uint64(draw(seed, "epoch", due + 2 - light.currentEpoch()));
        Reading memory r = readings[readingOf[epoch]];
        if (vm.getBlockNumber() > r.l1Block + WINDOW / 2) return;
        (uint256 all, uint256 both) = (2 ** r.book.n - 1, controlled(r.book));
        for (uint256 k = 0; k <= all; ++k) {
            uint256 side = k ^ draw(seed, "side", all + 1);
            if (!isQuorum(r.book, both | side) || !isQuorum(r.book, both | (all ^ side))) continue;
            pending.push(Fork(readingOf[epoch], freshSlot(epoch), [both | side, both | (all ^ side)]));
            return;
        }
    }

    /// @dev Prosecutes the latest fork, which may be a new one. Most slashes are undone after the checks, so that the
    /// coalition has stake for the rest of the run, and the same evidence is tried again after later actions.
    function prosecute(uint256 seed) external {
        if (pending.length == 0 || draw(seed, "new", 2) == 0) fork(seed);
        if (pending.length == 0) return;
        if (draw(seed, "keep", 6) == 0) return submitEvidence(seed);
        uint256 state = vm.snapshotState();
        submitEvidence(seed);
        checkHonestStake();
        vm.revertToStateAndDelete(state);
    }

    /// @dev Submits the evidence of the latest fork, now or in the last block of its window. The cost of the fork is
    /// what EigenLayer has taken from its authors since their stake was read.
    function submitEvidence(uint256 seed) private {
        Fork memory f = pending[pending.length - 1];
        pending.pop();
        Reading memory r = readings[f.reading];
        if (vm.getBlockNumber() > r.l1Block + WINDOW) return;
        if (draw(seed, "last moment", 2) == 0) vm.roll(r.l1Block + WINDOW);
        Cases.Case memory c = proveFork(f, r.book);
        if (r.isTrue || draw(seed, "audit", 4) != 0) audit(r.book);
        uint256 cost = 0;
        for (uint256 row = 0; row < r.book.n; ++row) {
            (uint256 i, uint256 before) = (r.book.who[row], slashedShares());
            execute(c, r.book, 1 << row);
            lost[i] += slashedShares() - before;
            if (!r.isTrue || (c.guilty[0] >> row) & 1 == 0) continue;
            cost += lost[i] - r.lost[i];
            yes(
                lost[i] - r.lost[i] + ROUNDING >= uint256(r.book.weight[row]) * 1 gwei,
                "C16: a fork cost less than an offender's weight"
            );
        }
        if (r.book.forgery != Forgery.None) ++forgedForks;
        if (!r.isTrue) return;
        yes(3 * (cost + ROUNDING) >= uint256(tableOf(r.book).total) * 1 gwei, "C16: a fork cost less than a third");
        ++punishedForks;
    }

    function proveFork(Fork memory f, Book memory b) private returns (Cases.Case memory c) {
        (Cases.Final memory x, Cases.Final memory y) = (branch(f, b, 0), branch(f, b, 1));
        if (commitDigest(x.child) > commitDigest(y.child)) (x, y) = (y, x);
        (c.kind, c.slot, c.guilty) = (Offences.TWO_VOTES, x.child.slot, new uint256[](1));
        (c.digestA, c.digestB) = (commitDigest(x.child), commitDigest(y.child));
        c.table = StakeTable.commitment(x.certificate.table);
        c.signatures = keccak256(abi.encode(x.certificate.sigma, y.certificate.sigma));
        c.guilty[0] = f.signers[0] & f.signers[1];
        report(abi.encodeCall(slasher.proveCertificates, (c.slot, body(x), body(y), x.certificate, y.certificate)));
        report(abi.encodeCall(slasher.proveFork, (c, x, y)));
        (c.kind, c.slot) = (Offences.FORK, Slot(f.slot.epoch, 0, 0, 0));
    }

    function report(bytes memory data) private {
        (bool ok,) = address(slasher).call(data);
        yes(ok, "C16: the evidence of a fork was rejected");
    }

    function branch(Fork memory f, Book memory b, uint256 side) private view returns (Cases.Final memory out) {
        (out.parent.slot, out.parent.payload) = (f.slot, bytes32(side));
        out.parent.height = f.slot.epoch * EPOCH_BLOCKS + 1;
        link(out.child, out.parent);
        out.certificate = certificate(b, f.signers[side], commitDigest(out.child));
    }

    function body(Cases.Final memory f) private pure returns (Offences.VoteBody memory) {
        return Offences.VoteBody(Words.hashMemory(f.child), Rank(f.parent.slot.epoch, 0, f.parent.slot.view_));
    }
}
