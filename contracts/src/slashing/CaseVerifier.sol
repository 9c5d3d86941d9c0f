// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Quorum} from "../lib/Quorum.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Slot} from "../lib/Words.sol";
import {Cases} from "./Cases.sol";
import {FinalityErrors} from "./FinalityErrors.sol";
import {Offences} from "./Offences.sol";
import {TableAuditor} from "./TableAuditor.sol";

/// @title CaseVerifier
/// @notice Verifies evidence that consists of certificates, and returns the case that it proves. It reads the
/// network's settings from the slasher that calls it, and keeps separate records for each caller.
/// @dev This code does not fit into the slasher (EIP-170). Each function that returns a case has the name and the
/// arguments of a function of Cases, which documents it and forwards its calldata unchanged.
contract CaseVerifier is FinalityErrors {
    /// @notice Whether a slasher has escalated a case against this vote in an admitted table that stood at the time.
    mapping(address slasher => mapping(bytes32 table => mapping(bytes32 vote => bool))) public forked;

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
    /// Once a case is escalated, anyone must be able to slash the whole third for the fork. The rows of an admitted
    /// table must therefore be public, and the other cases against the vote do not need the table to stand any longer.
    function escalate(Cases.Case calldata c) public view returns (Cases.Case memory fork) {
        Cases slasher = Cases(msg.sender);
        require(
            slasher.contradicted(c.table, c.digestA) || slasher.contradicted(c.table, c.digestB), Cases.ThirdNotProven()
        );
        if (!forked[msg.sender][c.table][c.digestA] && !forked[msg.sender][c.table][c.digestB]) {
            TableAuditor auditor = slasher.AUDITOR();
            require(auditor.stands(c.slot.epoch, c.table), Cases.TableNotFinal(c.table));
            require(auditor.tableOf(c.slot.epoch) != 0 || isPublic(auditor, c.table), Cases.TableNotAudited(c.table));
        }
        fork = c;
        (fork.kind, fork.slot) = (Offences.FORK, Slot({epoch: c.slot.epoch, era: 0, view_: 0, lane: 0}));
    }

    /// @notice Records the escalation of a case in `forked`, for each of its digests that a third has contradicted.
    /// @dev An escalation that relied on such a record adds none. A quorum could otherwise extend the record of a
    /// made-up vote to a real one, long after its false table has ceased to stand.
    function noteFork(uint64 epoch, bytes32 table, bytes32 digestA, bytes32 digestB) external {
        Cases slasher = Cases(msg.sender);
        TableAuditor auditor = slasher.AUDITOR();
        if (auditor.tableOf(epoch) != 0 || !auditor.stands(epoch, table)) return;
        if (slasher.contradicted(table, digestA)) forked[msg.sender][table][digestA] = true;
        if (slasher.contradicted(table, digestB)) forked[msg.sender][table][digestB] = true;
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

    /// @dev Returns whether events contain all rows of a table: those of its audit, or of the light client's snapshot.
    function isPublic(TableAuditor auditor, bytes32 table) private view returns (bool) {
        return auditor.verdict(table) != TableAuditor.Verdict.Incomplete || auditor.trusted(table);
    }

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
