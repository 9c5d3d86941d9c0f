// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {EspressoAVS} from "../src/EspressoAVS.sol";

/// @dev Declares the namespaced state of EspressoAVS as a variable, so that the compiler reports its storage layout.
/// The build compares that layout with the committed one, because an upgrade may only append fields.
contract Layout {
    EspressoAVS.State private state;
}
