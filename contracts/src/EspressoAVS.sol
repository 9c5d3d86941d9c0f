// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Ownable2StepUpgradeable} from "@openzeppelin/contracts-upgradeable/access/Ownable2StepUpgradeable.sol";
import {IAccessControl} from "@openzeppelin/contracts/access/IAccessControl.sol";
import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {
    IAllocationManager,
    IAVSRegistrar,
    IKeyRegistrar,
    IPermissionController,
    IRewardsCoordinator,
    OperatorSet,
    G1Point,
    G2Point
} from "./interfaces/EigenLayer.sol";
import {IEspressoAVS} from "./interfaces/IEspressoAVS.sol";
import {ILightClient} from "./interfaces/ILightClient.sol";
import {BN254} from "./lib/BN254.sol";

/// @title EspressoAVS
/// @notice The AVS's main contract. Its address identifies the AVS in EigenLayer, and it is its own registrar. It
/// admits operators, records each operator's consensus key and when it joined, and computes stake weights.
/// @dev The contract cannot slash. It has no functions that add EigenLayer admins or make arbitrary calls, and its
/// appointees can only pay rewards from their own funds. It runs behind a TransparentUpgradeableProxy, and its owner is
/// a timelock whose delay exceeds the slashable window. The AVS admin (`steward`) handles routine tasks: it starts
/// ejections, which operators can contest, submits rewards from its own funds, and announces releases.
contract EspressoAVS is IEspressoAVS, IAVSRegistrar, Ownable2StepUpgradeable {
    using SafeERC20 for IERC20;

    error NotAllocationManager();
    error WrongAVS(address avs);
    error NotOperator(address operator, address caller);
    error MustJoinSetZero(address operator);
    error KeyNotRegistered(address operator);
    error StakeBelowMinimum(address operator, uint64 weight, uint64 minimum);
    error CapacityReached(uint32 capacity);
    error InvalidSocket();
    error InvalidRegistrationData();
    error InvalidMultiplier(address strategy);
    error LengthMismatch();
    error NotJoined(address operator);
    error WeightOverflow(address operator);
    error NotSteward(address caller);
    error NoGrounds(address operator);
    error EjectionUnderWay(address operator, uint64 executableAt);
    error EjectionTooEarly(address operator, uint64 executableAt);
    error NoEjection(address operator);
    error AlreadyPaid(address token, uint64 paidUntil);
    error InvalidPart();
    error StillBelowMinimum(address operator, uint64 weight, uint64 minimum);
    error NotCanceler(address caller);

    event OperatorJoined(
        address indexed operator,
        bytes32 indexed keyHash,
        G1Point g1,
        G2Point g2,
        string socket,
        uint64 l1Block,
        uint64 epoch
    );
    event OperatorLeft(address indexed operator, uint32[] operatorSetIds);
    event SocketUpdated(address indexed operator, string socket);
    event MinimumStakeSet(uint64 gweiWeight);
    event CapacitySet(uint32 capacity);
    event MultiplierSet(address indexed strategy, uint96 multiplier);
    event StrategyRetired(uint32 indexed operatorSetId, address indexed strategy, bool retired);
    event StewardSet(address indexed steward);
    event EjectionStarted(address indexed operator, address indexed by, uint64 executableAt, string reason);
    event EjectionContested(address indexed operator);
    event Ejected(address indexed operator);
    event RewardsSubmitted(address indexed token, uint256 amount, uint32 startTimestamp, uint32 duration);
    /// @notice Announces a release that operators should run by `deadline` (Unix seconds). `digest` is the hash of the
    /// released files.
    event ReleaseNotice(string version, bytes32 indexed digest, uint64 deadline, string uri);

    struct Settings {
        address owner;
        address slasher;
        address[] strategies; // The strategies of operator set 0, including native ETH.
        uint96[] multipliers; // At 1e18, one share has a weight of 1 wei.
        address[] redistributing; // The strategies of operator set 1, if any. Slashed stake goes to the treasury.
        uint96[] redistributingMultipliers;
        address treasury; // The permanent redistribution recipient of operator set 1.
        address steward; // The AVS admin.
        uint64 minimumStake; // The minimum weight of an operator, in gwei.
        uint32 capacity; // The maximum number of members of operator set 0.
        uint32 ejectionDelay; // The number of L1 blocks in which an operator can contest its ejection.
        string metadataURI;
    }

    /// @dev The multiplier at which one share has a weight of 1 wei of the common unit (ETH).
    uint96 public constant ONE = 1e18;
    uint256 public constant MAX_SOCKET = 255;
    /// @dev The maximum committee size, which equals MaxOperators in core/types.
    uint32 public constant MAX_CAPACITY = 16_384;
    /// @dev The role in TimelockController that can cancel pending operations.
    bytes32 private constant CANCELER_ROLE = keccak256("CANCELLER_ROLE");

    IAllocationManager public immutable ALLOCATION_MANAGER;
    IKeyRegistrar public immutable KEY_REGISTRAR;
    IPermissionController public immutable PERMISSION_CONTROLLER;
    IRewardsCoordinator public immutable REWARDS_COORDINATOR;
    ILightClient public immutable LIGHT_CLIENT;

    struct Joined {
        uint64 l1Block;
        uint64 epoch;
    }

    struct Ejection {
        uint64 executableAt; // The L1 block after which the ejection can be completed, or zero if none is pending.
        uint64 quietUntil; // The L1 block before which the AVS admin cannot start another ejection.
        bool belowMinimum; // Whether the ejection was started because the stake is below the minimum.
    }

    /// @dev The progress of a reward payment that is submitted in parts.
    struct PartialPayment {
        uint32 start;
        uint32 duration;
        address lastOperator; // The highest operator paid so far, or zero once the last part has been submitted.
    }

    /// @custom:storage-location erc7201:espresso.avs
    struct State {
        mapping(address operator => bytes32) keys;
        mapping(address operator => Joined) joined;
        mapping(address operator => string) sockets;
        mapping(address strategy => uint96) multipliers;
        uint64 minimumStake;
        uint32 capacity;
        uint32[] setIds;
        uint64 joins;
        uint64 leaves;
        mapping(address operator => uint64) leavings;
        mapping(address operator => Ejection) ejections;
        address steward;
        uint32 ejectionDelay;
        mapping(uint32 id => mapping(address token => uint64)) paidUntil;
        mapping(uint32 id => mapping(address token => PartialPayment)) partialPayments;
        mapping(uint32 id => mapping(address strategy => uint64)) retiredAt;
    }

    // keccak256(abi.encode(uint256(keccak256("espresso.avs")) - 1)) & ~bytes32(uint256(0xff))
    bytes32 private constant STATE = 0x6467527658c993585bd88befbf105c223ff13e2139edbf570a591956ebe5b700;

    constructor(
        IAllocationManager am,
        IKeyRegistrar keyRegistrar,
        IPermissionController pc,
        IRewardsCoordinator rewards,
        ILightClient lightClient
    ) {
        ALLOCATION_MANAGER = am;
        KEY_REGISTRAR = keyRegistrar;
        PERMISSION_CONTROLLER = pc;
        REWARDS_COORDINATOR = rewards;
        LIGHT_CLIENT = lightClient;
        _disableInitializers();
    }

    /// @notice Registers the AVS with EigenLayer. It sets the metadata URI, which EigenLayer requires first. It then
    /// creates operator set 0 with BN254 keys, and operator set 1 with the treasury as its redistribution recipient.
    /// Both sets use the same slasher.
    /// @dev Pass this call as the proxy's initialization data, and call `connect` afterward. The registrar cannot be
    /// set here, because AllocationManager calls it back, and the proxy has no code until its constructor returns.
    function initialize(Settings calldata s) external initializer {
        require(s.strategies.length == s.multipliers.length, LengthMismatch());
        require(s.redistributing.length == s.redistributingMultipliers.length, LengthMismatch());
        __Ownable_init(s.owner);
        ALLOCATION_MANAGER.updateAVSMetadataURI(address(this), s.metadataURI);
        ALLOCATION_MANAGER.createOperatorSets(address(this), oneSet(0, s.strategies, s.slasher));
        KEY_REGISTRAR.configureOperatorSet(setOf(0), IKeyRegistrar.CurveType.BN254);
        address[] memory recipients = new address[](1);
        recipients[0] = s.treasury;
        ALLOCATION_MANAGER.createRedistributingOperatorSets(
            address(this), oneSet(1, s.redistributing, s.slasher), recipients
        );
        state().setIds.push(0);
        state().setIds.push(1);
        setMultipliers(s.strategies, s.multipliers);
        setMultipliers(s.redistributing, s.redistributingMultipliers);
        _setMinimumStake(s.minimumStake);
        _setCapacity(s.capacity);
        state().ejectionDelay = s.ejectionDelay;
        _setSteward(s.steward);
    }

    function oneSet(uint32 id, address[] calldata strategies, address slasher)
        private
        pure
        returns (IAllocationManager.CreateSetParamsV2[] memory sets)
    {
        sets = new IAllocationManager.CreateSetParamsV2[](1);
        sets[0] = IAllocationManager.CreateSetParamsV2({operatorSetId: id, strategies: strategies, slasher: slasher});
    }

    /// @notice Sets this contract as the AVS's registrar. Anyone can call it repeatedly, because the effect is always
    /// the same.
    function connect() external {
        ALLOCATION_MANAGER.setAVSRegistrar(address(this), address(this));
    }

    // ---- Registrar ----

    modifier onlyAllocationManager() {
        require(msg.sender == address(ALLOCATION_MANAGER), NotAllocationManager());
        _;
    }

    /// @inheritdoc IAVSRegistrar
    function supportsAVS(address avs) external view returns (bool) {
        return avs == address(this);
    }

    /// @inheritdoc IAVSRegistrar
    /// @param data abi.encode(string socket), if `ids` includes operator set 0.
    function registerOperator(address operator, address avs, uint32[] calldata ids, bytes calldata data)
        external
        onlyAllocationManager
    {
        require(avs == address(this), WrongAVS(avs));
        for (uint256 i = 0; i < ids.length; ++i) {
            if (ids[i] == 0) join(operator, decodeSocket(data));
        }
        // AllocationManager has already added the operator to all sets in `ids`, so this check also passes if the
        // operator joins both sets at once.
        require(ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, setOf(0)), MustJoinSetZero(operator));
    }

    /// @inheritdoc IAVSRegistrar
    /// @dev This never reverts for AllocationManager, because a revert would prevent the operator from leaving. The key
    /// is retained, because the operator remains slashable for some time. There are only two operator sets, so `ids`
    /// has one or two distinct entries.
    function deregisterOperator(address operator, address, uint32[] calldata ids) external onlyAllocationManager {
        State storage s = state();
        if ((ids.length > 0 && ids[0] == 0) || (ids.length > 1 && ids[1] == 0)) {
            s.leavings[operator] = ++s.leaves;
            delete s.ejections[operator];
        }
        emit OperatorLeft(operator, ids);
    }

    /// @dev Decodes abi.encode(string). abi.decode alone would revert without a reason on any other data, such as the
    /// tuple that tools send to a RegistryCoordinator.
    function decodeSocket(bytes calldata data) private pure returns (string memory) {
        require(data.length >= 64, InvalidRegistrationData());
        (uint256 offset, uint256 length) = abi.decode(data, (uint256, uint256));
        require(offset == 32 && length <= data.length - 64, InvalidRegistrationData());
        return string(data[64:64 + length]);
    }

    function join(address operator, string memory socket) private {
        State storage s = state();
        OperatorSet memory set = setOf(0);
        require(ALLOCATION_MANAGER.getMemberCount(set) <= s.capacity, CapacityReached(s.capacity));
        uint64 weight = weightOf(operator);
        require(weight >= s.minimumStake, StakeBelowMinimum(operator, weight, s.minimumStake));
        require(KEY_REGISTRAR.isRegistered(set, operator), KeyNotRegistered(operator));

        (G1Point memory g1, G2Point memory g2) = KEY_REGISTRAR.getBN254Key(set, operator);
        bytes32 keyHash = BN254.hashKey(g1, g2);
        Joined memory joining = Joined(uint64(block.number), LIGHT_CLIENT.currentEpoch());
        s.keys[operator] = keyHash;
        s.joined[operator] = joining;
        ++s.joins;
        storeSocket(operator, socket);
        emit OperatorJoined(operator, keyHash, g1, g2, socket, joining.l1Block, joining.epoch);
    }

    /// @notice Sets the network address at which peers reach the operator. The caller must be the operator or its
    /// appointee in PermissionController.
    function updateSocket(address operator, string calldata socket) external {
        onlyOperator(operator, this.updateSocket.selector);
        require(state().keys[operator] != 0, NotJoined(operator));
        storeSocket(operator, socket);
        emit SocketUpdated(operator, socket);
    }

    function onlyOperator(address operator, bytes4 selector) private view {
        require(
            msg.sender == operator || PERMISSION_CONTROLLER.canCall(operator, msg.sender, address(this), selector),
            NotOperator(operator, msg.sender)
        );
    }

    function storeSocket(address operator, string memory socket) private {
        uint256 length = bytes(socket).length;
        require(length != 0 && length <= MAX_SOCKET, InvalidSocket());
        state().sockets[operator] = socket;
    }

    // ---- Ejection ----

    modifier onlySteward() {
        require(msg.sender == state().steward, NotSteward(msg.sender));
        _;
    }

    /// @notice Starts the ejection of an operator. Anyone can call it if the operator's stake is below the minimum. The
    /// AVS admin can also call it for any stated reason, such as an unresponsive node. The operator then has
    /// `ejectionDelay` L1 blocks to contest.
    function startEjection(address operator, string calldata reason) external {
        State storage s = state();
        Ejection storage e = s.ejections[operator];
        require(ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, setOf(0)), NotJoined(operator));
        require(e.executableAt == 0, EjectionUnderWay(operator, e.executableAt));
        bool poor = weightOf(operator) < s.minimumStake;
        require(poor || (msg.sender == s.steward && block.number >= e.quietUntil), NoGrounds(operator));
        (e.executableAt, e.belowMinimum) = (uint64(block.number) + s.ejectionDelay, poor);
        emit EjectionStarted(operator, msg.sender, e.executableAt, reason);
    }

    /// @notice Cancels a pending ejection, and prevents the AVS admin from starting another one for 10 times
    /// `ejectionDelay`. The caller must be the operator or its appointee. An ejection for insufficient stake can only
    /// be canceled once the stake has reached the minimum again.
    function contestEjection(address operator) external {
        onlyOperator(operator, this.contestEjection.selector);
        State storage s = state();
        Ejection storage e = s.ejections[operator];
        require(e.executableAt != 0, NoEjection(operator));
        if (e.belowMinimum) {
            uint64 weight = weightOf(operator);
            require(weight >= s.minimumStake, StillBelowMinimum(operator, weight, s.minimumStake));
        }
        (e.executableAt, e.quietUntil) = (0, uint64(block.number) + 10 * uint64(s.ejectionDelay));
        emit EjectionContested(operator);
    }

    /// @notice Ejects an operator that did not contest in time. Anyone can call it. The operator remains slashable for
    /// EigenLayer's slashable window.
    function completeEjection(address operator) external {
        Ejection storage e = state().ejections[operator];
        require(e.executableAt != 0, NoEjection(operator));
        require(block.number > e.executableAt, EjectionTooEarly(operator, e.executableAt));
        bool both = ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, setOf(1));
        uint32[] memory ids = new uint32[](both ? 2 : 1);
        if (both) ids[1] = 1;
        emit Ejected(operator);
        ALLOCATION_MANAGER.deregisterFromOperatorSets(
            IAllocationManager.DeregisterParams({operator: operator, avs: address(this), operatorSetIds: ids})
        );
    }

    /// @notice Returns the state of an operator's ejection. `executableAt` is zero if none is pending.
    function ejectionOf(address operator)
        external
        view
        returns (uint64 executableAt, uint64 quietUntil, bool belowMinimum)
    {
        Ejection storage e = state().ejections[operator];
        return (e.executableAt, e.quietUntil, e.belowMinimum);
    }

    // ---- AVS admin ----

    /// @notice Submits per-operator rewards for past periods to EigenLayer. The tokens are taken from the AVS admin.
    /// @dev For each operator set and token, periods must be in ascending order and must not overlap. EigenLayer itself
    /// would pay a period twice, and an admin that lost its connection may not know what it has already submitted.
    function submitRewards(uint32 id, IRewardsCoordinator.OperatorDirectedRewardsSubmission[] calldata submissions)
        external
        onlySteward
    {
        for (uint256 i = 0; i < submissions.length; ++i) {
            startPeriod(id, submissions[i]);
            collect(submissions[i]);
        }
        REWARDS_COORDINATOR.createOperatorDirectedOperatorSetRewardsSubmission(setOf(id), submissions);
    }

    /// @notice Submits the rewards of one period for some operators, if all of them do not fit into one transaction.
    /// @dev A part either starts a period, or continues the unfinished one with higher operator addresses. EigenLayer
    /// requires ascending addresses within a part. No operator can therefore be paid twice for a period.
    /// @param submissions Exactly one submission.
    /// @param last Whether this part completes the period.
    function submitRewardsPart(
        uint32 id,
        IRewardsCoordinator.OperatorDirectedRewardsSubmission[] calldata submissions,
        bool last
    ) external onlySteward {
        require(submissions.length == 1 && submissions[0].operatorRewards.length != 0, InvalidPart());
        IRewardsCoordinator.OperatorDirectedRewardsSubmission calldata s = submissions[0];
        PartialPayment memory p = state().partialPayments[id][s.token];
        bool continues = p.lastOperator != address(0) && p.start == s.startTimestamp && p.duration == s.duration
            && s.operatorRewards[0].operator > p.lastOperator;
        if (!continues) startPeriod(id, s);
        address highest = last ? address(0) : s.operatorRewards[s.operatorRewards.length - 1].operator;
        state().partialPayments[id][s.token] = PartialPayment(s.startTimestamp, s.duration, highest);
        collect(s);
        REWARDS_COORDINATOR.createOperatorDirectedOperatorSetRewardsSubmission(setOf(id), submissions);
    }

    /// @dev Marks the submission's period as paid. It reverts if the period starts before the end of the previous one.
    function startPeriod(uint32 id, IRewardsCoordinator.OperatorDirectedRewardsSubmission calldata s) private {
        uint64 paid = state().paidUntil[id][s.token];
        require(s.startTimestamp >= paid, AlreadyPaid(s.token, paid));
        state().paidUntil[id][s.token] = uint64(s.startTimestamp) + s.duration;
    }

    /// @dev Takes the submission's tokens from the AVS admin, and allows RewardsCoordinator to transfer them.
    function collect(IRewardsCoordinator.OperatorDirectedRewardsSubmission calldata s) private {
        uint256 amount = 0;
        for (uint256 j = 0; j < s.operatorRewards.length; ++j) {
            amount += s.operatorRewards[j].amount;
        }
        IERC20(s.token).safeTransferFrom(msg.sender, address(this), amount);
        IERC20(s.token).safeIncreaseAllowance(address(REWARDS_COORDINATOR), amount);
        emit RewardsSubmitted(s.token, amount, s.startTimestamp, s.duration);
    }

    /// @notice Announces a release to the operators by emitting ReleaseNotice.
    function announceRelease(string calldata version, bytes32 digest, uint64 deadline, string calldata uri)
        external
        onlySteward
    {
        emit ReleaseNotice(version, digest, deadline, uri);
    }

    // ---- Owner ----

    /// @notice Sets the AVS's metadata URI in EigenLayer.
    function setMetadataURI(string calldata uri) external onlyOwner {
        ALLOCATION_MANAGER.updateAVSMetadataURI(address(this), uri);
    }

    /// @notice Sets the weight, in gwei, that an operator needs to join and to be safe from ejection for low stake.
    function setMinimumStake(uint64 gweiWeight) external onlyOwner {
        _setMinimumStake(gweiWeight);
    }

    /// @notice Sets the maximum number of members of operator set 0. It does not remove existing members.
    function setCapacity(uint32 capacity_) external onlyOwner {
        _setCapacity(capacity_);
    }

    /// @notice Adds strategies to an operator set. They count toward stake weights immediately.
    function addStrategies(uint32 id, address[] calldata strategies, uint96[] calldata multipliers_)
        external
        onlyOwner
    {
        require(strategies.length == multipliers_.length, LengthMismatch());
        ALLOCATION_MANAGER.addStrategiesToOperatorSet(address(this), id, strategies);
        for (uint256 i = 0; i < strategies.length; ++i) {
            _setRetired(id, strategies[i], false);
        }
        setMultipliers(strategies, multipliers_);
    }

    /// @notice Retires a strategy in an operator set, or reinstates it. A retired strategy has no weight, and its stake
    /// stays slashable.
    function setRetired(uint32 id, address strategy, bool retired_) external onlyOwner {
        _setRetired(id, strategy, retired_);
    }

    /// @notice Removes strategies from an operator set. Stake in them stops being slashable immediately, although
    /// existing stake tables still count it. Retire them a slashable window earlier.
    function removeStrategies(uint32 id, address[] calldata strategies) external onlyOwner {
        ALLOCATION_MANAGER.removeStrategiesFromOperatorSet(address(this), id, strategies);
    }

    /// @notice Sets a strategy's multiplier, which must not be zero. It is the value of one share, so it is also the
    /// price at which the treasury pays rewards in the strategy's token.
    function setMultiplier(address strategy, uint96 multiplier_) external onlyOwner {
        _setMultiplier(strategy, multiplier_);
    }

    /// @notice Proposes a new slasher for an operator set. On mainnet, it takes effect 126,000 blocks later.
    function updateSlasher(uint32 id, address slasher) external onlyOwner {
        ALLOCATION_MANAGER.updateSlasher(OperatorSet(address(this), id), slasher);
    }

    /// @notice Sets the AVS admin.
    function setSteward(address steward_) external onlyOwner {
        _setSteward(steward_);
    }

    /// @dev Also allows the AVS admin to claim the AVS's own rewards. EigenLayer refunds undistributed rewards to the
    /// AVS, for example if an operator had already left the set. Without a claimer, those refunds would be stuck.
    function _setSteward(address steward_) private {
        state().steward = steward_;
        REWARDS_COORDINATOR.setClaimerFor(steward_);
        emit StewardSet(steward_);
    }

    function setMultipliers(address[] calldata strategies, uint96[] calldata multipliers_) private {
        for (uint256 i = 0; i < strategies.length; ++i) {
            _setMultiplier(strategies[i], multipliers_[i]);
        }
    }

    function _setMultiplier(address strategy, uint96 multiplier_) private {
        require(multiplier_ != 0, InvalidMultiplier(strategy));
        state().multipliers[strategy] = multiplier_;
        emit MultiplierSet(strategy, multiplier_);
    }

    function _setRetired(uint32 id, address strategy, bool retired_) private {
        if (retired(id, strategy) == retired_) return;
        state().retiredAt[id][strategy] = retired_ ? uint64(block.number) : 0;
        emit StrategyRetired(id, strategy, retired_);
    }

    function _setMinimumStake(uint64 gweiWeight) private {
        state().minimumStake = gweiWeight;
        emit MinimumStakeSet(gweiWeight);
    }

    function _setCapacity(uint32 capacity_) private {
        require(capacity_ <= MAX_CAPACITY, CapacityReached(MAX_CAPACITY));
        state().capacity = capacity_;
        emit CapacitySet(capacity_);
    }

    // ---- Incentives ----

    /// @notice Allows an account, such as EigenLayer's EmissionsController, to submit rewards for the allocated or the
    /// total stake of this AVS's operator sets. RewardsCoordinator takes the tokens from that account.
    /// @dev The target and the selectors are fixed, because an appointee acts without the timelock's delay. With other
    /// selectors of RewardsCoordinator, it could redirect the AVS's refunds or change its protocol fee.
    function addRewardsAppointee(address appointee) external onlyOwner {
        bytes4[2] memory selectors = rewardsSelectors();
        for (uint256 i = 0; i < selectors.length; ++i) {
            PERMISSION_CONTROLLER.setAppointee(address(this), appointee, address(REWARDS_COORDINATOR), selectors[i]);
        }
    }

    /// @notice Revokes what `addRewardsAppointee` has granted. An account that could have canceled the appointment in
    /// the timelock can call it directly, because a revocation puts no stake at risk and needs no delay.
    function removeRewardsAppointee(address appointee) external {
        require(
            msg.sender == owner() || IAccessControl(owner()).hasRole(CANCELER_ROLE, msg.sender), NotCanceler(msg.sender)
        );
        bytes4[2] memory selectors = rewardsSelectors();
        for (uint256 i = 0; i < selectors.length; ++i) {
            PERMISSION_CONTROLLER.removeAppointee(address(this), appointee, address(REWARDS_COORDINATOR), selectors[i]);
        }
    }

    /// @notice Sets whether EigenLayer deducts its protocol fee from the rewards that the AVS admin submits.
    function setProtocolFeeOptIn(bool optIn) external onlyOwner {
        REWARDS_COORDINATOR.setOptInForProtocolFee(address(this), optIn);
    }

    function rewardsSelectors() private pure returns (bytes4[2] memory) {
        return [
            IRewardsCoordinator.createUniqueStakeRewardsSubmission.selector,
            IRewardsCoordinator.createTotalStakeRewardsSubmission.selector
        ];
    }

    // ---- Views ----

    /// @inheritdoc IEspressoAVS
    function currentKey(address operator) external view returns (bytes32) {
        return state().keys[operator];
    }

    /// @inheritdoc IEspressoAVS
    function joinedAt(address operator) external view returns (uint64 l1Block, uint64 epoch) {
        Joined memory j = state().joined[operator];
        return (j.l1Block, j.epoch);
    }

    /// @inheritdoc IEspressoAVS
    function weights(address[] calldata operators) external view returns (uint64[] memory) {
        return weigh(operators);
    }

    /// @inheritdoc IEspressoAVS
    function operatorSetIds() external view returns (uint32[] memory) {
        return state().setIds;
    }

    /// @notice Returns the network address at which peers reach the operator.
    function socketOf(address operator) external view returns (string memory) {
        return state().sockets[operator];
    }

    /// @inheritdoc IEspressoAVS
    function multiplier(address strategy) external view returns (uint96) {
        return state().multipliers[strategy];
    }

    /// @notice Returns whether a strategy has no weight in an operator set, because the owner has retired it.
    function retired(uint32 id, address strategy) public view returns (bool) {
        return retiredAt(id, strategy) != 0;
    }

    /// @notice Returns the L1 block since which a strategy has been retired in an operator set, or zero.
    function retiredAt(uint32 id, address strategy) public view returns (uint64) {
        return state().retiredAt[id][strategy];
    }

    function minimumStake() external view returns (uint64) {
        return state().minimumStake;
    }

    function capacity() external view returns (uint32) {
        return state().capacity;
    }

    /// @inheritdoc IEspressoAVS
    function memberships() external view returns (uint64 joins, uint64 leaves) {
        return (state().joins, state().leaves);
    }

    /// @inheritdoc IEspressoAVS
    function leaving(address operator) external view returns (uint64) {
        return state().leavings[operator];
    }

    function steward() external view returns (address) {
        return state().steward;
    }

    function ejectionDelay() external view returns (uint32) {
        return state().ejectionDelay;
    }

    /// @notice Returns the Unix time up to which rewards have been submitted for an operator set in a token.
    function paidUntil(uint32 id, address token) external view returns (uint64) {
        return state().paidUntil[id][token];
    }

    /// @notice Returns the latest period that was submitted in parts, and the highest operator that has been paid for
    /// it. `lastOperator` is zero if the period is complete.
    function partialPayment(uint32 id, address token)
        external
        view
        returns (uint32 start, uint32 duration, address lastOperator)
    {
        PartialPayment storage p = state().partialPayments[id][token];
        return (p.start, p.duration, p.lastOperator);
    }

    // ---- Views that EigenLayer's app and tools read ----

    /// @notice Returns the strategies of all operator sets, each once.
    function getRestakeableStrategies() external view returns (address[] memory list) {
        for (uint32 id = 0; id < 2; ++id) {
            address[] memory strategies = ALLOCATION_MANAGER.getStrategiesInOperatorSet(setOf(id));
            for (uint256 i = 0; i < strategies.length; ++i) {
                list = including(list, strategies[i]);
            }
        }
    }

    /// @notice Returns the strategies in which the operator has slashable stake in a set that it is a member of, each
    /// once. The list is empty for an operator that has left.
    function getOperatorRestakedStrategies(address operator) external view returns (address[] memory list) {
        address[] memory operators = new address[](1);
        operators[0] = operator;
        for (uint32 id = 0; id < 2; ++id) {
            OperatorSet memory set = setOf(id);
            if (!ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, set)) continue;
            address[] memory strategies = ALLOCATION_MANAGER.getStrategiesInOperatorSet(set);
            uint256[] memory stake =
                ALLOCATION_MANAGER.getMinimumSlashableStake(set, operators, strategies, uint32(block.number))[0];
            for (uint256 i = 0; i < strategies.length; ++i) {
                if (stake[i] != 0) list = including(list, strategies[i]);
            }
        }
    }

    /// @notice Returns the same as `socketOf`, under the name that EigenLayer's middleware uses.
    function getOperatorSocket(address operator) external view returns (string memory) {
        return state().sockets[operator];
    }

    /// @dev Returns the list with the strategy appended, or the same list if it already contains the strategy.
    function including(address[] memory list, address strategy) private pure returns (address[] memory out) {
        out = new address[](list.length + 1);
        for (uint256 i = 0; i < list.length; ++i) {
            if (list[i] == strategy) return list;
            out[i] = list[i];
        }
        out[list.length] = strategy;
    }

    // ---- Weights ----

    function weightOf(address operator) private view returns (uint64) {
        address[] memory one = new address[](1);
        one[0] = operator;
        return weigh(one)[0];
    }

    /// @dev Returns each operator's weight in gwei. It is the sum of stake times multiplier over the strategies of both
    /// sets that are not retired, rounded down at the end. The weight is zero unless the operator is a member of set 0,
    /// because that is the set in which its key is registered.
    function weigh(address[] memory operators) private view returns (uint64[] memory out) {
        uint256[] memory sum = new uint256[](operators.length);
        addWeights(setOf(0), operators, sum);
        addWeights(setOf(1), operators, sum);
        out = new uint64[](operators.length);
        for (uint256 i = 0; i < operators.length; ++i) {
            uint256 weight = sum[i] / (uint256(ONE) * 1 gwei);
            require(weight <= type(uint64).max, WeightOverflow(operators[i]));
            if (ALLOCATION_MANAGER.isMemberOfOperatorSet(operators[i], setOf(0))) out[i] = uint64(weight);
        }
    }

    /// @dev Adds the stake that stays slashable in a set for a whole window, whatever its owners do next. That excludes
    /// stake with a queued deallocation, and the stake of operators that have left the set. EigenLayer has already
    /// subtracted queued withdrawals.
    function addWeights(OperatorSet memory set, address[] memory operators, uint256[] memory sum) private view {
        address[] memory strategies = ALLOCATION_MANAGER.getStrategiesInOperatorSet(set);
        if (strategies.length == 0) return;
        uint256[] memory factors = new uint256[](strategies.length);
        for (uint256 j = 0; j < strategies.length; ++j) {
            if (!retired(set.id, strategies[j])) factors[j] = state().multipliers[strategies[j]];
        }
        uint256[][] memory stake =
            ALLOCATION_MANAGER.getMinimumSlashableStake(set, operators, strategies, type(uint32).max);
        for (uint256 i = 0; i < operators.length; ++i) {
            if (set.id != 0 && !ALLOCATION_MANAGER.isMemberOfOperatorSet(operators[i], set)) continue;
            for (uint256 j = 0; j < strategies.length; ++j) {
                sum[i] += stake[i][j] * factors[j];
            }
        }
    }

    function setOf(uint32 id) private view returns (OperatorSet memory) {
        return OperatorSet(address(this), id);
    }

    function state() private pure returns (State storage s) {
        assembly ("memory-safe") {
            s.slot := STATE
        }
    }
}
