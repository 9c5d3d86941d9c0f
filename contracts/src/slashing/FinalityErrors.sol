// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title FinalityErrors
/// @notice Deprecated. The slashers of version 0.4.0 and earlier reject a proof of finality with these errors. They
/// remain in the ABI, so that programs can decode the reverts of those contracts.
abstract contract FinalityErrors {
    error NoFork();
    error LaneNotElected();
    error EpochMismatch();
    error NotSteady();
    error ViewNotConsecutive();
    error JustifyMismatch();
    error ParentMismatch();
    error ClosingParent();
}
