// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Owner} from "../coalition/Owner.sol";
import {AttesterSet} from "../../src/rollup/AttesterSet.sol";
import {RollupBridge} from "../../src/rollup/RollupBridge.sol";

/// @notice Lets a malicious guardian and a coalition of attesters try to take a bridge, while delegators, operators and
/// the AVS's owner change the stake. The first action that needs the bridge deploys it, so stake also moves before
/// that.
contract Takeovers is Owner {
    uint32 private constant EXIT = 10;
    uint32 private constant STALL = 100;
    uint32 private constant REPLACEMENT = 50;
    address private constant GUARDIAN = address(0x6a);

    RollupBridge private bridge;
    uint256[N] private appointed; // The weight of each member when the current set was appointed.
    uint64 private height;
    uint64 private activated; // The ID of the proposal that appointed the current set, or zero.
    uint256[] private acceptedAt; // The L1 blocks in which all attesters accepted a root.
    mapping(uint64 id => bool) private opposed; // Whether honest attesters with a third of the weight vetoed it.

    modifier deployed(uint256 seed) {
        if (address(bridge) == address(0)) deployBridge(seed);
        if (address(bridge) != address(0)) _;
    }

    /// @dev Sometimes makes any operator leave the AVS. An honest attester stays online.
    function exit(uint256 seed) external {
        if (draw(seed, "exit", 6) == 0) leave(draw(seed, "member", N), uint32(draw(seed, "set", 2)));
    }

    /// @notice Reverts if a proposal has been activated against the vetoes of a third of the weight.
    function check() external view {
        holds(!opposed[activated], "B3: the attesters were replaced against the veto of a third");
    }

    // ---- Roots ----

    function attestTogether(uint256 seed) external deployed(seed) {
        holds(attest(EVERYONE), "B1: all attesters together cannot accept a root");
        acceptedAt.push(vm.getBlockNumber());
    }

    function attestAlone(uint256 seed) external deployed(seed) {
        if (!attest(coalition)) {
            emit Reached("wrong root rejected");
            return;
        }
        holds(!hasThird(~coalition), "B2: a wrong root was accepted against a third of the weight");
        emit Reached("excluded: root of two thirds");
    }

    /// @dev Makes some members attest to the root of a new block, and returns whether the bridge accepts it.
    function attest(uint256 who) private returns (bool) {
        bytes32 root = keccak256(abi.encode(++height));
        for (uint256 i = 0; i < N; ++i) {
            if (has(who, i)) send(members[i], abi.encodeCall(bridge.attest, (members[i], height, root)));
        }
        (bytes32 accepted,) = bridge.roots(height);
        return accepted == root;
    }

    // ---- Proposals ----

    /// @dev Makes all attesters vote for a new set.
    function agree(uint256 seed) external deployed(seed) {
        if (draw(seed, "agree", 3) == 0) vote(EVERYONE, someAttesters(seed));
    }

    /// @dev Makes the coalition and the guardian propose a set, often after a stall. The honest attesters that are
    /// online veto the proposal. Sometimes the activation follows before any other action.
    function propose(uint256 seed) external deployed(seed) {
        (uint64 before, address[] memory next) = (bridge.pendingProposal().id, someAttesters(seed));
        if (draw(seed, "stall", 2) == 0) waitUntil(bridge.stalledFrom());
        if (draw(seed, "vote", 2) == 0) vote(coalition, next);
        send(draw(seed, "guardian", 3) != 0 ? GUARDIAN : address(1), abi.encodeCall(bridge.recover, (next, GUARDIAN)));
        uint64 id = bridge.pendingProposal().id;
        if (id == 0 || id == before) return;
        uint256 online = ~coalition & (draw(seed, "online", 2 ** N) | draw(seed, "also online", 2 ** N));
        for (uint256 i = 0; i < N; ++i) {
            if (has(online, i)) send(members[i], abi.encodeCall(bridge.veto, (members[i], id)));
        }
        opposed[id] = hasThird(online);
        if (!opposed[id]) emit Reached("excluded: unopposed proposal");
        else emit Reached(stakeHasShrunk(online) ? bytes32("veto with less stake") : bytes32("veto"));
        if (draw(seed, "at once", 2) == 0) activate(seed);
    }

    /// @dev Tries to activate the pending proposal, usually after its delay. Sometimes the guardian vetoes it first.
    function activate(uint256 seed) public deployed(seed) {
        AttesterSet.Proposal memory p = bridge.pendingProposal();
        if (p.id == 0) return;
        if (draw(seed, "guardian vetoes", 6) == 0) send(GUARDIAN, abi.encodeCall(bridge.vetoAsGuardian, (p.id)));
        if (draw(seed, "early", 4) != 0) waitUntil(p.readyAt);
        if (!send(address(1), abi.encodeCall(bridge.activate, (p.id)))) return;
        activated = p.id;
        for (uint256 k = 0; p.recovery && k < acceptedAt.length; ++k) {
            bool settled = acceptedAt[k] + EXIT <= vm.getBlockNumber();
            holds(!settled || acceptedAt[k] + STALL + REPLACEMENT <= p.readyAt, "B4: a recovery without a stall");
        }
        emit Reached(p.recovery ? bytes32("recovery") : bytes32("replacement"));
        noteWeights();
    }

    function vote(uint256 who, address[] memory next) private {
        for (uint256 i = 0; i < N; ++i) {
            if (has(who, i)) send(members[i], abi.encodeCall(bridge.vote, (members[i], next, GUARDIAN)));
        }
    }

    // ---- Helpers ----

    function deployBridge(uint256 seed) private {
        address[] memory first = someAttesters(seed);
        if (first.length < 4) return;
        coalition = draw(seed, "coalition", 2 ** N);
        RollupBridge.Settings memory settings = RollupBridge.Settings(4242, first, GUARDIAN, EXIT, STALL, REPLACEMENT);
        bridge = RollupBridge(payable(deploy("RollupBridge", abi.encode(avs, avs.PERMISSION_CONTROLLER(), settings))));
        noteWeights();
    }

    /// @dev Returns all members that have stake, or all but one of them, in ascending order.
    function someAttesters(uint256 seed) private view returns (address[] memory list) {
        (uint64[] memory stakes, uint256 n) = (avs.weights(members), 0);
        list = new address[](N);
        for (uint256 i = 0; i < N; ++i) {
            if (stakes[i] == 0 || i == draw(seed, "omitted", 2 * N)) continue;
            uint256 place = n++;
            for (; place != 0 && list[place - 1] > members[i]; --place) {
                list[place] = list[place - 1];
            }
            list[place] = members[i];
        }
        assembly ("memory-safe") {
            mstore(list, n)
        }
    }

    function noteWeights() private {
        (address[] memory operators,, uint64[] memory caps) = bridge.attesterWeights();
        for (uint256 i = 0; i < N; ++i) {
            appointed[i] = 0;
            for (uint256 k = 0; k < operators.length; ++k) {
                if (operators[k] == members[i]) appointed[i] = caps[k];
            }
        }
    }

    /// @dev Returns whether some members have at least one third of the appointed weight.
    function hasThird(uint256 who) private view returns (bool) {
        (uint256 sum, uint256 total) = (0, 0);
        for (uint256 i = 0; i < N; ++i) {
            total += appointed[i];
            if (has(who, i)) sum += appointed[i];
        }
        return 3 * sum >= total;
    }

    function stakeHasShrunk(uint256 who) private view returns (bool shrunk) {
        uint64[] memory stakes = avs.weights(members);
        for (uint256 i = 0; i < N; ++i) {
            if (has(who, i) && stakes[i] < appointed[i]) shrunk = true;
        }
    }

    function send(address sender, bytes memory data) private returns (bool) {
        return callAs(sender, address(bridge), data);
    }
}
