// A simple leader election. That of client-go needs the clients of all kinds, which take minutes to compile.

package main

import (
	"context"
	"crypto/rand"
	"log"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"
)

const (
	leaseName     = "box-controller"
	leaseDuration = 15 * time.Second
	retryPeriod   = 2 * time.Second
)

// becomeLeader returns when this process is the leader. The process exits when it is no longer.
func becomeLeader(ctx context.Context, leases dynamic.ResourceInterface) {
	identity := rand.Text()
	for !holdLease(ctx, leases, identity) {
		time.Sleep(retryPeriod)
	}
	go func() {
		for range time.Tick(retryPeriod) {
			if !holdLease(ctx, leases, identity) {
				log.Fatal("leader election lost")
			}
		}
	}()
}

// holdLease takes or renews the Lease. It returns whether this process has it.
func holdLease(ctx context.Context, leases dynamic.ResourceInterface, identity string) bool {
	spec := map[string]any{"holderIdentity": identity, "renewTime": time.Now().UTC().Format(metav1.RFC3339Micro)}
	lease, err := find(ctx, leases, leaseName)
	if err != nil {
		return false
	}
	if lease == nil {
		lease = &object{Object: map[string]any{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "spec": spec}}
		lease.SetName(leaseName)
		_, err = leases.Create(ctx, lease, metav1.CreateOptions{})
		return err == nil
	}
	holder, _, _ := unstructured.NestedString(lease.Object, "spec", "holderIdentity")
	renewed, _, _ := unstructured.NestedString(lease.Object, "spec", "renewTime")
	if at, _ := time.Parse(metav1.RFC3339Micro, renewed); holder != identity && time.Since(at) < leaseDuration {
		return false
	}
	lease.Object["spec"] = spec
	_, err = leases.Update(ctx, lease, metav1.UpdateOptions{})
	return err == nil
}
