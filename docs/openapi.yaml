openapi: 3.1.0
info:
  title: Espresso AVS node
  version: v0
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The rollup and node API of every operator. Paths, names and encodings are those of Espresso's public API wherever they mean the same.

    Hashes are TaggedBase64 (`BLOCK~`, `TX~`, `HASH~` for payload commitments) and may be given as 0x-prefixed hex too; bytes that Espresso writes as base64 are
    base64, everything of ours alone is 0x-prefixed hex. Numbers are JSON integers up to 2^64-1.

    Only decided blocks are served. Nothing needs to be believed: `/v0/checkpoint/{height}` proves a block final with one certificate, and
    `/v0/availability/block/{height}/namespace/{namespace}` proves a rollup's transactions; `espresso client verify` and the Go package `client` check both against
    nothing but the stake table.

    Streams are newline-delimited JSON (`application/x-ndjson`), or a WebSocket with one message a line when a client asks for one. A height is never skipped; an empty line is a heartbeat; a line with `error` is the last one. To
    resume, ask again from the height behind the last line.

    Every request counts against a rate per client (an IPv4 address or an IPv6 /64). Every answer that is not 2xx is an `Error`, except the 503 of
    the health checks: `/healthcheck` says `Unavailable`, `/healthz` and `/readyz` give reasons, `/eigen/node/health` and its services have no body.
servers:
  - url: http://127.0.0.1:8770
    description: default of `espresso operator` and `espresso devnet`
tags:
  - {name: submit, description: Hand transactions over}
  - {name: availability, description: Decided blocks}
  - {name: streams, description: Decided blocks as they come}
  - {name: finality, description: What can be proven to others}
  - {name: node, description: Counters and stake tables}
  - {name: search, description: 'By time, and by how transactions begin'}
  - {name: status, description: How the node does}
  - {name: explorer, description: 'What the page at / shows: sums over the latest blocks, for people'}
  - {name: eigen, description: AVS node specification v0.0.1}
  - {name: v1, description: 'What clients of Espresso''s own network read; without /v1 the paths are the same'}
