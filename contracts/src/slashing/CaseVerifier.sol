// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Quorum} from "../lib/Quorum.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Slot} from "../lib/Words.sol";
import {Cases} from "./Cases.sol";
import {FinalityErrors} from "./FinalityErrors.sol";
import {Offences} from "./Offences.sol";

/// @title CaseVerifier
/// @notice Verifies evidence that consists of certificates, and returns the case that it proves. It has no state, and
/// reads the network's settings from the slasher that calls it.
/// @dev This code does not fit into the slasher (EIP-170). Each function has the name and the arguments of a function
/// of Cases, which documents it and forwards its calldata unchanged.
contract CaseVerifier is FinalityErrors {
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
        c.table = Cases(msg.sender).AUDITOR().tableFor(c.slot.epoch, StakeTable.commitmentOf(a.table));
        require(c.table != 0, Cases.UnknownTable(c.slot.epoch));
        c.signatures = Offences.signatures(a.sigma, b.sigma);
        c.guilty = signersOf(a, c.table, Quorum.threshold(a.table.total), c.digestA);
        c.guilty = Offences.common(c.guilty, signersOf(b, c.table, 1, c.digestB));
    }

    // ---- Forks ----

    /// @dev A quorum can have any table admitted, in private and at any time. If the weights of such a table always
    /// counted, it could make one operator's accident a third of the stake.
    function escalate(Cases.Case calldata c) public view returns (Cases.Case memory fork) {
        Cases slasher = Cases(msg.sender);
        require(
            slasher.contradicted(c.table, c.digestA) || slasher.contradicted(c.table, c.digestB), Cases.ThirdNotProven()
        );
        require(slasher.AUDITOR().stands(c.slot.epoch, c.table), Cases.TableNotFinal(c.table));
        fork = c;
        (fork.kind, fork.slot) = (Offences.FORK, Slot({epoch: c.slot.epoch, era: 0, view_: 0, lane: 0}));
    }

    function proveFork(Cases.Case calldata c, Cases.Final calldata, Cases.Final calldata)
        external
        view
        returns (Cases.Case memory)
    {
        return escalate(c);
    }

    function proveFallbackFork(
        Cases.Case calldata c,
        Cases.Final calldata,
        Cases.Final calldata,
        Cases.Endorsement calldata,
        Cases.Endorsement calldata
    ) external view returns (Cases.Case memory) {
        return escalate(c);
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
}
