openapi: 3.1.0
info:
  title: Espresso AVS node
  version: v0
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The HTTP API that every operator and full node serves. Paths, names and encodings match Espresso's public API
    wherever the meaning is the same.

    Hashes are TaggedBase64 (`BLOCK~`, `TX~`, and `HASH~` for payload commitments), and requests may also use
    0x-prefixed hex. Bytes are base64 where Espresso's API uses base64, and otherwise usually 0x-prefixed hex. Numbers
    are JSON integers up to 2^64-1.

    Only finalized (decided) blocks are served, and clients do not need to trust the node. `/v0/checkpoint/{height}`
    proves that a block is final, and `/v0/availability/block/{height}/namespace/{namespace}` proves a rollup's
    transactions. `espresso client verify` and the Go package `client` check both proofs against the stake table.

    A node that started from a checkpoint, or that prunes blocks, lacks the blocks before some height. A request for
    such a height, or for the stake table of its epoch, returns 410 with the reason `pruned`. The message names the
    node's first height, and `/v1/node/oldest-leaf` returns that block. A lookup by hash returns 404. A node that keeps
    only its erasure-coded shares fetches older payloads from its peers, and returns 503 if it cannot do so in time.

    Streams are newline-delimited JSON (`application/x-ndjson`). If the client requests a WebSocket, each line is one
    message. A stream never skips a height. An empty line is a heartbeat, and a line with `error` ends the stream. To
    resume, open a new stream at the next height.

    Requests are rate limited per client (an IPv4 address or an IPv6 /64). Every response that is not 2xx is an
    `Error`, or a `V1Error` for the /v1 routes. The health checks are an exception. With status 503, `/healthcheck`
    returns `Unavailable`, `/healthz` and `/readyz` list reasons, and the `/eigen` health routes have no body.

    A request whose body or transaction is too large gets 413, even if the node is also busy or the client is rate
    limited. The bodies of all requests share a memory budget. If it is exhausted, a large request gets 503 with the
    reason `unavailable` and `Retry-After`. Transactions of up to 16 KiB are not affected. Bodies cannot be compressed.

    A node that is starting, for example because it waits for Ethereum, responds with 503 and an `Error` on every
    route except `/healthz`, `/readyz`, `/metrics` and `/v0/status/metrics`. Any route can return 500.
servers:
  - url: http://127.0.0.1:8770
    description: The default address of `espresso operator` and `espresso devnet`
