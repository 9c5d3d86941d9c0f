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
import {Cases} from "../src/slashing/Cases.sol";
import {Offences} from "../src/slashing/Offences.sol";
import {Punishment} from "../src/slashing/Punishment.sol";

/// @dev The AllocationManager functions that our contracts do not call.
interface ICore {
    struct RegisterParams {
        address avs;
        uint32[] operatorSetIds;
        bytes data;
    }

    struct AllocateParams {
        OperatorSet operatorSet;
        address[] strategies;
        uint64[] newMagnitudes;
    }

    function modifyAllocations(address operator, AllocateParams[] calldata params) external;
    function getSlashCount(OperatorSet calldata set) external view returns (uint256);
    function getMaxMagnitude(address operator, address strategy) external view returns (uint64);
    function registerForOperatorSets(address operator, RegisterParams calldata params) external;
    function pause(uint256 status) external;
    function unpause(uint256 status) external;
}

interface IProxyAdmin {
    function upgradeAndCall(address proxy, address implementation, bytes calldata data) external payable;
}

interface IStrategyManager {
    function getBurnOrRedistributableShares(OperatorSet calldata set, uint256 slashId, address strategy)
        external
        view
        returns (uint256);
    function getPendingSlashIds(OperatorSet calldata set) external view returns (uint256[] memory);
    function clearBurnOrRedistributableShares(OperatorSet calldata set, uint256 slashId)
        external
        returns (uint256[] memory);
}

