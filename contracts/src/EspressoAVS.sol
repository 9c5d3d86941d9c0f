// SPDX-License-Identifier: MIT
pragma solidity ^0.8.30;

import {Ownable2StepUpgradeable} from "@openzeppelin/contracts-upgradeable/access/Ownable2StepUpgradeable.sol";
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
/// @notice The AVS as EigenLayer knows it: its address is the AVS, it is its own registrar. It admits operators,
/// remembers the key each one signs with and when it joined, and says what stake weighs. It cannot slash, and it grants
/// no rights over itself: no admins, no appointees, no generic calls. Behind a TransparentUpgradeableProxy; the owner
/// is a timelock longer than the window. A steward does the daily work: it starts ejections, which a living operator
/// contests, hands out rewards that it pays itself, and announces releases.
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
    error StillBelowMinimum(address operator, uint64 weight, uint64 minimum);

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
    event StewardSet(address indexed steward);
    event EjectionStarted(address indexed operator, address indexed by, uint64 executableAt, string reason);
    event EjectionContested(address indexed operator);
    event Ejected(address indexed operator);
    event RewardsSubmitted(address indexed token, uint256 amount, uint32 startTimestamp, uint32 duration);
    /// @notice Operators should run this release from the deadline (unix seconds) on. `digest` is that of the released
    /// files.
    event ReleaseNotice(string version, bytes32 indexed digest, uint64 deadline, string uri);

    struct Settings {
        address owner;
        address slasher;
        address[] strategies; // of operator set 0, native ETH among them
        uint96[] multipliers; // 1e18: one share weighs one wei
        address[] redistributing; // strategies of operator set 1, whose slashed stake goes to the treasury; may be none
        uint96[] redistributingMultipliers;
        address treasury; // recipient of operator set 1, for good
        address steward;
        uint64 minimumStake; // gwei of weight
        uint32 capacity; // members of operator set 0
        uint32 ejectionDelay; // L1 blocks in which an operator may contest
        string metadataURI;
    }

    /// @dev Multiplier that makes one share weigh one wei of the common unit.
    uint96 public constant ONE = 1e18;
    uint256 public constant MAX_SOCKET = 255;
    /// @dev A committee's bound (core/types MaxOperators).
    uint32 public constant MAX_CAPACITY = 10_000;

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
        uint64 executableAt; // L1 block; zero: none
        uint64 quietUntil; // L1 block before which the steward may not start another
        bool belowMinimum; // started by anybody because the stake is too low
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

    /// @notice Announces the AVS to EigenLayer: metadata (which must come before the sets), operator set 0 with its
    /// slasher and BN254 keys, operator set 1 with the same slasher and the treasury as recipient. Meant to be the
    /// proxy's init data. The registrar is set by `connect` right after: AllocationManager calls back, which a proxy
    /// cannot answer before its constructor returned.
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

    /// @notice Names this contract as the registrar of the AVS. Anyone may call, any number of times: there is only one
    /// thing it can say.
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
    /// @param data abi.encode(string socket) when operator set 0 is among the sets.
    function registerOperator(address operator, address avs, uint32[] calldata ids, bytes calldata data)
        external
        onlyAllocationManager
    {
        require(avs == address(this), WrongAVS(avs));
        for (uint256 i = 0; i < ids.length; ++i) {
            if (ids[i] == 0) join(operator, decodeSocket(data));
        }
        // AllocationManager has made the operator a member of all ids already, so joining 0 together with another
        // passes.
        require(ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, setOf(0)), MustJoinSetZero(operator));
    }

    /// @inheritdoc IAVSRegistrar
    /// @dev Never reverts when AllocationManager calls: a revert would lock the operator in. The key stays, it is
    /// slashable for a while. There are two sets, so ids has one or two entries, each once.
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

    /// @notice Where peers find the operator. Anyone may call whom the operator allowed to in the PermissionController.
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

    /// @notice Starts the removal of an operator: by anybody when its stake is below the minimum, by the steward for a
    /// reason that it gives (it is not heard of, say). Nothing happens before `ejectionDelay` blocks, in which the
    /// operator may contest.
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

    /// @notice The operator, or whom it allowed to, says that it is there: the ejection ends, and the steward may not
    /// start another for ten delays. One for too little stake ends only with the stake.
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

    /// @notice Removes an operator that did not contest in time. Anyone may call. It stays slashable for EigenLayer's
    /// window.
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

    function ejectionOf(address operator)
        external
        view
        returns (uint64 executableAt, uint64 quietUntil, bool belowMinimum)
    {
        Ejection storage e = state().ejections[operator];
        return (e.executableAt, e.quietUntil, e.belowMinimum);
    }

    // ---- Steward ----

    /// @notice Pays operators by their participation: amounts per operator for a time that is over. The steward brings
    /// the tokens. A time is paid once in each token, the earlier first: EigenLayer would pay it again, and a steward
    /// whose connection broke does not know what it has sent.
    function submitRewards(uint32 id, IRewardsCoordinator.OperatorDirectedRewardsSubmission[] calldata submissions)
        external
        onlySteward
    {
        for (uint256 i = 0; i < submissions.length; ++i) {
            IRewardsCoordinator.OperatorDirectedRewardsSubmission calldata s = submissions[i];
            uint64 paid = state().paidUntil[id][s.token];
            require(s.startTimestamp >= paid, AlreadyPaid(s.token, paid));
            state().paidUntil[id][s.token] = uint64(s.startTimestamp) + s.duration;
            uint256 amount = 0;
            for (uint256 j = 0; j < s.operatorRewards.length; ++j) {
                amount += s.operatorRewards[j].amount;
            }
            IERC20(s.token).safeTransferFrom(msg.sender, address(this), amount);
            IERC20(s.token).safeIncreaseAllowance(address(REWARDS_COORDINATOR), amount);
            emit RewardsSubmitted(s.token, amount, s.startTimestamp, s.duration);
        }
        REWARDS_COORDINATOR.createOperatorDirectedOperatorSetRewardsSubmission(setOf(id), submissions);
    }

    /// @notice Tells operators about a release.
    function announceRelease(string calldata version, bytes32 digest, uint64 deadline, string calldata uri)
        external
        onlySteward
    {
        emit ReleaseNotice(version, digest, deadline, uri);
    }

    // ---- Owner ----

    function setMetadataURI(string calldata uri) external onlyOwner {
        ALLOCATION_MANAGER.updateAVSMetadataURI(address(this), uri);
    }

    function setMinimumStake(uint64 gweiWeight) external onlyOwner {
        _setMinimumStake(gweiWeight);
    }

    function setCapacity(uint32 capacity_) external onlyOwner {
        _setCapacity(capacity_);
    }

    /// @notice Adds strategies to a set. Their multipliers count in the weights from now on.
    function addStrategies(uint32 id, address[] calldata strategies, uint96[] calldata multipliers_)
        external
        onlyOwner
    {
        require(strategies.length == multipliers_.length, LengthMismatch());
        ALLOCATION_MANAGER.addStrategiesToOperatorSet(address(this), id, strategies);
        setMultipliers(strategies, multipliers_);
    }

    /// @notice Removes strategies from a set. What is allocated to them is no longer slashable at once: the owner must
    /// be a timelock longer than the window.
    function removeStrategies(uint32 id, address[] calldata strategies) external onlyOwner {
        ALLOCATION_MANAGER.removeStrategiesFromOperatorSet(address(this), id, strategies);
    }

    function setMultiplier(address strategy, uint96 multiplier_) external onlyOwner {
        _setMultiplier(strategy, multiplier_);
    }

    /// @notice Proposes another slasher. AllocationManager lets it act 126,000 blocks later.
    function updateSlasher(uint32 id, address slasher) external onlyOwner {
        ALLOCATION_MANAGER.updateSlasher(OperatorSet(address(this), id), slasher);
    }

    function setSteward(address steward_) external onlyOwner {
        _setSteward(steward_);
    }

    /// @dev What EigenLayer does not pay out (an operator had left the set on a day that it signed in) goes back to the
    /// AVS, and nobody could fetch it there: so whoever brings the rewards may.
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

    function _setMinimumStake(uint64 gweiWeight) private {
        state().minimumStake = gweiWeight;
        emit MinimumStakeSet(gweiWeight);
    }

    function _setCapacity(uint32 capacity_) private {
        require(capacity_ <= MAX_CAPACITY, CapacityReached(MAX_CAPACITY));
        state().capacity = capacity_;
        emit CapacitySet(capacity_);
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

    function socketOf(address operator) external view returns (string memory) {
        return state().sockets[operator];
    }

    /// @inheritdoc IEspressoAVS
    function multiplier(address strategy) external view returns (uint96) {
        return state().multipliers[strategy];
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

    /// @notice Unix seconds up to which the operators of a set have been paid in a token.
    function paidUntil(uint32 id, address token) external view returns (uint64) {
        return state().paidUntil[id][token];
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

    /// @dev Sum over both sets and their strategies of slashable stake times multiplier, in gwei, rounded down once.
    /// Stake in set 1 counts only while the operator is slashable in set 0, which has its key.
    function weigh(address[] memory operators) private view returns (uint64[] memory out) {
        uint256[] memory sum = new uint256[](operators.length);
        addWeights(setOf(0), operators, sum);
        addWeights(setOf(1), operators, sum);
        out = new uint64[](operators.length);
        for (uint256 i = 0; i < operators.length; ++i) {
            uint256 weight = sum[i] / (uint256(ONE) * 1 gwei);
            require(weight <= type(uint64).max, WeightOverflow(operators[i]));
            if (ALLOCATION_MANAGER.isOperatorSlashable(operators[i], setOf(0))) out[i] = uint64(weight);
        }
    }

    function addWeights(OperatorSet memory set, address[] memory operators, uint256[] memory sum) private view {
        address[] memory strategies = ALLOCATION_MANAGER.getStrategiesInOperatorSet(set);
        if (strategies.length == 0) return;
        uint256[][] memory stake =
            ALLOCATION_MANAGER.getMinimumSlashableStake(set, operators, strategies, uint32(block.number));
        for (uint256 j = 0; j < strategies.length; ++j) {
            uint256 factor = state().multipliers[strategies[j]];
            for (uint256 i = 0; i < operators.length; ++i) {
                sum[i] += stake[i][j] * factor;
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
