package onboard

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/doctor"
)

// CheckNoSocket returns an error unless an operator of the network may register without a socket. The network must
// have selected hubs, because in a mesh, other operators would have to relay that operator's connections forever.
func CheckNoSocket(ctx context.Context, d *deploy.Deployment, urls []string) error {
	l1, err := chain.New(chain.Config{URLs: urls, ChainID: d.ChainID, Log: zerolog.Nop()})
	if err != nil {
		return err
	}
	defer l1.Close()
	final, err := l1.Finalized(ctx)
	if err != nil {
		return err
	}
	switch selected, err := doctor.HubsSelected(ctx, l1, d, final.Number); {
	case err != nil:
		return fmt.Errorf("check whether the network has selected hubs: %w", err)
	case !selected:
		return errors.New("a socket is required, because this network has not selected hubs in a finalized block; " +
			"give the HOST:PORT at which other operators reach the node")
	}
	return nil
}
