package health

import (
	"context"
)

type waitingKey struct{}

// OnWaiting returns a context in which Waiting calls report. The service runner uses it to show on the health port
// what a starting service is waiting for. If one service runs inside another, both receive the report.
func OnWaiting(ctx context.Context, report func(Problem)) context.Context {
	outer, nested := ctx.Value(waitingKey{}).(func(Problem))
	return context.WithValue(ctx, waitingKey{}, func(p Problem) {
		if report(p); nested {
			outer(p)
		}
	})
}

// Waiting reports that the service of ctx cannot start yet because of cause. reason is a name from
// docs/running/monitoring.md, such as "ethereum". Each call replaces the previous report. Outside a service, it does
// nothing.
func Waiting(ctx context.Context, reason string, cause error) {
	if report, ok := ctx.Value(waitingKey{}).(func(Problem)); ok {
		report(Problem{Reason: reason, Detail: "starting: " + cause.Error()})
	}
}
