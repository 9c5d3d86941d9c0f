// Made from docs/openapi.yaml by `go test ./client/typescript -update`.
import type { Integer } from "./bytes.js";

export type Number = Integer;

export type Word = string;

export type Hex = string;

export type Hash = string;

export type Address = string;

export type Signature = string;

export type Base64 = string;

export type BlockHash = string;

export type TxHash = string;

export type PayloadHash = string;

export type Error = {
  error: string;
  reason: string;
  hint: string;
};

export type FoundHeaders = {
  headers: Array<Header>;
  next: string;
};

export type FoundTransactions = {
  transactions: Array<TransactionSummary>;
  next: string;
};

export type HeaderVersion = {
  Version: VersionNumbers;
};

export type VersionNumbers = {
  major: Integer;
  minor: Integer;
};

export type Header = {
  version: HeaderVersion;
  fields: Fields;
};

export type Fields = {
  height: Integer;
  timestamp: Integer;
  timestamp_millis: Integer;
  l1_finalized: L1Ref;
  payload_commitment: PayloadHash;
  payload_size: Integer;
  block_merkle_tree_root: Hash;
  fee_info: FeeInfo;
  next_stake_table_hash: Hash;
  slot: Slot;
  parent: BlockHash;
  justify: Slot;
  flags: Integer;
  da_certificate: Hash;
  proposer: Integer;
  coin_seed: Hash;
  beacon_input: Hash;
  beacon_output: Hash;
  beacon_proof: Hash;
};

export type L1Ref = {
  number: Integer;
  hash: Hash;
};

export type FeeInfo = {
  account: Address;
  amount_gwei: Integer;
};

export type Slot = {
  epoch: Integer;
  era: Integer;
  view: Integer;
  lane: Integer;
};

export type Rank = {
  epoch: Integer;
  era: Integer;
  view: Integer;
};

export type Finality = {
  height: Integer;
  hash: BlockHash;
  header: Header;
  path: Array<Header>;
  tree_path?: Array<Hash>;
  checkpoint: Checkpoint;
};

export type Checkpoint = {
  bytes: Hex;
  child: Header;
  parent: Header;
  certificate: Certificate;
};

export type Certificate = {
  slot: Slot;
  block: BlockHash;
  justify: Rank;
  signers: Array<Integer>;
  signature: Signature;
};

export type Ancestry = {
  height: Number;
  hash: BlockHash;
  anchor: Header;
  path: Array<Hash>;
};

export type NamespaceProof = {
  height: Integer;
  namespace: Integer;
  finality: Finality;
  ns_table: Array<Namespace>;
  namespace_proof: Base64;
  soundness?: Soundness;
  raw_payload?: Base64;
  bad_encoding?: Base64;
};

export type Soundness = {
  epoch: Integer;
  payload_commitment: PayloadHash;
  signers: Hex;
  signature: Signature;
};

export type StakeTable = {
  chain_id: Integer;
  avs: Address;
  epoch: Integer;
  epoch_blocks: Integer;
  seed: Hash;
  root: Hash;
  commitment: Hash;
  total: Integer;
  quorum: Integer;
  stake_table: Array<Member>;
};

export type Member = {
  operator: Address;
  stake_gwei: Integer;
  key_g1: Hex;
  key_g2: Hex;
};

export type Transaction = {
  namespace: Integer;
  payload: Base64;
};

export type Block = {
  header: Header;
  hash: BlockHash;
  size: Integer;
  num_transactions: Integer;
  payload: Payload;
};

export type Payload = {
  raw_payload: Base64;
  ns_table: Array<Namespace>;
};

export type Namespace = {
  id: Integer;
  end: Integer;
  num_transactions: Integer;
};

export type PayloadData = {
  height: Integer;
  block_hash: BlockHash;
  hash: PayloadHash;
  size: Integer;
  data: Payload;
};

export type Leaf = {
  header: Header;
  hash: BlockHash;
  bytes: Hex;
  qc?: Certificate;
  soundness?: Soundness;
};

export type NamespaceData = {
  /** Can be null, which the type omits for compatibility. */
  proof: NamespaceProof;
  transactions: Array<Transaction>;
  hashes?: Array<TxHash>;
};

export type BlockParts = {
  height: Integer;
  ns_table: Array<Namespace>;
  namespace_proofs: Array<string>;
  pruned?: boolean;
};

export type StreamedNamespace = {
  height: Integer;
  /** Can be null, which the type omits for compatibility. */
  proof: NamespaceProof;
  transactions: Array<Transaction>;
  hashes?: Array<TxHash>;
};

export type TransactionData = {
  transaction: Transaction;
  hash: TxHash;
  index: Integer;
  block_hash: BlockHash;
  block_height: Integer;
  proof?: NamespaceProof;
};

export type Limits = {
  small_object_range_limit: Integer;
  large_object_range_limit: Integer;
  range_bytes_limit: Integer;
  submit_body_bytes: Integer;
  max_transaction_bytes?: Integer;
  streams_per_client: Integer;
  requests_per_second: number;
  requests_burst: Integer;
  beacon_steps?: Integer;
};