/// @dev Loads the chain state that contracts/build.sh generates with TestForgeWorld. It has the real EigenLayer core,
/// our contracts, and five operators in both operator sets. Each operator has 10 times its own stake delegated to it.
abstract contract World is Check {
    uint256 internal constant N = 5;

    string internal constant WORLD = "out/world/world.json";

    /// @dev The storage slot of a proxy's admin (ERC-1967).
    bytes32 private constant ADMIN_SLOT = bytes32(uint256(keccak256("eip1967.proxy.admin")) - 1);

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

    /// @dev How a false stake table gets an aggregate key whose secret is 1.
    enum Forgery {
        None,
        FalseSum, // The aggregate key is not the sum of the rows.
        RogueKey // The key in row 0 cancels the keys of all other rows.
    }

    /// @dev A stake table with n rows. `who` holds each row's index in `members`.
    struct Book {
        uint256 n;
        uint256[N] who;
        uint64[N] weight;
        uint256 rotated; // Bit i is set if member i has its second key, whose secret is that of the first plus 1.
        Forgery forgery;
    }

    function load() internal {
        vm.loadAllocs("out/world/allocs.json");
        string memory json = vm.readFile(WORLD);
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

    function rowKey(Book memory b, uint256 row) internal view returns (G1Point memory key) {
        if (row == 0 && b.forgery == Forgery.RogueKey) {
            key = G1Point(1, 2);
            for (uint256 i = 1; i < b.n; ++i) {
                key = BN254.add(key, BN254.negate(memberKey(b.who[i], b.rotated)));
            }
            return key;
        }
        return memberKey(b.who[row], b.rotated);
    }

    function memberKey(uint256 i, uint256 rotated) internal view returns (G1Point memory) {
        return (rotated >> i) & 1 == 0 ? g1Of(i) : BN254.add(g1Of(i), G1Point(1, 2));
    }

    /// @dev Returns the G2 key whose secret is `extra` plus the first secrets of the members in the bitmap.
    function subsetKey(uint256 bitmap, uint256 extra) internal view returns (G2Point memory) {
        uint256 k = 4 * (extra * 2 ** N + bitmap);
        return G2Point([subsets[k], subsets[k + 1]], [subsets[k + 2], subsets[k + 3]]);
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

    /// @dev Signs with the secret of `subsetKey`. The members' secrets have 248 bits, so their sum does not overflow.
    function signAll(uint256 bitmap, uint256 extra, bytes32 digest) internal view returns (G1Point memory) {
        for (uint256 i = 0; i < N; ++i) {
            if ((bitmap >> i) & 1 == 1) extra += secrets[i];
        }
        return BN254.mul(this.point(digest), extra);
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
            t.key = BN254.add(t.key, rowKey(b, i));
        }
        if (b.forgery == Forgery.FalseSum) t.key = G1Point(1, 2);
    }

    /// @dev Returns whether the rows in the bitmap have more than two thirds of the weight.
    function isQuorum(Book memory b, uint256 signers) internal pure returns (bool) {
        return 3 * weightOf(b, signers) > 2 * weightOf(b, type(uint256).max);
    }

    /// @dev Returns whether the rows in the bitmap have more than one third of the weight.
    function isThird(Book memory b, uint256 signers) internal pure returns (bool) {
        return 3 * weightOf(b, signers) > weightOf(b, type(uint256).max);
    }

    function weightOf(Book memory b, uint256 bitmap) private pure returns (uint256 sum) {
        for (uint256 i = 0; i < b.n; ++i) {
            if ((bitmap >> i) & 1 == 1) sum += b.weight[i];
        }
    }

    /// @dev Returns a certificate signed by exactly these rows, even if they are not a quorum. In a forged table, it
    /// uses no member's key, and only verifies if `signers` has every row.
    function certificate(Book memory b, uint256 signers, bytes32 digest)
        internal
        view
        returns (Quorum.Certificate memory c)
    {
        uint256 absent = ~signers & (2 ** b.n - 1);
        c.table = tableOf(b);
        (c.proof,) = prove(b, absent);
        c.nonSigners = rows(b, absent);
        (uint256 who, uint256 extra) = (0, 0);
        for (uint256 i = 0; i < b.n; ++i) {
            if ((signers >> i) & 1 == 0) continue;
            who |= 1 << b.who[i];
            extra += (b.rotated >> b.who[i]) & 1;
        }
        if (b.forgery != Forgery.None) (who, extra) = (0, 1);
        (c.sigma, c.key) = (signAll(who, extra, digest), subsetKey(who, extra));
    }

    function rows(Book memory b, uint256 bitmap) internal view returns (StakeTable.Row[] memory out) {
        uint256 n = 0;
        out = new StakeTable.Row[](b.n);
        for (uint256 i = 0; i < b.n; ++i) {
            if ((bitmap >> i) & 1 == 0) continue;
            out[n++] = StakeTable.Row(
                bytes32(i << 224 | uint256(uint160(members[b.who[i]])) << 64 | b.weight[i]), rowKey(b, i)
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
            level[i] = StakeTable.leaf(uint32(i), members[b.who[i]], b.weight[i], rowKey(b, i));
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

    /// @dev Submits the audit of a table, which reverts if one of its keys is not registered.
    function audit(Book memory b) internal {
        (bytes32[] memory proof,) = prove(b, 2 ** b.n - 1);
        try slasher.AUDITOR().audit(tableOf(b), rows(b, 2 ** b.n - 1), proof) {} catch {}
    }

    /// @dev Tries to slash the chosen rows for a proven case, and returns whether the call succeeded.
    function execute(Cases.Case memory c, Book memory b, uint256 chosen) internal returns (bool got) {
        StakeTable.Row[] memory list = rows(b, chosen);
        G2Point[] memory keys = new G2Point[](list.length);
        for (uint256 k = 0; k < list.length; ++k) {
            uint256 i = b.who[uint256(list[k].member) >> 224];
            keys[k] = subsetKey(1 << i, (b.rotated >> i) & 1);
        }
        (bytes32[] memory proof,) = prove(b, chosen);
        try slasher.execute(c, tableOf(b), list, proof, keys) {
            got = true;
        } catch {}
    }

    // ---- Replacements ----

    /// @dev Deploys a slasher and puts it in charge.
    function appointSlasher() internal {
        address next =
            deploy("EquivocationSlasher", abi.encode(avs, core, delegation, light, treasury, slasher.SHARE()));
        for (uint32 set = 0; set < 2; ++set) {
            vm.prank(owner);
            avs.updateSlasher(set, next);
        }
        vm.roll(vm.getBlockNumber() + 2); // EigenLayer's configuration delay.
        treasury.noteSlasher();
        slasher = EquivocationSlasher(next);
    }

    /// @dev Deploys a light client and upgrades EspressoAVS to use it. The caller must make it take over from `old`.
    function switchLightClient(string memory name) internal returns (LightClient old) {
        old = light;
        light =
            LightClient(deploy(name, abi.encode(avs, core, delegation, old.KEY_REGISTRAR(), old.parameters(), this)));
        address implementation = deploy(
            "EspressoAVS",
            abi.encode(core, avs.KEY_REGISTRAR(), avs.PERMISSION_CONTROLLER(), avs.REWARDS_COORDINATOR(), light)
        );
        IProxyAdmin admin = IProxyAdmin(address(uint160(uint256(vm.load(address(avs), ADMIN_SLOT)))));
        vm.prank(owner);
        admin.upgradeAndCall(address(avs), implementation, "");
    }

    /// @dev Deploys a contract from its artifact, which keeps its code out of this contract. mutants.sh selects another
    /// artifact through the environment.
    function deploy(string memory name, bytes memory arguments) internal returns (address deployed) {
        string memory file =
            vm.envOr(string.concat("MUTANT_", name), string.concat("out/", name, ".sol/", name, ".json"));
        bytes memory code = bytes.concat(vm.getCode(file), arguments);
        assembly ("memory-safe") {
            deployed := create(0, add(code, 0x20), mload(code))
        }
        require(deployed != address(0), name);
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

    /// @dev Makes `child` a first block of the epoch after `parent`, in any era.
    function linkOpening(BlockWords memory child, BlockWords memory parent, uint256 seed) internal pure {
        (uint64 epoch, uint64 era) = (parent.slot.epoch + 1, uint64(seed % 4));
        (child.slot, child.justify) = (Slot(epoch, era, 1, uint32(era % 2 * (1 + seed % 5))), Slot(epoch, 0, 0, 0));
        (child.height, child.parent) = (parent.height + 1, Words.hashMemory(parent));
    }

    function commitDigest(BlockWords memory child) internal view returns (bytes32) {
        Slot memory j = child.justify;
        return this.voteOf(child.slot, Offences.VoteBody(Words.hashMemory(child), Rank(j.epoch, j.era, j.view_)));
    }

    function proposalOf(Slot calldata slot, bytes32 blockHash) external view returns (bytes32) {
        return Statements.proposal(domain, Statements.hash(slot), blockHash);
    }

    function timeoutOf(Offences.TimeoutBody calldata t) external view returns (bytes32) {
        return Offences.timeoutDigest(domain, t, 0);
    }

    function voteOf(Slot calldata slot, Offences.VoteBody calldata v) external view returns (bytes32) {
        return Offences.voteDigest(domain, slot, v);
    }
}
