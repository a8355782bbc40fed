// The controller for Boxes in Go, with client-go's informers and work queue.
//
// Each Box has a disk, whose size can change, and a server, which has to be made again for another size. Both are
// ConfigMaps. The flag -bug plants a bug.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
)

var (
	bug         = flag.String("bug", "none", "the bug to plant: crash, stale, hidden, conflict, error or lease")
	leaderElect = flag.Bool("leader-elect", false, "work only while this process holds a Lease")
	certs       = flag.String("webhook-certs", "", "serve the webhook, with tls.crt and tls.key of this folder")
)

type object = unstructured.Unstructured

type controller struct {
	boxes      cache.Store
	configMaps dynamic.ResourceInterface
}

func main() {
	flag.Parse()
	ctx := context.Background()
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	config.QPS, config.Burst = 20, 30
	client := dynamic.NewForConfigOrDie(config)
	resource := func(group, name string) dynamic.ResourceInterface {
		return client.Resource(schema.GroupVersionResource{Group: group, Version: "v1", Resource: name}).Namespace("default")
	}
	if *certs != "" {
		go serveWebhook(*certs)
	}
	if *leaderElect {
		becomeLeader(ctx, resource("coordination.k8s.io", "leases"))
	}

	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	enqueue := func(box any) { queue.Add(cache.MetaObjectToName(box.(*object)).String()) }
	boxes, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: listWatch(resource("example.com", "boxes")),
		ObjectType:    &object{},
		Handler:       cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, box any) { enqueue(box) }},
	})
	go informer.RunWithContext(ctx)

	c := controller{boxes, resource("", "configmaps")}
	for {
		key, _ := queue.Get()
		if err := c.reconcile(ctx, key); err != nil {
			log.Printf("ERROR reconciling %s: %v", key, err)
			queue.AddRateLimited(key)
		} else {
			queue.Forget(key)
		}
		queue.Done(key)
	}
}

func listWatch(client dynamic.ResourceInterface) *cache.ListWatch {
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			return client.List(ctx, options)
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			return client.Watch(ctx, options)
		},
	}
}

func (c controller) reconcile(ctx context.Context, key string) error {
	item, exists, err := c.boxes.GetByKey(key)
	if !exists {
		return err
	}
	box := item.(*object)
	size, _, _ := unstructured.NestedInt64(box.Object, "spec", "size")
	log.Printf("reconciling %s with size %d", key, size)
	disk, err := find(ctx, c.configMaps, box.GetName()+"-disk")
	if err != nil {
		return err
	}
	server, err := find(ctx, c.configMaps, box.GetName()+"-server")
	if err != nil {
		return err
	}
	// A server that was made for a newer Box shows that this Box comes from a cache that is behind.
	if *bug != "stale" && number(server, "metadata", "annotations", "generation") > box.GetGeneration() {
		return nil
	}
	// Planted: whether a size is refused depends on the sizes seen before.
	if *bug == "hidden" && number(server, "data", "size") > size {
		return nil
	}

	isServerRight := number(server, "data", "size") == size
	if server != nil && !isServerRight {
		options := metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(server.GetUID()))}
		if err := c.configMaps.Delete(ctx, server.GetName(), options); err != nil {
			return err
		}
	}
	switch {
	case disk == nil:
		err = c.create(ctx, box, "disk", size)
	case *bug == "crash" && server == nil:
		// Planted: without the old server, nothing says that the disk is still to be resized.
	case number(disk, "data", "size") != size:
		err = c.resize(ctx, disk, size)
	}
	if err != nil || isServerRight {
		return err
	}
	// Planted: nobody tries it again.
	if err := c.create(ctx, box, "server", size); *bug != "error" {
		return err
	}
	return nil
}

func (c controller) create(ctx context.Context, box *object, part string, size int64) error {
	configMap := &object{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": data(size)}}
	configMap.SetName(box.GetName() + "-" + part)
	configMap.SetAnnotations(map[string]string{"generation": fmt.Sprint(box.GetGeneration())})
	_, err := c.configMaps.Create(ctx, configMap, metav1.CreateOptions{})
	return err
}

// resize updates a disk as it was read: the API server refuses if somebody else has changed it since.
func (c controller) resize(ctx context.Context, disk *object, size int64) error {
	// Planted: a process that was paused for long overwrites what its successor has done.
	if *bug == "lease" {
		patch := fmt.Appendf(nil, `{"data":{"size":"%d"}}`, size)
		_, err := c.configMaps.Patch(ctx, disk.GetName(), types.MergePatchType, patch, metav1.PatchOptions{})
		return err
	}
	disk.Object["data"] = data(size)
	_, err := c.configMaps.Update(ctx, disk, metav1.UpdateOptions{})
	// Planted: what somebody else has changed need not be what this one wants.
	if *bug == "conflict" && apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// find reads an object from the API server. It returns nil where there is none.
func find(ctx context.Context, client dynamic.ResourceInterface, name string) (*object, error) {
	found, err := client.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return found, err
}

func data(size int64) map[string]any {
	return map[string]any{"size": fmt.Sprint(size)}
}

// number returns the number in a text field, or 0 without the object.
func number(of *object, path ...string) int64 {
	if of == nil {
		return 0
	}
	text, _, _ := unstructured.NestedString(of.Object, path...)
	value, _ := strconv.ParseInt(text, 10, 64)
	return value
}
