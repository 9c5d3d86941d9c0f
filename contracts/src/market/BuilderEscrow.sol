// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Statements} from "../lib/Statements.sol";
import {BlockWords, Words} from "../lib/Words.sol";

/// @title BuilderEscrow
/// @notice Holds the deposits from which builders pay proposers. Anyone can settle a fee by submitting a final block
/// whose header names the fee, along with the builder's signed offer. The fee is credited to the block's proposer.
/// Unsettled fees are unsecured. Withdrawals require a notice period, but a builder that is also a proposer can empty
/// its deposit at once, with a fee to itself.
/// @dev The contract has no owner and is not upgradeable. Invalid input reverts with a custom error.
contract BuilderEscrow {
    using Words for BlockWords;

    error NoFee(bytes32 blockHash);
    error AlreadySettled(bytes32 blockHash);
    error BeforeDeployment(uint64 height, uint64 firstHeight);
    error NotFinal(bytes32 blockHash);
    error NotTheProposer(bytes32 blockHash);
    error NotOffered(address signer, address feeAccount);
    error NotCovered(address builder, uint256 balance, uint256 fee);
    error NothingToWithdraw();
    error NoticeRuns(uint256 untilBlock);

    event Deposited(address indexed builder, address indexed from, uint256 amount);
    event Leaving(address indexed builder, uint256 amount, uint256 fromBlock);
    event Withdrawn(address indexed account, address indexed to, uint256 amount);
    event Settled(bytes32 indexed blockHash, address indexed builder, address indexed proposer, uint256 fee);

    struct Account {
        uint128 balance; // The total deposit in wei. All of it covers fees, including `leaving`.
        uint128 leaving; // The amount of the announced withdrawal.
        uint64 leavesAt; // The first L1 block in which `leaving` can be withdrawn.
    }

    /// @dev Proves the proposer's entry in the stake table of the block's epoch. The builder's signature alone does not
    /// identify the payee, because a builder could sign the same offer for an account of its own.
    struct Seat {
        StakeTable.Table table; // The preimage of the commitment that the light client stores.
        StakeTable.Row row;
        bytes32[] path;
    }

    ILightClient public immutable LIGHT_CLIENT;
    bytes32 public immutable DOMAIN;

    /// @notice The number of L1 blocks between announcing a withdrawal and executing it. It must exceed the time that a
    /// final block takes to reach L1.
    uint64 public immutable NOTICE;

    /// @notice The lowest height whose fee this contract settles. Earlier blocks were final before it was deployed.
    uint64 public immutable FIRST_HEIGHT;

    mapping(address builder => Account) public accounts;
    mapping(address proposer => uint256) public earned;
    mapping(bytes32 blockHash => bool) private paid;

    constructor(ILightClient lightClient, address avs, uint64 notice) {
        LIGHT_CLIENT = lightClient;
        DOMAIN = Statements.separator(block.chainid, avs);
        NOTICE = notice;
        // The call fails or returns nothing if the light client has not been started or deployed yet.
        // solhint-disable-next-line avoid-low-level-calls
        (bool ok, bytes memory out) = address(lightClient).staticcall(abi.encodeCall(ILightClient.finalized, ()));
        FIRST_HEIGHT = ok && out.length == 128 ? abi.decode(out, (uint64)) + 1 : 0;
    }

    /// @notice Adds ETH to a builder's balance. Anyone can call it.
    function deposit(address builder) public payable virtual {
        accounts[builder].balance += uint128(msg.value);
        emit Deposited(builder, msg.sender, msg.value);
    }

    /// @notice Returns whether the fee of a block has been settled.
    function settled(bytes32 blockHash) public view virtual returns (bool) {
        return paid[blockHash];
    }

    /// @notice Returns the amount that can back new offers, which is the balance minus the announced withdrawal.
    function available(address builder) external view returns (uint256) {
        Account storage a = accounts[builder];
        return a.balance > a.leaving ? a.balance - a.leaving : 0;
    }

    /// @notice Announces a withdrawal. It replaces any earlier announcement and restarts the notice period.
    function leave(uint128 amount) external {
        Account storage a = accounts[msg.sender];
        (a.leaving, a.leavesAt) = (amount, uint64(block.number) + NOTICE);
        emit Leaving(msg.sender, amount, a.leavesAt);
    }

    /// @notice Withdraws the announced amount after the notice period, or the remaining balance if that is less.
    function withdraw(address payable to) external {
        Account storage a = accounts[msg.sender];
        require(a.leaving != 0 && a.balance != 0, NothingToWithdraw());
        require(block.number >= a.leavesAt, NoticeRuns(a.leavesAt));
        uint128 amount = a.leaving < a.balance ? a.leaving : a.balance;
        (a.balance, a.leaving) = (a.balance - amount, 0);
        emit Withdrawn(msg.sender, to, amount);
        Address.sendValue(to, amount);
    }

    /// @notice Credits the fee of a final block to its proposer. It reverts if the builder's balance is too low, in
    /// which case it can be called again later.
    function settle(
        BlockWords calldata w,
        Seat calldata seat,
        bytes calldata signature,
        ILightClient.BlockProof calldata proof
    ) external {
        bytes32 h = w.hash();
        require(w.feeGwei != 0, NoFee(h));
        require(!settled(h), AlreadySettled(h));
        require(w.height >= FIRST_HEIGHT, BeforeDeployment(w.height, FIRST_HEIGHT));
        require(!w.closing() && LIGHT_CLIENT.verifyBlock(w.height, h, proof), NotFinal(h));
        require(proposed(w, seat), NotTheProposer(h));
        address proposer = StakeTable.operatorOf(seat.row);
        bytes32 digest = Statements.offer(DOMAIN, Statements.hash(w.slot), w.parent, w.payload, w.feeGwei, proposer);
        address signer = ECDSA.recover(digest, signature);
        require(signer == w.feeAccount, NotOffered(signer, w.feeAccount));
        uint256 fee = uint256(w.feeGwei) * 1 gwei;
        Account storage a = accounts[signer];
        require(fee <= a.balance, NotCovered(signer, a.balance, fee));
        paid[h] = true;
        a.balance -= uint128(fee);
        earned[proposer] += fee;
        emit Settled(h, signer, proposer, fee);
    }

    /// @dev Returns whether the row is in the stake table of the block's epoch, at the index of the block's proposer.
    function proposed(BlockWords calldata w, Seat calldata seat) private view returns (bool) {
        if (StakeTable.commitmentOf(seat.table) != LIGHT_CLIENT.tableOf(w.slot.epoch)) return false;
        if (StakeTable.indexOf(seat.row) != w.proposer || w.proposer >= seat.table.n) return false;
        (uint256[] memory index, bytes32[] memory leaf) = (new uint256[](1), new bytes32[](1));
        (index[0], leaf[0]) = (w.proposer, StakeTable.leafOf(seat.row));
        return StakeTable.rootOf(index, leaf, StakeTable.depth(seat.table.n), seat.path) == seat.table.root;
    }

    /// @notice Withdraws all fees that the caller has earned as a proposer.
    function collect(address payable to) external {
        uint256 amount = earned[msg.sender];
        require(amount != 0, NothingToWithdraw());
        earned[msg.sender] = 0;
        emit Withdrawn(msg.sender, to, amount);
        Address.sendValue(to, amount);
    }
}
