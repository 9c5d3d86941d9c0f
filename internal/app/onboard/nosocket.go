package onboard

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/operator"
)

// CheckNoSocket returns an error unless an operator of the network may register without a socket. The network must
// have selected hubs, because in a mesh, other operators would have to relay that operator's connections forever.
//
// It returns a warning if the network may still be a mesh. That is not an error, because the operators that register
// may be the ones that bring the committee to the selected size.
func CheckNoSocket(ctx context.Context, d *deploy.Deployment, urls []string) (warning string, _ error) {
	l1, err := chain.New(chain.Config{URLs: urls, ChainID: d.ChainID, Log: zerolog.Nop()})
	if err != nil {
		return "", err
	}
	defer l1.Close()
	final, err := l1.Finalized(ctx)
	if err != nil {
		return "", err
	}
	notice, err := doctor.ReadHubNotice(ctx, l1, d, final.Number)
	switch {
	case err != nil:
		return "", fmt.Errorf("check whether the network has selected hubs: %w", err)
	case !notice.TurnsHubsOn():
		return "", errors.New("a socket is required, because this network has not selected hubs in a finalized " +
			"block; give the HOST:PORT at which other operators reach the node")
	}
	members, _, err := operator.NewEthereum(l1, d).Table(ctx, final)
	reason := notice.MeshReason(time.Now(), len(members))
	if err != nil {
		reason = fmt.Sprintf("the number of operators is unknown (%v)", err)
	}
	if reason == "" {
		return "", nil
	}
	return "the network may be a mesh, in which peers must relay the connections of a node without a socket: " +
		reason, nil
}