tags:
  - {name: submit, description: Submit transactions}
  - {name: availability, description: Read finalized blocks}
  - {name: streams, description: Stream blocks as they are finalized}
  - {name: finality, description: Finality proofs and slashing evidence}
  - {name: node, description: Counters and stake tables}
  - {name: search, description: Search by time or by transaction prefix}
  - {name: status, description: Node status and health checks}
  - {name: explorer, description: Data for the block explorer at /}
  - {name: eigen, description: The EigenLayer Node API (AVS node specification v0.0.1)}
  - {name: v1, description: Routes that are compatible with Espresso's SDKs. They are also served without the /v1 prefix.}
paths:
  /v0/submit/submit:
    post:
      tags: [submit]
      summary: 'Submit a transaction and get its hash (TX~…). The transaction is queued, but not final yet.'
      operationId: submit
      parameters:
        - {name: Espresso-Reservation, in: header, required: false, schema: {type: string}, description: Charges the transaction to a reservation at this operator (docs/internals/reservations.md)}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: The transaction is queued, content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '401': {$ref: '#/components/responses/Error'}
        '403': {$ref: '#/components/responses/Error'}
        '409': {$ref: '#/components/responses/Error'}
        '413': {$ref: '#/components/responses/Error'}
        '415': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/reservations:
    get:
      tags: [submit]
      summary: Get the price and the unsold rate of this operator
      operationId: reservation_offer
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/ReservationOffer'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
    post:
      tags: [submit]
      summary: Buy or renew a reserved rate. Repeating a purchase is free.
      operationId: reservation_purchase
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReservationPurchase'}}}}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Reservation'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '401': {$ref: '#/components/responses/Error'}
        '402': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '409': {$ref: '#/components/responses/Error'}
        '413': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/reservations/{account}:
    get:
      tags: [submit]
      summary: Get what an account holds and has paid
      operationId: reservation
      parameters:
        - {name: account, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An Ethereum account}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Reservation'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/header/{height}:
    get:
      tags: [availability]
      summary: Get a header by height
      operationId: availability_header_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Header'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/header/hash/{hash}:
    get:
      tags: [availability]
      summary: Get a header by block hash
      operationId: availability_header_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Header'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/header/{from}/{until}:
    get:
      tags: [availability]
      summary: Get a range of at most small_object_range_limit headers
      operationId: availability_header_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Header'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/block/{height}:
    get:
      tags: [availability]
      summary: Get a block and its payload by height
      operationId: availability_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Block'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/block/hash/{hash}:
    get:
      tags: [availability]
      summary: Get a block and its payload by block hash
      operationId: availability_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Block'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/block/{from}/{until}:
    get:
      tags: [availability]
      summary: Get a range of at most large_object_range_limit blocks
      operationId: availability_block_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Block'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/block/{height}/namespace/{namespace}:
    get:
      tags: [availability]
      summary: 'Get a namespace''s transactions in a block, with a self-contained proof'
      operationId: availability_block_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: wait, in: query, required: false, schema: {type: boolean, default: false},
           description: 'If true, an operator waits up to 5 seconds for the soundness certificate of a new block'}
        - {name: transactions, in: query, required: false, schema: {type: boolean, default: true},
           description: 'If false, transactions and hashes are empty, because the proof contains the same data'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/NamespaceData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/block/{from}/{until}/namespaces/{namespaces}:
    get:
      tags: [availability]
      summary: 'Get namespaces of many already verified blocks, with proofs. If the response ends early, continue at the next height.'
      operationId: availability_block_from_until_namespaces_namespaces
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'The end of the range (exclusive), at most small_object_range_limit after from'}
        - {name: namespaces, in: path, required: true, schema: {type: string}, description: 'Up to 256 namespace IDs in ascending order, separated by commas'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/BlockParts'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/leaf/{height}:
    get:
      tags: [availability]
      summary: Get a consensus block (leaf) in its canonical encoding
      operationId: availability_leaf_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Leaf'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/leaf/{from}/{until}:
    get:
      tags: [availability]
      summary: Get a range of at most small_object_range_limit consensus blocks
      operationId: availability_leaf_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
        - {name: wait, in: query, required: false, schema: {type: boolean, default: false},
           description: 'If true, an operator waits up to 5 seconds for the soundness certificate of a new block'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Leaf'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/leaf/hash/{hash}:
    get:
      tags: [availability]
      summary: Get a consensus block (leaf) by block hash
      operationId: availability_leaf_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Leaf'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/payload/{height}:
    get:
      tags: [availability]
      summary: Get a payload by height
      operationId: availability_payload_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/PayloadData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/payload/block-hash/{hash}:
    get:
      tags: [availability]
      summary: Get a payload by block hash
      operationId: availability_payload_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/PayloadData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/transaction/hash/{hash}:
    get:
      tags: [availability]
      summary: Get a finalized transaction and the proof for its namespace
      operationId: availability_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/TransactionData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/transaction/hash/{hash}/noproof:
    get:
      tags: [availability]
      summary: Get a finalized transaction without a proof
      operationId: availability_transaction_hash_hash_noproof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/TransactionData'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/limits:
    get:
      tags: [availability]
      summary: Get this node's limits
      operationId: availability_limits
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Limits'}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/stream/headers/{height}:
    get:
      tags: [streams]
      summary: 'Stream headers starting at a height, one per line'
      operationId: availability_stream_headers_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: One object per line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/Header'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/stream/blocks/{height}:
    get:
      tags: [streams]
      summary: 'Stream blocks starting at a height, one per line'
      operationId: availability_stream_blocks_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: One object per line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/Block'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/stream/blocks/{height}/namespace/{namespace}:
    get:
      tags: [streams]
      summary: 'Stream a namespace with proofs, one line per height, even if it has no transactions'
      operationId: availability_stream_blocks_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: wait, in: query, required: false, schema: {type: boolean, default: false},
           description: 'If true, an operator waits up to 5 seconds for the soundness certificate of a new block'}
        - {name: transactions, in: query, required: false, schema: {type: boolean, default: true},
           description: 'If false, transactions and hashes are empty, because the proof contains the same data'}
      responses:
        '200': {description: One object per line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/StreamedNamespace'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/stream/transactions/{height}/namespace/{namespace}:
    get:
      tags: [streams]
      summary: 'Stream a namespace''s transactions without proofs, one per line'
      operationId: availability_stream_transactions_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: One object per line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/TransactionData'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/checkpoint/latest:
    get:
      tags: [finality]
      summary: 'Get the latest finality proof, which the aggregator posts to L1'
      operationId: checkpoint_latest
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Finality'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/checkpoint/resume:
    get:
      tags: [finality]
      summary: Get the operators' signatures for restarting a light client whose stake tables have all expired. `espresso aggregator resume` posts them.
      operationId: checkpoint_resume
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Resumption'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/checkpoint/full/{height}:
    get:
      tags: [finality]
      summary: Get the full certificates, which include late votes, for the 128 heights up to a height. Every 32nd height and each epoch root has them.
      operationId: checkpoint_full
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The highest height to include}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/FullCertificates'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/checkpoint/{height}:
    get:
      tags: [finality]
      summary: Get the finality proof for a block
      operationId: checkpoint_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Finality'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/checkpoint/{height}/below/{anchor}:
    get:
      tags: [finality]
      summary: 'Get the proof that a block is an ancestor of a later one, for LightClient.verifyBlock on L1'
      operationId: checkpoint_ancestry
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: anchor, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a later finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Ancestry'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/evidence:
    get:
      tags: [finality]
      summary: List the slashing evidence that this node has
      operationId: evidence
      parameters:
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'List only this many of the newest cases. The default is all.'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Evidence'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/evidence/certificates/{height}/{era}/{view}/{lane}:
    get:
      tags: [finality]
      summary: Get the certificates that prove or contradict the commit of the block in a slot, which slashers need after a fork
      description: The operator searches all blocks that it has stored at the height, including undecided and closing blocks. It returns their QCs for the slot and for the next view, and one TC that hides the commit. At the last height of an epoch, it adds the handover. Each element is an encoded consensus message.
      operationId: evidence_certificates
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of the blocks to search}
        - {name: era, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The era of the committed block}
        - {name: view, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The view of the committed block}
        - {name: lane, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'The lane of the committed block, which is 0 in a steady era'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Hex'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/evidence/conflict:
    get:
      tags: [finality]
      summary: Get the commit on another branch that has stopped this operator, from which slashers prove the fork
      operationId: evidence_conflict
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Conflict'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/evidence/fallback:
    get:
      tags: [finality]
      summary: Get this operator's latest commit in a fallback era, which slashers need to prove a fork of that block
      operationId: evidence_fallback
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/FallbackCommit'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/evidence/stream:
    get:
      tags: [streams]
      summary: 'Stream all known slashing evidence, and then new evidence. An offense is sent again if better evidence makes it provable on L1.'
      operationId: evidence_stream
      responses:
        '200': {description: One object per line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/Evidence'}, {$ref: '#/components/schemas/Error'}]}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/block-height:
    get:
      tags: [node]
      summary: 'Get the number of finalized blocks, which is the latest height plus one'
      operationId: node_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/transactions/count:
    get:
      tags: [node]
      summary: Get the number of finalized transactions
      operationId: node_transactions_count
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/payloads/size:
    get:
      tags: [node]
      summary: 'Get the total size of all finalized payloads, in bytes'
      operationId: node_payloads_size
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/stake-table/current:
    get:
      tags: [node]
      summary: Get the stake table of the current epoch
      operationId: node_stake_table_current
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/StakeTable'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/submit/blob/{namespace}:
    post:
      tags: [submit]
      summary: Submit a blob, and wait up to 25 seconds until its reference is final
      operationId: submit_blob
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The namespace of all its transactions}
      requestBody:
        required: true
        description: One or more transactions, each after its 32-bit big-endian length. Content-Length is required.
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        '200': {description: The blob is final, content: {application/json: {schema: {$ref: '#/components/schemas/OrderedBlob'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '401': {$ref: '#/components/responses/Error'}
        '403': {$ref: '#/components/responses/Error'}
        '409': {$ref: '#/components/responses/Error'}
        '413': {$ref: '#/components/responses/Error'}
        '415': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '501': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/blob/{height}/{namespace}/{index}:
    get:
      tags: [availability]
      summary: Get the blob that a transaction refers to
      operationId: availability_blob
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: A namespace}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The reference's position in the namespace}
      responses:
        '200':
          description: The byte 0 and the blob, or the byte 1 and a proof that the blob is badly encoded
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '501': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/availability/blobs/{height}/{namespace}/{indexes}:
    get:
      tags: [availability]
      summary: Get several small blobs of one block
      operationId: availability_blobs
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: A namespace}
        - {name: indexes, in: path, required: true, schema: {type: string}, description: 'The positions of 1 to 32 references in the namespace, separated by commas'}
      responses:
        '200':
          description: >-
            For each position, a 32-bit big-endian length and the response of the route for one blob. The length is 0 if
            the blob is larger than 128 KiB, or if that route would return an error.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '501': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/dealing/{epoch}:
    get:
      tags: [node]
      summary: Get the dealing that contains an epoch's key for encrypted transactions (experimental)
      operationId: node_dealing
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: An epoch up to the next one}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Dealing'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/stake-table/{epoch}:
    get:
      tags: [node]
      summary: Get the stake table of an epoch
      operationId: node_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/StakeTable'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/node/stake-table/{epoch}/planned:
    get:
      tags: [node]
      summary: Get the stake table of an epoch, even if that epoch has not started. Its seed is then zero.
      operationId: node_stake_table_planned
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table is fixed}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/StakeTable'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /:
    get:
      tags: [explorer]
      summary: Get the block explorer's web page
      operationId: page
      responses:
        '200': {description: Success, content: {text/html: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/live:
    get:
      tags: [explorer]
      summary: Get the node's status and its latest blocks. The result is cached for one second.
      operationId: explorer_live
      parameters:
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'The latest height that the client has. At most 256 blocks are returned, with at most 262,144 signers in total.'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Live'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/totals:
    get:
      tags: [explorer]
      summary: 'Get statistics on operators, namespaces and L1 checkpoints for recent blocks'
      operationId: explorer_totals
      parameters:
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'List this many operators, at most 1,000, in descending order of stake. The default is all, in index order.'}
        - {name: offset, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: 'With limit, the number of operators to skip'}
        - {name: operator, in: query, required: false, schema: {$ref: '#/components/schemas/Address'},
           description: 'With limit, an operator to append if it is not on the page. The parameter can be repeated.'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Totals'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/account:
    get:
      tags: [explorer]
      summary: Get the pending changes and rewards of this node's operator. Requests trigger a refresh from finalized L1.
      operationId: explorer_account
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/market:
    get:
      tags: [explorer]
      summary: 'Get the holders of the next rounds, the prices and the disputes of the marketplace, from finalized L1'
      operationId: explorer_market
      parameters:
        - {name: group, in: query, required: false, schema: {type: integer, default: 1},
           description: The number of a group of sellers}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Market'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/operator/{operator}:
    get:
      tags: [explorer]
      summary: 'Get how often an operator signed and proposed blocks, by epoch. The result is cached for one minute.'
      operationId: explorer_operator
      parameters:
        - {name: operator, in: path, required: true, schema: {$ref: '#/components/schemas/Address'},
           description: The operator's address}
        - {name: last, in: query, required: false, schema: {type: string, enum: [1h, 24h, 168h], default: 24h},
           description: 'The period. For a long one, the node samples evenly spaced runs of blocks.'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Attendance'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/blocks/{from}/{until}:
    get:
      tags: [explorer]
      summary: 'Get the proposer, signers and size of at most small_object_range_limit blocks'
      operationId: explorer_blocks
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: The end of the range (exclusive)}
        - {name: operator, in: query, required: false, schema: {$ref: '#/components/schemas/Address'},
           description: Leave all other operators out of the lists of signers}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/BlockSummary'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/contents/{height}:
    get:
      tags: [explorer]
      summary: List the first namespaces and transactions of a block
      operationId: explorer_contents
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/BlockContents'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/namespace/{namespace}:
    get:
      tags: [explorer]
      summary: Get a namespace's recent activity and latest transactions
      operationId: explorer_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'},
           description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {$ref: '#/components/schemas/NamespaceActivity'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/transaction/{hash}:
    get:
      tags: [explorer]
      summary: 'Check whether a transaction is final, pending on this node, or unknown to it'
      operationId: explorer_transaction
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'TX~… or 0x-prefixed hex'}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {$ref: '#/components/schemas/TransactionState'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/decryption/{hash}:
    get:
      tags: [explorer]
      summary: Check whether a final transaction is still encrypted (experimental)
      operationId: explorer_decryption
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'TX~… or 0x-prefixed hex'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Decryption'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/transactions:
    get:
      tags: [explorer]
      summary: 'List transactions, newest first'
      operationId: explorer_transactions
      parameters:
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: 'A height (exclusive), or the next field of the previous response'}
        - {name: lowest, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: The oldest height to read}
        - {name: namespace, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: Only read this namespace}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: '1 to 100; the default is 25'}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {$ref: '#/components/schemas/TransactionPage'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/rollup-transaction/{hash}:
    get:
      tags: [explorer]
      summary: 'Search one range of blocks for the Ethereum hash of a rollup transaction'
      operationId: explorer_rollup_transaction
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: 'The Ethereum hash, as 0x-prefixed hex'}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: 'A height (exclusive), or the next field of the previous response'}
        - {name: lowest, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: The oldest height to read}
        - {name: namespace, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: Only read this namespace}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {$ref: '#/components/schemas/RollupSearch'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/batch/{hash}:
    get:
      tags: [explorer]
      summary: 'Decode up to 50 Ethereum transactions in a sequencer transaction'
      operationId: explorer_batch
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'},
           description: The hash of the sequencer transaction}
        - {name: from, in: query, required: false, schema: {$ref: '#/components/schemas/Number'},
           description: The index of the first entry to decode}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {$ref: '#/components/schemas/RollupBatch'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '404': {$ref: '#/components/responses/Error'}
        '410': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/history:
    get:
      tags: [explorer]
      summary: 'Get the activity of the chain in about 60 intervals'
      operationId: explorer_history
      parameters:
        - {name: last, in: query, required: false, schema: {$ref: '#/components/schemas/Word'},
           description: '1h, 24h (the default) or 168h'}
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/HistoryInterval'}}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/explorer/evidence:
    get:
      tags: [explorer]
      summary: 'List the latest 100 slashable offenses with their times, newest first'
      operationId: explorer_evidence
      responses:
        '200': {description: Success, content: {application/json: {schema:
          {type: array, items: {$ref: '#/components/schemas/EvidenceSummary'}}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/search/headers:
    get:
      tags: [search]
      summary: 'List the headers in a time range, in pages'
      operationId: search_headers
      parameters:
        - {name: since, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: Start time in Unix milliseconds. The default is the first block.}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: End time in Unix milliseconds. The default includes the latest block.}
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Word'}, description: The next field of the previous page}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: The page size. The default and the maximum is small_object_range_limit.}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/FoundHeaders'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/search/transactions/{namespace}:
    get:
      tags: [search]
      summary: 'Search a namespace''s transactions by prefix and time, in pages'
      description: 'Only full nodes that use PostgreSQL support this (docs/services/full-node.md). Other nodes return 501. If a rollup starts each transaction with its sender, this searches by sender.'
      operationId: search_transactions
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: sender, in: query, required: false, schema: {$ref: '#/components/schemas/Hex'}, description: 'The leading bytes of the transactions, at most 32'}
        - {name: since, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: Unix milliseconds}
        - {name: before, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: Unix milliseconds}
        - {name: after, in: query, required: false, schema: {$ref: '#/components/schemas/Word'}, description: The next field of the previous page}
        - {name: limit, in: query, required: false, schema: {$ref: '#/components/schemas/Number'}, description: The page size. The default and the maximum is small_object_range_limit.}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/FoundTransactions'}}}}
        '400': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        '501': {$ref: '#/components/responses/Error'}
        '503': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/status:
    get:
      tags: [status]
      summary: Get the node's status
      operationId: status
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/status/block-height:
    get:
      tags: [status]
      summary: Get the height of the latest finalized block
      operationId: status_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/status/success-rate:
    get:
      tags: [status]
      summary: Get the ratio of finalized blocks to views since the node started
      operationId: status_success_rate
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: number}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/status/time-since-last-decide:
    get:
      tags: [status]
      summary: Get the number of whole seconds since the last block was finalized
      operationId: status_time_since_last_decide
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/status/metrics:
    get:
      tags: [status]
      summary: Get Prometheus metrics
      operationId: status_metrics
      responses:
        '200': {description: Metrics in the text exposition format, content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /metrics:
    get:
      tags: [status]
      summary: Get the same metrics at the path that EigenLayer's specification uses
      operationId: metrics
      responses:
        '200': {description: Metrics in the text exposition format, content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /healthcheck:
    get:
      tags: [status]
      summary: 'Check the node''s health, in Espresso''s format'
      operationId: healthcheck
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: The node is unhealthy or starting, content: {application/json: {schema: {anyOf: [{$ref: '#/components/schemas/Health'}, {$ref: '#/components/schemas/Error'}]}}}}
        default: {$ref: '#/components/responses/Unexpected'}
  /v0/healthcheck:
    get:
      tags: [status]
      summary: 'Check the node''s health, in Espresso''s format'
      operationId: healthcheck_v0
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: The node is unhealthy or starting, content: {application/json: {schema: {anyOf: [{$ref: '#/components/schemas/Health'}, {$ref: '#/components/schemas/Error'}]}}}}
        default: {$ref: '#/components/responses/Unexpected'}
  /healthz:
    get:
      tags: [status]
      summary: Check that all of the node's services are up
      description: 'Use this for alerts. Do not use it as a liveness probe, because a restart does not fix any of the reported problems.'
      operationId: healthz
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: 'The check failed, and the body lists the reasons', content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        default: {$ref: '#/components/responses/Unexpected'}
  /readyz:
    get:
      tags: [status]
      summary: Check that the node can serve rollups
      description: 'Use this for load balancers. It checks that the node is connected, can read Ethereum, can write to its disk, and supports the chain''s current protocol version.'
      operationId: readyz
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: 'The check failed, and the body lists the reasons', content: {application/json: {schema: {$ref: '#/components/schemas/Checks'}}}}
        default: {$ref: '#/components/responses/Unexpected'}
  /eigen/node:
    get:
      tags: [eigen]
      summary: Get the node's name and version
      operationId: eigen_node
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/EigenNode'}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /eigen/node/health:
    get:
      tags: [eigen]
      summary: Get the node's health as an HTTP status
      operationId: eigen_node_health
      responses:
        '200': {description: Healthy or up}
        '206': {description: Partially healthy or initializing}
        '503': {description: 'Unhealthy or down. Only a starting node sends a body, which is an Error.'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /eigen/node/services:
    get:
      tags: [eigen]
      summary: List the node's services
      operationId: eigen_node_services
      responses:
        '200':
          description: 'An array, or the specification''s object if api.eigen_services is object'
          content:
            application/json:
              schema:
                oneOf:
                  - {type: array, items: {$ref: '#/components/schemas/EigenService'}}
                  - {type: object, required: [services], properties: {services: {type: array, items: {$ref: '#/components/schemas/EigenService'}}}}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /eigen/node/services/{id}/health:
    get:
      tags: [eigen]
      summary: Get a service's health as an HTTP status
      operationId: eigen_node_services_id_health
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: A service ID from /eigen/node/services}
      responses:
        '200': {description: Healthy or up}
        '206': {description: Partially healthy or initializing}
        '503': {description: 'Unhealthy or down. Only a starting node sends a body, which is an Error.'}
        '404': {$ref: '#/components/responses/Error'}
        '429': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/healthcheck:
    get:
      tags: [status]
      summary: 'Check the node''s health, in Espresso''s format'
      operationId: healthcheck_v1
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        '429': {$ref: '#/components/responses/Error'}
        '503': {description: The node is unhealthy or starting, content: {application/json: {schema: {anyOf: [{$ref: '#/components/schemas/Health'}, {$ref: '#/components/schemas/Error'}]}}}}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/submit/submit:
    post:
      tags: [v1]
      summary: Submit a transaction. A duplicate is not an error.
      operationId: v1_submit
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: 'The transaction is queued, or was already pending or final', content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/status/block-height:
    get:
      tags: [v1]
      summary: 'Get the number of blocks, which is the latest height plus one, as in Espresso''s API'
      operationId: v1_status_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/block-height:
    get:
      tags: [v1]
      summary: Get the number of blocks
      operationId: v1_node_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count:
    get:
      tags: [v1]
      summary: Get the number of transactions since genesis
      operationId: v1_node_transactions_count
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/limits:
    get:
      tags: [v1]
      summary: Get the maximum lengths of ranges
      operationId: v1_availability_limits
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Limits'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/header/{height}:
    get:
      tags: [v1]
      summary: Get a header by height
      operationId: v1_availability_header_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/header/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a header by block hash
      operationId: v1_availability_header_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/header/{from}/{until}:
    get:
      tags: [v1]
      summary: Get a range of at most small_object_range_limit headers
      operationId: v1_availability_header_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Header'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/{height}:
    get:
      tags: [v1]
      summary: Get a block and its payload by height
      operationId: v1_availability_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/payload/{height}:
    get:
      tags: [v1]
      summary: Get a payload by height
      operationId: v1_availability_payload_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/vid/common/{height}:
    get:
      tags: [v1]
      summary: 'Get the VID common data, which all proofs for a payload share'
      operationId: v1_availability_vid_common_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/block-state/{root}/{height}:
    get:
      tags: [v1]
      summary: Get the Merkle path from a block to the block_merkle_tree_root of a later block
      operationId: v1_block_state_root_height
      parameters:
        - {name: root, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of the later block}
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockProof'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Get a namespace's transactions in a block
      operationId: v1_availability_block_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/{from}/{until}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Get a namespace's transactions for a range of at most large_object_range_limit blocks
      operationId: v1_availability_block_from_until_namespace_namespace
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Namespace'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/{height}/{index}:
    get:
      tags: [v1]
      summary: Get a transaction by height and index
      operationId: v1_availability_transaction_height_index
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a transaction by hash
      operationId: v1_availability_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transaction/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a transaction's explorer details by hash
      operationId: v1_explorer_transaction_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1ExplorerTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/headers/{height}:
    get:
      tags: [v1]
      summary: Stream headers starting at a height
      operationId: v1_availability_stream_headers_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1Header'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/blocks/{height}:
    get:
      tags: [v1]
      summary: Stream blocks starting at a height
      operationId: v1_availability_stream_blocks_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1Block'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/payloads/{height}:
    get:
      tags: [v1]
      summary: Stream payloads starting at a height
      operationId: v1_availability_stream_payloads_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1PayloadData'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/transactions/{height}:
    get:
      tags: [v1]
      summary: Stream transactions starting at a height
      operationId: v1_availability_stream_transactions_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1Transaction'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/transactions/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Stream a namespace's transactions starting at a height
      operationId: v1_availability_stream_transactions_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1Transaction'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/limits:
    get:
      tags: [v1]
      summary: Get the maximum number of headers in a window
      operationId: v1_node_limits
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1WindowLimit'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/header/window/{start}/{end}:
    get:
      tags: [v1]
      summary: Get the headers with a timestamp from start (inclusive) to end (exclusive)
      operationId: v1_node_header_window_start_end
      parameters:
        - {name: start, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Unix seconds}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Unix seconds}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/header/window/from/{height}/{end}:
    get:
      tags: [v1]
      summary: Get the headers from a height until a time
      operationId: v1_node_header_window_from_height_end
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Unix seconds}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/header/window/from/hash/{hash}/{end}:
    get:
      tags: [v1]
      summary: Get the headers from the block with this hash until a time
      operationId: v1_node_header_window_from_hash_hash_end
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
        - {name: end, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Unix seconds}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Window'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a block and its payload by block hash
      operationId: v1_availability_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/payload/block-hash/{hash}:
    get:
      tags: [v1]
      summary: Get a payload by block hash
      operationId: v1_availability_payload_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/vid/common/hash/{hash}:
    get:
      tags: [v1]
      summary: Get the VID common data by block hash
      operationId: v1_availability_vid_common_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/blocks/latest/{limit}:
    get:
      tags: [v1]
      summary: 'List summaries of the latest blocks, newest first'
      operationId: v1_explorer_blocks_latest_limit
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'The number of blocks, at most small_object_range_limit'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/blocks/{from}/{limit}:
    get:
      tags: [v1]
      summary: 'List block summaries in descending order, starting at a height'
      operationId: v1_explorer_blocks_from_limit
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of the first block to return}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: 'The number of blocks, at most small_object_range_limit'}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/leaf/{height}:
    get:
      tags: [v1]
      summary: Get a consensus block (leaf) by height
      operationId: v1_availability_leaf_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/leaf/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a consensus block (leaf) by block hash
      operationId: v1_availability_leaf_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/leaf/{from}/{until}:
    get:
      tags: [v1]
      summary: Get a range of consensus blocks
      operationId: v1_availability_leaf_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1LeafData'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/{from}/{until}:
    get:
      tags: [v1]
      summary: Get a range of blocks
      operationId: v1_availability_block_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Block'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/summary/{height}:
    get:
      tags: [v1]
      summary: Get a block summary with its header and per-namespace totals
      operationId: v1_availability_block_summary_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Summary'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/payload/{from}/{until}:
    get:
      tags: [v1]
      summary: Get a range of payloads
      operationId: v1_availability_payload_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1PayloadData'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/vid/common/{from}/{until}:
    get:
      tags: [v1]
      summary: Get the VID common data for a range of blocks
      operationId: v1_availability_vid_common_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1VidCommon'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/hash/{hash}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Get a namespace's transactions by block hash
      operationId: v1_availability_block_hash_hash_namespace_namespace
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/{height}/{index}/proof:
    get:
      tags: [v1]
      summary: 'Get a transaction with its proof, as without the /proof suffix'
      operationId: v1_availability_transaction_height_index_proof
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/{height}/{index}/noproof:
    get:
      tags: [v1]
      summary: Get a transaction without its proof
      operationId: v1_availability_transaction_height_index_noproof
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1PlainTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/hash/{hash}/proof:
    get:
      tags: [v1]
      summary: 'Get a transaction with its proof, as without the /proof suffix'
      operationId: v1_availability_transaction_hash_hash_proof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Transaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/transaction/hash/{hash}/noproof:
    get:
      tags: [v1]
      summary: Get a transaction without its proof
      operationId: v1_availability_transaction_hash_hash_noproof
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1PlainTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/leaves/{height}:
    get:
      tags: [v1]
      summary: Stream consensus blocks starting at a height
      operationId: v1_availability_stream_leaves_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1LeafData'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/vid/common/{height}:
    get:
      tags: [v1]
      summary: Stream VID common data starting at a height
      operationId: v1_availability_stream_vid_common_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1VidCommon'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/stream/blocks/{height}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: 'Stream a namespace''s data for every block, starting at a height'
      operationId: v1_availability_stream_blocks_height_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height to send}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: One object per message or line, content: {application/x-ndjson: {schema: {oneOf: [{$ref: '#/components/schemas/V1Namespace'}, {$ref: '#/components/schemas/Error'}]}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/txn_submit/submit:
    post:
      tags: [v1]
      summary: 'Submit a transaction, as to an Espresso builder'
      operationId: v1_txn_submit_submit
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/TxHash'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/txn_submit/batch:
    post:
      tags: [v1]
      summary: Submit a list of transactions in order
      operationId: v1_txn_submit_batch
      requestBody: {required: true, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Transaction'}}}}}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/TxHash'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '413': {$ref: '#/components/responses/V1Error'}
        '415': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/txn_submit/status/{hash}:
    get:
      tags: [v1]
      summary: Get the state of a submitted transaction
      operationId: v1_txn_submit_status_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Submitted'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/block-state/block-height:
    get:
      tags: [v1]
      summary: Get the height of the latest block
      operationId: v1_block_state_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count/{to}:
    get:
      tags: [v1]
      summary: Count the transactions in a range of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_to
      parameters:
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count/{from}/{to}:
    get:
      tags: [v1]
      summary: Count the transactions in a range of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_from_to
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Count the transactions in a range of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count/namespace/{namespace}/{to}:
    get:
      tags: [v1]
      summary: Count the transactions in a range of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/transactions/count/namespace/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: Count the transactions in a range of at most small_object_range_limit blocks
      operationId: v1_node_transactions_count_namespace_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size:
    get:
      tags: [v1]
      summary: 'Get the total payload size in bytes, in the /v0 layout'
      operationId: v1_node_payloads_size
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/{to}:
    get:
      tags: [v1]
      summary: 'Get the payload size of a range of at most small_object_range_limit blocks, in the /v0 layout'
      operationId: v1_node_payloads_size_to
      parameters:
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/{from}/{to}:
    get:
      tags: [v1]
      summary: 'Get the payload size of a range of at most small_object_range_limit blocks, in the /v0 layout'
      operationId: v1_node_payloads_size_from_to
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: 'Get the payload size of a range of at most small_object_range_limit blocks, in the /v0 layout'
      operationId: v1_node_payloads_size_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/total-size:
    get:
      tags: [v1]
      summary: 'Get the total size of all payloads, in bytes'
      operationId: v1_node_payloads_total_size
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/explorer-summary:
    get:
      tags: [v1]
      summary: 'Get the latest blocks and transactions, and the chain''s totals'
      operationId: v1_explorer_explorer_summary
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Overview'}}}}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/search/{hash}:
    get:
      tags: [v1]
      summary: Find the block or transaction with this complete hash
      operationId: v1_explorer_search_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Search'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/block/{height}:
    get:
      tags: [v1]
      summary: 'Get a block''s explorer details, including its fee recipient'
      operationId: v1_explorer_block_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockDetail'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/block/hash/{hash}:
    get:
      tags: [v1]
      summary: Get a consensus block (leaf) by block hash
      operationId: v1_explorer_block_hash_hash
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/BlockHash'}, description: BLOCK~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockDetail'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transaction/{height}/{index}:
    get:
      tags: [v1]
      summary: Get a transaction's explorer details by height and index
      operationId: v1_explorer_transaction_height_index
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1ExplorerTransaction'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/latest/{limit}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_latest_limit
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/latest/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_latest_limit_block_block
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Only list transactions in the block at this height}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/latest/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_latest_limit_namespace_namespace
      parameters:
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_from_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_from_height_offset_limit_block_block
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Only list transactions in the block at this height}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/from/{height}/{offset}/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_from_height_offset_limit_namespace_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The transaction's index in the block}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/hash/{hash}/{limit}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_hash_hash_limit
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/hash/{hash}/{limit}/block/{block}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_hash_hash_limit_block_block
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: block, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: Only list transactions in the block at this height}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/explorer/transactions/hash/{hash}/{limit}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: 'List transaction summaries, newest first'
      operationId: v1_explorer_transactions_hash_hash_limit_namespace_namespace
      parameters:
        - {name: hash, in: path, required: true, schema: {$ref: '#/components/schemas/TxHash'}, description: TX~… or 0x-prefixed hex}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1TransactionSummaries'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/summaries/{from}/{until}:
    get:
      tags: [v1]
      summary: Get a range of at most small_object_range_limit block summaries
      operationId: v1_availability_block_summaries_from_until
      parameters:
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: until, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The end of the range (exclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Summary'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/header/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: Get the header of the first retained block with this payload commitment
      operationId: v1_availability_header_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Header'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: Get the first retained block with this payload commitment
      operationId: v1_availability_block_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Block'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/block/payload-hash/{payload}/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Get a namespace's transactions by payload commitment
      operationId: v1_availability_block_payload_hash_payload_namespace_namespace
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1Namespace'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/payload/hash/{payload}:
    get:
      tags: [v1]
      summary: Get a payload by its commitment
      operationId: v1_availability_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1PayloadData'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/vid/common/payload-hash/{payload}:
    get:
      tags: [v1]
      summary: Get the VID common data by payload commitment
      operationId: v1_availability_vid_common_payload_hash_payload
      parameters:
        - {name: payload, in: path, required: true, schema: {$ref: '#/components/schemas/PayloadHash'}, description: HASH~… or 0x-prefixed hex}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1VidCommon'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/block-state/commit/{commit}/{height}:
    get:
      tags: [v1]
      summary: Get the Merkle path from a block to this block tree root
      operationId: v1_block_state_commit_commit_height
      parameters:
        - {name: commit, in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: The block_merkle_tree_root of a header}
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1BlockProof'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/status/success-rate:
    get:
      tags: [v1]
      summary: Get the ratio of finalized blocks to views since the node started
      operationId: v1_status_success_rate
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: number}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/status/time-since-last-decide:
    get:
      tags: [v1]
      summary: Get the number of whole seconds since the last block was finalized
      operationId: v1_status_time_since_last_decide
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: integer}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/status/metrics:
    get:
      tags: [v1]
      summary: Get Prometheus metrics
      operationId: v1_status_metrics
      responses:
        '200': {description: Metrics in the text exposition format, content: {text/plain: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/namespace/{namespace}:
    get:
      tags: [v1]
      summary: Get a namespace's total size in bytes. This fails if the chain is longer than small_object_range_limit.
      operationId: v1_node_payloads_size_namespace_namespace
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/namespace/{namespace}/{to}:
    get:
      tags: [v1]
      summary: 'Get a namespace''s size in bytes, up to a height'
      operationId: v1_node_payloads_size_namespace_namespace_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/payloads/size/namespace/{namespace}/{from}/{to}:
    get:
      tags: [v1]
      summary: Get a namespace's size in bytes for a range of blocks
      operationId: v1_node_payloads_size_namespace_namespace_from_to
      parameters:
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
        - {name: from, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The first height (inclusive)}
        - {name: to, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The last height (inclusive)}
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/sync-status:
    get:
      tags: [v1]
      summary: Get the ranges of blocks that this node stores
      operationId: v1_node_sync_status
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1SyncStatus'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/oldest-block:
    get:
      tags: [v1]
      summary: 'Get the oldest block whose payload is retained, or null if there is none'
      operationId: v1_node_oldest_block
      responses:
        '200': {description: Success, content: {application/json: {schema: {oneOf: [{$ref: '#/components/schemas/V1Block'}, {type: 'null'}]}}}}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        '503': {$ref: '#/components/responses/Unexpected'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/oldest-leaf:
    get:
      tags: [v1]
      summary: Get the first consensus block
      operationId: v1_node_oldest_leaf
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1LeafData'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/stake-table/current:
    get:
      tags: [v1]
      summary: Get the stake table of the current epoch
      operationId: v1_node_stake_table_current
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1EpochTable'}}}}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/stake-table/{epoch}:
    get:
      tags: [v1]
      summary: Get the stake table of an epoch
      operationId: v1_node_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Peer'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/da-stake-table/current:
    get:
      tags: [v1]
      summary: Get the stake table of the current epoch
      operationId: v1_node_da_stake_table_current
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/V1EpochTable'}}}}
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/da-stake-table/{epoch}:
    get:
      tags: [v1]
      summary: Get the stake table of an epoch
      operationId: v1_node_da_stake_table_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/V1Peer'}}}}}
        '400': {$ref: '#/components/responses/V1Error'}
        '404': {$ref: '#/components/responses/V1Error'}
        '410': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/block-reward:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_node_block_reward
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/block-reward/epoch/{epoch}:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_node_block_reward_epoch_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/fee-state/block-height:
    get:
      tags: [v1]
      summary: Get the height of the latest block
      operationId: v1_fee_state_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/fee-state/fee-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'Always returns null, because fees are settled on Ethereum'
      operationId: v1_fee_state_fee_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An account's address}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state/block-height:
    get:
      tags: [v1]
      summary: Get the height of the latest block
      operationId: v1_reward_state_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state/reward-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_reward_state_reward_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An account's address}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state/reward-balance/{height}/{address}:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_reward_state_reward_balance_height_address
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An account's address}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state/reward-amounts/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: Always returns an empty list
      operationId: v1_reward_state_reward_amounts_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The index of the first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state-v2/block-height:
    get:
      tags: [v1]
      summary: Get the height of the latest block
      operationId: v1_reward_state_v2_block_height
      responses:
        '200': {description: Success, content: {application/json: {schema: {$ref: '#/components/schemas/Number'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state-v2/reward-balance/latest/{address}:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_reward_state_v2_reward_balance_latest_address
      parameters:
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An account's address}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state-v2/reward-balance/{height}/{address}:
    get:
      tags: [v1]
      summary: 'Always returns null, because EigenLayer pays operators'
      operationId: v1_reward_state_v2_reward_balance_height_address
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: address, in: path, required: true, schema: {$ref: '#/components/schemas/Address'}, description: An account's address}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: 'null'}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state-v2/reward-amounts/{height}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: Always returns an empty list
      operationId: v1_reward_state_v2_reward_amounts_height_offset_limit
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The index of the first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '200': {description: Success, content: {application/json: {schema: {type: array}}}}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/catchup/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because operators catch up over the peer-to-peer network and this chain has no account trees'
      operationId: v1_catchup_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
    post:
      tags: [v1]
      summary: 'Not supported, because operators catch up over the peer-to-peer network'
      operationId: post_v1_catchup_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/state-signature/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because operators sign blocks, not light client states'
      operationId: v1_state_signature_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/light-client/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because this chain uses a different light client'
      operationId: v1_light_client_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/state-cert/{epoch}:
    get:
      tags: [v1]
      summary: 'Not supported, because epochs do not end with a light client state certificate'
      operationId: v1_availability_state_cert_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/state-cert-v2/{epoch}:
    get:
      tags: [v1]
      summary: 'Not supported, because epochs do not end with a light client state certificate'
      operationId: v1_availability_state_cert_v2_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/cert2/{height}:
    get:
      tags: [v1]
      summary: 'Not supported, because blocks are finalized by a certified child, not by a second certificate'
      operationId: v1_availability_cert2_height
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/availability/incorrect-encoding-proof/{height}/{namespace}:
    get:
      tags: [v1]
      summary: 'Not supported, because incorrect encoding is proven for a whole payload, not for one namespace'
      operationId: v1_availability_incorrect_encoding_proof_height_namespace
      parameters:
        - {name: height, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The height of a finalized block}
        - {name: namespace, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The rollup's namespace ID}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/vid/share/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because shares are only sent to operators'
      operationId: v1_node_vid_share_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/validators/{epoch}:
    get:
      tags: [v1]
      summary: 'Not supported, because operators and their delegators are registered in EigenLayer'
      operationId: v1_node_validators_epoch
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/all-validators/{epoch}/{offset}/{limit}:
    get:
      tags: [v1]
      summary: 'Not supported, because operators and their delegators are registered in EigenLayer'
      operationId: v1_node_all_validators_epoch_offset_limit
      parameters:
        - {name: epoch, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: An epoch whose stake table the node has}
        - {name: offset, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The index of the first entry}
        - {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/Number'}, description: The maximum number of entries}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/node/participation/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because participation is counted by operator, not by key'
      operationId: v1_node_participation_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/fee-state/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because the fee tree is empty'
      operationId: v1_fee_state_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because the reward tree is empty'
      operationId: v1_reward_state_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/reward-state-v2/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because the reward tree is empty'
      operationId: v1_reward_state_v2_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/token/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because this chain has no token'
      operationId: v1_token_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
  /v1/config/{rest...}:
    get:
      tags: [v1]
      summary: 'Not supported, because a node''s configuration is private'
      operationId: v1_config_rest
      parameters:
        - {name: rest..., in: path, required: true, schema: {$ref: '#/components/schemas/Word'}, description: Any path}
      responses:
        '404': {$ref: '#/components/responses/V1Error'}
        '429': {$ref: '#/components/responses/V1Error'}
        default: {$ref: '#/components/responses/Unexpected'}
components:
  responses:
    Error:
      description: 'An error, with a reason code and a suggested remedy'
      headers:
        Retry-After: {schema: {type: integer}, description: 'Seconds to wait before retrying, sent with 429 and 503'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    V1Error:
      description: An error in the format of Espresso's servers
      headers:
        Retry-After: {schema: {type: integer}, description: 'Seconds to wait before retrying, sent with 429 and 503'}
      content: {application/json: {schema: {$ref: '#/components/schemas/V1Refused'}}}
    Unexpected:
      description: 'The node is starting or temporarily unavailable (503), or has an internal error (500). Only /v1 routes use V1Refused.'
      headers:
        Retry-After: {schema: {type: integer}, description: 'Seconds to wait before retrying, sent with 503'}
      content: {application/json: {schema: {oneOf: [{$ref: '#/components/schemas/Error'}, {$ref: '#/components/schemas/V1Refused'}]}}}
  schemas:
    Number: {type: integer, minimum: 0, maximum: 18446744073709551615}
    Word: {type: string}
    Hex: {type: string, pattern: '^0x([0-9a-f]{2})*$'}
    Hash: {type: string, pattern: '^0x[0-9a-f]{64}$'}
    Address: {type: string, pattern: '^0x[0-9a-f]{40}$'}
    Signature: {type: string, pattern: '^0x[0-9a-f]{128}$', description: 'A BN254 G1 point, x followed by y'}
    Base64: {type: string, contentEncoding: base64}
    BlockHash: {type: string, examples: [BLOCK~dh1KpdvvxSvnnPpOi2yI3DOg8h6ltr2Kv13iRzbQvtN2]}
    TxHash: {type: string, examples: [TX~EikfLslj3g6sIWRZYpN6ZuU1gadN77AHXmRA56yNnPrQ]}
    PayloadHash: {type: string, description: 'A payload commitment (SHA-256), as HASH~…'}
    Error:
      type: object
      required: [error, reason, hint]
      properties:
        error: {type: string, description: A description of the error}
        reason: {type: string, enum: [bad_request, not_found, method_not_allowed, unsupported_content_type, body_too_large, range_too_large, rate_exceeded, too_many_streams, unavailable, pruned, no_index, blobs_disabled, blob_quota, internal, reservation_invalid, reservation_expired, reservation_replayed, reservation_unknown, reservation_sold_out, reservation_unpaid, reservation_deposit, tx_too_large, tx_duplicate, tx_decided, mempool_full, mempool_namespace_full, mempool_busy]}
        hint: {type: string, description: A suggested remedy}
    FoundHeaders:
      type: object
      required: [headers, next]
      properties:
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        next: {type: string, description: 'The after parameter for the next page, or empty at the end'}
    FoundTransactions:
      type: object
      required: [transactions, next]
      properties:
        transactions: {type: array, items: {$ref: '#/components/schemas/TransactionSummary'}, description: 'The results, in chain order'}
        next: {type: string, description: 'The after parameter for the next page, or empty at the end'}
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
      description: All fields that the block hash covers
      required: [version, fields]
      properties:
        version: {$ref: '#/components/schemas/HeaderVersion'}
        fields: {$ref: '#/components/schemas/Fields'}
    Fields:
      type: object
      required: [height, timestamp, timestamp_millis, l1_finalized, payload_commitment, payload_size, block_merkle_tree_root, fee_info, next_stake_table_hash, slot, parent, justify, flags, da_certificate, proposer, coin_seed, beacon_input, beacon_output, beacon_proof]
      properties:
        height: {type: integer}
        timestamp: {type: integer, description: Unix seconds}
        timestamp_millis: {type: integer, description: Unix milliseconds}
        l1_finalized: {$ref: '#/components/schemas/L1Ref'}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        payload_size: {type: integer, description: The payload size in bytes}
        block_merkle_tree_root: {$ref: '#/components/schemas/Hash', description: The Merkle root of all earlier blocks}
        fee_info: {$ref: '#/components/schemas/FeeInfo'}
        next_stake_table_hash: {$ref: '#/components/schemas/Hash', description: 'In an epoch root, the commitment to the stake table two epochs later. In the genesis block, the commitment to the first table.'}
        slot: {$ref: '#/components/schemas/Slot'}
        parent: {$ref: '#/components/schemas/BlockHash'}
        justify: {$ref: '#/components/schemas/Slot', description: The slot of the quorum certificate that the block carries}
        flags: {type: integer, description: Bit flags. The lowest bit marks a closing block. The next bit marks a block of protocol 5 or later.}
        da_certificate: {$ref: '#/components/schemas/Hash', description: 'The hash of the DA certificate, or zero if there is none'}
        proposer: {type: integer, description: The proposer's index in the stake table}
        coin_seed: {$ref: '#/components/schemas/Hash', description: 'In at most one header of an epoch without hubs, identifies the common coin for the next epoch''s fallback eras. In the genesis block, the seed. Otherwise zero.'}
        beacon_input: {$ref: '#/components/schemas/Hash', description: 'The input of the randomness beacon, whose output selects the leaders two epochs later. Only set in the child of the epoch root.'}
        beacon_output: {$ref: '#/components/schemas/Hash', description: 'The hash of the VDF output for beacon_input, set in one later header. Otherwise zero.'}
        beacon_proof: {$ref: '#/components/schemas/Hash', description: 'The hash of the VDF proof, set together with beacon_output. With hubs and without an output, it can identify the next epoch''s common coin.'}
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
      description: A position in the consensus protocol. A key may sign only one message of each kind per slot.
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
      description: 'A proof that a block is final, based on a single certificate (rule R15)'
      required: [height, hash, header, path, checkpoint]
      properties:
        height: {type: integer}
        hash: {$ref: '#/components/schemas/BlockHash'}
        header: {$ref: '#/components/schemas/Header'}
        path: {type: array, items: {$ref: '#/components/schemas/Header'}, description: The headers from the block's child up to checkpoint.parent. Empty if the block is checkpoint.parent or if tree_path is present.}
        tree_path: {type: array, items: {$ref: '#/components/schemas/Hash'}, description: The block's Merkle path in the block tree of checkpoint.parent. Only present if no steady commit is near enough for path.}
        checkpoint: {$ref: '#/components/schemas/Checkpoint'}
    Checkpoint:
      type: object
      description: A finality proof that can be posted to Ethereum. The child is from the next view of a steady era, or is a first block of the next epoch. The other fields repeat the content of bytes for display.
      required: [bytes, child, parent, certificate]
      properties:
        bytes: {$ref: '#/components/schemas/Hex', description: The canonical encoding}
        child: {$ref: '#/components/schemas/Header'}
        parent: {$ref: '#/components/schemas/Header'}
        certificate: {$ref: '#/components/schemas/Certificate'}
    Certificate:
      type: object
      description: A quorum certificate (QC)
      required: [slot, block, justify, signers, signature]
      properties:
        slot: {$ref: '#/components/schemas/Slot'}
        block: {$ref: '#/components/schemas/BlockHash'}
        justify: {$ref: '#/components/schemas/Rank'}
        signers: {type: array, items: {type: integer}, description: The signers' indexes in the stake table}
        signature: {$ref: '#/components/schemas/Signature'}
    Ancestry:
      type: object
      description: A proof that a block is an ancestor of the anchor block
      required: [height, hash, anchor, path]
      properties:
        height: {$ref: '#/components/schemas/Number'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        anchor: {$ref: '#/components/schemas/Header'}
        path: {type: array, items: {$ref: '#/components/schemas/Hash'}, description: 'The Merkle path from the block hash to the anchor''s block_merkle_tree_root, leaf first (RFC 9162)'}
    NamespaceProof:
      type: object
      description: A self-contained proof of a namespace's content in a finalized block
      required: [height, namespace, finality, ns_table, namespace_proof]
      properties:
        height: {type: integer}
        namespace: {type: integer}
        finality: {$ref: '#/components/schemas/Finality'}
        ns_table: {type: array, items: {$ref: '#/components/schemas/Namespace'}}
        namespace_proof: {$ref: '#/components/schemas/Base64', description: The canonical encoding}
        soundness: {$ref: '#/components/schemas/Soundness'}
        raw_payload: {$ref: '#/components/schemas/Base64', description: 'The complete payload, which a client can store instead of soundness. Nodes do not send it.'}
        bad_encoding: {$ref: '#/components/schemas/Base64', description: 'A proof that the payload was encoded incorrectly, so that the block counts as empty. If it is set, namespace_proof is empty.'}
    Soundness:
      type: object
      description: A certificate in which more than one third of the stake confirms that a payload was encoded correctly. It is absent until the node has it.
      required: [epoch, payload_commitment, signers, signature]
      properties:
        epoch: {type: integer}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        signers: {$ref: '#/components/schemas/Hex', description: 'A bitmap, least significant bit first'}
        signature: {$ref: '#/components/schemas/Signature'}
    StakeTable:
      type: object
      required: [chain_id, avs, epoch, epoch_blocks, seed, root, commitment, total, quorum, stake_table]
      properties:
        chain_id: {type: integer}
        avs: {$ref: '#/components/schemas/Address'}
        epoch: {type: integer}
        epoch_blocks: {type: integer, description: The number of blocks per epoch}
        seed: {$ref: '#/components/schemas/Hash'}
        root: {$ref: '#/components/schemas/Hash'}
        commitment: {$ref: '#/components/schemas/Hash', description: The commitment that the L1 light client stores}
        total: {type: integer, description: 'An amount of stake, in gwei'}
        quorum: {type: integer, description: 'An amount of stake, in gwei'}
        stake_table: {type: array, items: {$ref: '#/components/schemas/Member'}}
    Member:
      type: object
      required: [operator, stake_gwei, key_g1, key_g2]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        stake_gwei: {type: integer}
        key_g1: {$ref: '#/components/schemas/Hex', description: '64 bytes'}
        key_g2: {$ref: '#/components/schemas/Hex', description: '128 bytes, in the format of the EVM precompile'}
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
        size: {type: integer, description: The payload size in bytes}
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
        end: {type: integer, description: The namespace's end offset in the payload (exclusive)}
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
        bytes: {$ref: '#/components/schemas/Hex', description: The canonical encoding of the block and its certificates}
        qc: {$ref: '#/components/schemas/Certificate', description: 'The certificate for this block, present once its child is final'}
        soundness: {$ref: '#/components/schemas/Soundness', description: Present once enough operators have re-encoded the payload}
    NamespaceData:
      type: object
      required: [proof, transactions]
      properties:
        proof: {oneOf: [{$ref: '#/components/schemas/NamespaceProof'}, {type: 'null'}], description: Null if the payload was encoded incorrectly and this node has no proof of that. Try another node in that case.}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        hashes: {type: array, items: {$ref: '#/components/schemas/TxHash'}, description: 'The transactions'' hashes, in order'}
    BlockParts:
      type: object
      required: [height, ns_table, namespace_proofs]
      properties:
        height: {type: integer}
        ns_table: {type: array, items: {$ref: '#/components/schemas/Namespace'}, description: 'The namespace table, which the payload commitment covers'}
        namespace_proofs: {type: array, items: {type: string, format: byte}, description: 'One proof per requested namespace, in order. Empty if the payload is empty, incorrectly encoded or pruned.'}
        pruned: {type: boolean, description: True if this node does not store the requested data}
    StreamedNamespace:
      type: object
      required: [height, proof, transactions]
      properties:
        height: {type: integer}
        proof: {oneOf: [{$ref: '#/components/schemas/NamespaceProof'}, {type: 'null'}]}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        hashes: {type: array, items: {$ref: '#/components/schemas/TxHash'}, description: 'The transactions'' hashes, in order'}
    TransactionData:
      type: object
      required: [transaction, hash, index, block_hash, block_height]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: The index among the namespace's transactions in the block}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        proof: {$ref: '#/components/schemas/NamespaceProof', description: The proof for the whole namespace}
    Limits:
      type: object
      required: [small_object_range_limit, large_object_range_limit, range_bytes_limit, submit_body_bytes, streams_per_client, requests_per_second, requests_burst]
      properties:
        small_object_range_limit: {type: integer, description: The maximum number of headers in a range}
        large_object_range_limit: {type: integer, description: The maximum number of blocks in a range}
        range_bytes_limit: {type: integer, description: The bytes of a range that the node holds in memory. Larger ranges are streamed.}
        submit_body_bytes: {type: integer}
        max_transaction_bytes: {type: integer, description: 'The maximum transaction size, or 0 or absent if unknown'}
        streams_per_client: {type: integer}
        requests_per_second: {type: number}
        requests_burst: {type: integer}
        beacon_steps: {type: integer, description: The number of VDF squarings of the randomness beacon}
    FullCertificates:
      type: object
      description: 'Finality proofs whose certificates include late votes, newest first. A height can have several, each with a signer that the others lack. The list is empty if the node was not in the committee or was offline.'
      required: [checkpoints]
      properties:
        checkpoints: {type: array, items: {$ref: '#/components/schemas/Hex'}, description: 'Each has the encoding of the field `bytes` of a Checkpoint.'}
    Resumption:
      type: object
      description: 'The statement for restarting the light client. It has the first block of an epoch, the stake tables of that epoch and the next, and the L1 block at which the older table was read. If the operator has approved a renewal of old tables, it has a recent L1 block, and its block is not below the latest one of the light client.'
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
        kind: {type: string, description: 'The offense type (E1, E2 or E3) and its description'}
        operator: {$ref: '#/components/schemas/Address'}
        slot: {$ref: '#/components/schemas/Slot'}
        bytes: {$ref: '#/components/schemas/Hex', description: The canonical encoding}
    Conflict:
      type: array
      description: The commit that has stopped the node, followed by the node's own commit unless that is only in its chain
      items:
        type: object
        required: [height, first, second]
        properties:
          height: {$ref: '#/components/schemas/Number'}
          first: {$ref: '#/components/schemas/Hex', description: A message with the QC of the committed block}
          second: {$ref: '#/components/schemas/Hex', description: A message with the QC of its child}
    FallbackCommit:
      type: object
      required: [commit]
      properties:
        commit: {$ref: '#/components/schemas/Hex', description: 'The two headers of the lane and the QC of the second, encoded like a checkpoint'}
        qc: {$ref: '#/components/schemas/Hex', description: A message with the QC of the first block}
        tc: {$ref: '#/components/schemas/Hex', description: A message with a timeout certificate that names the lane as elected}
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
        reason: {type: string, description: A service ID from /eigen/node/services}
        detail: {type: string, description: 'Why the service is not up, and how to fix that'}
    Live:
      type: object
      description: 'A snapshot of the node. Its status.upgrade.programs is empty, because Totals has the operators'' versions.'
      required: [now_millis, status, services, reasons, blocks, seconds]
      properties:
        now_millis: {type: integer, description: 'The node''s clock, in Unix milliseconds'}
        status: {$ref: '#/components/schemas/Status'}
        services: {type: array, items: {$ref: '#/components/schemas/EigenService'},
          description: The same services as in /eigen/node/services}
        reasons: {type: array, items: {$ref: '#/components/schemas/CheckReason'}, description: The same reasons as in /healthz}
        blocks: {type: array, items: {$ref: '#/components/schemas/BlockSummary'},
          description: 'The certified blocks above the requested height, oldest first'}
        seconds: {type: array, items: {$ref: '#/components/schemas/Second'},
          description: 'Totals per second, starting with the second of that block'}
    BlockSummary:
      type: object
      required: [height, epoch, era, view, timestamp_millis, proposer, signers, num_transactions, size]
      properties:
        height: {type: integer}
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
        timestamp_millis: {type: integer}
        proposer: {type: integer, description: The proposer's index in the epoch's stake table}
        signers: {type: array, items: {type: integer},
          description: 'The indexes of the certificate''s signers. Empty for the latest block, because its certificate is in its child.'}
        num_transactions: {type: integer}
        size: {type: integer, description: The payload size in bytes}
        pruned: {type: boolean,
          description: 'True if the node lacks the data to verify num_transactions, which is then 0'}
    Second:
      type: object
      description: The totals of the blocks whose timestamps fall in one second
      required: [timestamp, blocks, num_transactions, size]
      properties:
        timestamp: {type: integer, description: Unix seconds}
        blocks: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
    Totals:
      type: object
      required: [from, blocks, operators, namespaces, num_namespaces, checkpoints, ejection]
      properties:
        from: {type: integer, description: The height of the first counted block}
        blocks: {type: integer, description: 'The number of counted blocks, at most 10,000'}
        operators: {type: array, items: {$ref: '#/components/schemas/OperatorTotals'},
          description: 'The operators of the current stake table in index order, or the requested page of them'}
        namespaces: {type: array, items: {$ref: '#/components/schemas/NamespaceTotals'},
          description: The 100 namespaces with the most transactions}
        num_namespaces: {type: integer, description: The number of namespaces with transactions}
        checkpoints: {type: array, items: {$ref: '#/components/schemas/L1Checkpoint'},
          description: 'The latest 16 checkpoints on finalized L1, oldest first. They are only refreshed while clients request them.'}
        ejection: {oneOf: [{$ref: '#/components/schemas/Ejection'}, {type: 'null'}],
          description: 'The pending ejection of this node''s operator, or null'}
        namespace_names: {type: array, items: {$ref: '#/components/schemas/NamespaceName'},
          description: The display names from api.namespace_names}
        no_l1: {type: boolean, description: 'The node has no Ethereum endpoint, so checkpoints is always empty'}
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
        next: {type: string, description: The before parameter for the next request; empty at the end}
        skipped: {type: integer, description: Blocks whose payload the node could not read}
    ListedTransaction:
      type: object
      required: [hash, block_height, timestamp_millis, namespace, size, start, format, entries]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        block_height: {type: integer}
        timestamp_millis: {type: integer}
        namespace: {type: integer}
        size: {type: integer}
        start: {type: string, contentEncoding: base64, description: The first 96 bytes}
        format: {type: string, enum: [other, ethereum, batch, signed_batch, preconfirmation, list]}
        entries: {type: integer, description: 'In the whole batch, including invalid ones'}
    RollupBatch:
      type: object
      required: [format, entries, transactions]
      properties:
        format: {type: string, enum: [other, ethereum, batch, signed_batch, preconfirmation, list]}
        entries: {type: integer, description: 'In the whole batch, including invalid ones'}
        transactions: {type: array, items: {$ref: '#/components/schemas/RollupTransaction'}}
    RollupTransaction:
      type: object
      required: [hash, index, chain_id, from, to, nonce, value, gas, data_size]
      properties:
        hash: {$ref: '#/components/schemas/Hash'}
        index: {type: integer, description: In the batch}
        chain_id: {type: string, description: Decimal}
        from: {oneOf: [{$ref: '#/components/schemas/Address'}, {type: 'null'}],
          description: Null if the signature is invalid}
        to: {oneOf: [{$ref: '#/components/schemas/Address'}, {type: 'null'}],
          description: Null if the transaction creates a contract}
        nonce: {type: integer}
        value: {type: string, description: 'decimal, in wei'}
        gas: {type: integer}
        data_size: {type: integer}
    RollupSearch:
      type: object
      required: [transaction, container, next, skipped]
      properties:
        transaction: {oneOf: [{$ref: '#/components/schemas/RollupTransaction'}, {type: 'null'}],
          description: Null if this step did not find it}
        container: {oneOf: [{$ref: '#/components/schemas/TransactionSummary'}, {type: 'null'}],
          description: The sequencer transaction that contains it}
        next: {type: string, description: The before parameter for the next request; empty at the end}
        skipped: {type: integer, description: Blocks whose payload the node could not read}
        encrypted: {type: integer, description: Encrypted transactions whose contents were not searched}
    HistoryInterval:
      type: object
      required: [start_millis, duration_millis, blocks, num_transactions, size, estimated]
      properties:
        start_millis: {type: integer}
        duration_millis: {type: integer}
        blocks: {type: integer}
        num_transactions: {type: integer}
        size: {type: integer}
        estimated: {type: boolean, description: Transactions and size are extrapolated from a sample of the blocks}
    Account:
      type: object
      required: [l1_block, from_l1_block, complete, delays, changes, rewards]
      properties:
        l1_block: {type: integer, description: 'The L1 block of this data, or 0 if it has not been read yet'}
        from_l1_block: {type: integer, description: The first L1 block whose logs were read}
        complete: {type: boolean, description: 'True if the logs cover 30 days, or all time since deployment'}
        delays: {type: array, items: {$ref: '#/components/schemas/Delay'}, description: 'Sorted by end, earliest first'}
        changes: {type: array, items: {$ref: '#/components/schemas/TableChange'}}
        rewards: {type: array, items: {$ref: '#/components/schemas/Reward'}, description: 'The latest 64 rewards, newest first'}
    Market:
      type: object
      description: The state of the marketplace in a finalized L1 block
      required: [contract, l1_block, round, genesis, round_seconds, groups, group, disputes, data_price_gwei_per_kib]
      properties:
        contract: {$ref: '#/components/schemas/Address'}
        l1_block: {type: integer}
        round: {type: integer, description: 'The current round'}
        genesis: {type: integer, description: 'The Unix time at which round 0 begins'}
        round_seconds: {type: integer}
        groups: {type: integer, description: 'The number of groups'}
        group: {oneOf: [{$ref: '#/components/schemas/MarketGroup'}, {type: 'null'}]}
        disputes: {type: array, items: {$ref: '#/components/schemas/MarketDispute'}}
        data_price_gwei_per_kib: {type: [integer, 'null'], description: 'The price of the serving operator'}
    MarketGroup:
      type: object
      description: Sellers whose rights are sold together
      required: [id, lottery, bond_wei, premium_percent, sellers, rounds, open_period, bidding_ends, bids, bundles]
      properties:
        id: {type: integer}
        lottery: {type: boolean}
        bond_wei: {type: string, description: 'A decimal number of wei'}
        premium_percent: {type: integer, description: 'The surcharge for an Ethereum proposer, or 0 if it cannot buy'}
        sellers: {type: array, items: {$ref: '#/components/schemas/MarketLot'}}
        rounds: {type: array, items: {$ref: '#/components/schemas/MarketRound'}}
        open_period: {type: integer, description: 'The period for which bids are accepted'}
        bidding_ends: {type: integer, description: 'A Unix time'}
        bids: {type: array, items: {$ref: '#/components/schemas/MarketBid'}}
        bundles: {type: integer, description: 'The number of bundles with a bid, of which at most 16 are listed'}
    MarketLot:
      type: object
      description: The offer of a seller for the open period
      required: [seller, reserve_wei]
      properties:
        seller: {$ref: '#/components/schemas/Address'}
        reserve_wei: {type: [string, 'null'], description: 'Null if the lot is not for sale'}
    MarketRound:
      type: object
      description: The rights that were sold for a round
      required: [round, rights]
      properties:
        round: {type: integer}
        rights: {type: array, items: {$ref: '#/components/schemas/MarketRight'}}
        unsettled: {type: boolean, description: The period has bids and awaits its settlement}
    MarketRight:
      type: object
      description: The right to order the rollups of some sellers in one round
      required: [sellers, holder, price_wei]
      properties:
        sellers: {type: array, items: {$ref: '#/components/schemas/Address'}}
        holder: {$ref: '#/components/schemas/Address'}
        price_wei: {type: string, description: 'A decimal number of wei'}
    MarketBid:
      type: object
      description: The highest bid for a bundle of lots, or in a lottery the sum of its bids
      required: [sellers, total_wei, tickets, buyer]
      properties:
        sellers: {type: array, items: {$ref: '#/components/schemas/Address'}}
        total_wei: {type: string, description: 'A decimal number of wei'}
        tickets: {type: integer}
        buyer: {$ref: '#/components/schemas/Address'}
    MarketDispute:
      type: object
      description: One step of a dispute about a preconfirmation
      required: [kind, preconfer, round, number, account, amount_wei, l1_block, tx]
      properties:
        kind: {type: string, enum: [contradicted, challenged, answered, broken, compensated]}
        preconfer: {$ref: '#/components/schemas/Address'}
        round: {type: integer}
        number: {type: integer}
        account: {$ref: '#/components/schemas/Address'}
        amount_wei: {type: string, description: 'A decimal number of wei'}
        l1_block: {type: integer}
        tx: {$ref: '#/components/schemas/Hash'}
    Delay:
      type: object
      description: A waiting period. Withdrawals and ejections stay listed until they are completed.
      required: [kind, ends_l1_block, ends_millis]
      properties:
        kind: {type: string, enum: [allocation, deallocation, withdrawal, allocation_delay, leaving, ejection]}
        ends_l1_block: {type: integer}
        ends_millis: {type: integer, description: 'The estimated end, in Unix milliseconds'}
    TableChange:
      type: object
      description: 'A change that was made on Ethereum, but is not in the stake table yet'
      required: [kind, epochs]
      properties:
        kind: {type: string, enum: [joins, leaves, key, stake]}
        epochs: {type: integer, description: The minimum number of epochs until it takes effect}
    Reward:
      type: object
      description: A payment that the AVS submitted to EigenLayer for an operator and its delegators
      required: [token, symbol, decimals, amount, start, duration_seconds, l1_block]
      properties:
        token: {$ref: '#/components/schemas/Address'}
        symbol: {type: string, description: 'The symbol that the token contract reports, which may be empty'}
        decimals: {type: integer}
        amount: {type: string, description: The amount in the token's smallest unit}
        start: {type: integer, description: 'The start of the rewarded period, in Unix seconds'}
        duration_seconds: {type: integer}
        l1_block: {type: integer}
    ReservationOffer:
      type: object
      description: 'The rate that an operator sells. A kB is 1,000 bytes.'
      required: [chain_id, avs, operator, vouchers, now_millis, price_per_mb_gwei, total_kb_per_second, unsold_kb_per_second]
      properties:
        chain_id: {type: integer}
        avs: {$ref: '#/components/schemas/Address'}
        operator: {$ref: '#/components/schemas/Address', description: 'The seller, and the payee of the vouchers'}
        vouchers: {$ref: '#/components/schemas/Address', description: 'The Vouchers contract, or zero if the operator accepts no payments'}
        now_millis: {type: integer, description: 'The clock of the operator, to which all signed times refer'}
        price_per_mb_gwei: {type: integer, description: 'The price of 1 kB/s for 1,000 seconds'}
        total_kb_per_second: {type: integer, description: 'What the operator can deliver now'}
        unsold_kb_per_second: {type: integer}
    Reservation:
      type: object
      description: 'The state of one account at an operator'
      required: [offer, account, kb_per_second, granted_kb_per_second, terms, received_gwei]
      properties:
        offer: {$ref: '#/components/schemas/ReservationOffer'}
        account: {$ref: '#/components/schemas/Address'}
        kb_per_second: {type: integer, description: 'The rate that applies now'}
        granted_kb_per_second: {type: integer, description: 'The rate that is free'}
        terms: {type: array, items: {$ref: '#/components/schemas/ReservationTerm'}, description: 'Earliest end and highest rate first'}
        received_gwei: {type: integer, description: 'The total to which the next voucher adds'}
        voucher: {$ref: '#/components/schemas/Voucher'}
        secret: {$ref: '#/components/schemas/Hash', description: 'The key for the tags of headers. Only the response to a purchase has it.'}
    ReservationTerm:
      type: object
      description: 'A rate that is held from now until a given time. Terms overlap, and do not add up.'
      required: [kb_per_second, until]
      properties:
        kb_per_second: {type: integer}
        until: {type: integer, description: 'In Unix seconds'}
    ReservationPurchase:
      type: object
      description: 'A request for a term. Only the part that the account does not hold yet is charged.'
      required: [account, kb_per_second, until, signed_millis, signature]
      properties:
        account: {$ref: '#/components/schemas/Address'}
        kb_per_second: {type: integer, description: 'With 0, the purchase only fetches the secret'}
        until: {type: integer, description: 'In Unix seconds, at most an hour from now'}
        signed_millis: {type: integer}
        voucher: {$ref: '#/components/schemas/Voucher'}
        signature: {$ref: '#/components/schemas/Hex'}
    Voucher:
      type: object
      description: 'A signed total of all that a payer has owed a payee'
      required: [payee, total_gwei, signature]
      properties:
        payee: {$ref: '#/components/schemas/Address'}
        total_gwei: {type: integer}
        signature: {$ref: '#/components/schemas/Hex'}
    Ejection:
      type: object
      description: 'A pending ejection, which the operator can contest'
      required: [after_l1_block, l1_block, for_stake]
      properties:
        after_l1_block: {type: integer, description: Anyone can complete the ejection after this L1 block}
        l1_block: {type: integer, description: The latest finalized L1 block}
        for_stake: {type: boolean, description: 'True if the stake is below the minimum, so that only adding stake helps'}
    OperatorTotals:
      type: object
      description: 'An operator''s recent activity. A certificate is complete at two thirds of the stake, so a healthy operator can be missing from some.'
      required: [operator, name, version, connected, blocks, signed, led, last_signed_millis]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        name: {type: string, description: 'The self-reported display name, or empty if unknown'}
        version: {type: string, description: 'The software version, or empty if unknown'}
        connected: {type: boolean}
        blocks: {type: integer, description: The number of blocks during which it was in the stake table}
        signed: {type: integer, description: The number of certificates with its signature}
        led: {type: integer}
        last_signed_millis: {type: integer,
          description: 'The timestamp of the latest block that it signed, or 0'}
    Attendance:
      type: object
      required: [operator, epochs]
      properties:
        operator: {$ref: '#/components/schemas/Address'}
        epochs: {type: array, items: {$ref: '#/components/schemas/AttendedEpoch'}, description: 'The epochs, oldest first'}
    AttendedEpoch:
      type: object
      required: [epoch, since_millis, member, blocks, signed, led, silent]
      properties:
        epoch: {type: integer}
        since_millis: {type: integer, description: The timestamp of the first counted block}
        member: {type: boolean, description: True if the operator was in the epoch's stake table}
        blocks: {type: integer, description: The number of sampled blocks}
        signed: {type: integer, description: The number of certificates with its signature. A certificate is complete at two thirds of the stake.}
        led: {type: integer}
        silent: {type: integer, description: The number of blocks in runs during which it neither signed nor proposed any block}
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
        height: {type: integer, description: The checkpoint proves this block and all of its ancestors}
        l1_block: {type: integer}
        tx: {$ref: '#/components/schemas/Hash'}
        timestamp: {type: integer, description: 'The L1 block''s timestamp, in Unix seconds'}
    BlockContents:
      type: object
      required: [namespaces, transactions]
      properties:
        namespaces: {type: array, items: {$ref: '#/components/schemas/NamespacePart'}, description: The first 100 entries}
        transactions: {type: array, items: {$ref: '#/components/schemas/TransactionSummary'},
          description: The first 100 entries}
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
          description: 'The latest 20 transactions, starting with the newest block'}
    TransactionSummary:
      type: object
      required: [hash, block_height, timestamp_millis, namespace, size, start]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        block_height: {type: integer}
        timestamp_millis: {type: integer, description: 'The block''s timestamp, in Unix milliseconds'}
        namespace: {type: integer}
        size: {type: integer}
        start: {type: string, contentEncoding: base64, description: 'The transaction''s leading bytes, at most 96'}
    TransactionState:
      type: object
      required: [hash, state, block_height]
      properties:
        hash: {$ref: '#/components/schemas/TxHash'}
        state: {type: string, enum: [decided, waiting, unknown],
          description: The state waiting means pending on this node. An unknown transaction may be pending on another node.}
        block_height: {type: [integer, 'null'], description: 'The height of the block that contains it, or null'}
    OrderedBlob:
      type: object
      description: The position of a blob's reference in a final block
      required: [height, index, hash, commitment]
      properties:
        height: {$ref: '#/components/schemas/Number'}
        index: {type: integer, description: The position among the transactions of the namespace}
        hash: {$ref: '#/components/schemas/TxHash'}
        commitment: {$ref: '#/components/schemas/PayloadHash'}
    Dealing:
      type: object
      description: The result of an epoch's key generation. If the epoch has none, height is 0 and dealing is empty.
      required: [epoch, height, dealing]
      properties:
        epoch: {$ref: '#/components/schemas/Number'}
        height: {$ref: '#/components/schemas/Number',
          description: The block of the previous epoch whose coin_seed is the keccak256 hash of the dealing}
        dealing: {$ref: '#/components/schemas/Base64'}
        reason: {type: string, description: Only present if the epoch has no dealing because of hubs}
    Decryption:
      type: object
      required: [state, reason, key_height, delay_millis, plaintext]
      properties:
        state: {type: string, enum: [plain, encrypted, decrypted, dropped, unknown],
          description: The state unknown means that the node stopped searching for the key to limit its work.}
        reason: {type: string, description: 'Why the transaction was dropped, or empty'}
        key_height: {type: [integer, 'null'], description: 'The block that contains its key, or null'}
        delay_millis: {type: [integer, 'null'], description: 'The time between the two blocks, or null'}
        plaintext: {$ref: '#/components/schemas/Base64', description: Empty unless it was decrypted}
    EvidenceSummary:
      type: object
      required: [id, kind, operator, slot, timestamp_millis, slash]
      properties:
        id: {$ref: '#/components/schemas/Hash'}
        kind: {type: string, description: 'The offense type (E1, E2 or E3) and its description'}
        operator: {$ref: '#/components/schemas/Address'}
        slot: {$ref: '#/components/schemas/Slot'}
        timestamp_millis: {type: integer,
          description: 'The timestamp of the first finalized block at or after the slot, or 0 if there is none yet'}
        slash: {oneOf: [{$ref: '#/components/schemas/Slash'}, {type: 'null'}],
          description: Null if the node has seen no recent slash on finalized L1}
    Slash:
      type: object
      description: The penalty that was applied on L1 for an offense
      required: [part, l1_block, tx, timestamp]
      properties:
        part: {type: number, description: 'The fraction of the allocation to the AVS, from 0 to 1'}
        l1_block: {type: integer}
        tx: {$ref: '#/components/schemas/Hash'}
        timestamp: {type: integer, description: 'The L1 block''s timestamp, in Unix seconds'}
    Archive:
      type: object
      description: The data that a node has without any gap, and is configured never to prune. A node that prunes omits it.
      required: [from, namespaces]
      properties:
        from: {type: integer, description: The height of the first block after the last gap}
        namespaces: {type: array, items: {type: integer}, description: Empty for all namespaces}
        blobs: {type: boolean, description: Whether the node also retains the blobs of these namespaces}
        older:
          type: array
          items: {$ref: '#/components/schemas/Archive'}
          description: The parts of this data that the node has from an earlier height, such as payloads without blobs
    Status:
      type: object
      required: [name, version, chain_id, avs, operator, index, member, epoch, era, view, height, transactions, bytes, pending_transactions, pending_bytes, seconds_since_last_decide, commit_latency_p50_ms, commit_latency_p99_ms, peers, clock_offset_seconds, health, faults, upgrade]
      properties:
        name: {type: string}
        version: {type: string}
        chain_id: {type: integer}
        avs: {$ref: '#/components/schemas/Address'}
        operator: {$ref: '#/components/schemas/Address'}
        index: {type: integer, description: 'The index in the stake table, if member is true'}
        member: {type: boolean, description: True if the operator is in the current stake table}
        role: {type: string, enum: [mesh, hub, leaf], description: 'The node''s role in the current epoch. It is mesh if the epoch has no hubs'}
        epoch: {type: integer}
        era: {type: integer}
        view: {type: integer}
        height: {type: integer}
        transactions: {type: integer, description: The number of finalized transactions}
        bytes: {type: integer, description: 'The size of all finalized payloads, in bytes'}
        pending_transactions: {type: integer}
        pending_bytes: {type: integer}
        seconds_since_last_decide: {type: number}
        commit_latency_p50_ms: {type: number}
        commit_latency_p99_ms: {type: number}
        peers: {type: integer}
        archive: {$ref: '#/components/schemas/Archive'}
        clock_offset_seconds: {type: number, description: 'How far this node''s clock is ahead of the other operators'' clocks, or negative if it is behind'}
        health: {type: string, description: 'healthy, partially or unhealthy'}
        faults: {type: array, items: {$ref: '#/components/schemas/Fault'}, description: 'Recent errors, newest first'}
        upgrade: {$ref: '#/components/schemas/Upgrade'}
    Upgrade:
      type: object
      description: 'The software and protocol versions of the network, as seen by this node (docs/running/upgrading.md)'
      required: [protocol, speaks, next, from_epoch, outdated, release, programs]
      properties:
        protocol: {type: integer, description: The protocol version of the current epoch}
        speaks: {type: integer, description: The newest protocol version that this node supports}
        next: {type: integer, description: The protocol version that activates at from_epoch. It equals protocol if no change is scheduled.}
        from_epoch: {type: integer}
        outdated: {type: boolean, description: True if this node does not support a scheduled or announced protocol version}
        release:
          type: [object, 'null']
          description: The newest release that the AVS announced on L1
          required: [version, digest, deadline, uri, protocol]
          properties:
            version: {type: string}
            digest: {type: string, description: The SHA-256 hash of the release file}
            deadline: {type: string, format: date-time}
            uri: {type: string}
            protocol: {type: integer, description: 'The protocol version that may activate after the deadline, or 0 for no change'}
        ready: {type: integer, description: The number of operators that are known to have signed for the change that is due. It is omitted if no change is due. A leaf only counts itself.}
        hubs:
          type: object
          description: 'Omitted unless a selection of hubs is announced or has been made. Each size is the committee size at which hubs start, 0 if there is no selection, or 65535 if hubs are turned off.'
          required: [announced_size, size, next_size, from_epoch, active]
          properties:
            announced_size: {type: integer, description: The size in the announcement that is in force}
            size: {type: integer, description: The size that applies to the current epoch}
            next_size: {type: integer, description: The size that applies starting with from_epoch. It equals size if no change is scheduled.}
            from_epoch: {type: integer}
            active: {type: boolean, description: True if the current epoch has hubs}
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
        reason: {type: string, description: A reason code from docs/reference/reasons.md}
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
        Custom: {type: object, description: 'Contains message, which includes a suggested remedy, and status'}
    V1SyncStatus:
      type: object
      required: [blocks, leaves, vid_common, vid_shares, missing_blocks, missing_leaves, missing_vid_common, missing_vid_shares, pruned_height]
      properties:
        blocks: {$ref: '#/components/schemas/V1Resource', description: The blocks whose payloads are stored}
        leaves: {$ref: '#/components/schemas/V1Resource'}
        vid_common: {$ref: '#/components/schemas/V1Resource'}
        vid_shares: {$ref: '#/components/schemas/V1Resource'}
        missing_blocks: {type: integer, description: This field and the following ones are the format of Espresso's earlier releases}
        missing_leaves: {type: integer}
        missing_vid_common: {type: integer}
        missing_vid_shares: {type: integer}
        pruned_height: {type: [integer, 'null'], description: 'The last pruned height, or null'}
    V1Resource:
      type: object
      required: [missing, ranges]
      properties:
        missing: {type: integer, description: Always 0}
        ranges: {type: array, description: 'Each range has start, end (exclusive) and a status of Present or Pruned'}
    V1Peer:
      type: object
      required: [stake_table_entry, state_ver_key]
      properties:
        stake_table_entry: {type: object, description: 'Contains stake_key, a BN254 key as BLS_VER_KEY~…, and stake_amount, the weight in hex'}
        state_ver_key: {type: string, description: 'Always the identity point, because operators have no state key'}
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
        small_object_range_limit: {type: integer, description: The maximum number of headers in a range}
        large_object_range_limit: {type: integer, description: The maximum number of blocks in a range}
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
        proposer_id: {$ref: '#/components/schemas/Address', description: The proposer's operator address}
        num_transactions: {type: integer}
        size: {type: integer, description: 'The payload size in bytes, in the /v0 layout'}
        time: {type: string, description: 'RFC 3339'}
        header: {$ref: '#/components/schemas/V1Header', description: Only set by block/summary and block/summaries}
        namespaces: {type: object, description: The num_transactions and size of each namespace. Only set by block/summary and block/summaries.}
    V1WindowLimit:
      type: object
      required: [window_limit]
      properties:
        window_limit: {type: integer, description: The maximum number of headers in a window}
    V1Window:
      type: object
      required: [window, prev, next]
      properties:
        window: {type: array, items: {$ref: '#/components/schemas/V1Header'}, description: 'At most window_limit headers. If next is null, continue after the last one.'}
        prev: {oneOf: [{$ref: '#/components/schemas/V1Header'}, {type: 'null'}], description: 'The header before the window, or null'}
        next: {oneOf: [{$ref: '#/components/schemas/V1Header'}, {type: 'null'}], description: 'The first header after the window, or null'}
    V1Header:
      type: object
      description: A header in the format of Espresso's version 0.4
      required: [version, fields]
      properties:
        version: {$ref: '#/components/schemas/HeaderVersion'}
        fields: {$ref: '#/components/schemas/V1Fields'}
    V1Fields:
      type: object
      required: [chain_config, height, timestamp, timestamp_millis, l1_head, l1_finalized, payload_commitment, builder_commitment, ns_table, block_merkle_tree_root, fee_merkle_tree_root, fee_info, builder_signature, reward_merkle_tree_root, total_reward_distributed, next_stake_table_hash]
      properties:
        chain_config: {type: object, description: 'Contains this chain''s chain_id and max_block_size, under chain_config.Left'}
        height: {type: integer}
        timestamp: {type: integer, description: Unix seconds}
        timestamp_millis: {type: integer, description: Unix milliseconds}
        l1_head: {type: integer, description: The same as l1_finalized.number}
        l1_finalized: {type: object, description: Contains number and hash. The timestamp is always 0x0.}
        payload_commitment: {$ref: '#/components/schemas/PayloadHash'}
        builder_commitment: {type: string, description: Always zero}
        ns_table: {$ref: '#/components/schemas/V1NsTable'}
        block_merkle_tree_root: {type: string, description: 'The commitment to all earlier blocks, as MERKLE_COMM~…'}
        fee_merkle_tree_root: {type: string, description: The commitment to an empty tree}
        fee_info: {type: object, description: 'The builder''s account, and the amount that it paid in wei'}
        builder_signature: {type: 'null'}
        reward_merkle_tree_root: {type: string, description: The commitment to an empty tree}
        total_reward_distributed: {type: string, description: Always 0}
        next_stake_table_hash: {type: [string, 'null'], description: 'STAKE_TABLE~… in an epoch root, and otherwise null'}
    V1NsTable:
      type: object
      required: [bytes]
      properties:
        bytes: {$ref: '#/components/schemas/Base64', description: 'The number of entries, followed by each namespace''s ID and end offset, all as little-endian uint32'}
    V1Payload:
      type: object
      required: [raw_payload, ns_table]
      properties:
        raw_payload: {$ref: '#/components/schemas/Base64', description: 'Each namespace has its transaction count and each transaction''s end offset as little-endian uint32, followed by the transactions'}
        ns_table: {$ref: '#/components/schemas/V1NsTable'}
    V1PayloadData:
      type: object
      required: [height, block_hash, hash, size, data]
      properties:
        height: {type: integer}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        hash: {$ref: '#/components/schemas/PayloadHash'}
        size: {type: integer, description: The size of raw_payload in bytes}
        data: {$ref: '#/components/schemas/V1Payload'}
    V1Block:
      type: object
      required: [header, payload, hash, size, num_transactions]
      properties:
        header: {$ref: '#/components/schemas/V1Header'}
        payload: {$ref: '#/components/schemas/V1Payload'}
        hash: {$ref: '#/components/schemas/BlockHash'}
        size: {type: integer, description: The size of raw_payload in bytes}
        num_transactions: {type: integer}
    V1VidCommon:
      type: object
      required: [height, block_hash, payload_hash, common]
      properties:
        height: {type: integer}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        payload_hash: {$ref: '#/components/schemas/PayloadHash'}
        common: {type: object, description: 'The key Savoiardi holds the erasure code (k of n shards), and payload_size and namespaces in the /v0 layout'}
    V1BlockProof:
      type: object
      required: [pos, proof]
      properties:
        pos: {type: string, description: 'The block''s height, which is its leaf index'}
        proof: {type: array, items: {$ref: '#/components/schemas/Hash'}}
    V1Proof:
      type: object
      required: [Savoiardi]
      properties:
        Savoiardi: {$ref: '#/components/schemas/Base64', description: 'An encoded proof, which payload.DecodeProof parses'}
    V1Namespace:
      type: object
      required: [proof, transactions]
      properties:
        proof: {oneOf: [{$ref: '#/components/schemas/V1Proof'}, {type: 'null'}], description: Null if there are no transactions}
        transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
    V1Transaction:
      type: object
      required: [transaction, hash, index, proof, block_hash, block_height, namespace, pos_in_namespace]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: The transaction's index in the block}
        proof: {oneOf: [{$ref: '#/components/schemas/V1Proof'}, {type: 'null'}], description: 'The proof for the whole namespace, or null in streams'}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        namespace: {type: integer}
        pos_in_namespace: {type: integer, description: The index among the namespace's transactions in the block}
    V1LeafData:
      type: object
      required: [leaf, qc]
      properties:
        leaf: {$ref: '#/components/schemas/V1Leaf'}
        qc: {oneOf: [{$ref: '#/components/schemas/V1Certificate'}, {type: 'null'}], description: 'The certificate for this block, or null until its child is final'}
    V1Leaf:
      type: object
      required: [view_number, justify_qc, parent_commitment, block_header, proposer_id]
      properties:
        view_number: {type: integer, description: The view number within the epoch}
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
        BN254: {oneOf: [{$ref: '#/components/schemas/Certificate'}, {type: 'null'}], description: 'The certificate in the /v0 format, or null for block 0'}
    V1PlainTransaction:
      type: object
      required: [transaction, hash, index, block_hash, block_height, namespace, pos_in_namespace]
      properties:
        transaction: {$ref: '#/components/schemas/Transaction'}
        hash: {$ref: '#/components/schemas/TxHash'}
        index: {type: integer, description: The transaction's index in the block}
        block_hash: {$ref: '#/components/schemas/BlockHash'}
        block_height: {type: integer}
        namespace: {type: integer}
        pos_in_namespace: {type: integer, description: The index among the namespace's transactions in the block}
    V1Submitted: {description: '"Pending", "Unknown" or {"Sequenced": {"leaf": height}}'}
    V1BlockDetail:
      type: object
      required: [block_detail]
      properties:
        block_detail: {type: object, description: 'The fields of V1Summary, plus fee_recipient (the proposer) and an empty block_reward'}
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
        rollups: {type: array, items: {type: integer}, description: The transaction's namespace}
        height: {type: integer}
        offset: {type: integer, description: The transaction's index in the block}
        num_transactions: {type: integer, description: The number of transactions in the block}
        time: {type: string, description: 'RFC 3339'}
    V1Overview:
      type: object
      required: [explorer_summary]
      properties:
        explorer_summary: {type: object, description: 'Contains latest_block, genesis_overview, latest_blocks, latest_transactions, and histograms of the last 50 blocks'}
    V1Search:
      type: object
      required: [search_results, search_result]
      properties:
        search_results: {type: object, description: 'Contains the lists blocks and transactions, each with at most one entry'}
        search_result: {type: object, description: 'A copy of search_results, under its earlier name'}
    V1ExplorerTransaction:
      type: object
      required: [transaction_detail]
      properties:
        transaction_detail: {type: object, description: 'Contains details (hash, height, offset, size, time and others) and data, which is the transaction'}
