// Package doctor finds out what keeps an operator's machine from its work, or soon will: clock, disk, memory,
// Ethereum's endpoints, key and record, registration, the way to and from the other operators, release.
//
// It looks and changes nothing: it sends no transaction and signs nothing. It works before the operator is registered,
// while its node runs, and while it does not: what only one process may have (key, vault, ports) it leaves to a running
// node, and asks that. Each check ends in a Finding with the cure; one that cannot be made says why.
//
// It talks with the configuration's Ethereum endpoints, signer and API, with operators of the deployment's stake table,
// and with nobody else: the time is theirs, too.
//
// `espresso operator doctor` shows its report.
package doctor
