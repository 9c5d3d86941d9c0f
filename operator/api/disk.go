package api

import (
	"context"
	"slices"

	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
)

// storageService is the ID of the service that reports problems of the disk.
const storageService = "storage"

// diskConsequences are the services that fail once the node has been unable to write for a while.
var diskConsequences = []string{"chain", "mempool", "signing"}

// currentStatus returns the node's status, together with the state of its disk. A stalled disk cannot block it.
func (s *Server) currentStatus(ctx context.Context) (_ Status, diskFails bool) {
	n, err := diskwatch.Await(ctx, s.node.Status)
	if err == nil {
		err = diskwatch.Check(ctx)
	}
	return withDisk(n, err), err != nil
}

// withDisk puts a problem of the disk, if err is one, ahead of the other services.
func withDisk(n Status, err error) Status {
	if err == nil {
		return n
	}
	services := []Service{{ID: storageService, Name: "Storage", Description: "the disk completes writes",
		Status: Down, Reason: err.Error()}}
	for _, v := range n.Services {
		if v.Status != Up && slices.Contains(diskConsequences, v.ID) {
			v.Reason = "fix the problem under `storage` first, because it also stops this service"
		}
		if v.ID != storageService {
			services = append(services, v)
		}
	}
	n.Health, n.Services = Unhealthy, services
	return n
}

// healthStatus is like currentStatus, for the routes that do not treat the disk differently from other services.
func (s *Server) healthStatus(ctx context.Context) Status {
	n, _ := s.currentStatus(ctx)
	return n
}