export type FullCertificates = {
  checkpoints: Array<Hex>;
};

export type Resumption = {
  epoch: Integer;
  height: Integer;
  block: Hash;
  tree_root: Hash;
  table: Hash;
  next_table: Hash;
  l1: L1Ref;
  signatures: Array<Endorsement>;
};

export type Endorsement = {
  operator: Address;
  signature: Hex;
};

export type Evidence = {
  id: Hash;
  kind: string;
  operator: Address;
  slot: Slot;
  bytes: Hex;
};

export type Conflict = Array<{
  height: Number;
  first: Hex;
  second: Hex;
}>;

export type FallbackCommit = {
  commit: Hex;
  qc?: Hex;
  tc?: Hex;
};

export type Checks = {
  status: string;
  reasons: Array<CheckReason>;
};

export type CheckReason = {
  reason: string;
  detail: string;
};

export type Live = {
  now_millis: Integer;
  status: Status;
  services: Array<EigenService>;
  reasons: Array<CheckReason>;
  blocks: Array<BlockSummary>;
  seconds: Array<Second>;
};

export type BlockSummary = {
  height: Integer;
  epoch: Integer;
  era: Integer;
  view: Integer;
  timestamp_millis: Integer;
  proposer: Integer;
  signers: Array<Integer>;
  num_transactions: Integer;
  size: Integer;
  pruned?: boolean;
};

export type Second = {
  timestamp: Integer;
  blocks: Integer;
  num_transactions: Integer;
  size: Integer;
};

export type Totals = {
  from: Integer;
  blocks: Integer;
  operators: Array<OperatorTotals>;
  namespaces: Array<NamespaceTotals>;
  num_namespaces: Integer;
  checkpoints: Array<L1Checkpoint>;
  ejection: Ejection | null;
  namespace_names?: Array<NamespaceName>;
  no_l1?: boolean;
};

export type NamespaceName = {
  id: Integer;
  name: string;
};

export type TransactionPage = {
  transactions: Array<ListedTransaction>;
  next: string;
  skipped: Integer;
};

export type ListedTransaction = {
  hash: TxHash;
  block_height: Integer;
  timestamp_millis: Integer;
  namespace: Integer;
  size: Integer;
  start: string;
  format: string;
  entries: Integer;
};

export type RollupBatch = {
  format: string;
  entries: Integer;
  transactions: Array<RollupTransaction>;
};

export type RollupTransaction = {
  hash: Hash;
  index: Integer;
  chain_id: string;
  from: Address | null;
  to: Address | null;
  nonce: Integer;
  value: string;
  gas: Integer;
  data_size: Integer;
};

export type RollupSearch = {
  transaction: RollupTransaction | null;
  container: TransactionSummary | null;
  next: string;
  skipped: Integer;
  encrypted?: Integer;
};

export type HistoryInterval = {
  start_millis: Integer;
  duration_millis: Integer;
  blocks: Integer;
  num_transactions: Integer;
  size: Integer;
  estimated: boolean;
};

export type Account = {
  l1_block: Integer;
  from_l1_block: Integer;
  complete: boolean;
  delays: Array<Delay>;
  changes: Array<TableChange>;
  rewards: Array<Reward>;
};

export type Market = {
  contract: Address;
  l1_block: Integer;
  round: Integer;
  genesis: Integer;
  round_seconds: Integer;
  groups: Integer;
  group: MarketGroup | null;
  disputes: Array<MarketDispute>;
  data_price_gwei_per_kib: Integer | null;
};

export type MarketGroup = {
  id: Integer;
  lottery: boolean;
  bond_wei: string;
  premium_percent: Integer;
  sellers: Array<MarketLot>;
  rounds: Array<MarketRound>;
  open_period: Integer;
  bidding_ends: Integer;
  bids: Array<MarketBid>;
  bundles: Integer;
};

export type MarketLot = {
  seller: Address;
  reserve_wei: string | null;
};

export type MarketRound = {
  round: Integer;
  rights: Array<MarketRight>;
  unsettled?: boolean;
};

export type MarketRight = {
  sellers: Array<Address>;
  holder: Address;
  price_wei: string;
};

export type MarketBid = {
  sellers: Array<Address>;
  total_wei: string;
  tickets: Integer;
  buyer: Address;
};

export type MarketDispute = {
  kind: string;
  preconfer: Address;
  round: Integer;
  number: Integer;
  account: Address;
  amount_wei: string;
  l1_block: Integer;
  tx: Hash;
};

export type Delay = {
  kind: string;
  ends_l1_block: Integer;
  ends_millis: Integer;
};

export type TableChange = {
  kind: string;
  epochs: Integer;
};

export type Reward = {
  token: Address;
  symbol: string;
  decimals: Integer;
  amount: string;
  start: Integer;
  duration_seconds: Integer;
  l1_block: Integer;
};