paths:
  /v0/submit/submit:
    post:
      tags: [submit]
      summary: Queue a transaction; the answer is its hash, TX~…, not yet its decision
      operationId: submit
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: queued, content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '409': {$ref: '#/components/responses/Error'}
        '413': {$ref: '#/components/responses/Error'}
        '415': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/header/{height}:
    get:
      tags: [availability]
      summary: Header of a block
      operationId: availability_header_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Header'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/header/hash/{hash}:
    get:
      tags: [availability]
      summary: Header of the block with this hash
      operationId: availability_header_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Header'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/header/{from}/{until}:
    get:
      tags: [availability]
      summary: Headers of a range, at most small_object_range_limit
      operationId: availability_header_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Header'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/block/{height}:
    get:
      tags: [availability]
      summary: Block with its payload
      operationId: availability_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Block'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/block/hash/{hash}:
    get:
      tags: [availability]
      summary: Block with this hash
      operationId: availability_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Block'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/block/{from}/{until}:
    get:
      tags: [availability]
      summary: Blocks of a range, at most large_object_range_limit
      operationId: availability_block_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Block'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/block/{height}/namespace/{namespace}:
    get:
      tags: [availability]
      summary: 'A rollup''s transactions in a block, with a proof that stands alone'
      operationId: availability_block_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/NamespaceData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/block/{from}/{until}/namespaces/{namespaces}:
    get:
      tags: [availability]
      summary: 'Namespaces of many blocks with their proofs, for who has verified the blocks. The answer may end early: ask on from behind it'
      operationId: availability_block_from_until_namespaces_namespaces
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'height behind the last, at most small_object_range_limit further'}
        - {name: namespaces, in: path, required: true, schema: {type: string}, description: 'at most 256 ids in ascending order, with commas between'}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/BlockParts'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/leaf/{height}:
    get:
      tags: [availability]
      summary: Block as consensus has it, in canonical bytes
      operationId: availability_leaf_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Leaf'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/leaf/{from}/{until}:
    get:
      tags: [availability]
      summary: Blocks of a range as consensus has them, at most small_object_range_limit
      operationId: availability_leaf_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Leaf'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/leaf/hash/{hash}:
    get:
      tags: [availability]
      summary: The same by hash
      operationId: availability_leaf_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Leaf'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/payload/{height}:
    get:
      tags: [availability]
      summary: Payload of a block
      operationId: availability_payload_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/PayloadData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/payload/block-hash/{hash}:
    get:
      tags: [availability]
      summary: Payload of the block with this hash
      operationId: availability_payload_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/PayloadData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/transaction/hash/{hash}:
    get:
      tags: [availability]
      summary: Decided transaction, with the proof of its namespace
      operationId: availability_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/TransactionData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/transaction/hash/{hash}/noproof:
    get:
      tags: [availability]
      summary: Decided transaction
      operationId: availability_transaction_hash_hash_noproof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/TransactionData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/availability/limits:
    get:
      tags: [availability]
      summary: What this node allows
      operationId: availability_limits
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Limits'}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/stream/headers/{height}:
    get:
      tags: [streams]
      summary: Headers from a height on, one line each
      operationId: availability_stream_headers_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: one per line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/Header'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/stream/blocks/{height}:
    get:
      tags: [streams]
      summary: Blocks from a height on, one line each
      operationId: availability_stream_blocks_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: one per line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/Block'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/stream/blocks/{height}/namespace/{namespace}:
    get:
      tags: [streams]
      summary: 'A rollup''s part of every block with its proof, one line per height, empty or not'
      operationId: availability_stream_blocks_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '200': {description: one per line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/StreamedNamespace'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/availability/stream/transactions/{height}/namespace/{namespace}:
    get:
      tags: [streams]
      summary: 'A rollup''s transactions, one line each, without proofs'
      operationId: availability_stream_transactions_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '200': {description: one per line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/TransactionData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/checkpoint/latest:
    get:
      tags: [finality]
      summary: 'Newest block that one certificate proves final: what the aggregator posts to L1'
      operationId: checkpoint_latest
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Finality'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/checkpoint/resume:
    get:
      tags: [finality]
      summary: 'What the operators in reach sign so that the light client goes on after every table on L1 has expired: `espresso aggregator resume` posts it'
      operationId: checkpoint_resume
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Resumption'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/checkpoint/{height}:
    get:
      tags: [finality]
      summary: Proof that a block is final
      operationId: checkpoint_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Finality'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/checkpoint/{height}/below/{anchor}:
    get:
      tags: [finality]
      summary: 'Proof of a block by a later one: what LightClient.verifyBlock on L1 takes'
      operationId: checkpoint_ancestry
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: anchor, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'of a decided block above it, whose header commits to it'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Ancestry'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/evidence:
    get:
      tags: [finality]
      summary: Cases of equivocation that this node knows
      operationId: evidence
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Evidence'}}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/evidence/stream:
    get:
      tags: [streams]
      summary: 'Every case that this node knows, then each new one at once; a case comes again when better evidence makes it provable on L1'
      operationId: evidence_stream
      responses:
        '200': {description: one per line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/Evidence'}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/node/block-height:
    get:
      tags: [node]
      summary: 'Number of decided blocks: one more than the latest height'
      operationId: node_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/node/transactions/count:
    get:
      tags: [node]
      summary: Decided transactions
      operationId: node_transactions_count
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/node/payloads/size:
    get:
      tags: [node]
      summary: Bytes of all decided payloads
      operationId: node_payloads_size
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/node/stake-table/current:
    get:
      tags: [node]
      summary: Stake table of the current epoch
      operationId: node_stake_table_current
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/StakeTable'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/node/stake-table/{epoch}:
    get:
      tags: [node]
      summary: Stake table of an epoch
      operationId: node_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/StakeTable'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /:
    get:
      tags: [explorer]
      summary: 'A web page for people; it asks what is below'
      operationId: page
      responses:
        '200': {description: found, content: {text/html: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/explorer/live:
    get:
      tags: [explorer]
      summary: 'The node and its latest blocks, made at most once a second for everybody'
      operationId: explorer_live
      parameters:
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'latest height that the client has; at most 256 blocks come at once'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Live'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/totals:
    get:
      tags: [explorer]
      summary: 'Sums over the latest blocks: operators, namespaces, checkpoints on L1'
      operationId: explorer_totals
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Totals'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/account:
    get:
      tags: [explorer]
      summary: 'Delays and rewards of this node''s operator; read from finalized L1 while somebody asks'
      operationId: explorer_account
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/explorer/operator/{operator}:
    get:
      tags: [explorer]
      summary: 'How often an operator signed and led, by epoch; made at most once a minute for everybody'
      operationId: explorer_operator
      parameters:
        - {name: operator, in: path, required: true, schema: {$ref: '#/components/schemas/Address'},
           description: 'of an operator'}
        - {name: last, in: query, required: false, schema: {type: string, enum: [1h, 24h, 168h], default: 24h},
           description: 'the span; of a long one the node reads stretches of blocks that are evenly spread'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Attendance'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/blocks/{from}/{until}:
    get:
      tags: [explorer]
      summary: 'Leader, signers and size of the blocks of a range, at most small_object_range_limit'
      operationId: explorer_blocks
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: 'first height'}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: 'height behind the last'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/BlockSummary'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/explorer/contents/{height}:
    get:
      tags: [explorer]
      summary: 'The first namespaces and transactions of a block'
      operationId: explorer_contents
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: 'of a decided block'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/BlockContents'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/namespace/{namespace}:
    get:
      tags: [explorer]
      summary: 'What a rollup did in the latest blocks, with its newest transactions'
      operationId: explorer_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: 'of a rollup'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {$ref: '#/components/schemas/NamespaceActivity'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/transaction/{hash}:
    get:
      tags: [explorer]
      summary: 'Whether a transaction is decided, waits at this node, or is unknown to it'
      operationId: explorer_transaction
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'TX~… or 0x-prefixed hex'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {$ref: '#/components/schemas/TransactionState'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/explorer/transactions:
    get:
      tags: [explorer]
      summary: 'List transactions, newest first'
      operationId: explorer_transactions
      parameters:
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: 'a height (exclusive), or the next field of the previous response'}
        - {name: lowest, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'the oldest height to read'}
        - {name: namespace, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'only read this namespace'}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: '1 to 100; the default is 25'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {$ref: '#/components/schemas/TransactionPage'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/rollup-transaction/{hash}:
    get:
      tags: [explorer]
      summary: 'Search one range of blocks for the Ethereum hash of a rollup transaction'
      operationId: explorer_rollup_transaction
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'the Ethereum hash, as 0x-prefixed hex'}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: 'a height (exclusive), or the next field of the previous response'}
        - {name: lowest, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'the oldest height to read'}
        - {name: namespace, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'only read this namespace'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {$ref: '#/components/schemas/RollupSearch'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/batch/{hash}:
    get:
      tags: [explorer]
      summary: 'Decode up to 50 Ethereum transactions in a sequencer transaction'
      operationId: explorer_batch
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'the hash of the sequencer transaction'}
        - {name: from, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'the index of the first entry to decode'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {$ref: '#/components/schemas/RollupBatch'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/history:
    get:
      tags: [explorer]
      summary: 'Get the activity of the chain in about 60 intervals'
      operationId: explorer_history
      parameters:
        - {name: last, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: '1h, 24h (the default) or 168h'}
      responses:
        '200': {description: found, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/HistoryInterval'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/explorer/evidence:
    get:
      tags: [explorer]
      summary: 'The latest 100 cases of equivocation with their time, newest first'
      operationId: explorer_evidence
      responses:
        '200': {description: found, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/EvidenceSummary'}}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/search/headers:
    get:
      tags: [search]
      summary: 'Headers of a span of time, in pages'
      operationId: search_headers
      parameters:
        - {name: since, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'unix milliseconds; from the first block on without it'}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'unix milliseconds; up to the latest block without it'}
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Word'}, description: 'next of the page before'}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'of a page, at most small_object_range_limit, which it is without'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/FoundHeaders'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v0/search/transactions/{namespace}:
    get:
      tags: [search]
      summary: 'A rollup''s transactions by how they begin and when they were decided, in pages'
      description: 'Answered by nodes over PostgreSQL (docs/rollups.md); others say 501. A rollup that puts senders first finds them.'
      operationId: search_transactions
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
        - {name: sender, in: query, required: false, schema: {$ref: '#/components/schemas/Hex'}, description: 'their first bytes, at most 32'}
        - {name: since, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'unix milliseconds'}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'unix milliseconds'}
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Word'}, description: 'next of the page before'}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: 'of a page, at most small_object_range_limit, which it is without'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/FoundTransactions'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '501': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
  /v0/status:
    get:
      tags: [status]
      summary: 'The node''s view of itself'
      operationId: status
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/status/block-height:
    get:
      tags: [status]
      summary: Height of the latest decided block
      operationId: status_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/status/success-rate:
    get:
      tags: [status]
      summary: Decided blocks per view since the node started
      operationId: status_success_rate
      responses:
        '200': {description: found, content: {application/json: {schema: {type: number}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/status/time-since-last-decide:
    get:
      tags: [status]
      summary: Whole seconds since the latest decision
      operationId: status_time_since_last_decide
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
  /v0/status/metrics:
    get:
      tags: [status]
      summary: Prometheus metrics
      operationId: status_metrics
      responses:
        '200': {description: in the text exposition format, content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Error'}
  /healthcheck:
    get:
      tags: [status]
      summary: Whether the node serves
      operationId: healthcheck
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: unhealthy, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
  /v0/healthcheck:
    get:
      tags: [status]
      summary: Whether the node serves
      operationId: healthcheck_v0
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: unhealthy, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
  /healthz:
    get:
      tags: [status]
      summary: Whether the node does all that an operator should
      description: 'For alerts. A restart mends none of the reasons, so it is no liveness probe.'
      operationId: healthz
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: not so, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
  /readyz:
    get:
      tags: [status]
      summary: Whether the node can serve rollups
      description: 'For load balancers: whether it is connected, reads Ethereum and supports the protocol that the chain currently runs.'
      operationId: readyz
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: not so, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
  /eigen/node:
    get:
      tags: [eigen]
      summary: 'Eigen node API: who answers'
      operationId: eigen_node
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/EigenNode'}}}}
        '429': {$ref: '#/components/responses/Error'}
  /eigen/node/health:
    get:
      tags: [eigen]
      summary: 'Eigen node API: health by status alone'
      operationId: eigen_node_health
      responses:
        '200': {description: healthy or up}
        '206': {description: partially healthy or initializing}
        '503': {description: unhealthy or down}
        '429': {$ref: '#/components/responses/Error'}
  /eigen/node/services:
    get:
      tags: [eigen]
      summary: 'Eigen node API: services'
      operationId: eigen_node_services
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/EigenService'}}}}}
        '429': {$ref: '#/components/responses/Error'}
  /eigen/node/services/{id}/health:
    get:
      tags: [eigen]
      summary: 'Eigen node API: health of a service by status alone'
      operationId: eigen_node_services_id_health
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: of /eigen/node/services}
      responses:
        '200': {description: healthy or up}
        '206': {description: partially healthy or initializing}
        '503': {description: unhealthy or down}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
  /v1/healthcheck:
    get:
      tags: [status]
      summary: Whether the node serves
      operationId: healthcheck_v1
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: unhealthy, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
  /v1/submit/submit:
    post:
      tags: [v1]
      summary: Queue a transaction; one that is here already answers the same
      operationId: v1_submit
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: 'queued, waiting or decided', content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/status/block-height:
    get:
      tags: [v1]
      summary: 'Number of blocks, as on Espresso: one more than the height of the latest'
      operationId: v1_status_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/block-height:
    get:
      tags: [v1]
      summary: How many blocks there are
      operationId: v1_node_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count:
    get:
      tags: [v1]
      summary: Transactions since genesis
      operationId: v1_node_transactions_count
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/limits:
    get:
      tags: [v1]
      summary: Longest ranges
      operationId: v1_availability_limits
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Limits'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/header/{height}:
    get:
      tags: [v1]
      summary: Header of a block
      operationId: v1_availability_header_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/header/hash/{hash}:
    get:
      tags: [v1]
      summary: Header of the block with this hash
      operationId: v1_availability_header_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/header/{from}/{until}:
    get:
      tags: [v1]
      summary: Headers of a range, at most small_object_range_limit
      operationId: v1_availability_header_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Header'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/{height}:
    get:
      tags: [v1]
      summary: Block with its payload
      operationId: v1_availability_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/payload/{height}:
    get:
      tags: [v1]
      summary: Payload of a block
      operationId: v1_availability_payload_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/vid/common/{height}:
    get:
      tags: [v1]
      summary: What all proofs of a payload share
      operationId: v1_availability_vid_common_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/block-state/{root}/{height}:
    get:
      tags: [v1]
      summary: Path from a block to the block_merkle_tree_root of a later one
      operationId: v1_block_state_root_height
      parameters:
        - {name: root, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height of the later block}
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockProof'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions of a rollup in a block
      operationId: v1_availability_block_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of the rollup}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/{from}/{until}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: The same for every height of a range, at most large_object_range_limit
      operationId: v1_availability_block_from_until_namespace_namespace
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of the rollup}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Namespace'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/{height}/{index}:
    get:
      tags: [v1]
      summary: Transaction at an index of a block
      operationId: v1_availability_transaction_height_index
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/hash/{hash}:
    get:
      tags: [v1]
      summary: Transaction with this hash
      operationId: v1_availability_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transaction/hash/{hash}:
    get:
      tags: [v1]
      summary: The same for people
      operationId: v1_explorer_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1ExplorerTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/headers/{height}:
    get:
      tags: [v1]
      summary: Headers from a height on
      operationId: v1_availability_stream_headers_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/blocks/{height}:
    get:
      tags: [v1]
      summary: Blocks from a height on
      operationId: v1_availability_stream_blocks_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/payloads/{height}:
    get:
      tags: [v1]
      summary: Payloads from a height on
      operationId: v1_availability_stream_payloads_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/transactions/{height}:
    get:
      tags: [v1]
      summary: Transactions from a height on
      operationId: v1_availability_stream_transactions_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/transactions/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions of a rollup from a height on
      operationId: v1_availability_stream_transactions_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of the rollup}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/limits:
    get:
      tags: [v1]
      summary: Longest window
      operationId: v1_node_limits
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1WindowLimit'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/header/window/{start}/{end}:
    get:
      tags: [v1]
      summary: Headers with a timestamp from start to before end
      operationId: v1_node_header_window_start_end
      parameters:
        - {name: start, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: unix seconds}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: unix seconds}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/header/window/from/{height}/{end}:
    get:
      tags: [v1]
      summary: The same from a block on
      operationId: v1_node_header_window_from_height_end
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: unix seconds}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/header/window/from/hash/{hash}/{end}:
    get:
      tags: [v1]
      summary: The same from the block with this hash on
      operationId: v1_node_header_window_from_hash_hash_end
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: unix seconds}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/hash/{hash}:
    get:
      tags: [v1]
      summary: Block with this hash
      operationId: v1_availability_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/payload/block-hash/{hash}:
    get:
      tags: [v1]
      summary: Payload of the block with this hash
      operationId: v1_availability_payload_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/vid/common/hash/{hash}:
    get:
      tags: [v1]
      summary: The same by the hash of the block
      operationId: v1_availability_vid_common_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/blocks/latest/{limit}:
    get:
      tags: [v1]
      summary: The latest blocks in short, newest first
      operationId: v1_explorer_blocks_latest_limit
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'blocks, at most small_object_range_limit'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/blocks/{from}/{limit}:
    get:
      tags: [v1]
      summary: Blocks in short from a height down
      operationId: v1_explorer_blocks_from_limit
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height of the first}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'blocks, at most small_object_range_limit'}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/leaf/{height}:
    get:
      tags: [v1]
      summary: Block as consensus has it
      operationId: v1_availability_leaf_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/leaf/hash/{hash}:
    get:
      tags: [v1]
      summary: The same by hash
      operationId: v1_availability_leaf_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/leaf/{from}/{until}:
    get:
      tags: [v1]
      summary: Those of a range
      operationId: v1_availability_leaf_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1LeafData'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/{from}/{until}:
    get:
      tags: [v1]
      summary: Blocks of a range
      operationId: v1_availability_block_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Block'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/summary/{height}:
    get:
      tags: [v1]
      summary: 'A block without its payload, with what each rollup has in it'
      operationId: v1_availability_block_summary_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summary'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/payload/{from}/{until}:
    get:
      tags: [v1]
      summary: Payloads of a range
      operationId: v1_availability_payload_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1PayloadData'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/vid/common/{from}/{until}:
    get:
      tags: [v1]
      summary: What all proofs of a payload share, in a range
      operationId: v1_availability_vid_common_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1VidCommon'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/hash/{hash}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: A rollup's part of the block with this hash
      operationId: v1_availability_block_hash_hash_namespace_namespace
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/{height}/{index}/proof:
    get:
      tags: [v1]
      summary: The same as without /proof
      operationId: v1_availability_transaction_height_index_proof
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/{height}/{index}/noproof:
    get:
      tags: [v1]
      summary: A transaction without its proof
      operationId: v1_availability_transaction_height_index_noproof
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1PlainTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/hash/{hash}/proof:
    get:
      tags: [v1]
      summary: The same as without /proof
      operationId: v1_availability_transaction_hash_hash_proof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/transaction/hash/{hash}/noproof:
    get:
      tags: [v1]
      summary: A transaction without its proof
      operationId: v1_availability_transaction_hash_hash_noproof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1PlainTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/leaves/{height}:
    get:
      tags: [v1]
      summary: Blocks as consensus has them, from a height on
      operationId: v1_availability_stream_leaves_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/vid/common/{height}:
    get:
      tags: [v1]
      summary: What all proofs of a payload share, from a height on
      operationId: v1_availability_stream_vid_common_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/stream/blocks/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: A rollup's part of every block from a height on
      operationId: v1_availability_stream_blocks_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: where to begin}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: one per message or line, content: {application/x-ndjson: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/txn_submit/submit:
    post:
      tags: [v1]
      summary: Queue a transaction, as with a builder
      operationId: v1_txn_submit_submit
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/txn_submit/batch:
    post:
      tags: [v1]
      summary: Queue a list in its order
      operationId: v1_txn_submit_batch
      requestBody: {required: true, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Transaction'}}}}}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/TxHash'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/txn_submit/status/{hash}:
    get:
      tags: [v1]
      summary: What became of a transaction
      operationId: v1_txn_submit_status_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Submitted'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/block-state/block-height:
    get:
      tags: [v1]
      summary: Height of the latest block
      operationId: v1_block_state_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count/{to}:
    get:
      tags: [v1]
      summary: Transactions of a range, of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_to
      parameters:
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count/{from}/{to}:
    get:
      tags: [v1]
      summary: Transactions of a range, of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_from_to
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions of a range, of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count/namespace/{namespace}/{to}:
    get:
      tags: [v1]
      summary: Transactions of a range, of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/transactions/count/namespace/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: Transactions of a range, of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size:
    get:
      tags: [v1]
      summary: Bytes of payloads as under /v0
      operationId: v1_node_payloads_size
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/{to}:
    get:
      tags: [v1]
      summary: Bytes of payloads as under /v0, in a range of at most small_object_range_limit blocks
      operationId: v1_node_payloads_size_to
      parameters:
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/{from}/{to}:
    get:
      tags: [v1]
      summary: Bytes of payloads as under /v0, in a range of at most small_object_range_limit blocks
      operationId: v1_node_payloads_size_from_to
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: Bytes of payloads as under /v0, in a range of at most small_object_range_limit blocks
      operationId: v1_node_payloads_size_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "last height, included"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/total-size:
    get:
      tags: [v1]
      summary: Bytes of all payloads
      operationId: v1_node_payloads_total_size
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/explorer-summary:
    get:
      tags: [v1]
      summary: The latest blocks and transactions, and totals
      operationId: v1_explorer_explorer_summary
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Overview'}}}}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/search/{hash}:
    get:
      tags: [v1]
      summary: What a whole hash names
      operationId: v1_explorer_search_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Search'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/block/{height}:
    get:
      tags: [v1]
      summary: A block in short, with its fee
      operationId: v1_explorer_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockDetail'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/block/hash/{hash}:
    get:
      tags: [v1]
      summary: The same by hash
      operationId: v1_explorer_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockDetail'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transaction/{height}/{index}:
    get:
      tags: [v1]
      summary: A transaction by its place
      operationId: v1_explorer_transaction_height_index
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1ExplorerTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/latest/{limit}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_latest_limit
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/latest/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_latest_limit_block_block
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the only one to look at}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/latest/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_latest_limit_namespace_namespace
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_from_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_from_height_offset_limit_block_block
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the only one to look at}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_from_height_offset_limit_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/hash/{hash}/{limit}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_hash_hash_limit
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/hash/{hash}/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_hash_hash_limit_block_block
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the only one to look at}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/explorer/transactions/hash/{hash}/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Transactions in short, newest first
      operationId: v1_explorer_transactions_hash_hash_limit_namespace_namespace
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: "the rollup's id"}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/summaries/{from}/{until}:
    get:
      tags: [v1]
      summary: The same of a range, at most small_object_range_limit
      operationId: v1_availability_block_summaries_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: height behind the last}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Summary'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/header/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: Header of the first block with this payload, as far back as the node keeps payloads
      operationId: v1_availability_header_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: That block
      operationId: v1_availability_block_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/block/payload-hash/{payload}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: A rollup's transactions in that block
      operationId: v1_availability_block_payload_hash_payload_namespace_namespace
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/payload/hash/{payload}:
    get:
      tags: [v1]
      summary: The payload with this commitment
      operationId: v1_availability_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/availability/vid/common/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: What all proofs of that payload share
      operationId: v1_availability_vid_common_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/block-state/commit/{commit}/{height}:
    get:
      tags: [v1]
      summary: The same for the tree with this root
      operationId: v1_block_state_commit_commit_height
      parameters:
        - {name: commit, in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: a header's block_merkle_tree_root}
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockProof'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/status/success-rate:
    get:
      tags: [v1]
      summary: Decided blocks per view since the node started
      operationId: v1_status_success_rate
      responses:
        '200': {description: found, content: {application/json: {schema: {type: number}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/status/time-since-last-decide:
    get:
      tags: [v1]
      summary: Whole seconds since the latest decision
      operationId: v1_status_time_since_last_decide
      responses:
        '200': {description: found, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/status/metrics:
    get:
      tags: [v1]
      summary: Prometheus metrics
      operationId: v1_status_metrics
      responses:
        '200': {description: in the text exposition format, content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Bytes of a rollup's payloads in all blocks, if they are no more than a range
      operationId: v1_node_payloads_size_namespace_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/namespace/{namespace}/{to}:
    get:
      tags: [v1]
      summary: The same up to a height
      operationId: v1_node_payloads_size_namespace_namespace_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: last height}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/payloads/size/namespace/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: The same of a range
      operationId: v1_node_payloads_size_namespace_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first height}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: last height}
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/sync-status:
    get:
      tags: [v1]
      summary: What this node has of the chain
      operationId: v1_node_sync_status
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1SyncStatus'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/oldest-block:
    get:
      tags: [v1]
      summary: The first block whose payload this node keeps; null without any
      operationId: v1_node_oldest_block
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/V1Error'}
  /v1/node/oldest-leaf:
    get:
      tags: [v1]
      summary: The first block as consensus has it
      operationId: v1_node_oldest_leaf
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/stake-table/current:
    get:
      tags: [v1]
      summary: Stake table of the current epoch
      operationId: v1_node_stake_table_current
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1EpochTable'}}}}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/stake-table/{epoch}:
    get:
      tags: [v1]
      summary: Stake table of an epoch
      operationId: v1_node_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Peer'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/da-stake-table/current:
    get:
      tags: [v1]
      summary: Stake table of the current epoch
      operationId: v1_node_da_stake_table_current
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/V1EpochTable'}}}}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/da-stake-table/{epoch}:
    get:
      tags: [v1]
      summary: Stake table of an epoch
      operationId: v1_node_da_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Peer'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/block-reward:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_node_block_reward
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/block-reward/epoch/{epoch}:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_node_block_reward_epoch_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/fee-state/block-height:
    get:
      tags: [v1]
      summary: Height of the latest block
      operationId: v1_fee_state_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/fee-state/fee-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'null: fees are settled on Ethereum'
      operationId: v1_fee_state_fee_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: of an account}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state/block-height:
    get:
      tags: [v1]
      summary: Height of the latest block
      operationId: v1_reward_state_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state/reward-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_reward_state_reward_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: of an account}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state/reward-balance/{height}/{address}:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_reward_state_reward_balance_height_address
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: of an account}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state/reward-amounts/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: An empty list
      operationId: v1_reward_state_reward_amounts_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state-v2/block-height:
    get:
      tags: [v1]
      summary: Height of the latest block
      operationId: v1_reward_state_v2_block_height
      responses:
        '200': {description: found, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state-v2/reward-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_reward_state_v2_reward_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: of an account}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state-v2/reward-balance/{height}/{address}:
    get:
      tags: [v1]
      summary: 'null: EigenLayer pays operators'
      operationId: v1_reward_state_v2_reward_balance_height_address
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: of an account}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state-v2/reward-amounts/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: An empty list
      operationId: v1_reward_state_v2_reward_amounts_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '200': {description: found, content: {application/json: {schema: {type: array}}}}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/catchup/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: operators catch up over their own network, and there are no trees of accounts'
      operationId: v1_catchup_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
    post:
      tags: [v1]
      summary: 'Not here: the same'
      operationId: post_v1_catchup_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/state-signature/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: operators sign blocks for Ethereum, not a state of the light client'
      operationId: v1_state_signature_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/light-client/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: another light client reads this chain'
      operationId: v1_light_client_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/state-cert/{epoch}:
    get:
      tags: [v1]
      summary: 'Not here: epochs end without a certificate of the light client''s state'
      operationId: v1_availability_state_cert_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/state-cert-v2/{epoch}:
    get:
      tags: [v1]
      summary: 'Not here: epochs end without a certificate of the light client''s state'
      operationId: v1_availability_state_cert_v2_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/cert2/{height}:
    get:
      tags: [v1]
      summary: 'Not here: two blocks in a row decide here, not a second certificate'
      operationId: v1_availability_cert2_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/availability/incorrect-encoding-proof/{height}/{namespace}:
    get:
      tags: [v1]
      summary: 'Not here: a namespace cannot be encoded wrongly by itself'
      operationId: v1_availability_incorrect_encoding_proof_height_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: of a decided block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: the rollup's id}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/vid/share/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: shares are given to operators only'
      operationId: v1_node_vid_share_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/validators/{epoch}:
    get:
      tags: [v1]
      summary: 'Not here: operators and who delegates to them stand in EigenLayer'
      operationId: v1_node_validators_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/all-validators/{epoch}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: 'Not here: operators and who delegates to them stand in EigenLayer'
      operationId: v1_node_all_validators_epoch_offset_limit
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: a known epoch}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: entries}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/node/participation/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: participation is counted by operator, not by key'
      operationId: v1_node_participation_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/fee-state/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: the tree of fees is empty'
      operationId: v1_fee_state_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: the tree of rewards is empty'
      operationId: v1_reward_state_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/reward-state-v2/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: the tree of rewards is empty'
      operationId: v1_reward_state_v2_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/token/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: this chain has no token'
      operationId: v1_token_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
  /v1/config/{rest...}:
    get:
      tags: [v1]
      summary: 'Not here: a node''s configuration is its operator''s'
      operationId: v1_config_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: anything}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
