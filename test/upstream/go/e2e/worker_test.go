// Lets several processes share the specs, and report each one as a line of JSON. See test/conformance/worker.ts.
package e2e

import (
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
)

var claims = flag.String("claims", "", "A folder that processes share: the first to create a spec's file runs it. Reports go to descriptor 3.")

var reports = json.NewEncoder(os.NewFile(3, "reports"))

// Whether this process has claimed the present spec.
var isOwn bool

// Call this after the framework has read its flags: it previews the specs then, and Ginkgo forgets nodes outside them.
func shareSpecs() {
	if *claims != "" {
		ginkgo.BeforeEach(claimSpec)
		ginkgo.ReportAfterEach(reportSpec)
	}
}

func claimSpec() {
	name := ginkgo.CurrentSpecReport().FullText()
	file, err := os.OpenFile(filepath.Join(*claims, fmt.Sprintf("%x", sha256.Sum256([]byte(name)))), os.O_CREATE|os.O_EXCL, 0o600)
	if os.IsExist(err) {
		ginkgo.Skip("another process runs it")
	}
	if err != nil {
		ginkgo.AbortSuite(err.Error())
	}
	file.Close()
	isOwn = true
	reports.Encode(map[string]string{"name": name, "state": "began"})
}

func reportSpec(report types.SpecReport) {
	if isOwn {
		reports.Encode(map[string]string{
			"name":    report.FullText(),
			"state":   report.State.String(),
			"message": report.Failure.Message,
			"log":     report.CapturedGinkgoWriterOutput,
		})
	}
	isOwn = false
}
