// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Accusing} from "./Accusing.sol";
import {Posting} from "./Posting.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Rank, Slot} from "../../src/lib/Words.sol";
import {Cases} from "../../src/slashing/Cases.sol";
import {Offences} from "../../src/slashing/Offences.sol";

/// @notice Checks C3 to C8 for multi-operator cases. It submits two certificates for one slot, and sometimes escalates
/// the case to a fork, which costs the entire allocation.
abstract contract Convicting is Accusing, Posting {
    uint256 public forks;
    uint64 private cases;

    function convict(uint256 seed) external {
        uint64 epoch = light.currentEpoch();
        Book memory b = books[bookOf[epoch]];
        (uint256 first, uint256 second) = (signersOf(b, seed), signersOf(b, seed / 2 ** 32));
        Cases.Case memory c;
        (c.kind, c.slot, c.guilty) = (Offences.TWO_VOTES, Slot(epoch, 0, ++cases, 0), new uint256[](1));
        c.guilty[0] = first & second;
        bool want = isQuorum(b, first) && first & second != 0 && young(epoch);
        law(proveCase(c, b, first, second) == want, "C3, C4: the contract and the rules disagree about a case");
        if (!want) return;
        audit(b);
        if (seed / 2 ** 64 % 8 == 0) escalate(c, b);
        uint256 chosen = seed / 2 ** 72 % 4 == 0 ? c.guilty[0] & seed / 2 ** 76 : c.guilty[0];
        punishAll(c, b, chosen == 0 ? c.guilty[0] : chosen, seed / 2 ** 90 % 2 == 0);
    }

    function signersOf(Book memory b, uint256 seed) private pure returns (uint256) {
        return seed % 4 != 0 ? 2 ** b.n - 1 - (seed / 4 % 2 ** b.n & 1 << seed / 256 % b.n) : seed / 4 % 2 ** b.n;
    }

    function proveCase(Cases.Case memory c, Book memory b, uint256 first, uint256 second) private returns (bool got) {
        Offences.VoteBody memory x = Offences.VoteBody(keccak256(abi.encode(c.slot, 1)), Rank(c.slot.epoch, 0, 0));
        Offences.VoteBody memory y = Offences.VoteBody(keccak256(abi.encode(c.slot, 2)), Rank(c.slot.epoch, 0, 0));
        (c.digestA, c.digestB) = (this.voteOf(c.slot, x), this.voteOf(c.slot, y));
        if (c.digestA > c.digestB) (x, y, c.digestA, c.digestB) = (y, x, c.digestB, c.digestA);
        (Quorum.Certificate memory a, Quorum.Certificate memory d) =
            (certificate(b, first, c.digestA), certificate(b, second, c.digestB));
        (c.table, c.signatures) = (StakeTable.commitment(a.table), keccak256(abi.encode(a.sigma, d.sigma)));
        inParts(a, uint256(c.digestA) % 5);
        inParts(d, uint256(c.digestB) % 5);
        try slasher.proveCertificates(c.slot, x, y, a, d) {
            got = true;
        } catch {}
    }

    /// @dev A case must become a fork if and only if its offenders have more than one third of the weight.
    function escalate(Cases.Case memory c, Book memory b) private {
        (bytes32[] memory proof,) = prove(b, c.guilty[0]);
        slasher.weigh(c, c.digestA, tableOf(b), rows(b, c.guilty[0]), proof);
        (bool got,) = address(slasher).call(abi.encodeCall(slasher.escalate, (c)));
        law(got == isThird(b, c.guilty[0]), "C3, C6: the contract and the rules disagree about a fork");
        if (!got) return;
        (c.kind, c.slot) = (Offences.FORK, Slot(c.slot.epoch, 0, 0, 0));
        ++forks;
    }

    function punishAll(Cases.Case memory c, Book memory b, uint256 chosen, bool committed) private {
        bytes32 pot = keccak256(abi.encode(c.kind, address(0), c.slot));
        (uint64 slashedAt, uint256 earlier,,) = slasher.pots(pot);
        committed = committed && slashedAt == 0;
        if (committed) commit(pot, c.signatures, address(0xabcd));
        (bool[N] memory hit, bool any) = victims(c, b, chosen);
        uint64[2][N] memory before = magnitudes();
        Purse memory all = everybody();
        bool got = execute(c, b, chosen);
        law(got == any, any ? "C7: a convicted operator got away" : "C5, C8: a case took what it must not");
        law(consistent(c, before, hit), "C6, C8: a case cost the wrong operators, or the wrong part");
        if (!got) return;
        pays(pot, earlier, all, everybody());
        if (!committed) return;
        slasher.claimCase(c, address(0xabcd), 0);
        claimed(pot, address(0xabcd));
    }

    /// @dev Returns which operators in the chosen rows should be slashed, and records them as punished in the model.
    function victims(Cases.Case memory c, Book memory b, uint256 chosen)
        private
        returns (bool[N] memory hit, bool any)
    {
        // The slashable window can end after the case was proven, while the reporter's commitment is mined. That
        // does not protect the offenders of a fork.
        if (c.kind != Offences.FORK && !young(c.slot.epoch)) return (hit, false);
        for (uint256 row = 0; row < b.n; ++row) {
            (uint256 i, uint64 epoch) = (b.who[row], c.slot.epoch);
            bool free = paused & SLASHING != 0 || punished[i][epoch][c.kind] || epoch < joinedIn[i] || !punishable(i);
            if ((chosen >> row) & 1 == 0 || free) continue;
            (hit[i], any, punished[i][epoch][c.kind]) = (true, true, true);
        }
    }

    function consistent(Cases.Case memory c, uint64[2][N] memory before, bool[N] memory hit)
        private
        view
        returns (bool same)
    {
        same = true;
        for (uint256 i = 0; i < N; ++i) {
            for (uint256 set = 0; set < 2; ++set) {
                uint64 want = before[i][set];
                if (hit[i] && slashable(i, set)) want = c.kind == Offences.FORK ? 0 : want - (want + 9) / 10;
                same = same && magnitude(i, set) == want;
            }
        }
    }

    function everybody() private view returns (Purse memory sum) {
        for (uint256 i = 0; i < N; ++i) {
            Purse memory p = purseOf(i);
            (sum.all, sum.own) = (sum.all + p.all, sum.own + p.own);
        }
    }
}
