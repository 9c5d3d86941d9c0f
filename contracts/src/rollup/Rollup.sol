// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {Memory} from "@openzeppelin/contracts/utils/Memory.sol";
import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";
import {TrieProof} from "@openzeppelin/contracts/utils/cryptography/TrieProof.sol";
import {IPermissionController} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";
import {Inbox} from "./Inbox.sol";
import {IRootProof} from "./IRootProof.sol";

/// @title Rollup
/// @notice A rollup's contract on Ethereum, with its inbox, its state roots and its bridged ETH. RollupBridge is its
/// successor. A state root is accepted once attesters with more than two thirds of all attesters' stake have attested
/// to it. The attesters are restaked operators that run the rollup. They are TRUSTED, AND ARE NOT SLASHABLE FOR A WRONG
/// ROOT. They can retract an attestation during the exit delay. A validity proof overrides attestations and has no
/// delay.
/// @dev The contract has no owner and is not upgradeable. Balances in the rollup's genesis are only backed to the
/// extent that ETH is sent with the deployment.
contract Rollup is Inbox {
    error NamedTwice(address operator);
    error WithoutStake(address operator);
    error NotADeposit();
    error NotAllowed(address operator, address caller);
    error Settled(uint64 number);
    error NotProven(uint64 number);
    error NoExit(uint64 number, uint256 fromBlock);
    error NotSent(uint256 id);
    error AlreadyWithdrawn(uint256 id);

    event Attested(uint64 indexed number, address indexed operator, bytes32 stateRoot);
    event RootAccepted(uint64 indexed number, bytes32 stateRoot, uint256 exitsFrom);
    event RootDropped(uint64 indexed number, bytes32 stateRoot);
    event Withdrawn(uint256 indexed id, address indexed to, uint64 amountGwei);

    struct Root {
        bytes32 stateRoot;
        uint256 exitsFrom; // The first L1 block in which withdrawals can use this root.
    }

    /// @notice The address of the Outbox contract on the rollup.
    address public constant OUTBOX = 0x4500000000000000000000000000000000000001;

    IEspressoAVS public immutable AVS;
    IPermissionController public immutable PERMISSION_CONTROLLER;

    /// @notice The verifier of validity proofs, or zero if the rollup has none.
    IRootProof public immutable PROOFS;

    /// @notice The number of L1 blocks between the acceptance of an attested root and the first withdrawal from it.
    uint256 public immutable EXIT_DELAY;

    /// @notice The attesters' total weight at deployment, in gwei. The threshold is never computed from less than this,
    /// even if attesters leave. If one third or more of it is gone, roots are only accepted with a validity proof, or
    /// after the remaining attesters have added stake.
    uint256 public immutable STAKE;

    address[] private operators;
    mapping(address operator => bool) public attests;
    mapping(uint64 number => Root) public roots;
    mapping(uint64 number => mapping(address operator => bytes32)) public attested;
    mapping(uint256 id => bool) public withdrawn;

    constructor(
        IEspressoAVS avs,
        IPermissionController permissions,
        address[] memory attesters,
        uint256 exitDelay,
        IRootProof proofs
    ) payable {
        (AVS, PERMISSION_CONTROLLER, EXIT_DELAY, PROOFS) = (avs, permissions, exitDelay, proofs);
        operators = attesters;
        uint64[] memory weight = avs.weights(attesters);
        uint256 total;
        for (uint256 i = 0; i < attesters.length; ++i) {
            require(!attests[attesters[i]], NamedTwice(attesters[i]));
            require(weight[i] != 0, WithoutStake(attesters[i]));
            attests[attesters[i]] = true;
            total += weight[i];
        }
        STAKE = total;
    }

    /// @notice Accepts payments from partner rollups' contracts for ETH that moved to this rollup (see Outbox). It
    /// credits no account. Use `deposit` for that.
    receive() external payable {
        require(msg.sender.code.length != 0, NotADeposit());
    }

    /// @notice Returns the operators that attest to state roots.
    function attesters() external view returns (address[] memory) {
        return operators;
    }

    // ---- State roots ----

    /// @notice Records an operator's attestation to the state root after a rollup block. A zero root retracts it. An
    /// attestation can be changed until withdrawals from that block open. The caller must be the operator, or its
    /// appointee for this function in EigenLayer's PermissionController.
    function attest(address operator, uint64 number, bytes32 stateRoot) external {
        bool allowed =
            msg.sender == operator || PERMISSION_CONTROLLER.canCall(operator, msg.sender, address(this), msg.sig);
        require(attests[operator] && allowed, NotAllowed(operator, msg.sender));
        Root memory r = roots[number];
        require(r.stateRoot == 0 || block.number < r.exitsFrom, Settled(number));
        attested[number][operator] = stateRoot;
        emit Attested(number, operator, stateRoot);
        if (r.stateRoot != 0 && r.stateRoot != stateRoot && !supported(number, r.stateRoot)) {
            delete roots[number];
            emit RootDropped(number, r.stateRoot);
            r.stateRoot = 0;
        }
        if (r.stateRoot == 0 && stateRoot != 0 && supported(number, stateRoot)) {
            accept(number, stateRoot, block.number + EXIT_DELAY);
        }
    }

    /// @notice Returns whether the attesters of a root have more than two thirds of the attesters' total weight. The
    /// total is the current weight or the weight at deployment, whichever is greater.
    function supported(uint64 number, bytes32 stateRoot) public view returns (bool) {
        address[] memory all = operators;
        uint64[] memory weight = AVS.weights(all);
        (uint256 total, uint256 behind) = (0, 0);
        for (uint256 i = 0; i < all.length; ++i) {
            total += weight[i];
            if (attested[number][all[i]] == stateRoot) behind += weight[i];
        }
        return behind * 3 > (total < STAKE ? STAKE : total) * 2;
    }

    /// @notice Accepts a state root with a validity proof. It replaces any attested root, and withdrawals from it open
    /// immediately.
    function prove(uint64 number, bytes32 stateRoot, bytes calldata proof) external {
        require(address(PROOFS) != address(0) && PROOFS.holds(number, stateRoot, proof), NotProven(number));
        accept(number, stateRoot, block.number);
    }

    function accept(uint64 number, bytes32 stateRoot, uint256 exitsFrom) private {
        roots[number] = Root(stateRoot, exitsFrom);
        emit RootAccepted(number, stateRoot, exitsFrom);
    }

    // ---- Exits ----

    /// @notice Pays out ETH that was sent to this chain through the rollup's Outbox. Anyone can call it. If the
    /// recipient rejects the ETH, it reverts and can be called again.
    /// @param number A rollup block with an accepted root, at or after the block in which the ETH was sent.
    /// @param account The accountProof that eth_getProof returns for the Outbox at that block.
    /// @param slot The storageProof for `sent[id]` from the same response.
    function withdraw(
        uint256 id,
        address payable to,
        uint64 amountGwei,
        uint64 number,
        bytes[] calldata account,
        bytes[] calldata slot
    ) external {
        Root memory r = roots[number];
        require(r.stateRoot != 0 && block.number >= r.exitsFrom, NoExit(number, r.exitsFrom));
        require(!withdrawn[id], AlreadyWithdrawn(id));
        bytes32 message = keccak256(abi.encode(block.chainid, to, amountGwei));
        require(proven(r.stateRoot, id, message, account, slot), NotSent(id));
        withdrawn[id] = true;
        emit Withdrawn(id, to, amountGwei);
        Address.sendValue(to, uint256(amountGwei) * 1 gwei);
    }

    /// @dev Returns whether the proofs show that the Outbox stores this message under `id`. Ethereum's tries hash their
    /// keys, and store numbers without leading zeros.
    function proven(bytes32 stateRoot, uint256 id, bytes32 message, bytes[] calldata account, bytes[] calldata slot)
        private
        pure
        returns (bool)
    {
        bytes memory outbox = TrieProof.traverse(stateRoot, bytes.concat(keccak256(abi.encodePacked(OUTBOX))), account);
        Memory.Slice[] memory fields = RLP.decodeList(outbox); // nonce, balance, storage root, code hash
        bytes32 key = keccak256(abi.encode(keccak256(abi.encode(id, uint256(0)))));
        return TrieProof.verify(RLP.encode(uint256(message)), RLP.readBytes32(fields[2]), bytes.concat(key), slot);
    }
}
