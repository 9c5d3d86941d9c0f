// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Living} from "./Living.sol";
import {EquivocationSlasher} from "../../src/EquivocationSlasher.sol";
import {LightClient} from "../../src/LightClient.sol";

/// @notice Checks C13. It replaces the light client and the slasher. The model does not change when that happens, so
/// all other invariants must hold across the replacement.
abstract contract Replacing is Living {
    uint256 public replacements;

    /// @dev Sometimes replaces the slasher, either alone or together with the light client.
    function replace(uint256 seed) external {
        if (seed % 8 != 0) return;
        if (seed / 8 % 2 == 0) replaceLightClient();
        EquivocationSlasher old = slasher;
        appointSlasher();
        retiredAt[old] = vm.getBlockNumber();
        ++replacements;
    }

    function replaceLightClient() private {
        LightClient old = switchLightClient("LightClient");
        light.takeOver(old, 1);
        law(stateOf(light) == stateOf(old), "C13: the successor does not continue where its predecessor was");
    }

    /// @dev Returns a hash of the final block, the history and all stake tables so far.
    function stateOf(LightClient client) private view returns (bytes32 state) {
        (uint64 top, bytes32 hash,, uint64 postedAt) = client.finalized();
        (uint64 root,) = client.nextRoot();
        state = keccak256(abi.encode(top, hash, postedAt, root));
        for (uint64 epoch = 0; epoch <= due + 1; ++epoch) {
            (bool known, uint64 l1Block, uint64 expires) = client.epochAge(epoch);
            state = keccak256(abi.encode(state, known, l1Block, expires, client.tableOf(epoch)));
        }
        for (uint256 i = 0; i < 64; ++i) {
            state = keccak256(abi.encode(state, client.historyEntry(i)));
        }
    }
}
