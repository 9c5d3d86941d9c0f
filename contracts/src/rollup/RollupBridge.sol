// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {Memory} from "@openzeppelin/contracts/utils/Memory.sol";
import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";
import {TrieProof} from "@openzeppelin/contracts/utils/cryptography/TrieProof.sol";
import {IPermissionController} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";
import {AttesterSet} from "./AttesterSet.sol";
import {Inbox} from "./Inbox.sol";

/// @title RollupBridge
/// @notice A rollup's contract on Ethereum. It holds the inbox, the accepted state roots and the deposited ETH. A root
/// is accepted when attesters with more than two thirds of the weight agree on it. The attesters are trusted, and are
/// not slashed for an incorrect root. The contract cannot be upgraded. See docs/rollups/bridge.md.
/// @dev The functions and events for deposits, attestations and withdrawals have the same ABI as those of Rollup.
contract RollupBridge is Inbox, AttesterSet {
    error InvalidChainId(uint64 chainId);
    error InvalidDelays();
    error NotADeposit();
    error DepositsClosed();
    error Settled(uint64 number);
    error NoExit(uint64 number, uint256 fromBlock);
    error NotSent(uint256 id);
    error AlreadyWithdrawn(uint256 id);

    event Attested(uint64 indexed number, address indexed operator, bytes32 stateRoot);
    event RootAccepted(uint64 indexed number, bytes32 stateRoot, uint256 exitsFrom);
    event RootDropped(uint64 indexed number, bytes32 stateRoot);
    event Withdrawn(uint256 indexed id, address indexed to, uint64 amountGwei);
    event PartnerPaid(address indexed partner, uint256 amount);

    /// @dev The constructor's parameters. All delays are in L1 blocks.
    struct Settings {
        uint64 chainId;
        address[] attesters;
        address guardian;
        uint32 exitDelay;
        uint32 stallDelay;
        uint32 replacementDelay;
    }

    struct Root {
        bytes32 stateRoot;
        uint256 exitsFrom; // the L1 block in which the root settles and withdrawals against it begin
    }

    /// @dev Only settled roots count as progress, because one attester with the deciding vote could otherwise accept
    /// and retract roots forever. Following at most two unsettled roots keeps the cost constant.
    struct Progress {
        uint64 latest; // the highest rollup block with an accepted root
        uint64 candidate; // the rollup block whose root will count next, or zero
        uint64 settled; // the rollup block whose root counted last
        uint64 l1Block; // when the stall timer was last restarted
    }

    /// @notice The address of the Outbox on the rollup.
    address public constant OUTBOX = 0x4500000000000000000000000000000000000001;

    /// @notice Identifies a contract that has `receiveFromPartner`.
    bytes32 public constant BRIDGE_ID = keccak256("espresso.RollupBridge");

    /// @dev Enough gas for another bridge to return a constant.
    uint256 private constant PROBE_GAS = 30_000;

    /// @notice The EIP-155 id of the rollup.
    uint64 public immutable CHAIN_ID;

    /// @notice The number of L1 blocks between the acceptance of a root and the first withdrawal against it.
    uint256 public immutable EXIT_DELAY;

    /// @notice The number of L1 blocks without a newly settled root after which deposits close and recovery opens.
    uint256 public immutable STALL_DELAY;

    mapping(uint64 number => Root) public roots;
    mapping(uint64 number => mapping(address operator => bytes32)) public attested;
    mapping(uint256 id => bool) public withdrawn;

    Progress private progress;
    mapping(uint64 number => mapping(bytes32 stateRoot => uint256 l1Block)) private firstAttested;

    /// @dev ETH that is sent with the deployment backs the balances in the rollup's genesis.
    constructor(IEspressoAVS avs, IPermissionController permissions, Settings memory settings)
        payable
        AttesterSet(avs, permissions, settings.attesters, settings.guardian, settings.replacementDelay)
    {
        // A rollup with Ethereum's chain id would credit its own withdrawals again.
        require(settings.chainId != 0 && settings.chainId != block.chainid, InvalidChainId(settings.chainId));
        uint256 minimum = 2 * uint256(settings.exitDelay);
        require(minimum != 0 && settings.stallDelay >= minimum && settings.replacementDelay >= minimum, InvalidDelays());
        (CHAIN_ID, EXIT_DELAY, STALL_DELAY) = (settings.chainId, settings.exitDelay, settings.stallDelay);
        progress.l1Block = uint64(block.number);
    }

    // ---- Incoming ETH ----

    /// @notice Rejects plain transfers, because they credit no account. The exception is a partner that uses the
    /// Rollup contract, which has no other way to pay its debts.
    /// @dev This needs more than the 2,300 gas stipend, which is safe because Rollup forwards all gas when it pays.
    // solhint-disable-next-line no-complex-fallback
    receive() external payable {
        require(probe(msg.sender, this.OUTBOX.selector) == bytes32(uint256(uint160(OUTBOX))), NotADeposit());
        emit PartnerPaid(msg.sender, msg.value);
    }

    /// @notice Accepts the backing for ETH that has moved here from a partner rollup. It credits no account.
    function receiveFromPartner() external payable {
        emit PartnerPaid(msg.sender, msg.value);
    }

    /// @notice Credits the ETH to an account on the rollup. It reverts while the bridge is stalled.
    function deposit(address to) public payable override {
        require(depositsOpen(), DepositsClosed());
        super.deposit(to);
    }

    /// @notice Whether a state root has settled recently.
    function depositsOpen() public view returns (bool) {
        return block.number < stalledFrom();
    }

    // ---- State roots ----

    /// @notice Records an attester's state root for a rollup block. A zero root retracts the attestation. An
    /// attestation can be changed until the block's root has settled.
    function attest(address operator, uint64 number, bytes32 stateRoot) external {
        authorize(operator);
        bytes32 accepted = roots[number].stateRoot;
        require(!isSettled(number), Settled(number));
        attested[number][operator] = stateRoot;
        emit Attested(number, operator, stateRoot);
        if (accepted != 0 && accepted != stateRoot && !supported(number, accepted)) {
            drop(number);
            accepted = 0;
        }
        if (stateRoot == 0) return;
        if (firstAttested[number][stateRoot] == 0) firstAttested[number][stateRoot] = block.number;
        if (accepted == 0 && supported(number, stateRoot)) accept(number, stateRoot);
    }

    /// @notice Whether attesters with more than two thirds of the weight currently attest to a root.
    function supported(uint64 number, bytes32 stateRoot) public view returns (bool) {
        return stateRoot != 0 && isQuorum(weightOf(attested[number], stateRoot));
    }

    /// @notice Returns the accepted root with the highest block number, which may not have settled yet. If that root
    /// is dropped, an earlier one takes its place. The root is zero if there is none.
    function latestRoot() external view returns (uint64 number, bytes32 stateRoot, uint256 exitsFrom) {
        number = progress.latest;
        return (number, roots[number].stateRoot, roots[number].exitsFrom);
    }

    /// @notice Returns a root that can no longer change. It is at most about one exit delay older than the newest such
    /// root. The root is zero if there is none.
    function settledRoot() external view returns (uint64 number, bytes32 stateRoot, uint256 exitsFrom) {
        number = currentProgress().settled;
        if (isSettled(number)) return (number, roots[number].stateRoot, roots[number].exitsFrom);
    }

    /// @inheritdoc AttesterSet
    function stalledFrom() public view override returns (uint256) {
        return currentProgress().l1Block + STALL_DELAY;
    }

    function restartStallTimer() internal override {
        progress.l1Block = uint64(block.number);
    }

    function isSettled(uint64 number) private view returns (bool) {
        return roots[number].stateRoot != 0 && block.number >= roots[number].exitsFrom;
    }

    /// @dev Returns the progress, including the roots that have settled since it was stored.
    function currentProgress() private view returns (Progress memory p) {
        p = progress;
        countIfSettled(p, p.candidate);
        countIfSettled(p, p.latest);
    }

    /// @dev A root is dated by its first attestation, so an attester cannot postpone a recovery by completing old
    /// attestations one at a time.
    function countIfSettled(Progress memory p, uint64 number) private view {
        if (number <= p.settled || !isSettled(number)) return;
        uint64 l1Block = uint64(firstAttested[number][roots[number].stateRoot] + EXIT_DELAY);
        if (l1Block > p.l1Block) p.l1Block = l1Block;
        (p.settled, p.candidate) = (number, 0);
    }

    function accept(uint64 number, bytes32 stateRoot) private {
        Progress memory p = currentProgress();
        if (number > p.latest) {
            p.latest = number;
            if (p.candidate == 0) p.candidate = number;
        }
        progress = p;
        roots[number] = Root(stateRoot, block.number + EXIT_DELAY);
        emit RootAccepted(number, stateRoot, block.number + EXIT_DELAY);
    }

    function drop(uint64 number) private {
        Progress memory p = currentProgress();
        if (p.candidate == number) p.candidate = p.latest == number || p.latest == p.settled ? 0 : p.latest;
        if (p.latest == number) p.latest = p.candidate != 0 ? p.candidate : p.settled;
        progress = p;
        emit RootDropped(number, roots[number].stateRoot);
        delete roots[number];
    }

    // ---- Withdrawals ----

    /// @notice Pays out ETH that was sent through the rollup's Outbox. Anyone can call this. If the recipient rejects
    /// the ETH, the call reverts and can be repeated later.
    /// @param number A rollup block with a settled root, at or after the block of the withdrawal.
    /// @param account The accountProof of eth_getProof for the Outbox at that block.
    /// @param slot The storageProof for `sent[id]` from the same response.
    function withdraw(
        uint256 id,
        address payable to,
        uint64 amountGwei,
        uint64 number,
        bytes[] calldata account,
        bytes[] calldata slot
    ) external {
        require(isSettled(number), NoExit(number, roots[number].exitsFrom));
        require(!withdrawn[id], AlreadyWithdrawn(id));
        bytes32 message = keccak256(abi.encode(block.chainid, to, amountGwei));
        require(isInOutbox(roots[number].stateRoot, id, message, account, slot), NotSent(id));
        withdrawn[id] = true;
        emit Withdrawn(id, to, amountGwei);
        uint256 amount = uint256(amountGwei) * 1 gwei;
        if (probe(to, this.BRIDGE_ID.selector) == BRIDGE_ID) RollupBridge(to).receiveFromPartner{value: amount}();
        else Address.sendValue(to, amount);
    }

    /// @dev Whether the Outbox stores this message under the id. Ethereum's tries hash their keys, and store numbers
    /// without leading zeros.
    function isInOutbox(bytes32 stateRoot, uint256 id, bytes32 message, bytes[] calldata account, bytes[] calldata slot)
        private
        pure
        returns (bool)
    {
        bytes memory outbox = TrieProof.traverse(stateRoot, bytes.concat(keccak256(abi.encodePacked(OUTBOX))), account);
        Memory.Slice[] memory fields = RLP.decodeList(outbox); // nonce, balance, storage root, code hash
        bytes32 key = keccak256(abi.encode(keccak256(abi.encode(id, uint256(0)))));
        return TrieProof.verify(RLP.encode(uint256(message)), RLP.readBytes32(fields[2]), bytes.concat(key), slot);
    }

    /// @dev Returns the word that a getter of `target` returns, or zero if the call fails. The result only prevents
    /// mistakes, and grants no rights: a contract that fakes it can only donate ETH or change how it is paid itself.
    function probe(address target, bytes4 selector) private view returns (bytes32 word) {
        assembly ("memory-safe") {
            mstore(0, selector)
            let ok := staticcall(PROBE_GAS, target, 0, 4, 0, 32)
            if and(ok, eq(returndatasize(), 32)) { word := mload(0) }
        }
    }
}
