// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Statements} from "../lib/Statements.sol";
import {Marketplace} from "./Marketplace.sol";
import {NamespacePart} from "./NamespacePart.sol";

/// @title PaddedMarketplace
/// @notice A Marketplace in which a preconfirmation is only delivered as a part of a run. A run is PADDING zero bytes,
/// directly followed by preconfirmations of one signer and round. Readers leave a run at its first invalid signature,
/// so a forger has to order PADDING bytes for each signature that they check.
contract PaddedMarketplace is Marketplace {
    uint256 private constant PADDING = 4096;
    uint256 private constant MAX_RUN = 64; // In messages.

    /// @dev The domain names the bitwise complement of this contract's address. Programs that do not write runs
    /// therefore reject the contract, and their signatures cannot cost them a bond.
    constructor(Parameters memory p) Marketplace(p) {
        DOMAIN = Statements.separator(block.chainid, address(~uint160(address(this))));
    }

    /// @notice Proves that a challenged preconfirmation was included in time. The delivery covers its run, from the
    /// start of the padding to the end of that preconfirmation. Anyone can call it, and receives the stake.
    function answer(Delivery calldata d) external override {
        NamespacePart.requireSound(lightClient(), VERIFIER, AVS, d.words, d.below, d.sound);
        bytes calldata run = NamespacePart.open(d.opening, d.words, NAMESPACE, d.from, d.length);
        require(run.length > PADDING && run.length <= PADDING + HEAD + MAX_BODY, MalformedPreconfirmation());
        require(keccak256(run[:PADDING]) == keccak256(new bytes(PADDING)), MalformedPreconfirmation());
        (address preconfer, bytes calldata raw) = lastOf(run[PADDING:]);
        Preconfirmation memory p = decode(raw);
        require(inTime(d, p), NotInTime());
        endChallenge(challenges[preconfer][p.round][p.number], msg.sender);
        emit Answered(preconfer, p.round, p.number);
    }

    /// @dev Returns the last message and its signer. It reverts unless all messages have that signer and round.
    function lastOf(bytes calldata messages) private view returns (address preconfer, bytes calldata rest) {
        rest = messages;
        for (uint256 i = 0; i < MAX_RUN; ++i) {
            require(rest.length >= HEAD && bytes16(rest[:16]) == TAG, MalformedPreconfirmation());
            address signer = signerOfHead(rest);
            if (i == 0) preconfer = signer;
            require(signer == preconfer && bytes8(rest[16:24]) == bytes8(messages[16:24]), DifferentChains());
            uint256 size = HEAD + uint32(bytes4(rest[121:125]));
            if (size >= rest.length) return (preconfer, rest);
            rest = rest[size:];
        }
        revert MalformedPreconfirmation();
    }

    function signerOfHead(bytes calldata raw) private view returns (address) {
        Preconfirmation memory p;
        (p.round, p.second, p.number) = (uint64(bytes8(raw[16:24])), uint8(raw[24]), uint32(bytes4(raw[25:29])));
        (p.parent, p.payee) = (bytes32(raw[29:61]), address(bytes20(raw[61:81])));
        (p.coverGwei, p.body) = (uint64(bytes8(raw[81:89])), bytes32(raw[89:121]));
        return ECDSA.recover(digestOf(p), raw[HEAD - 65:HEAD]);
    }
}
