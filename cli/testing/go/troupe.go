// Package troupe lets a Go test break the cluster that it runs on, wait for it, and keep its trace. The API server of the
// test has to be that of Troupe: KUBEBUILDER_ASSETS=$(troupe test envtest). The package needs nothing but the standard library.
package troupe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// Cluster is the cluster of a test.
type Cluster struct {
	url    string
	client *http.Client
}

// Connect returns the cluster behind an API server. The client has to be an administrator's:
//
//	client, err := rest.HTTPClientFor(cfg) // cfg is what envtest's Start returns
//	cluster := troupe.Connect(cfg.Host, client)
func Connect(host string, client *http.Client) *Cluster {
	if !strings.Contains(host, "://") {
		host = "https://" + host
	}
	return &Cluster{url: strings.TrimRight(host, "/") + "/troupe/control", client: client}
}

// Fault begins a fault, in the words of the command `troupe fault`:
//
//	end, err := cluster.Fault(ctx, "crash master.apiserver.0")
//	end, err := cluster.Fault(ctx, "freeze controller.test --resource pods --for 10s")
//
// Without --for it lasts until end is called, which tells if the fault has met no request of its client.
func (c *Cluster) Fault(ctx context.Context, line string) (end func(context.Context) error, err error) {
	var begun struct{ ID string }
	if err := c.ask(ctx, map[string]any{"do": "fault", "line": line}, &begun); err != nil {
		return nil, fmt.Errorf("fault %q: %w", line, err)
	}
	return func(ctx context.Context) error {
		return c.ask(ctx, map[string]any{"do": "heal", "ids": []string{begun.ID}}, nil)
	}, nil
}

// Settled waits until nobody has written for a second; Leases and Events do not count. It gives up when the context ends, or
// after a minute.
func (c *Cluster) Settled(ctx context.Context) error {
	return c.SettledFor(ctx, time.Second)
}

// SettledFor is Settled with another quiet time. A controller whose writes have failed may wait for seconds before it tries
// again.
func (c *Cluster) SettledFor(ctx context.Context, quiet time.Duration) error {
	within := time.Minute
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < within {
		within = time.Until(deadline)
	}
	return c.ask(ctx, map[string]any{"do": "settle", "quietMs": quiet.Milliseconds(), "withinMs": within.Milliseconds()}, nil)
}

// KeepTrace writes the run of the cluster until now to a file, for `troupe trace walk` and `troupe trace rerun`.
func (c *Cluster) KeepTrace(ctx context.Context, path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	return c.ask(ctx, map[string]any{"do": "keep-trace", "path": path}, nil)
}

// TestingT is what is needed of a *testing.T, or of Ginkgo's GinkgoT().
type TestingT interface {
	Cleanup(func())
	Failed() bool
	Logf(format string, args ...any)
	Name() string
}

var unsafe = regexp.MustCompile(`[^\w.-]+`)

// TraceIfFailed keeps the trace in the folder if the test fails, and logs the command that shows it. The environment has to run
// until then: stop it in TestMain, or in a t.Cleanup that comes before this call.
func (c *Cluster) TraceIfFailed(t TestingT, folder string) {
	if absolute, err := filepath.Abs(folder); err == nil {
		folder = absolute
	}
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		path := filepath.Join(folder, unsafe.ReplaceAllString(t.Name(), "-")+".troupe")
		if err := c.KeepTrace(context.Background(), path); err != nil {
			t.Logf("the trace is not kept: %v; stop the environment in t.Cleanup, and not in a defer", err)
			return
		}
		t.Logf("see the run with `troupe trace walk %s`; `until 1h` goes to its end", path)
	})
}

func (c *Cluster) ask(ctx context.Context, question any, answer any) error {
	body, err := json.Marshal(question)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode == http.StatusNotFound {
		return errors.New("this API server is not that of Troupe: set KUBEBUILDER_ASSETS=$(troupe test envtest)")
	}
	if response.StatusCode != http.StatusOK {
		refusal := struct{ Message string }{Message: response.Status}
		_ = json.Unmarshal(text, &refusal)
		return errors.New(refusal.Message)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}
