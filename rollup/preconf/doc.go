// Package preconf is the client of a preconfer's HTTP API. A preconfer is the service that signs the preconfirmations
// of a sold round (docs/markets/preconfer.md). Its URL comes from an announcement, so the client trusts neither the URL
// nor the responses: it does not connect to private addresses, follows no redirects, and limits what it reads.
//
// The client checks the form of a preconfirmation. Pass the result to market.Stream.Receive, which checks the rest.
package preconf
