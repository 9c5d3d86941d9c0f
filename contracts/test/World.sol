// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {EquivocationSlasher} from "../src/EquivocationSlasher.sol";
import {BountyTreasury} from "../src/BountyTreasury.sol";
import {EspressoAVS} from "../src/EspressoAVS.sol";
import {LightClient} from "../src/LightClient.sol";
import {G1Point, G2Point, IAllocationManager, IDelegationManager, OperatorSet} from "../src/interfaces/EigenLayer.sol";
import {BN254} from "../src/lib/BN254.sol";
import {Quorum} from "../src/lib/Quorum.sol";
import {StakeTable} from "../src/lib/StakeTable.sol";
import {Statements} from "../src/lib/Statements.sol";
import {BlockWords, Rank, Slot, Words} from "../src/lib/Words.sol";
import {Offences} from "../src/slashing/Offences.sol";
import {Punishment} from "../src/slashing/Punishment.sol";

/// @dev The AllocationManager functions that only operators and EigenLayer's pauser call.
interface ICore {
    struct RegisterParams {
        address avs;
        uint32[] operatorSetIds;
        bytes data;
    }

    function registerForOperatorSets(address operator, RegisterParams calldata params) external;
    function pause(uint256 status) external;
    function unpause(uint256 status) external;
}

interface IStrategyManager {
    function getPendingSlashIds(OperatorSet calldata set) external view returns (uint256[] memory);
    function clearBurnOrRedistributableShares(OperatorSet calldata set, uint256 slashId)
        external
        returns (uint256[] memory);
}

