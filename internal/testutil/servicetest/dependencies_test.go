//go:build unix

package servicetest

import (
	"fmt"
	"net"
	"net/http"

	"github.com/ethereum/go-ethereum/common"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

// dependency is a kind of server that a service uses, or a part of its own machine.
type dependency struct {
	name string
	// redundant is the smallest number of sources that tolerates a faulty one, or 0 if only one can be configured.
	redundant int
	need      need
	// fallback means that a service does its job without a good source, although it must report the problem.
	fallback bool
	// connect sets what a front serves.
	connect func(*trial, *front)
	// skip has the reason for each state that does not apply.
	skip map[state]string
	// A part of the machine has no front. Instead, run starts the service and tests it, for each of the faults in only.
	run  func(r *trial, args []string)
	only []state
}

// need states when a service cannot do its job without a good source.
type need int

const (
	always need = iota
	atStartup
	never
)

func (d dependency) needed(n need) dependency {
	d.need = n
	return d
}

const (
	noChain     = "it does not follow a chain"
	noNetwork   = "it does not belong to a network"
	likeForeign = "it then rejects the caller, as one of another network does"
	pinned      = "each side pins the other's certificate, so only the user can correct this"
)

var (
	// Two of three Ethereum endpoints must agree (docs/running/ethereum.md).
	ethereum     = dependency{name: "ethereum", redundant: 3, connect: connectEthereum}
	secondChain  = dependency{name: "second-chain", redundant: 2, connect: connectSecondChain}
	privateRelay = dependency{name: "private-relay", need: never, connect: connectEthereum}
	beaconNode   = dependency{name: "beacon", connect: connectBeacon}
	operators    = dependency{name: "operators", redundant: 2, connect: connectOperator}

	rollupNode  = dependency{name: "rollup-node", connect: connectRollup}
	gateway     = dependency{name: "gateway", connect: connectRollup}
	stateSource = dependency{name: "sync-from", redundant: 2, need: atStartup, connect: connectRollup,
		skip: map[state]string{stale: "it either has the attested state like a good node, or lacks it like a new one"}}

	web3signer = dependency{name: "web3signer", connect: connectWeb3Signer,
		skip: map[state]string{stale: noChain, syncing: noChain}}
	kms = dependency{name: "kms", connect: connectKMS,
		skip: map[state]string{stale: noChain, syncing: noChain, foreign: noNetwork}}
	remoteSigner = dependency{name: "signer", connect: connectSigner,
		skip: map[state]string{stale: noChain, syncing: noChain, foreign: pinned}}
	signerClient = dependency{name: "node", connect: connectSigner, skip: map[state]string{
		stale:    "the signer does not know the chain's height",
		syncing:  "the signer does not know the chain's height",
		foreign:  pinned,
		notFound: "the signer sends no requests",
	}}

	relays = dependency{name: "relays", redundant: 2, need: never, connect: connectRelay,
		skip: map[state]string{stale: likeForeign, syncing: likeForeign}}
	blockBuilders = dependency{name: "builders", redundant: 2, need: never, connect: connectBuilder,
		skip: map[state]string{stale: likeForeign, syncing: likeForeign}}
	paidBuilder = dependency{name: "builder", need: never, connect: connectBuilder,
		skip: map[state]string{stale: likeForeign, syncing: likeForeign}}
	traceCollector = dependency{name: "traces", need: never, connect: connectCollector,
		skip: map[state]string{stale: noChain, syncing: noChain, foreign: noNetwork}}
	postgres = dependency{name: "postgres", connect: connectPostgres, skip: map[state]string{
		stale:   "the node is its only writer",
		foreign: "the data of another chain is wrong input, so the node exits",
	}}
)

func connectEthereum(r *trial, f *front)    { connectChain(r, f, r.lane.net.l1) }
func connectSecondChain(r *trial, f *front) { connectChain(r, f, r.lane.secondChain) }

func connectChain(r *trial, f *front, chain *devl1.L1) {
	f.http = func(s state) http.Handler {
		switch s {
		case good:
			return proxy(chain.HTTP())
		case foreign:
			return proxy(r.lane.world.foreign.l1.HTTP())
		}
		return newBehindRPC(r.t, chain.HTTP(), s)
	}
}

func connectBeacon(r *trial, f *front) {
	f.http = func(s state) http.Handler {
		switch s {
		case good:
			return proxy(r.lane.net.l1.Beacon())
		case foreign:
			return proxy(r.lane.world.foreign.l1.Beacon())
		}
		return behindBeacon(r.t, r.lane.net.l1, s)
	}
}

func connectOperator(r *trial, f *front) {
	f.http = func(s state) http.Handler {
		switch s {
		case good:
			return proxy(r.lane.api)
		case foreign:
			return proxy(r.lane.world.foreign.api)
		case syncing:
			return r.lane.net.nearGenesis
		}
		return freezeSequencer(r.workspace, r.lane.api)
	}
}

func connectRollup(r *trial, f *front) {
	chain := r.lane.rollup
	f.http = func(s state) http.Handler {
		switch s {
		case good:
			return proxy(chain.url)
		case foreign:
			return proxy(r.lane.world.foreignRollup.url)
		case syncing: // This node stays at the genesis, because it reaches no operator.
			return proxy(chain.startNode(r.workspace, newFront(r.t).url))
		}
		return newBehindRPC(r.t, chain.url, s)
	}
}

func connectSigner(r *trial, f *front) {
	f.url, f.tcp = f.address, func(state) func(net.Conn) { return pipe("tcp", r.lane.signer) }
}

// withoutPassword leaves only the API key in the URL, for protocols that have their own authentication.
func (f *front) withoutPassword() { f.url = "http://" + f.address + "/" + secret }

func connectRelay(r *trial, f *front) {
	connectProcess(r, f, func(_ *network, settings object) {
		r.start("cocoa", r.config(with(settings, object{"data_dir": r.newPath()})))
	})
}

func connectBuilder(r *trial, f *front) {
	connectProcess(r, f, func(n *network, settings object) {
		if n.deployment.Vouchers != (common.Address{}) {
			settings["bids"] = object{"voucher_dir": r.newPath()}
		}
		r.start("builder", "run", r.config(with(settings, object{"account": r.lane.account.keyFiles()})))
	})
}

// connectProcess runs a relay or builder behind a front. Each front needs its own, because operators sign its URL.
func connectProcess(r *trial, f *front, start func(*network, object)) {
	f.withoutPassword()
	addresses := map[state]string{}
	f.http = func(s state) http.Handler {
		if n := r.lane.net; addresses[s] == "" {
			if s == foreign {
				n = r.lane.world.foreign
			}
			addresses[s] = freeAddress(r.t)
			start(n, n.settings(object{"url": f.url, "listen": addresses[s]}))
		}
		return proxy(addresses[s])
	}
}

func connectCollector(_ *trial, f *front) {
	f.http = func(state) http.Handler { return http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) }
}

func connectPostgres(r *trial, f *front) {
	database, err := pgconn.ParseConfig(pgtest.Start(r.t).New(r.t))
	must(r.t, err)
	f.url = fmt.Sprintf("postgres://%s:%s@%s/%s?sslmode=disable", database.User, secret, f.address, database.Database)
	f.tcp = func(s state) func(net.Conn) {
		if s == good {
			return pipe(pgconn.NetworkAddress(database.Host, database.Port))
		}
		return func(conn net.Conn) {
			server := pgproto3.NewBackend(conn, conn)
			server.ReceiveStartupMessage()
			server.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "57P03", Message: "recovery is in progress"})
			server.Flush()
		}
	}
}
