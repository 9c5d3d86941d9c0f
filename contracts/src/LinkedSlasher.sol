// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {EquivocationSlasher} from "./EquivocationSlasher.sol";
import {IAllocationManager, IDelegationManager} from "./interfaces/EigenLayer.sol";
import {IBountyTreasury} from "./interfaces/IBountyTreasury.sol";
import {ILightClient} from "./interfaces/ILightClient.sol";
import {CaseVerifier} from "./slashing/CaseVerifier.sol";

/// @title LinkedSlasher
/// @notice An EquivocationSlasher whose CaseVerifier is deployed in another transaction, before or after this contract.
/// @dev Under the Amsterdam rules, creating both at once takes more gas than Ethereum nodes simulate by default.
contract LinkedSlasher is EquivocationSlasher {
    error WrongCaseVerifier(address caseVerifier);

    address private immutable LINKED;
    bytes32 private immutable LINKED_CODE = keccak256(type(CaseVerifier).runtimeCode);

    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        ILightClient lightClient,
        IBountyTreasury treasury,
        uint256 share,
        address caseVerifier
    ) EquivocationSlasher(avs, allocationManager, delegationManager, lightClient, treasury, share) {
        LINKED = caseVerifier;
    }

    function createCaseVerifier() internal pure override returns (address) {
        return address(0);
    }

    /// @notice Returns the contract that verifies the evidence of cases. It reverts unless that address has the code of
    /// CaseVerifier, so operators need not trust the account that deployed it.
    function CASE_VERIFIER() public view override returns (address) {
        // solhint-disable-previous-line func-name-mixedcase
        require(LINKED.codehash == LINKED_CODE, WrongCaseVerifier(LINKED));
        return LINKED;
    }
}
