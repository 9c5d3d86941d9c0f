import { DOMAIN_DEPOSIT } from "@lodestar/params";
import { ZERO_HASH, computeDomain, computeSigningRoot, interopSecretKey } from "@lodestar/state-transition";
import { ssz } from "@lodestar/types";
import { fromHex } from "@lodestar/utils";

import { GENESIS_VALIDATORS, GWEI_PER_ETH, credentials, genesisConfig } from "./genesis.js";

/** A new validator, with the prefix and the address of its withdrawal credentials. */
export interface Deposit {
  prefix: number;
  address: string;
  eth: number;
}

/** Returns an entry of a deposit_data file, as a deposit tool writes it. The position in the file selects the key. */
export function depositData(deposit: Deposit, position: number): Record<string, string | number> {
  const key = interopSecretKey(GENESIS_VALIDATORS + position);
  const message = {
    pubkey: key.toPublicKey().toBytes(),
    withdrawalCredentials: credentials(deposit.prefix, fromHex(deposit.address)),
    amount: deposit.eth * GWEI_PER_ETH,
  };
  const domain = computeDomain(DOMAIN_DEPOSIT, genesisConfig.GENESIS_FORK_VERSION, ZERO_HASH);
  const signature = key.sign(computeSigningRoot(ssz.phase0.DepositMessage, message, domain)).toBytes();
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  return {
    pubkey: hex(message.pubkey),
    withdrawal_credentials: hex(message.withdrawalCredentials),
    amount: message.amount,
    signature: hex(signature),
    deposit_message_root: hex(ssz.phase0.DepositMessage.hashTreeRoot(message)),
    deposit_data_root: hex(ssz.phase0.DepositData.hashTreeRoot({ ...message, signature })),
    fork_version: hex(genesisConfig.GENESIS_FORK_VERSION),
    network_name: genesisConfig.CONFIG_NAME,
  };
}
