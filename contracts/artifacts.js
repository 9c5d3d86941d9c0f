// Extracts the committed artifacts (name, ABI and creation bytecode) from forge's output, and writes the input for
// abigen. The output is deterministic, because it contains no metadata and no local paths.
const fs = require("fs");
const path = require("path");

const [out, dir, combined] = process.argv.slice(2);
const contracts = {
  EspressoAVS: "EspressoAVS.sol",
  LightClient: "LightClient.sol",
  StrictLightClient: "StrictLightClient.sol",
  LightClientView: "LightClientView.sol",
  EquivocationSlasher: "EquivocationSlasher.sol",
  CertificateVerifier: "CertificateVerifier.sol",
  LinkedSlasher: "LinkedSlasher.sol",
  CaseVerifier: "CaseVerifier.sol",
  TableAuditor: "TableAuditor.sol",
  BountyTreasury: "BountyTreasury.sol",
  DevToken: "DevToken.sol",
  TransparentUpgradeableProxy: "TransparentUpgradeableProxy.sol",
  ProxyAdmin: "ProxyAdmin.sol",
  UpgradeableBeacon: "UpgradeableBeacon.sol",
  TimelockController: "TimelockController.sol",
  BuilderEscrow: "BuilderEscrow.sol",
  SuccessorEscrow: "SuccessorEscrow.sol",
  SequencingMarket: "SequencingMarket.sol",
  Marketplace: "Marketplace.sol",
  PaddedMarketplace: "PaddedMarketplace.sol",
  Lookahead: "Lookahead.sol",
  Vouchers: "Vouchers.sol",
  Rollup: "Rollup.sol",
  RollupBridge: "RollupBridge.sol",
  Outbox: "Outbox.sol",
  Multicall3: "Multicall3.sol",
  NamespaceReader: "NamespaceReader.sol",
  RemoteLightClient: "RemoteLightClient.sol",
  StrictRemoteLightClient: "StrictRemoteLightClient.sol",
  CheckpointFund: "CheckpointFund.sol",
};
// For the EigenLayer interfaces, only the ABI is written. A Go test compares it with the pinned core module.
const interfaces = {
  IAllocationManager: "EigenLayer.sol",
  IDelegationManager: "EigenLayer.sol",
  IKeyRegistrar: "EigenLayer.sol",
  IPermissionController: "EigenLayer.sol",
  IAVSRegistrar: "EigenLayer.sol",
  IRewardsCoordinator: "EigenLayer.sol",
  IStrategy: "EigenLayer.sol",
};

function read(name, file) {
  return JSON.parse(fs.readFileSync(path.join(out, file, name + ".json"), "utf8"));
}

function write(name, value) {
  fs.writeFileSync(path.join(dir, name + ".json"), JSON.stringify(value) + "\n");
}

const all = {};
for (const [name, file] of Object.entries(contracts)) {
  const { abi, bytecode, deployedBytecode } = read(name, file);
  if (deployedBytecode.object.length > 2 + 2 * 24576) throw new Error(name + " is larger than EIP-170 allows");
  if (bytecode.object.length > 2 + 2 * 48000) throw new Error(name + " is too close to the limit of EIP-3860");
  write(name, { contract: name, abi, bytecode: bytecode.object });
  all[`contracts/src/${file}:${name}`] = { abi, bin: bytecode.object.slice(2) };
}
for (const [name, file] of Object.entries(interfaces)) {
  write(name, { contract: name, abi: read(name, file).abi });
}
fs.writeFileSync(combined, JSON.stringify({ contracts: all, version: "0.8.37" }));
