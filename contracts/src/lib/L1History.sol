// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title L1History
/// @notice Checks L1 block hashes. It uses the BLOCKHASH opcode for the last 256 blocks, and the EIP-2935 history
/// contract for the last 8,191.
library L1History {
    error WrongL1Block(uint64 number, bytes32 given);

    address internal constant CONTRACT = 0x0000F90827F1C53a10cb7A02335B175320002935;
    uint256 internal constant REACH = 8191;

    /// @notice Reverts if the block is not in the past, or if its hash differs from `given`. A block that is too old to
    /// look up is accepted without a check.
    function check(uint64 number, bytes32 given) internal view {
        require(number < block.number, WrongL1Block(number, given));
        if (block.number - number <= REACH) recent(number, given);
    }

    /// @notice Reverts unless the block is recent enough to look up and its hash is `given`.
    function recent(uint64 number, bytes32 given) internal view {
        require(given != 0 && hashOf(number) == given, WrongL1Block(number, given));
    }

    function hashOf(uint64 number) private view returns (bytes32) {
        if (number >= block.number || block.number - number > REACH) return 0;
        if (block.number - number <= 256) return blockhash(number);
        (bool ok, bytes memory out) = CONTRACT.staticcall(abi.encode(uint256(number)));
        return ok && out.length == 32 ? abi.decode(out, (bytes32)) : bytes32(0);
    }
}
