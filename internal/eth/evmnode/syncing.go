package evmnode

import (
	"context"
	"encoding/json"
	"time"

	"github.com/ethereum/go-ethereum/rpc"
)

// syncingInterval is how often an eth_subscribe("syncing") subscription polls eth_syncing.
const syncingInterval = 5 * time.Second

// syncingSubscription replaces go-ethereum's subscription, which only reports downloads from peers.
type syncingSubscription struct {
	server *Server
	limits *limitedFilters
}

// Syncing implements eth_subscribe("syncing"). It sends a notification when the node starts or stops being behind.
func (s syncingSubscription) Syncing(ctx context.Context) (*rpc.Subscription, error) {
	notifier, ok := rpc.NotifierFromContext(ctx)
	if !ok {
		return nil, rpc.ErrNotificationsUnsupported
	}
	return s.limits.subscribe(ctx, func() (*rpc.Subscription, error) {
		subscription := notifier.CreateSubscription()
		go s.report(context.WithoutCancel(ctx), notifier, subscription)
		return subscription, nil
	})
}

// report sends notifications in go-ethereum's format until the subscription ends.
func (s syncingSubscription) report(ctx context.Context, notifier *rpc.Notifier, subscription *rpc.Subscription) {
	client, ticker := s.server.Client(), time.NewTicker(syncingInterval)
	defer client.Close()
	defer ticker.Stop()
	for syncing := false; ; {
		var status json.RawMessage
		if err := s.poll(ctx, client, &status); err == nil && syncing != (string(status) != "false") {
			var message any = false
			if syncing = !syncing; syncing {
				message = map[string]any{"syncing": true, "status": status}
			}
			_ = notifier.Notify(subscription.ID, message) // a failure closes the connection and the subscription
		}
		select {
		case <-subscription.Err(): // The channel only signals that the subscription has ended.
			return
		case <-ticker.C:
		}
	}
}

// poll calls eth_syncing. It needs a timeout, because a server that has been closed does not respond.
func (syncingSubscription) poll(ctx context.Context, client *rpc.Client, status *json.RawMessage) error {
	ctx, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()
	return client.CallContext(ctx, status, "eth_syncing")
}