components:
  responses:
    Error:
      description: refused, with a reason and what to do
      headers:
        Retry-After: {schema: {type: integer}, description: 'seconds; with 429 and 503'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    V1Error:
      description: refused, in the form of Espresso's servers
      headers:
        Retry-After: {schema: {type: integer}, description: 'seconds; with 429 and 503'}
      content: {application/json: {schema: {$ref: '#/components/schemas/V1Refused'}}}
  schemas:
    Number: {type: integer, minimum: 0, maximum: 18446744073709551615}
    Word: {type: string}
    Hex: {type: string, pattern: '^0x([0-9a-f]{2})*$'}
    Hash: {type: string, pattern: '^0x[0-9a-f]{64}$'}
    Address: {type: string, pattern: '^0x[0-9a-f]{40}$'}
    Signature: {type: string, pattern: '^0x[0-9a-f]{128}$', description: 'BN254 G1 point, x then y'}
    Base64: {type: string, contentEncoding: base64}
    BlockHash: {type: string, examples: [BLOCK~dh1KpdvvxSvnnPpOi2yI3DOg8h6ltr2Kv13iRzbQvtN2]}
    TxHash: {type: string, examples: [TX~EikfLslj3g6sIWRZYpN6ZuU1gadN77AHXmRA56yNnPrQ]}
    PayloadHash: {type: string, description: payload commitment (SHA-256) as HASH~…}
    Error:
      type: object
      required: [error, reason, hint]
      properties:
        error: {type: string, description: what is wrong}
        reason: {type: string, enum: [bad_request, not_found, method_not_allowed, unsupported_content_type, body_too_large, range_too_large, rate_exceeded, too_many_streams, unavailable, pruned, no_index, internal, tx_too_large, tx_duplicate, tx_decided, mempool_full, mempool_namespace_full, mempool_busy]}
        hint: {type: string, description: what to do}
    FoundHeaders:
      type: object
      required: [headers, next]
      properties:
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        next: {type: string, description: 'what to give as after for the next page; empty: there is no more now'}
    FoundTransactions:
      type: object
      required: [transactions, next]
      properties:
        transactions: {type: array, items: {$ref: '#/components/schemas/TransactionSummary'}, description: 'in the order of the chain'}
        next: {type: string, description: 'like that of FoundHeaders'}
    HeaderVersion:
      type: object
      required: [Version]
      properties:
        Version: {$ref: '#/components/schemas/VersionNumbers'}
    VersionNumbers:
      type: object
      required: [major, minor]
      properties:
        major: {type: integer}
        minor: {type: integer}
    Header:
      type: object
      description: A block's words, all that its hash covers
      required: [version, fields]
      properties:
        version: {$ref: '#/components/schemas/HeaderVersion'}
        fields: {$ref: '#/components/schemas/Fields'}
    Fields:
      type: object
      required: [height, timestamp, timestamp_millis, l1_finalized, payload_commitment, payload_size, block_merkle_tree_root, fee_info, next_stake_table_hash, slot, parent, justify, flags, da_certificate, proposer, coin_seed, beacon_input, beacon_output, beacon_proof]
      properties:
        height: {type: integer}
        timestamp: {type: integer, description: 'unix seconds'}
        timestamp_millis: {type: integer, description: 'unix milliseconds'}
        l1_finalized: {$ref: '#/components/schemas/L1Ref'}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        payload_size: {type: integer, description: 'bytes'}
        block_merkle_tree_root: {$ref: '#/components/schemas/Hash', description: 'of all blocks before this one'}
        fee_info: {$ref: '#/components/schemas/FeeInfo'}
        next_stake_table_hash: {$ref: '#/components/schemas/Hash', description: 'in the epoch root only, of the table of epoch+2; in genesis, of the first table'}
        slot: {$ref: '#/components/schemas/Slot'}
        parent: {$ref: '#/components/schemas/BlockHash'}
        justify: {$ref: '#/components/schemas/Slot', description: 'of the certificate that the block carries'}
        flags: {type: integer, description: '1: a closing block'}
        da_certificate: {$ref: '#/components/schemas/Hash', description: 'zero: none'}
        proposer: {type: integer, description: 'index in the stake table'}
        coin_seed: {$ref: '#/components/schemas/Hash', description: 'names the coin that the next epoch''s operators dealt for its fallback eras, in at most one header of an epoch; in genesis, the seed; else zero'}
        beacon_input: {$ref: '#/components/schemas/Hash', description: 'in the child of the epoch root only: from it comes the seed that draws the leaders of epoch+2'}
        beacon_output: {$ref: '#/components/schemas/Hash', description: 'hash of what the delay function made of beacon_input, in one later header; else zero'}
        beacon_proof: {$ref: '#/components/schemas/Hash', description: 'hash of its proof, in the same header'}
    L1Ref:
      type: object
      description: An Ethereum block
      required: [number, hash]
      properties:
        number: {type: integer}
        hash: {$ref: '#/components/schemas/Hash'}
    FeeInfo:
      type: object
      required: [account, amount_gwei]
      properties:
        account: {$ref: '#/components/schemas/Address'}
        amount_gwei: {type: integer}
    Slot:
      type: object
      description: What a key may sign once per kind of message
      required: [epoch, era, view, lane]
      properties:
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
        lane: {type: integer}
    Rank:
      type: object
      required: [epoch, era, view]
      properties:
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
    Finality:
      type: object
      description: Proof by one certificate that a block is final (Rule R6)
      required: [height, hash, header, path, checkpoint]
      properties:
        height: {type: integer}
        hash: {$ref: '#/components/schemas/BlockHash'}
        header: {$ref: '#/components/schemas/Header'}
        path: {type: array, items: {$ref: '#/components/schemas/Header'}, description: 'from the block''s child up to checkpoint.parent; empty when the block is checkpoint.parent'}
        checkpoint: {$ref: '#/components/schemas/Checkpoint'}
    Checkpoint:
      type: object
      description: Bytes is what to verify; the other fields repeat it
      required: [bytes, child, parent, certificate]
      properties:
        bytes: {$ref: '#/components/schemas/Hex', description: 'canonical form'}
        child: {$ref: '#/components/schemas/Header'}
        parent: {$ref: '#/components/schemas/Header'}
        certificate: {$ref: '#/components/schemas/Certificate'}
    Certificate:
      type: object
      description: Votes of quorum weight
      required: [slot, block, justify, signers, signature]
      properties:
        slot: {$ref: '#/components/schemas/Slot'}
        block: {$ref: '#/components/schemas/BlockHash'}
        justify: {$ref: '#/components/schemas/Rank'}
        signers: {type: array, items: {type: integer}, description: 'indexes in the stake table'}
        signature: {$ref: '#/components/schemas/Signature'}
    Ancestry:
      type: object
      description: Proof of a block by a later one
      required: [height, hash, anchor, path]
      properties:
        height: {$ref: '#/components/schemas/Number'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        anchor: {$ref: '#/components/schemas/Header'}
        path: {type: array, items: {$ref: '#/components/schemas/Hash'}, description: 'from the hash to the anchor''s block_merkle_tree_root, bottom up (RFC 9162)'}
    NamespaceProof:
      type: object
      description: Proof of a rollup's part of a block; it stands alone
      required: [height, namespace, finality, ns_table, namespace_proof]
      properties:
        height: {type: integer}
        namespace: {type: integer}
        finality: {$ref: '#/components/schemas/Finality'}
        ns_table: {type: array, items: {$ref: '#/components/schemas/Namespace'}}
        namespace_proof: {$ref: '#/components/schemas/Base64', description: 'canonical form'}
        soundness: {$ref: '#/components/schemas/Soundness'}
        raw_payload: {$ref: '#/components/schemas/Base64', description: 'the whole payload, kept by clients in the place of soundness; nodes do not send it'}
        bad_encoding: {$ref: '#/components/schemas/Base64', description: 'shows that the payload commitment is no codeword, so that the block is empty by rule; namespace_proof is empty then'}
    Soundness:
      type: object
      description: Availability certificate of blocking weight; absent while it is not known
      required: [epoch, payload_commitment, signers, signature]
      properties:
        epoch: {type: integer}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        signers: {$ref: '#/components/schemas/Hex', description: 'bitmap, least significant bit first'}
        signature: {$ref: '#/components/schemas/Signature'}
    StakeTable:
      type: object
      required: [chain_id, avs, epoch, epoch_blocks, seed, root, commitment, total, quorum, stake_table]
      properties:
        chain_id: {type: integer}
        avs: {$ref: '#/components/schemas/Address'}
        epoch: {type: integer}
        epoch_blocks: {type: integer, description: 'blocks of every epoch of the chain'}
        seed: {$ref: '#/components/schemas/Hash'}
        root: {$ref: '#/components/schemas/Hash'}
        commitment: {$ref: '#/components/schemas/Hash', description: 'what the L1 light client stores'}
        total: {type: integer, description: 'gwei'}
        quorum: {type: integer, description: 'gwei'}
        stake_table: {type: array, items: {$ref: '#/components/schemas/Member'}}
    Member:
      type: object
      required: [operator, stake_gwei, key_g1, key_g2]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        stake_gwei: {type: integer}
        key_g1: {$ref: '#/components/schemas/Hex', description: '64 bytes'}
        key_g2: {$ref: '#/components/schemas/Hex', description: '128 bytes, as the EVM precompile takes it'}
    Transaction:
      type: object
      required: [namespace, payload]
      properties:
        namespace: {type: integer}
        payload: {$ref: '#/components/schemas/Base64'}
    Block:
      type: object
      required: [header, hash, size, num_transactions, payload]
      properties:
        header: {$ref: '#/components/schemas/Header'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        size: {type: integer, description: 'bytes of the payload'}
        num_transactions: {type: integer}
        payload: {$ref: '#/components/schemas/Payload'}
    Payload:
      type: object
      required: [raw_payload, ns_table]
      properties:
        raw_payload: {$ref: '#/components/schemas/Base64'}
        ns_table: {type: array, items: {$ref: '#/components/schemas/Namespace'}}
    Namespace:
      type: object
      required: [id, end, num_transactions]
      properties:
        id: {type: integer}
        end: {type: integer, description: 'exclusive byte offset in the payload'}
        num_transactions: {type: integer}
    PayloadData:
      type: object
      required: [height, block_hash, hash, size, data]
      properties:
        height: {type: integer}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        hash: {$ref: '#/components/schemas/PayloadHash'}
        size: {type: integer}
        data: {$ref: '#/components/schemas/Payload'}
    Leaf:
      type: object
      required: [header, hash, bytes]
      properties:
        header: {$ref: '#/components/schemas/Header'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        bytes: {$ref: '#/components/schemas/Hex', description: 'canonical form of the block with its certificates'}
        qc: {$ref: '#/components/schemas/Certificate', description: 'of this block, once its child is decided'}
        soundness: {$ref: '#/components/schemas/Soundness', description: 'once enough operators encoded the payload again'}
    NamespaceData:
      type: object
      required: [proof, transactions]
      properties:
        proof: {$ref: '#/components/schemas/NamespaceProof', description: 'null when the payload commitment is no codeword and this node has no proof of that; ask another one'}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        hashes: {type: array, items: {$ref: '#/components/schemas/TxHash'}, description: 'of the transactions, in order'}
    BlockParts:
      type: object
      required: [height, ns_table, namespace_proofs]
      properties:
        height: {type: integer}
        ns_table: {type: array, items: {$ref: '#/components/schemas/Namespace'}, description: 'bound by the payload commitment'}
        namespace_proofs: {type: array, items: {type: string, format: byte}, description: 'one for each namespace, in order; none when the payload is empty, no codeword, or pruned'}
        pruned: {type: boolean, description: 'this node does not keep what was asked for'}
    StreamedNamespace:
      type: object
      required: [height, proof, transactions]
      properties:
        height: {type: integer}
        proof: {$ref: '#/components/schemas/NamespaceProof'}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        hashes: {type: array, items: {$ref: '#/components/schemas/TxHash'}, description: 'of the transactions, in order'}
    TransactionData:
      type: object
      required: [transaction, hash, index, block_hash, block_height]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: 'among the transactions of its namespace in the block'}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        proof: {$ref: '#/components/schemas/NamespaceProof', description: 'of the whole namespace'}
    Limits:
      type: object
      required: [small_object_range_limit, large_object_range_limit, range_bytes_limit, submit_body_bytes, streams_per_client, requests_per_second, requests_burst]
      properties:
        small_object_range_limit: {type: integer, description: 'headers in a range'}
        large_object_range_limit: {type: integer, description: 'blocks in a range'}
        range_bytes_limit: {type: integer, description: 'bytes of a range that the node holds in memory; larger ranges are streamed'}
        submit_body_bytes: {type: integer}
        max_transaction_bytes: {type: integer, description: '0 or absent: not known'}
        streams_per_client: {type: integer}
        requests_per_second: {type: number}
        requests_burst: {type: integer}
        beacon_steps: {type: integer, description: 'squarings between input and output of the beacon'}
    Resumption:
      type: object
      description: The first block of an epoch, the tables of that epoch and of the next one, and the L1 block at which the older of them was read
      required: [epoch, height, block, tree_root, table, next_table, l1, signatures]
      properties:
        epoch: {type: integer}
        height: {type: integer}
        block: {$ref: '#/components/schemas/Hash'}
        tree_root: {$ref: '#/components/schemas/Hash'}
        table: {$ref: '#/components/schemas/Hash'}
        next_table: {$ref: '#/components/schemas/Hash'}
        l1: {$ref: '#/components/schemas/L1Ref'}
        signatures: {type: array, items: {$ref: '#/components/schemas/Endorsement'}}
    Endorsement:
      type: object
      required: [operator, signature]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        signature: {$ref: '#/components/schemas/Hex'}
    Evidence:
      type: object
      required: [id, kind, operator, slot, bytes]
      properties:
        id: {$ref: '#/components/schemas/Hash'}
        kind: {type: string, description: 'E1, E2 or E3, and in words'}
        operator: {$ref: '#/components/schemas/Address'}
        slot: {$ref: '#/components/schemas/Slot'}
        bytes: {$ref: '#/components/schemas/Hex', description: 'canonical form'}
    Checks:
      type: object
      required: [status, reasons]
      properties:
        status: {type: string, enum: [ok, unavailable]}
        reasons: {type: array, items: {$ref: '#/components/schemas/CheckReason'}}
    CheckReason:
      type: object
      required: [reason, detail]
      properties:
        reason: {type: string, description: 'the id of a service, as in /eigen/node/services'}
        detail: {type: string, description: 'why it is not up, and what to do'}
    Live:
      type: object
      description: 'A node at a moment. Its status.upgrade.programs is empty: Totals name each operator''s program.'
      required: [now_millis, status, services, reasons, blocks, seconds]
      properties:
        now_millis: {type: integer, description: 'by the node''s clock'}
        status: {$ref: '#/components/schemas/Status'}
        services: {type: array, items: {$ref: '#/components/schemas/EigenService'},
          description: 'as /eigen/node/services'}
        reasons: {type: array, items: {$ref: '#/components/schemas/CheckReason'}, description: 'as healthz'}
        blocks: {type: array, items: {$ref: '#/components/schemas/BlockSummary'},
          description: 'above the height that was asked for, oldest first; all certified'}
        seconds: {type: array, items: {$ref: '#/components/schemas/Second'},
          description: 'from that block on, oldest first'}
    BlockSummary:
      type: object
      required: [height, epoch, era, view, timestamp_millis, proposer, signers, num_transactions, size]
      properties:
        height: {type: integer}
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
        timestamp_millis: {type: integer}
        proposer: {type: integer, description: 'in the epoch''s stake table, like the signers'}
        signers: {type: array, items: {type: integer},
          description: 'of its certificate; none for the latest block, whose child has it'}
        num_transactions: {type: integer}
        size: {type: integer, description: 'of the payload'}
        pruned: {type: boolean,
          description: 'true if the node lacks the data to verify num_transactions, which is then 0'}
    Second:
      type: object
      description: 'What was decided in a second, by the timestamps of the blocks.'
      required: [timestamp, blocks, num_transactions, size]
      properties:
        timestamp: {type: integer, description: 'unix seconds'}
        blocks: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
    Totals:
      type: object
      required: [from, blocks, operators, namespaces, num_namespaces, checkpoints, ejection]
      properties:
        from: {type: integer, description: 'the first of the blocks that are summed up'}
        blocks: {type: integer, description: 'how many they are, at most 10,000'}
        operators: {type: array, items: {$ref: '#/components/schemas/OperatorTotals'},
          description: 'of the current stake table, in its order'}
        namespaces: {type: array, items: {$ref: '#/components/schemas/NamespaceTotals'},
          description: 'with the most transactions, at most 100'}
        num_namespaces: {type: integer, description: 'that have any transaction'}
        checkpoints: {type: array, items: {$ref: '#/components/schemas/L1Checkpoint'},
          description: 'on finalized L1, the latest 16, oldest first; read while somebody looks'}
        ejection: {oneOf: [{$ref: '#/components/schemas/Ejection'}, {type: 'null'}],
          description: 'of this node''s operator; null: nobody wants it out'}
        namespace_names: {type: array, items: {$ref: '#/components/schemas/NamespaceName'},
          description: 'the display names from api.namespace_names'}
        no_l1: {type: boolean, description: 'the node has no Ethereum endpoint, so checkpoints is always empty'}
    NamespaceName:
      type: object
      required: [id, name]
      properties:
        id: {type: integer}
        name: {type: string}
    TransactionPage:
      type: object
      required: [transactions, next, skipped]
      properties:
        transactions: {type: array, items: {$ref: '#/components/schemas/ListedTransaction'}}
        next: {type: string, description: 'the before parameter for the next request; empty at the end'}
        skipped: {type: integer, description: 'blocks whose payload the node could not read'}
    ListedTransaction:
      type: object
      required: [hash, block_height, timestamp_millis, namespace, size, start, format, entries]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        block_height: {type: integer}
        timestamp_millis: {type: integer}
        namespace: {type: integer}
        size: {type: integer}
        start: {type: string, contentEncoding: base64, description: 'the first 96 bytes'}
        format: {type: string, enum: [other, ethereum, batch, signed_batch]}
        entries: {type: integer, description: 'in the whole batch, including invalid ones'}
    RollupBatch:
      type: object
      required: [format, entries, transactions]
      properties:
        format: {type: string, enum: [other, ethereum, batch, signed_batch]}
        entries: {type: integer, description: 'in the whole batch, including invalid ones'}
        transactions: {type: array, items: {$ref: '#/components/schemas/RollupTransaction'}}
    RollupTransaction:
      type: object
      required: [hash, index, chain_id, from, to, nonce, value, gas, data_size]
      properties:
        hash: {$ref: '#/components/schemas/Hash'}
        index: {type: integer, description: 'in the batch'}
        chain_id: {type: string, description: 'decimal'}
        from: {oneOf: [{$ref: '#/components/schemas/Address'}, {type: 'null'}],
          description: 'null if the signature is invalid'}
        to: {oneOf: [{$ref: '#/components/schemas/Address'}, {type: 'null'}],
          description: 'null if the transaction creates a contract'}
        nonce: {type: integer}
        value: {type: string, description: 'decimal, in wei'}
        gas: {type: integer}
        data_size: {type: integer}
    RollupSearch:
      type: object
      required: [transaction, container, next, skipped]
      properties:
        transaction: {oneOf: [{$ref: '#/components/schemas/RollupTransaction'}, {type: 'null'}],
          description: 'null if this step did not find it'}
        container: {oneOf: [{$ref: '#/components/schemas/TransactionSummary'}, {type: 'null'}],
          description: 'the sequencer transaction that contains it'}
        next: {type: string, description: 'the before parameter for the next request; empty at the end'}
        skipped: {type: integer, description: 'blocks whose payload the node could not read'}
    HistoryInterval:
      type: object
      required: [start_millis, duration_millis, blocks, num_transactions, size, estimated]
      properties:
        start_millis: {type: integer}
        duration_millis: {type: integer}
        blocks: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
        estimated: {type: boolean, description: 'transactions and size are extrapolated from a sample of the blocks'}
    Account:
      type: object
      required: [l1_block, from_l1_block, complete, delays, changes, rewards]
      properties:
        l1_block: {type: integer, description: 'that it was read at; 0: not yet, ask again'}
        from_l1_block: {type: integer, description: 'logs were read from here on'}
        complete: {type: boolean, description: 'that is 30 days back, or since the deployment'}
        delays: {type: array, items: {$ref: '#/components/schemas/Delay'}, description: 'the nearest end first'}
        changes: {type: array, items: {$ref: '#/components/schemas/TableChange'}}
        rewards: {type: array, items: {$ref: '#/components/schemas/Reward'}, description: 'the latest 64, newest first'}
    Delay:
      type: object
      description: 'Withdrawals and ejections stay until somebody completes them.'
      required: [kind, ends_l1_block, ends_millis]
      properties:
        kind: {type: string, enum: [allocation, deallocation, withdrawal, allocation_delay, leaving, ejection]}
        ends_l1_block: {type: integer}
        ends_millis: {type: integer, description: 'estimated'}
    TableChange:
      type: object
      description: 'It is on Ethereum, and not yet in the stake table.'
      required: [kind, epochs]
      properties:
        kind: {type: string, enum: [joins, leaves, key, stake]}
        epochs: {type: integer, description: 'until it is, at least'}
    Reward:
      type: object
      description: 'What the AVS handed to EigenLayer for an operator and those who delegate to it.'
      required: [token, symbol, decimals, amount, start, duration_seconds, l1_block]
      properties:
        token: {$ref: '#/components/schemas/Address'}
        symbol: {type: string, description: 'the token''s own word; may be empty'}
        decimals: {type: integer}
        amount: {type: string, description: 'in its smallest unit'}
        start: {type: integer, description: 'of the time that is paid, unix seconds'}
        duration_seconds: {type: integer}
        l1_block: {type: integer}
    Ejection:
      type: object
      description: 'It is on its way until the operator contests it.'
      required: [after_l1_block, l1_block, for_stake]
      properties:
        after_l1_block: {type: integer, description: 'anybody may complete it then'}
        l1_block: {type: integer, description: 'finalized'}
        for_stake: {type: boolean, description: 'only more stake helps'}
    OperatorTotals:
      type: object
      description: 'A certificate closes at two thirds of the stake, so standing in fewer than all is no fault.'
      required: [operator, name, version, connected, blocks, signed, led, last_signed_millis]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        name: {type: string, description: 'its own word, for people; empty: unknown here'}
        version: {type: string, description: 'of its program; empty: unknown here'}
        connected: {type: boolean}
        blocks: {type: integer, description: 'while it was in the stake table'}
        signed: {type: integer, description: 'certificates that have it'}
        led: {type: integer}
        last_signed_millis: {type: integer,
          description: 'timestamp of the latest block whose certificate has it; 0: none'}
    Attendance:
      type: object
      required: [operator, epochs]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        epochs: {type: array, items: {$ref: '#/components/schemas/AttendedEpoch'}, description: 'oldest first'}
    AttendedEpoch:
      type: object
      required: [epoch, since_millis, member, blocks, signed, led, silent]
      properties:
        epoch: {type: integer}
        since_millis: {type: integer, description: 'timestamp of the first of these blocks'}
        member: {type: boolean, description: 'of the epoch''s stake table'}
        blocks: {type: integer, description: 'that were looked at'}
        signed: {type: integer, description: 'whose certificate has the operator; one closes at two thirds of the stake'}
        led: {type: integer}
        silent: {type: integer, description: 'in stretches of which it neither signed nor led any'}
    NamespaceTotals:
      type: object
      required: [id, num_transactions, size, blocks, last_height, last_timestamp_millis]
      properties:
        id: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
        blocks: {type: integer}
        last_height: {type: integer}
        last_timestamp_millis: {type: integer}
    L1Checkpoint:
      type: object
      required: [height, l1_block, tx, timestamp]
      properties:
        height: {type: integer, description: 'the checkpoint proves this block and all before it'}
        l1_block: {type: integer}
        tx: {$ref: '#/components/schemas/Hash'}
        timestamp: {type: integer, description: 'of the L1 block, unix seconds'}
    BlockContents:
      type: object
      required: [namespaces, transactions]
      properties:
        namespaces: {type: array, items: {$ref: '#/components/schemas/NamespacePart'}, description: 'the first 100'}
        transactions: {type: array, items: {$ref: '#/components/schemas/TransactionSummary'},
          description: 'the first 100'}
    NamespacePart:
      type: object
      required: [id, num_transactions, size]
      properties:
        id: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
    NamespaceActivity:
      type: object
      required: [id, num_transactions, size, blocks, last_height, last_timestamp_millis, transactions]
      properties:
        id: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
        blocks: {type: integer}
        last_height: {type: integer}
        last_timestamp_millis: {type: integer}
        transactions: {type: array, items: {$ref: '#/components/schemas/TransactionSummary'},
          description: 'the latest 20, those of the newest block first'}
    TransactionSummary:
      type: object
      required: [hash, block_height, timestamp_millis, namespace, size, start]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        block_height: {type: integer}
        timestamp_millis: {type: integer, description: 'of the block'}
        namespace: {type: integer}
        size: {type: integer}
        start: {type: string, contentEncoding: base64, description: 'its first bytes, at most 96'}
    TransactionState:
      type: object
      required: [hash, state, block_height]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        state: {type: string, enum: [decided, waiting, unknown],
          description: 'waiting: at this node; it may wait at another one'}
        block_height: {type: integer, nullable: true, description: 'null: no block has it'}
    EvidenceSummary:
      type: object
      required: [id, kind, operator, slot, timestamp_millis, slash]
      properties:
        id: {$ref: '#/components/schemas/Hash'}
        kind: {type: string, description: 'E1, E2 or E3, and in words'}
        operator: {$ref: '#/components/schemas/Address'}
        slot: {$ref: '#/components/schemas/Slot'}
        timestamp_millis: {type: integer,
          description: 'of the first block decided at that slot or after it; 0: none yet'}
        slash: {oneOf: [{$ref: '#/components/schemas/Slash'}, {type: 'null'}],
          description: 'null: none on finalized L1 lately, as far as this node has read'}
    Slash:
      type: object
      description: 'What a case cost.'
      required: [part, l1_block, tx, timestamp]
      properties:
        part: {type: number, description: 'of the allocation to the AVS, from 0 to 1'}
        l1_block: {type: integer}
        tx: {$ref: '#/components/schemas/Hash'}
        timestamp: {type: integer, description: 'of the L1 block, unix seconds'}
    Status:
      type: object
      required: [name, version, chain_id, avs, operator, index, member, epoch, era, view, height, transactions, bytes, pending_transactions, pending_bytes, seconds_since_last_decide, commit_latency_p50_ms, commit_latency_p99_ms, peers, clock_offset_seconds, health, faults, upgrade]
      properties:
        name: {type: string}
        version: {type: string}
        chain_id: {type: integer}
        avs: {$ref: '#/components/schemas/Address'}
        operator: {$ref: '#/components/schemas/Address'}
        index: {type: integer, description: 'in the stake table, when member'}
        member: {type: boolean, description: 'of the current stake table'}
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
        height: {type: integer}
        transactions: {type: integer, description: 'decided'}
        bytes: {type: integer, description: 'decided'}
        pending_transactions: {type: integer}
        pending_bytes: {type: integer}
        seconds_since_last_decide: {type: number}
        commit_latency_p50_ms: {type: number}
        commit_latency_p99_ms: {type: number}
        peers: {type: integer}
        clock_offset_seconds: {type: number, description: 'how far the clock is ahead of the other operators'', negative: behind'}
        health: {type: string, description: 'healthy, partially or unhealthy'}
        faults: {type: array, items: {$ref: '#/components/schemas/Fault'}, description: 'newest first'}
        upgrade: {$ref: '#/components/schemas/Upgrade'}
    Upgrade:
      type: object
      description: What the node knows of the protocols and programs of its network (docs/upgrading.md).
      required: [protocol, speaks, next, from_epoch, outdated, release, programs]
      properties:
        protocol: {type: integer, description: of the current epoch}
        speaks: {type: integer, description: the newest that this node's program knows}
        next: {type: integer, description: 'fixed by the chain, from the epoch on; the same as protocol: no change'}
        from_epoch: {type: integer}
        outdated: {type: boolean, description: the program cannot follow what the network changes to or has announced}
        release:
          type: object
          nullable: true
          description: the newest that the AVS announced on L1
          required: [version, digest, deadline, uri, protocol]
          properties:
            version: {type: string}
            digest: {type: string, description: SHA-256 of its file}
            deadline: {type: string, format: date-time}
            uri: {type: string}
            protocol: {type: integer, description: 'that it lets the network change to after the deadline; 0: none'}
        programs:
          type: array
          items:
            type: object
            required: [operator, version, speaks]
            properties:
              operator: {type: string}
              version: {type: string}
              speaks: {type: integer}
    Fault:
      type: object
      required: [at, reason, detail]
      properties:
        at: {type: string, description: 'RFC 3339'}
        reason: {type: string, description: 'docs/reasons.md'}
        detail: {type: string}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, description: 'Available or Unavailable'}
    EigenNode:
      type: object
      required: [node_name, spec_version, node_version]
      properties:
        node_name: {type: string}
        spec_version: {type: string}
        node_version: {type: string}
    EigenService:
      type: object
      required: [id, name, description, status]
      properties:
        id: {type: string}
        name: {type: string}
        description: {type: string}
        status: {type: string, description: 'Up, Down or Initializing'}
    V1Refused:
      type: object
      required: [Custom]
      properties:
        Custom: {type: object, description: 'message, a sentence with what to do, and status'}
    V1SyncStatus:
      type: object
      required: [blocks, leaves, vid_common, vid_shares, missing_blocks, missing_leaves, missing_vid_common, missing_vid_shares, pruned_height]
      properties:
        blocks: {$ref: '#/components/schemas/V1Resource', description: 'with their payloads'}
        leaves: {$ref: '#/components/schemas/V1Resource'}
        vid_common: {$ref: '#/components/schemas/V1Resource'}
        vid_shares: {$ref: '#/components/schemas/V1Resource'}
        missing_blocks: {type: integer, description: 'this and what follows: as their earlier releases say it'}
        missing_leaves: {type: integer}
        missing_vid_common: {type: integer}
        missing_vid_shares: {type: integer}
        pruned_height: {type: integer, description: 'the last height without its payload, or null'}
    V1Resource:
      type: object
      required: [missing, ranges]
      properties:
        missing: {type: integer, description: 'always 0'}
        ranges: {type: array, description: 'start, end (exclusive) and status, Present or Pruned'}
    V1Peer:
      type: object
      required: [stake_table_entry, state_ver_key]
      properties:
        stake_table_entry: {type: object, description: 'stake_key, BLS_VER_KEY~… on BN254, and stake_amount, the weight in hex'}
        state_ver_key: {type: string, description: 'always the neutral point: operators have one key'}
    V1EpochTable:
      type: object
      required: [epoch, stake_table]
      properties:
        epoch: {type: integer}
        stake_table: {type: array, items: {$ref: '#/components/schemas/V1Peer'}}
    V1Limits:
      type: object
      required: [small_object_range_limit, large_object_range_limit]
      properties:
        small_object_range_limit: {type: integer, description: 'headers in a range'}
        large_object_range_limit: {type: integer, description: 'blocks in a range'}
    V1Summaries:
      type: object
      required: [block_summaries]
      properties:
        block_summaries: {type: array, items: {$ref: '#/components/schemas/V1Summary'}}
    V1Summary:
      type: object
      required: [hash, height, proposer_id, num_transactions, size, time]
      properties:
        hash: {$ref: '#/components/schemas/BlockHash'}
        height: {type: integer}
        proposer_id: {$ref: '#/components/schemas/Address', description: 'of the operator'}
        num_transactions: {type: integer}
        size: {type: integer, description: 'bytes of the payload as under /v0'}
        time: {type: string, description: 'RFC 3339'}
        header: {$ref: '#/components/schemas/V1Header', description: 'under block/summary and block/summaries'}
        namespaces: {type: object, description: 'there, too: num_transactions and size by id'}
    V1WindowLimit:
      type: object
      required: [window_limit]
      properties:
        window_limit: {type: integer, description: 'headers in a window'}
    V1Window:
      type: object
      required: [window, prev, next]
      properties:
        window: {type: array, items: {$ref: '#/components/schemas/V1Header'}, description: 'at most window_limit; without next ask again from behind the last'}
        prev: {$ref: '#/components/schemas/V1Header', description: 'the one before, or null'}
        next: {$ref: '#/components/schemas/V1Header', description: 'the first behind the window, or null'}
    V1Header:
      type: object
      description: A header in the form of Espresso's version 0.4
      required: [version, fields]
      properties:
        version: {$ref: '#/components/schemas/HeaderVersion'}
        fields: {$ref: '#/components/schemas/V1Fields'}
    V1Fields:
      type: object
      required: [chain_config, height, timestamp, timestamp_millis, l1_head, l1_finalized, payload_commitment, builder_commitment, ns_table, block_merkle_tree_root, fee_merkle_tree_root, fee_info, builder_signature, reward_merkle_tree_root, total_reward_distributed, next_stake_table_hash]
      properties:
        chain_config: {type: object, description: 'chain_id and max_block_size of this chain, under chain_config.Left'}
        height: {type: integer}
        timestamp: {type: integer, description: 'unix seconds'}
        timestamp_millis: {type: integer, description: 'unix milliseconds'}
        l1_head: {type: integer, description: 'l1_finalized.number'}
        l1_finalized: {type: object, description: 'number and hash; timestamp is always 0x0'}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        builder_commitment: {type: string, description: 'always zero'}
        ns_table: {$ref: '#/components/schemas/V1NsTable'}
        block_merkle_tree_root: {type: string, description: 'MERKLE_COMM~… of all blocks before this one'}
        fee_merkle_tree_root: {type: string, description: 'of an empty tree'}
        fee_info: {type: object, description: 'account, and amount in wei: what a builder paid'}
        builder_signature: {type: 'null'}
        reward_merkle_tree_root: {type: string, description: 'of an empty tree'}
        total_reward_distributed: {type: string, description: 'always 0'}
        next_stake_table_hash: {type: string, description: 'STAKE_TABLE~… in the epoch root, else null'}
    V1NsTable:
      type: object
      required: [bytes]
      properties:
        bytes: {$ref: '#/components/schemas/Base64', description: 'little-endian u32: the number of rows, then id and end of each namespace'}
    V1Payload:
      type: object
      required: [raw_payload, ns_table]
      properties:
        raw_payload: {$ref: '#/components/schemas/Base64', description: 'per namespace, in little-endian u32: the number of transactions and the end of each; then their bytes'}
        ns_table: {$ref: '#/components/schemas/V1NsTable'}
    V1PayloadData:
      type: object
      required: [height, block_hash, hash, size, data]
      properties:
        height: {type: integer}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        hash: {$ref: '#/components/schemas/PayloadHash'}
        size: {type: integer, description: 'bytes of raw_payload'}
        data: {$ref: '#/components/schemas/V1Payload'}
    V1Block:
      type: object
      required: [header, payload, hash, size, num_transactions]
      properties:
        header: {$ref: '#/components/schemas/V1Header'}
        payload: {$ref: '#/components/schemas/V1Payload'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        size: {type: integer, description: 'bytes of raw_payload'}
        num_transactions: {type: integer}
    V1VidCommon:
      type: object
      required: [height, block_hash, payload_hash, common]
      properties:
        height: {type: integer}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        payload_hash: {$ref: '#/components/schemas/PayloadHash'}
        common: {type: object, description: 'under Savoiardi: the code (k of n shards), payload_size and namespaces as under /v0'}
    V1BlockProof:
      type: object
      required: [pos, proof]
      properties:
        pos: {type: string, description: 'height, the index of the leaf'}
        proof: {type: array, items: {$ref: '#/components/schemas/Hash'}}
    V1Proof:
      type: object
      required: [Savoiardi]
      properties:
        Savoiardi: {$ref: '#/components/schemas/Base64', description: 'payload.DecodeProof reads it'}
    V1Namespace:
      type: object
      required: [proof, transactions]
      properties:
        proof: {$ref: '#/components/schemas/V1Proof', description: 'null without transactions'}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
    V1Transaction:
      type: object
      required: [transaction, hash, index, proof, block_hash, block_height, namespace, pos_in_namespace]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: 'in the block'}
        proof: {$ref: '#/components/schemas/V1Proof', description: 'of the whole namespace; null in streams'}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        namespace: {type: integer}
        pos_in_namespace: {type: integer, description: 'among its namespace''s in this block'}
    V1LeafData:
      type: object
      required: [leaf, qc]
      properties:
        leaf: {$ref: '#/components/schemas/V1Leaf'}
        qc: {$ref: '#/components/schemas/V1Certificate', description: 'of this block; null until its child is decided'}
    V1Leaf:
      type: object
      required: [view_number, justify_qc, parent_commitment, block_header, proposer_id]
      properties:
        view_number: {type: integer, description: 'in its epoch'}
        justify_qc: {$ref: '#/components/schemas/V1Certificate'}
        parent_commitment: {$ref: '#/components/schemas/BlockHash'}
        block_header: {$ref: '#/components/schemas/V1Header'}
        proposer_id: {$ref: '#/components/schemas/Address'}
    V1Certificate:
      type: object
      required: [leaf_commitment, view_number, genesis, BN254]
      properties:
        leaf_commitment: {$ref: '#/components/schemas/BlockHash'}
        view_number: {type: integer}
        genesis: {type: boolean}
        BN254: {$ref: '#/components/schemas/Certificate', description: 'as under /v0; null for block 0'}
    V1PlainTransaction:
      type: object
      required: [transaction, hash, index, block_hash, block_height, namespace, pos_in_namespace]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: 'in the block'}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        namespace: {type: integer}
        pos_in_namespace: {type: integer, description: 'among its namespace''s in this block'}
    V1Submitted: {description: '"Pending", "Unknown" or {"Sequenced": {"leaf": height}}'}
    V1BlockDetail:
      type: object
      required: [block_detail]
      properties:
        block_detail: {type: object, description: 'as V1Summary, with fee_recipient (the proposer) and an empty block_reward'}
    V1TransactionSummaries:
      type: object
      required: [transaction_summaries]
      properties:
        transaction_summaries: {type: array, items: {$ref: '#/components/schemas/V1TransactionSummary'}}
    V1TransactionSummary:
      type: object
      required: [hash, rollups, height, offset, num_transactions, time]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        rollups: {type: array, items: {type: integer}, description: 'its namespace'}
        height: {type: integer}
        offset: {type: integer, description: 'in the block'}
        num_transactions: {type: integer, description: 'of the block'}
        time: {type: string, description: 'RFC 3339'}
    V1Overview:
      type: object
      required: [explorer_summary]
      properties:
        explorer_summary: {type: object, description: 'latest_block, genesis_overview, latest_blocks, latest_transactions, and histograms of 50 blocks'}
    V1Search:
      type: object
      required: [search_results, search_result]
      properties:
        search_results: {type: object, description: 'blocks and transactions, each with one entry or none'}
        search_result: {type: object, description: 'the same'}
    V1ExplorerTransaction:
      type: object
      required: [transaction_detail]
      properties:
        transaction_detail: {type: object, description: 'details (hash, height, offset, size, time …) and data, the transaction'}
