// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Finality} from "../lib/Finality.sol";
import {Quorum} from "../lib/Quorum.sol";
import {Statements} from "../lib/Statements.sol";
import {BlockWords, Slot, Words} from "../lib/Words.sol";
import {Cases} from "./Cases.sol";
import {Offences} from "./Offences.sol";

/// @title CaseVerifier
/// @notice Verifies evidence that consists of certificates, and returns the case that it proves. It has no state, and
/// reads the network's settings from the slasher that calls it.
/// @dev This code does not fit into the slasher (EIP-170). Each function has the name and the arguments of a function
/// of Cases, which documents it and forwards its calldata unchanged.
contract CaseVerifier {
    using Words for BlockWords;

    // ---- Offenses ----

    function proveCertificates(
        Slot calldata slot,
        Offences.VoteBody calldata a,
        Offences.VoteBody calldata b,
        Quorum.Certificate calldata certificateA,
        Quorum.Certificate calldata certificateB
    ) external view returns (Cases.Case memory c) {
        (c.kind, c.slot) = (Offences.TWO_VOTES, slot);
        (c.digestA, c.digestB) = (Offences.voteDigest(domain(), slot, a), Offences.voteDigest(domain(), slot, b));
        require(c.digestA != c.digestB, Offences.NotConflicting());
        findGuilty(c, certificateA, certificateB);
        // Both orders give the same case.
        if (c.digestA > c.digestB) {
            (c.digestA, c.digestB) = (c.digestB, c.digestA);
            c.signatures = Offences.signatures(certificateB.sigma, certificateA.sigma);
        }
    }

    function proveLyingCertificates(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Quorum.Certificate calldata certificate,
        Quorum.Certificate calldata group
    ) external view returns (Cases.Case memory c) {
        c = lie(slot, vote, timeout, 0, false);
        findGuilty(c, certificate, group);
    }

    function proveLyingCertificatesAfterFallback(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Offences.Election calldata election,
        Quorum.Certificate calldata certificate,
        Quorum.Certificate calldata group
    ) external view returns (Cases.Case memory c) {
        c = lie(slot, vote, timeout, election.root, Offences.elects(election, timeout.era, slot));
        findGuilty(c, certificate, group);
    }

    function lie(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        bytes32 lanes,
        bool elected
    ) private view returns (Cases.Case memory c) {
        Offences.checkLie(slot, vote.justify, timeout, elected);
        (c.kind, c.slot) = (Offences.LYING_TIMEOUT, Offences.slotOf(timeout));
        c.digestA = Offences.voteDigest(domain(), slot, vote);
        c.digestB = Offences.timeoutDigest(domain(), timeout, lanes);
    }

    /// @dev Completes a case with the operators that are both in a quorum for its first digest and in a group of any
    /// weight for its second digest.
    function findGuilty(Cases.Case memory c, Quorum.Certificate calldata a, Quorum.Certificate calldata b)
        private
        view
    {
        c.table = tableOf(c.slot.epoch);
        c.signatures = Offences.signatures(a.sigma, b.sigma);
        c.guilty = signersOf(a, c.table, Quorum.threshold(a.table.total), c.digestA);
        c.guilty = Offences.common(c.guilty, signersOf(b, c.table, 1, c.digestB));
    }

    // ---- Forks ----

    function proveFork(Cases.Case calldata c, Cases.Final calldata a, Cases.Final calldata b)
        external
        view
        returns (Cases.Case memory)
    {
        Finality.checkCommit(a.child, a.parent, a.parent.hash());
        Finality.checkCommit(b.child, b.parent, b.parent.hash());
        return escalate(c, a, b);
    }

    function proveFallbackFork(
        Cases.Case calldata c,
        Cases.Final calldata a,
        Cases.Final calldata b,
        Cases.Endorsement calldata endorsementA,
        Cases.Endorsement calldata endorsementB
    ) external view returns (Cases.Case memory) {
        checkCommit(a, endorsementA);
        checkCommit(b, endorsementB);
        return escalate(c, a, b);
    }

    /// @dev Reverts unless a certificate for the child commits the parent, in a steady era or in an elected lane. A
    /// quorum must name the lane, because any smaller group could consist of offenders only.
    function checkCommit(Cases.Final calldata f, Cases.Endorsement calldata e) private view {
        Slot calldata slot = f.child.slot;
        if (slot.lane == 0) return Finality.checkCommit(f.child, f.parent, f.parent.hash());
        Finality.checkLane(f.child, f.parent);
        require(Offences.elects(e.election, e.era, slot), Cases.LaneNotElected());
        // `finalBlock` checks that the certificate's table is this one.
        bytes32 table = tableOf(slot.epoch);
        uint256[] memory counted = new uint256[]((uint256(f.certificate.table.n) + 255) / 256);
        uint256 weight = 0;
        for (uint256 i = 0; i < e.groups.length; ++i) {
            Cases.Group calldata g = e.groups[i];
            bytes32 digest =
                Statements.timeout(domain(), slot.epoch, e.era, e.view_, Statements.hash(g.high), e.election.root);
            addDisjoint(counted, signersOf(g.certificate, table, g.weight, digest));
            weight += g.weight;
        }
        require(weight >= Quorum.threshold(f.certificate.table.total), Cases.LaneNotElected());
    }

    function addDisjoint(uint256[] memory counted, uint256[] memory signers) private pure {
        for (uint256 i = 0; i < signers.length; ++i) {
            require(counted[i] & signers[i] == 0, Cases.LaneNotElected());
            counted[i] |= signers[i];
        }
    }

    function escalate(Cases.Case calldata c, Cases.Final calldata a, Cases.Final calldata b)
        private
        view
        returns (Cases.Case memory fork)
    {
        (uint64 heightA, bytes32 hashA) = finalBlock(c.slot.epoch, a);
        (uint64 heightB, bytes32 hashB) = finalBlock(c.slot.epoch, b);
        require(heightA == heightB && hashA != hashB && c.kind != Offences.FORK, Cases.NoFork());
        fork = c;
        fork.kind = Offences.FORK;
        fork.slot = Slot({epoch: c.slot.epoch, era: 0, view_: 0, lane: 0});
    }

    /// @dev Verifies the certificate of a commit, and returns the block that it proves to be final.
    function finalBlock(uint64 epoch, Cases.Final calldata f) private view returns (uint64 height, bytes32 blockHash) {
        uint64 own = f.child.slot.epoch;
        require(own == epoch || own == epoch + 1, Cases.NoFork());
        bytes32 digest =
            Statements.vote(domain(), Statements.hash(f.child.slot), f.child.hash(), Statements.rankOf(f.parent.slot));
        signersOf(f.certificate, tableOf(own), Quorum.threshold(f.certificate.table.total), digest);
        if (f.path.length == 0) return (f.parent.height, f.parent.hash());
        require(Finality.inTree(f.parent, f.height, f.blockHash, f.path), Cases.NoFork());
        return (f.height, f.blockHash);
    }

    // ---- Helpers ----

    function domain() private view returns (bytes32) {
        return Cases(msg.sender).DOMAIN();
    }

    /// @dev Verifies a certificate and returns the bitmap of its signers.
    function signersOf(Quorum.Certificate calldata c, bytes32 table, uint256 minimum, bytes32 digest)
        private
        view
        returns (uint256[] memory)
    {
        return Cases(msg.sender).VERIFIER().verify(c, table, minimum, digest);
    }

    function tableOf(uint64 epoch) private view returns (bytes32 table) {
        table = Cases(msg.sender).AUDITOR().tableOf(epoch);
        require(table != 0, Cases.UnknownTable(epoch));
    }
}
