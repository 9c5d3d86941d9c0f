package operator

import (
	"fmt"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// blobService returns the health check's entry for blobs. It is advisory, because the node can still serve rollups.
func (n *Node) blobService() api.Service {
	s := api.Service{ID: string(progress.Blobs), Name: "Blobs", Status: api.Up,
		Description: fmt.Sprintf("this node signs receipts and has its shares of blobs (%d shares are missing, and "+
			"%d older blocks are not checked yet)", n.blobs.Missing(), n.blobScan.Unchecked())}
	var problems []string
	if err := n.receiptProblem(); err != nil {
		problems = append(problems, "this node signs no receipts for blobs: "+err.Error())
	}
	if err := n.blobs.RepairProblem(); err != nil {
		problems = append(problems, err.Error())
	}
	if len(problems) > 0 {
		s.Status, s.Advisory, s.Reason = api.Down, true, strings.Join(problems, ". Also, ")
	}
	return s
}

func (n *Node) receiptProblem() error {
	table, _ := n.tables.Table(n.progress.Epoch())
	return n.blobs.ReceiptProblem(table)
}

// blobMetrics returns the metrics that need more than the service for blobs.
func (n *Node) blobMetrics() []prometheus.Collector {
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_unchecked_blocks",
			Help: "Upper bound on the older blocks that this node still has to check for missing shares of blobs."},
			func() float64 { return float64(n.blobScan.Unchecked()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_receipts_failing",
			Help: "1 if this node signs no receipts for blobs although it should, otherwise 0."},
			func() float64 {
				if n.receiptProblem() != nil {
					return 1
				}
				return 0
			}),
	}
}
