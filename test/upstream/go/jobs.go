package main

import (
	"context"
	"encoding/json"
	"regexp"
	_ "unsafe" // for go:linkname

	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/job"
)

//go:linkname syncJob k8s.io/kubernetes/pkg/controller/job.(*Controller).syncJob
func syncJob(c *job.Controller, ctx context.Context, key string) error

// The cache gives pods in any order, and new ones get their numbers in any order.
var anyPod = regexp.MustCompile(`(Created pod: [\w-]+)-\d+|pod-\d+ failed with exit code \d+`)

func init() {
	register("a sync of a Job", func(objects []json.RawMessage) json.RawMessage {
		c := newCluster(objects)
		pods, jobs, scheduling := c.informers.Core().V1().Pods(), c.informers.Batch().V1().Jobs(), c.informers.Scheduling().V1alpha2()
		known, err := job.NewController(c.context, c.client, pods, jobs, scheduling.Workloads(), scheduling.PodGroups())
		if err != nil {
			panic(err)
		}
		*fieldOf[controller.PodControlInterface](known, "podControl") = controller.RealPodControl{KubeClient: c.client, Recorder: c.recorder}
		*fieldOf[record.EventRecorder](known, "recorder") = c.recorder
		done := c.sync(func() error { return syncJob(known, c.context, "default/web") }, pods.Informer(), jobs.Informer())
		raw, _ := json.Marshal(done)
		return json.RawMessage(anyPod.ReplaceAll(raw, []byte("$1")))
	})
}
