// Command rare writes stored formats that a short devnet does not produce, into the directory that its argument names.
// Build it in a checkout of the release, so that the code of that release writes them.
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"log"
	"math/rand/v2"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xa5}}

func main() {
	check(os.Chdir(os.Args[1]))
	writeEvidence()
	writeIndex()
	writeBlobQueue()
	check(renewal.NewApproval(400, 50, types.Hash{1}, types.Hash{2}).Save(renewal.File(".")))
	progress := must(beacon.New(types.Hash{1}, 1000)).Advance(400)
	check(os.WriteFile("beacon.progress", progress.Encode(), 0o600))
	must(deploy.Begin(context.Background(), backend{}, "deployment.json", 31337, common.Address{1}, []byte("config")))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// writeEvidence stores evidence of version 2: a timeout that hides an elected lane, and a fork of that lane.
func writeEvidence() {
	var keys []*bls.SecretKey
	var members []committee.Member
	for i := range byte(4) {
		keys = append(keys, must(bls.NewSecretKey(rand.NewChaCha8([32]byte{i}))))
		members = append(members, committee.Member{Operator: types.Address{i + 1}, Key: keys[i].Public(), Weight: 10})
	}
	table := must(committee.New(0, types.Hash{1}, members))
	check(os.WriteFile("table.json", must(json.Marshal(schema.NewStakeTable(domain, types.Params{}, table))), 0o600))

	lanes := types.ElectedLanes{4, 2}
	timeouts := &types.TCMsg{TC: types.TC{Era: 4, Elected: lanes.Root(), Lanes: lanes}}
	for i := range types.OperatorIndex(3) {
		g := types.TCGroup{High: types.Rank{View: types.View(i + 1)}, Signers: types.NewBitmap(i + 1)}
		g.Sig = keys[i+1].Sign(domain.Digest(timeouts.TC.Timeout(&g)))
		timeouts.TC.Groups = append(timeouts.TC.Groups, g)
	}
	lane := commit(keys, types.Slot{Era: 3, View: 1, Lane: 2}, 0, 1, 2)
	vote := types.Signed[types.Vote]{Body: lane.Cert.Vote(), Signer: 1}
	vote.Sig = keys[1].Sign(domain.Digest(vote.Body))
	single := must(evidence.FromMessages(domain, timeouts, &types.VoteMsg{Signed: vote}))[0]

	transcript := evidence.NewTranscript(domain, func(types.Epoch) (*committee.Committee, error) { return table, nil })
	check(transcript.Add(timeouts))
	check(transcript.AddCheckpoint(lane))
	check(transcript.AddCheckpoint(commit(keys, types.Slot{Era: 4, View: 1}, 1, 2, 3)))
	fork := must(transcript.Joints(0))[0]

	docket := must(cases.Open("docket"))
	offender := table.Operator(single.Operator)
	must(docket.Add(single.ID(offender), offender, single.Encode()))
	must(docket.Add(fork.ID(domain), types.Address{}, fork.Encode()))
	check(docket.Close())

	conflict, _ := branches.ConflictOf(halt{keys: keys})
	check(os.WriteFile("evidence.conflict", must(json.Marshal(conflict)), 0o600))
}

// halt is the error of a node that has committed height 9 in view 1, and then sees another commit of it in view 5.
type halt struct {
	error
	keys []*bls.SecretKey
}

func (h halt) Conflict(visit func(types.Height, [2]types.QC)) []*types.Block {
	for _, view := range []types.View{5, 1} {
		c := commit(h.keys, types.Slot{View: view}, 0, 1, 2)
		first := types.QC{Slot: c.Parent.Slot, Block: c.Parent.Hash()}
		visit(c.Parent.Height, [2]types.QC{certify(h.keys, first, 0, 1, 2), c.Cert})
	}
	return nil
}

// commit returns the signers' commit of a block at height 9.
func commit(keys []*bls.SecretKey, at types.Slot, signers ...types.OperatorIndex) *types.Checkpoint {
	parent := types.Words{Slot: at, Height: 9}
	child := types.Words{Slot: at, Height: 10, Parent: parent.Hash(), Justify: at}
	child.Slot.View++
	cert := types.QC{Slot: child.Slot, Block: child.Hash(), Justify: at.Rank()}
	return &types.Checkpoint{Parent: parent, Child: child, Cert: certify(keys, cert, signers...)}
}

func certify(keys []*bls.SecretKey, cert types.QC, signers ...types.OperatorIndex) types.QC {
	cert.Signers = types.NewBitmap(signers...)
	var signatures []types.Signature
	for _, i := range signers {
		signatures = append(signatures, keys[i].Sign(domain.Digest(cert.Vote())))
	}
	cert.Sig = must(bls.Aggregate(signatures))
	return cert
}

// writeIndex indexes enough transactions to fill a segment file, and then a block below those that the file covers.
func writeIndex() {
	s := must(store.Open("store", store.SmallOptions()))
	txs := make([]store.Tx, 1<<17)
	for i := range txs {
		txs[i].Namespace = 42
		binary.BigEndian.PutUint64(txs[i].Hash[:], uint64(i)<<40) // Unlike real hashes, these compress well.
	}
	check(s.PutTransactions(5, txs))
	check(s.PutTransactions(3, []store.Tx{{Hash: types.Hash{0xff}, Namespace: 43, Index: 1}}))
	check(s.Close())
}

// writeBlobQueue stores the reference to a blob that a full node still has to fetch.
func writeBlobQueue() {
	a := must(archive.OpenDisk("chain", zerolog.Nop(), check))
	receipt := blob.Receipt{Epoch: 1, From: 20, Namespace: 42, Commitment: types.Hash{7}, Size: 10, Count: 1}
	check(a.MoveBlobCursor(context.Background(), 0, 23, []archive.QueuedBlob{{Receipt: receipt, Height: 22, Index: 3}}))
	check(a.Close())
}

// backend is an Ethereum chain at block 9, on which every account has the nonce 7.
type backend struct{ deploy.Backend }

func (backend) PendingNonceAt(context.Context, common.Address) (uint64, error) { return 7, nil }
func (backend) BlockNumber(context.Context) (uint64, error)                    { return 9, nil }
