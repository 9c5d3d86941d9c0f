# Who may import whom, and the code's habits, held by machine (docs/architecture.md).
version: "2"
run:
  timeout: 20m
  tests: true
linters:
  default: none
  enable:
    - bodyclose
    - containedctx   # a context is an argument, never a field
    - depguard
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - funlen         # 60 lines, tests included
    - govet
    - ineffassign
    - lll            # 120 columns; a tab counts four
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
  settings:
    staticcheck:
      checks: ["all", "-QF*", "-ST1000", "-ST1003", "-ST1020", "-ST1021", "-ST1022"]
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
        # core imports only lower core, its mathematics and the hash functions.
        core:
          list-mode: strict
          files: ["**/core/**", "!$test"]
          allow:
            - $gostd
            - github.com/espresso-avs/espresso/core
            - github.com/consensys/gnark-crypto
            - github.com/klauspost/reedsolomon
            - golang.org/x/crypto
        # An operator's node holds no L1 writer and no Ethereum key.
        operator:
          files: ["**/operator/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs/poster, desc: "a node never writes to L1"}
            - {pkg: github.com/espresso-avs/espresso/avs/enroll, desc: "a node never writes to L1"}
            - {pkg: github.com/espresso-avs/espresso/avs/devl1, desc: "devnet parts stay out of the product"}
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "programs never import one another"}
            - {pkg: github.com/espresso-avs/espresso/slashing/slasher, desc: "programs never import one another"}
            - {pkg: github.com/espresso-avs/espresso/cmd, desc: "only cmd imports everything"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd runs programs"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd runs programs"}
        avs:
          files: ["**/avs/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "avs is below the programs"}
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "avs is below the programs"}
            - {pkg: github.com/espresso-avs/espresso/slashing, desc: "avs is below the programs"}
            - {pkg: github.com/espresso-avs/espresso/core/hotshot, desc: "avs knows tables and certificates, not the machine"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd runs programs"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd runs programs"}
        posting:
          files: ["**/aggregator/**", "**/slashing/slasher/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs/enroll, desc: "posting is no operator's life cycle"}
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "programs never import one another"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/daemon, desc: "only cmd runs programs"}
            - {pkg: github.com/espresso-avs/espresso/internal/app/devnet, desc: "only cmd runs programs"}
        aggregator:
          files: ["**/aggregator/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/slashing/slasher, desc: "programs never import one another"}
        slasher:
          files: ["**/slashing/slasher/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/aggregator, desc: "programs never import one another"}
        evidence:
          files: ["**/slashing/evidence/**", "!$test"]
          deny:
            - {pkg: github.com/espresso-avs/espresso/avs, desc: "evidence is pure"}
            - {pkg: github.com/espresso-avs/espresso/operator, desc: "evidence is pure"}
        # Parts of eigensdk-go with reproduced faults. services/bls_aggregation: one late signature freezes it for good, one
        # minority signer can replace the answer, equivocation goes unseen. services/operatorsinfo: its constructor can hang
        # for ever, no backfill, ignores reorganisations. txmgr/simple: no nonce owner, reverted receipts count as success,
        # a fixed poll of 2 s.
        eigensdk:
          files: ["$all"]
          deny:
            - {pkg: github.com/Layr-Labs/eigensdk-go/services, desc: "freezes and hangs: see the comment here"}
            - {pkg: github.com/Layr-Labs/eigensdk-go/chainio/txmgr, desc: "no nonce owner, reverted receipts count as success"}
            - {pkg: "github.com/Layr-Labs/eigensdk-go/chainio/clients$", desc: "pulls test containers into the binary"}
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
          msg: use a mux of your own
  exclusions:
    generated: strict
    rules:
      - linters: [lll] # a directive stands on its line
        source: //nolint
      - linters: [revive] # every exported name has a comment; its first word is the author's
        text: should be of the form
      - path: _test\.go
        linters: [forbidigo, errcheck, revive, bodyclose, exhaustive]
      - path: contracts/bindings/
        linters: [revive, staticcheck, unused]
      # main may start a context, print and end the program.
      - path: (cmd|docs/example)/
        linters: [forbidigo]
        text: "context|fmt.Print"
formatters:
  enable: [gofmt]
