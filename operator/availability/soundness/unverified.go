package soundness

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

// unverifiedCert is a certificate that an operator gave and that nobody has verified yet. One stands for each wanted
// payload at most.
type unverifiedCert struct {
	cert *types.AvailabilityCert
	by   target
	at   time.Time
}

func (o *unverifiedCert) statement() types.Availability {
	return types.Availability{Epoch: o.cert.Epoch, Payload: o.cert.Payload}
}

// holdCertificate keeps a certificate until many can be verified together, or until somebody needs it (Certificate).
func (c *Collector) holdCertificate(o *unverifiedCert) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.open[o.statement()]; t != nil && t.wanted && t.unverified == nil {
		t.unverified = o
	}
}

// dueCertificates are all certificates that are held, once one of them has waited long enough, or there are many.
func (c *Collector) dueCertificates() (all []*unverifiedCert) {
	due := time.Now().Add(-c.cfg.Hold)
	c.mu.Lock()
	defer c.mu.Unlock()
	old := false
	for _, t := range c.open {
		if t.unverified != nil {
			all = append(all, t.unverified)
			old = old || !t.unverified.at.After(due)
		}
	}
	if !old && len(all) < min(maxBatch, c.cfg.Open/2) { // they take places of those that are still to be pulled
		return nil
	}
	return all
}

// prove verifies certificates together, one by one only when that fails, and keeps the good ones. A bad one is held
// against who gave it, and another operator is asked. Errors are the disk's.
func (c *Collector) prove(list []*unverifiedCert) error {
	var claims []verify.Claim
	var known []*unverifiedCert
	for _, o := range list {
		if com, ok := c.cfg.Committees.Committee(o.cert.Epoch); ok {
			claims, known = append(claims, c.certifier.Claim(com, o.cert)), append(known, o)
		}
	}
	all := len(claims) == 0 || c.cfg.Crypto.Verify(claims...) == nil
	for i, o := range known {
		if all || c.cfg.Crypto.Verify(claims[i]) == nil {
			if err := c.keep(o.statement(), o.cert); err != nil {
				return fmt.Errorf("soundness of %s: %w", o.cert.Payload.Short(), err)
			}
			continue
		}
		c.mu.Lock()
		t := c.open[o.statement()]
		blame := t != nil && t.unverified == o // once
		if blame {
			t.unverified = nil
		}
		c.mu.Unlock()
		if blame {
			c.noteFailure(o.by)
			c.cfg.Report(o.by.epoch, o.by.index, &availability.Refusal{Reason: availability.BadSignature,
				Err: fmt.Errorf("certificate: %w", errSignature)})
		}
	}
	return nil
}
