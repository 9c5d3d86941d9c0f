// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {RemoteLightClient} from "./RemoteLightClient.sol";

/// @title StrictRemoteLightClient
/// @notice A RemoteLightClient in which every checkpoint must extend the latest final block.
/// @dev It is a separate contract, because the aggregators of release 0.3.0 and earlier cannot supply the proof.
contract StrictRemoteLightClient is RemoteLightClient {
    constructor(
        bytes32 domain,
        ChainParameters memory p,
        uint64 window_,
        uint64 lifetime,
        address owner,
        Anchor memory anchor
    ) RemoteLightClient(domain, p, window_, lifetime, owner, anchor) {}

    // solhint-disable-next-line func-name-mixedcase
    function STRICT() public pure override returns (bool) {
        return true;
    }
}
