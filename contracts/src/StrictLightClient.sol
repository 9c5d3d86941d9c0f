// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IAllocationManager, IDelegationManager, IKeyRegistrar} from "./interfaces/EigenLayer.sol";
import {LightClient} from "./LightClient.sol";

/// @title StrictLightClient
/// @notice A LightClient in which every checkpoint and every Resume must extend the latest final block. Not even a
/// quorum can make it report two different blocks as final at one height.
/// @dev It is a separate contract, because the aggregators of release 0.3.0 and earlier cannot supply the proof.
contract StrictLightClient is LightClient {
    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        IKeyRegistrar keyRegistrar,
        ChainParameters memory p,
        address owner
    ) LightClient(avs, allocationManager, delegationManager, keyRegistrar, p, owner) {}

    // solhint-disable-next-line func-name-mixedcase
    function STRICT() public pure override returns (bool) {
        return true;
    }

    function firstProtocol() internal pure override returns (uint16) {
        return 4;
    }
}
