// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Checkpoints} from "../light/Checkpoints.sol";
import {BlockWords} from "../lib/Words.sol";
import {RemoteNamespaceReader} from "./RemoteNamespaceReader.sol";

/// @title RemoteLightClient
/// @notice Records which sequencer blocks are final on an EVM chain other than Ethereum. It starts from a trusted
/// checkpoint, and then accepts the same checkpoints as LightClient. docs/rollups/second-chain.md explains what it
/// trusts.
/// @dev The contract cannot read Ethereum, so stake tables expire by time. `expires` is a Unix time in its storage, its
/// events and its errors, and `l1Block` in `finalized` and `isLagging` counts the blocks of this chain.
contract RemoteLightClient is Checkpoints {
    error InvalidTrustedCheckpoint();
    error TrustedCheckpointExpired(uint64 expires);
    error NotRemoteOwner(address caller);
    error RemoteNotExpired(uint64 expires);

    /// @notice Emitted when the light client starts or restarts at a checkpoint that it has not verified.
    event Anchored(uint64 indexed height, bytes32 indexed blockHash);

    struct Table {
        bytes32 commitment;
        uint64 l1Block; // The Ethereum block at which the stake was read.
        uint64 readAt; // That block's timestamp.
    }

    /// @dev A final block, as the light client on Ethereum reports it.
    struct Anchor {
        uint64 height;
        bytes32 blockHash;
        uint64 due; // The epoch whose root must be posted next.
        Table[] tables; // The stake tables from the block's epoch up to and including epoch due + 1.
    }

    /// @dev Twice the length of an Ethereum slot, in seconds, which allows for missed slots.
    uint256 private constant MAX_L1_BLOCK_TIME = 24;

    /// @notice The number of seconds for which a stake table is valid after its stake was read.
    uint64 public immutable LIFETIME;

    /// @notice The account that may restart the light client after it has expired, or zero if none may.
    address public immutable OWNER;

    /// @notice A contract that verifies namespace proofs against this light client.
    RemoteNamespaceReader public immutable READER;

    uint64 private immutable WINDOW;

    /// @param domain The separator of the network's signatures, which contains Ethereum's chain ID and not this one's.
    constructor(
        bytes32 domain,
        ChainParameters memory p,
        uint64 window_,
        uint64 lifetime,
        address owner,
        Anchor memory anchor
    ) Checkpoints(domain, p) {
        require(lifetime != 0 && lifetime <= type(uint32).max, InvalidParameters());
        (WINDOW, LIFETIME, OWNER) = (window_, lifetime, owner);
        READER = new RemoteNamespaceReader(this, domain);
        trust(anchor);
    }

    /// @notice Restarts the light client at a trusted checkpoint that is not below its latest block. Only the owner can
    /// call it, and only after all stake tables have expired.
    function reanchor(Anchor calldata anchor) external {
        require(msg.sender == OWNER, NotRemoteOwner(msg.sender));
        Head memory h = head;
        uint64 expires = 0;
        for (uint64 e = epochOf(h.height); e <= h.due + 1; ++e) {
            expires = uint64(Math.max(expires, epochs[e].expires));
        }
        require(block.timestamp > expires, RemoteNotExpired(expires));
        require(
            anchor.height > h.height || (anchor.height == h.height && anchor.blockHash == history[h.entry]),
            NotNewer(anchor.height, h.height)
        );
        trust(anchor);
    }

    function trust(Anchor memory a) private {
        uint64 epoch = epochOf(a.height);
        require(
            a.blockHash != 0 && (a.due == epoch || (a.due == epoch + 1 && a.height >= rootOf(epoch)))
                && a.tables.length == a.due - epoch + 2,
            InvalidTrustedCheckpoint()
        );
        uint64 expires = 0;
        for (uint64 i = 0; i < a.tables.length; ++i) {
            Table memory t = a.tables[i];
            require(t.commitment != 0, InvalidTrustedCheckpoint());
            expires = uint64(Math.min(t.readAt, block.timestamp)) + LIFETIME;
            setEpoch(epoch + i, t.commitment, t.l1Block, expires);
        }
        require(block.timestamp <= expires, TrustedCheckpointExpired(expires));
        begin(a.height, a.blockHash);
        head.due = a.due;
        emit Anchored(a.height, a.blockHash);
    }

    function clock() internal view override returns (uint64) {
        return uint64(block.timestamp);
    }

    /// @dev A table's lifetime starts at the timestamp of the root that names it, so posting a root late gains nothing.
    /// The stake was read at a finalized Ethereum block, which is much older than the root if Ethereum has stopped
    /// finalizing. The expiry therefore advances no faster than the Ethereum blocks of successive tables.
    function expiryOf(BlockWords calldata root, uint64 epoch) internal view override returns (uint64) {
        Epoch storage previous = epochs[epoch + 1];
        uint256 l1Blocks = root.l1Number > previous.l1Block ? root.l1Number - previous.l1Block : 0;
        uint256 byTime = Math.min(root.timestampMs / 1000, block.timestamp) + LIFETIME;
        return uint64(Math.min(byTime, previous.expires + l1Blocks * MAX_L1_BLOCK_TIME));
    }

    // ---- Views ----

    /// @notice Returns the last Unix time at which an epoch's stake table is valid, or zero if the table is unknown.
    function tableExpiry(uint64 epoch) external view returns (uint64) {
        return epochs[epoch].expires;
    }

    /// @notice Is like LightClient.epochAge for callers that compare `expires` with `block.number`, such as Namespaces.
    /// `expires` is the current block while a table is valid, and zero afterward. Use `tableExpiry` for the time.
    function epochAge(uint64 epoch) public view override returns (bool known, uint64 l1Block, uint64 expires) {
        (known, l1Block, expires) = super.epochAge(epoch);
        if (known) expires = block.timestamp <= expires ? uint64(block.number) : 0;
    }

    /// @notice Returns the number of Ethereum blocks for which stake stayed slashable when this contract was deployed.
    function window() external view returns (uint256) {
        return WINDOW;
    }
}
