# Enforces the import rules of docs/internals/architecture.md and the coding conventions.
version: "2"
run:
  timeout: 4h # .ci/run --full gives the linter only the processor time that hours of tests leave.
  tests: true
linters:
  default: none
  enable:
    - bodyclose
    - containedctx   # Pass a context as an argument, and do not store it in a struct.
    - depguard
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - funlen         # At most 60 lines per function, including in tests.
    - govet
    - ineffassign
    - lll            # At most 120 columns, with a tab counted as four.
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
  settings:
    staticcheck:
      checks: ["all", "-QF*", "-ST1003"]
    exhaustive:
      default-signifies-exhaustive: true
    funlen:
      lines: 60
      statements: -1
    lll:
      line-length: 120
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: error-naming
        - name: receiver-naming
        - name: context-as-argument
    depguard:
      rules:
        # core may only import other core packages and libraries for cryptography and erasure coding.
        core:
          list-mode: strict
          files: ["**/core/**", "!$test"]
          allow:
            - $gostd
            - github.com/espresso-avs/espresso/core
            - github.com/consensys/gnark-crypto
            - github.com/klauspost/reedsolomon
            - golang.org/x/crypto
        # An operator node sends no L1 transactions and holds no Ethereum key.
        operator:
          files: ["**/operator/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs/poster, desc: "an operator node must not send L1 transactions"}
            - {pkg: github.com/espresso-avs/espresso/avs/enroll, desc: "an operator node must not send L1 transactions"}
            - {pkg: github.com/espresso-avs/espresso/avs/devl1, desc: "production code must not import devnet packages"}
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "services must not import each other"}
            - {pkg: github.com/espresso-avs/espresso/slashing/slasher, desc: "services must not import each other"}
            - {pkg: github.com/espresso-avs/espresso/cmd, desc: "no package may import cmd"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd may start services"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd may start services"}
        avs:
          files: ["**/avs/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "avs is a lower layer than the services"}
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "avs is a lower layer than the services"}
            - {pkg: github.com/espresso-avs/espresso/slashing, desc: "avs is a lower layer than the services"}
            - {pkg: github.com/espresso-avs/espresso/core/hotshot, desc: "avs must not depend on consensus"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd may start services"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd may start services"}
        posting:
          files: ["**/aggregator/**", "**/slashing/slasher/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs/enroll, desc: "services do not register operators"}
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "services must not import each other"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd may start services"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd may start services"}
        aggregator:
          files: ["**/aggregator/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/slashing/slasher, desc: "services must not import each other"}
        slasher:
          files: ["**/slashing/slasher/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "services must not import each other"}
        evidence:
          files: ["**/slashing/evidence/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs, desc: "evidence must not depend on packages that do I/O"}
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "evidence must not depend on packages that do I/O"}
        http:
          files: ["$all", "!$test"]
          deny:
            - {pkg: "github.com/espresso-avs/espresso/operator/httplimit$", desc: "use internal/httpx"}
        # These parts of eigensdk-go have bugs that we have reproduced:
        #   - services/bls_aggregation hangs permanently after a late signature, lets one minority signer replace the
        #     response, and does not detect equivocation.
        #   - services/operatorsinfo can hang in its constructor, does not backfill, and ignores reorgs.
        #   - The simple txmgr does not manage nonces, treats reverted transactions as successful, and always polls
        #     every 2 seconds.
        eigensdk:
          files: ["$all"]
          deny:
            - {pkg: github.com/Layr-Labs/eigensdk-go/services, desc: "it can hang; see the comment in .golangci.yml"}
            - pkg: github.com/Layr-Labs/eigensdk-go/chainio/txmgr
              desc: it does not manage nonces, and treats reverts as success
            - {pkg: "github.com/Layr-Labs/eigensdk-go/chainio/clients$", desc: "it links testcontainers"}
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^panic$
          msg: return an error
        - pattern: ^time\.Sleep$
          msg: wait for a condition or a timer
        - pattern: ^context\.(Background|TODO)$
          msg: take the caller's context
        - pattern: ^fmt\.Print.*$
          msg: log, or write to the command's output
        - pattern: ^http\.DefaultServeMux$
          msg: create a new ServeMux
        - pattern: ^http\.(Client|Transport|DefaultClient|DefaultTransport)$
          msg: use httpx.NewClient
        - pattern: ^http\.(NewRequest(WithContext)?|Request|(Client\.)?(Do|Get|Head|Post|PostForm))$
          msg: use httpx.Fetch or httpx.Open
        - pattern: ^http\.(Server|(ListenAnd)?Serve(TLS)?)$
          msg: use httpx.Serve
        - pattern: ^url\.Parse(RequestURI)?$
          msg: use httpx.Parse, whose errors do not quote the URL
        - pattern: ^((rpc|ethclient)\.Dial(Context|Options|HTTP.*|Websocket.*)?|websocket\.(Default)?Dialer)$
          msg: use httpx/ethdial
  exclusions:
    generated: strict
    rules:
      - linters: [lll] # A nolint directive must stay on the line that it applies to.
        source: //nolint
      - path: _test\.go
        linters: [forbidigo, errcheck, revive, bodyclose, exhaustive]
      - path: contracts/bindings/
        linters: [revive, staticcheck, unused]
      # Main packages may create a root context and print to standard output.
      - path: (cmd|docs/example)/
        linters: [forbidigo]
        text: 'use of .(context\.|fmt\.Print)'
      # Only the HTTP layer, its released names and test fixtures may build clients, requests and servers.
      - path: (internal/httpx|operator/httplimit|/[a-z]+test)/
        linters: [forbidigo]
        text: use httpx
      # Any package may name a pointer to a client or a request.
      - source: '^([^&]|&[^h])*\*http\.(Client|Request)\b([^&]|&[^h])*$'
        linters: [forbidigo]
        text: 'use of .http\.(Client|Request). '
formatters:
  enable: [gofmt]
