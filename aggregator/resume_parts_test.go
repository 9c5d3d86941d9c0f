package aggregator

import (
	"context"
	"errors"
	"math/big"
	"path/filepath"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

var errHeldBack = errors.New("the test holds the resume call back")

// partsPoster sends the parts of a certificate, and retains the resume call instead of sending it.
type partsPoster struct {
	RecoveryPoster
	r      *Recovery
	parts  int
	resume []byte
}

func (p *partsPoster) Submit(ctx context.Context, job poster.Job) error {
	if job.To == p.r.Deployment.LightClient {
		p.resume = job.Data
		return errHeldBack
	}
	p.parts++
	return p.RecoveryPoster.Submit(ctx, job)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A resume with 1,300 non-signers needs two parts, which a second run does not send again. A snapshot of that size
// would take too long, so the light client's verifier checks the certificate. Package contracts tests the resume call.
func TestRecoveryRecordsALargeCertificateOnce(t *testing.T) {
	testsize.Slow(t)
	w := avstest.New(t, avstest.Options{Operators: 1})
	check(t, w.L1.Fast(true))
	cfg := poster.Config{Journal: filepath.Join(t.TempDir(), "posts.json"), Confirmations: 1,
		Poll: 10 * time.Millisecond}
	p, err := poster.Open(cfg, w.L1.Client(), poster.FromKey(w.L1.Account(w.Payer()).Key), zerolog.Nop())
	check(t, err)
	defer p.Close()
	ctx, stop := context.WithTimeout(t.Context(), devl1test.Limit)
	posting := make(chan error, 1)
	go func() { posting <- p.Run(ctx) }()
	defer func() { stop(); <-posting }()

	r := &Recovery{Deployment: w.Deployment, L1: w.L1.Client(), Log: zerolog.Nop()}
	posts := &partsPoster{RecoveryPoster: p, r: r}
	r.Poster = posts
	table, statement := w.Crowd(t, 0, 1300), types.Resume{Height: 1}
	digest := w.Start.Domain.Digest(statement)
	sig := w.Key(0).Sign(digest)
	for run := range 2 {
		call, err := calldata.Resume(w.Start.Domain, table, statement, types.NewBitmap(0), sig)
		check(t, err)
		if err := r.postResume(ctx, table, call, &Endorsed{}); !errors.Is(err, errHeldBack) || posts.parts != 2 ||
			len(posts.resume) > poster.MaxData {
			t.Fatalf("run %d: %d parts so far, a resume call of %d bytes, %v", run, posts.parts, len(posts.resume), err)
		}
	}

	contract, err := bindings.LightClientMetaData.GetAbi()
	check(t, err)
	arguments, err := contract.Methods["resume"].Inputs.Unpack(posts.resume[4:])
	check(t, err)
	light, err := r.lightClient()
	check(t, err)
	at, err := light.VERIFIER(&bind.CallOpts{Context: ctx})
	check(t, err)
	verifier, err := bindings.NewCertificateVerifierCaller(at, w.L1.Client())
	check(t, err)
	certificate, _ := abi.ConvertType(arguments[1], new(bindings.QuorumCertificate)).(*bindings.QuorumCertificate)
	_, err = verifier.Verify(&bind.CallOpts{Context: ctx}, *certificate, table.Commitment(),
		new(big.Int).SetUint64(uint64(table.Quorum())), digest)
	check(t, err)
}