export type ReservationOffer = {
  chain_id: Integer;
  avs: Address;
  operator: Address;
  vouchers: Address;
  now_millis: Integer;
  price_per_mb_gwei: Integer;
  total_kb_per_second: Integer;
  unsold_kb_per_second: Integer;
};

export type Reservation = {
  offer: ReservationOffer;
  account: Address;
  kb_per_second: Integer;
  granted_kb_per_second: Integer;
  terms: Array<ReservationTerm>;
  received_gwei: Integer;
  voucher?: Voucher;
  secret?: Hash;
};

export type ReservationTerm = {
  kb_per_second: Integer;
  until: Integer;
};

export type ReservationPurchase = {
  account: Address;
  kb_per_second: Integer;
  until: Integer;
  signed_millis: Integer;
  voucher?: Voucher;
  signature: Hex;
};

export type Voucher = {
  payee: Address;
  total_gwei: Integer;
  signature: Hex;
};

export type Ejection = {
  after_l1_block: Integer;
  l1_block: Integer;
  for_stake: boolean;
};

export type OperatorTotals = {
  operator: Address;
  name: string;
  version: string;
  connected: boolean;
  blocks: Integer;
  signed: Integer;
  led: Integer;
  last_signed_millis: Integer;
};

export type Attendance = {
  operator: Address;
  epochs: Array<AttendedEpoch>;
};

export type AttendedEpoch = {
  epoch: Integer;
  since_millis: Integer;
  member: boolean;
  blocks: Integer;
  signed: Integer;
  led: Integer;
  silent: Integer;
};

export type NamespaceTotals = {
  id: Integer;
  num_transactions: Integer;
  size: Integer;
  blocks: Integer;
  last_height: Integer;
  last_timestamp_millis: Integer;
};

export type L1Checkpoint = {
  height: Integer;
  l1_block: Integer;
  tx: Hash;
  timestamp: Integer;
};

export type BlockContents = {
  namespaces: Array<NamespacePart>;
  transactions: Array<TransactionSummary>;
};

export type NamespacePart = {
  id: Integer;
  num_transactions: Integer;
  size: Integer;
};

export type NamespaceActivity = {
  id: Integer;
  num_transactions: Integer;
  size: Integer;
  blocks: Integer;
  last_height: Integer;
  last_timestamp_millis: Integer;
  transactions: Array<TransactionSummary>;
};

export type TransactionSummary = {
  hash: TxHash;
  block_height: Integer;
  timestamp_millis: Integer;
  namespace: Integer;
  size: Integer;
  start: string;
};

export type TransactionState = {
  hash: TxHash;
  state: string;
  /** Can be null, which the type omits for compatibility. */
  block_height: Integer;
};

export type OrderedBlob = {
  height: Number;
  index: Integer;
  hash: TxHash;
  commitment: PayloadHash;
};

export type Dealing = {
  epoch: Number;
  height: Number;
  dealing: Base64;
  reason?: string;
};

export type Decryption = {
  state: string;
  reason: string;
  /** Can be null, which the type omits for compatibility. */
  key_height: Integer;
  /** Can be null, which the type omits for compatibility. */
  delay_millis: Integer;
  plaintext: Base64;
};

export type EvidenceSummary = {
  id: Hash;
  kind: string;
  operator: Address;
  slot: Slot;
  timestamp_millis: Integer;
  slash: Slash | null;
};

export type Slash = {
  part: number;
  l1_block: Integer;
  tx: Hash;
  timestamp: Integer;
};

export type Archive = {
  from: Integer;
  namespaces: Array<Integer>;
  blobs?: boolean;
  older?: Array<Archive>;
};

export type Status = {
  name: string;
  version: string;
  chain_id: Integer;
  avs: Address;
  operator: Address;
  index: Integer;
  member: boolean;
  role?: string;
  epoch: Integer;
  era: Integer;
  view: Integer;
  height: Integer;
  transactions: Integer;
  bytes: Integer;
  pending_transactions: Integer;
  pending_bytes: Integer;
  seconds_since_last_decide: number;
  commit_latency_p50_ms: number;
  commit_latency_p99_ms: number;
  peers: Integer;
  archive?: Archive;
  clock_offset_seconds: number;
  health: string;
  faults: Array<Fault>;
  upgrade: Upgrade;
};

export type Upgrade = {
  protocol: Integer;
  speaks: Integer;
  next: Integer;
  from_epoch: Integer;
  outdated: boolean;
  /** Can be null, which the type omits for compatibility. */
  release: {
    version: string;
    digest: string;
    deadline: string;
    uri: string;
    protocol: Integer;
  };
  ready?: Integer;
  hubs?: {
    announced_size: Integer;
    size: Integer;
    next_size: Integer;
    from_epoch: Integer;
    active: boolean;
  };
  programs: Array<{
    operator: string;
    version: string;
    speaks: Integer;
  }>;
};

export type Fault = {
  at: string;
  reason: string;
  detail: string;
};

export type Health = {
  status: string;
};

export type EigenNode = {
  node_name: string;
  spec_version: string;
  node_version: string;
};

export type EigenService = {
  id: string;
  name: string;
  description: string;
  status: string;
};