/// @dev Loads the chain state that contracts/build.sh generates with TestForgeWorld. It has the real EigenLayer core,
/// our contracts, and five operators in both operator sets. Each operator has 10 times its own stake delegated to it.
abstract contract World is Check {
    uint256 internal constant N = 5;

    string internal json;
    EspressoAVS internal avs;
    LightClient internal light;
    EquivocationSlasher internal slasher;
    BountyTreasury internal treasury;
    IAllocationManager internal core;
    IDelegationManager internal delegation;
    IStrategyManager internal manager;
    address internal owner; // The owner of all contracts, which is also EigenLayer's pauser.
    address[] internal strategies; // One strategy for each operator set.
    bytes32 internal domain;
    address[] internal members;
    uint256[] internal secrets;
    uint256[] internal g1;
    uint256[] internal g2;
    uint256[] internal subsets;
    uint64 internal weight; // The weight of each member in the stake table of epochs 0 and 1.

    /// @dev A stake table with n rows. `who` holds each row's index in `members`.
    struct Book {
        uint256 n;
        uint256[N] who;
        uint64[N] weight;
    }

    function load() internal {
        vm.loadAllocs("out/world/allocs.json");
        json = vm.readFile("out/world/world.json");
        vm.roll(vm.parseJsonUint(json, ".block") + 1);
        vm.warp(vm.parseJsonUint(json, ".timestamp") + 1);
        avs = EspressoAVS(vm.parseJsonAddress(json, ".avs"));
        light = LightClient(vm.parseJsonAddress(json, ".light"));
        slasher = EquivocationSlasher(vm.parseJsonAddress(json, ".slasher"));
        treasury = BountyTreasury(payable(vm.parseJsonAddress(json, ".treasury")));
        core = IAllocationManager(vm.parseJsonAddress(json, ".allocation_manager"));
        delegation = IDelegationManager(vm.parseJsonAddress(json, ".delegation_manager"));
        manager = IStrategyManager(vm.parseJsonAddress(json, ".strategy_manager"));
        owner = vm.parseJsonAddress(json, ".owner");
        strategies = vm.parseJsonAddressArray(json, ".strategies");
        members = vm.parseJsonAddressArray(json, ".members");
        secrets = vm.parseJsonUintArray(json, ".secrets");
        g1 = vm.parseJsonUintArray(json, ".g1");
        g2 = vm.parseJsonUintArray(json, ".g2");
        subsets = vm.parseJsonUintArray(json, ".subsets");
        weight = uint64(vm.parseJsonUint(json, ".weight"));
        domain = light.DOMAIN();
    }

    function g1Of(uint256 i) internal view returns (G1Point memory) {
        return G1Point(g1[2 * i], g1[2 * i + 1]);
    }

    function keyOf(uint256 i) internal view returns (Punishment.Key memory) {
        return Punishment.Key(g1Of(i), G2Point([g2[4 * i], g2[4 * i + 1]], [g2[4 * i + 2], g2[4 * i + 3]]));
    }

    function point(bytes32 digest) external view returns (G1Point memory) {
        return this.hashToG1(digest, new uint256[](0));
    }

    function hashToG1(bytes32 digest, uint256[] calldata hint) external view returns (G1Point memory) {
        return BN254.hashToG1(digest, hint);
    }

    function sign(uint256 i, bytes32 digest) internal view returns (G1Point memory) {
        return BN254.mul(this.point(digest), secrets[i]);
    }

    /// @dev Returns the aggregate signature of the members in the bitmap.
    function signAll(uint256 bitmap, bytes32 digest) internal view returns (G1Point memory sum) {
        G1Point memory p = this.point(digest);
        for (uint256 i = 0; i < N; ++i) {
            if ((bitmap >> i) & 1 == 1) sum = BN254.add(sum, BN254.mul(p, secrets[i]));
        }
    }

    // ---- Tables ----

    /// @dev Returns the stake table that the light client started with.
    function genesisBook() internal view returns (Book memory b) {
        b.n = N;
        for (uint256 i = 0; i < N; ++i) {
            (b.who[i], b.weight[i]) = (i, weight);
        }
    }

    /// @dev Returns the stake table of the current members that have weight.
    function bookNow() internal view returns (Book memory b) {
        uint64[] memory weights = avs.weights(members);
        for (uint256 i = 0; i < N; ++i) {
            if (weights[i] == 0 || !core.isMemberOfOperatorSet(members[i], OperatorSet(address(avs), 0))) continue;
            (b.who[b.n], b.weight[b.n]) = (i, weights[i]);
            ++b.n;
        }
    }

    function tableOf(Book memory b) internal view returns (StakeTable.Table memory t) {
        (, t.root) = prove(b, 0);
        t.n = uint32(b.n);
        for (uint256 i = 0; i < b.n; ++i) {
            t.total += b.weight[i];
            t.key = BN254.add(t.key, g1Of(b.who[i]));
        }
    }

    /// @dev Returns whether the rows in the bitmap have more than two thirds of the weight.
    function isQuorum(Book memory b, uint256 signers) internal pure returns (bool) {
        (uint256 signed, uint256 total) = (0, 0);
        for (uint256 i = 0; i < b.n; ++i) {
            total += b.weight[i];
            if ((signers >> i) & 1 == 1) signed += b.weight[i];
        }
        return signed * 3 > total * 2;
    }

    /// @dev Returns a certificate signed by exactly these rows, even if they are not a quorum.
    function certificate(Book memory b, uint256 signers, bytes32 digest)
        internal
        view
        returns (Quorum.Certificate memory c)
    {
        uint256 absent = ~signers & (2 ** b.n - 1);
        c.table = tableOf(b);
        (c.proof,) = prove(b, absent);
        c.nonSigners = rows(b, absent);
        uint256 who = 0;
        for (uint256 i = 0; i < b.n; ++i) {
            if ((signers >> i) & 1 == 1) who |= 1 << b.who[i];
        }
        c.sigma = signAll(who, digest);
        c.key = G2Point([subsets[4 * who], subsets[4 * who + 1]], [subsets[4 * who + 2], subsets[4 * who + 3]]);
    }

    function rows(Book memory b, uint256 bitmap) internal view returns (StakeTable.Row[] memory out) {
        uint256 n = 0;
        out = new StakeTable.Row[](b.n);
        for (uint256 i = 0; i < b.n; ++i) {
            if ((bitmap >> i) & 1 == 0) continue;
            out[n++] = StakeTable.Row(
                bytes32(i << 224 | uint256(uint160(members[b.who[i]])) << 64 | b.weight[i]), g1Of(b.who[i])
            );
        }
        assembly ("memory-safe") {
            mstore(out, n)
        }
    }

    /// @dev Returns the multiproof for the rows in the bitmap, and the table's root.
    function prove(Book memory b, uint256 known) internal view returns (bytes32[] memory proof, bytes32 root) {
        bytes32[] memory level = new bytes32[](1 << StakeTable.depth(b.n));
        for (uint256 i = 0; i < b.n; ++i) {
            level[i] = StakeTable.leaf(uint32(i), members[b.who[i]], b.weight[i], g1Of(b.who[i]));
        }
        proof = new bytes32[](16);
        uint256 n = 0;
        for (uint256 width = level.length; width > 1; width /= 2) {
            uint256 up = 0;
            for (uint256 i = 0; i < width; ++i) {
                if ((known >> i) & 1 == 0) continue;
                if ((known >> (i ^ 1)) & 1 == 0) proof[n++] = level[i ^ 1];
                up |= 1 << (i / 2);
            }
            for (uint256 i = 0; i < width / 2; ++i) {
                level[i] = StakeTable.node(level[2 * i], level[2 * i + 1]);
            }
            known = up;
        }
        assembly ("memory-safe") {
            mstore(proof, n)
        }
        root = level[0];
    }

    // ---- Blocks and statements ----

    /// @dev Returns a block and its child in the next view. They need no ancestors, because the contracts only check
    /// these two blocks.
    function pair(uint64 epoch, uint64 height, uint256 seed)
        internal
        pure
        returns (BlockWords memory child, BlockWords memory parent)
    {
        parent.slot = Slot(epoch, 2 * uint64(seed % 3), 5 + uint64(seed / 4 % 100), 0);
        (parent.height, parent.parent, parent.payload) = (height, bytes32(seed), keccak256(abi.encode(seed)));
        link(child, parent);
    }

    function link(BlockWords memory child, BlockWords memory parent) internal pure {
        child.slot = Slot(parent.slot.epoch, parent.slot.era, parent.slot.view_ + 1, 0);
        (child.height, child.parent, child.justify) = (parent.height + 1, Words.hashMemory(parent), parent.slot);
    }

    function commitDigest(BlockWords memory child) internal view returns (bytes32) {
        Slot memory j = child.justify;
        return this.voteOf(child.slot, Offences.VoteBody(Words.hashMemory(child), Rank(j.epoch, j.era, j.view_)));
    }

    function proposalOf(Slot calldata slot, bytes32 blockHash) external view returns (bytes32) {
        return Statements.proposal(domain, Statements.hash(slot), blockHash);
    }

    function timeoutOf(Offences.TimeoutBody calldata t) external view returns (bytes32) {
        return Offences.timeoutDigest(domain, t);
    }

    function voteOf(Slot calldata slot, Offences.VoteBody calldata v) external view returns (bytes32) {
        return Offences.voteDigest(domain, slot, v);
    }
}
