// A validating admission webhook: a Box needs a size.

package main

import (
	"encoding/json"
	"log"
	"net/http"
	"path/filepath"
)

// serveWebhook serves with the certificate in a folder, until the process ends.
func serveWebhook(certs string) {
	http.HandleFunc("/validate", validate)
	log.Fatal(http.ListenAndServeTLS(":9443", filepath.Join(certs, "tls.crt"), filepath.Join(certs, "tls.key"), nil))
}

func validate(w http.ResponseWriter, r *http.Request) {
	var review struct {
		Request struct {
			UID    string
			Object struct{ Spec struct{ Size int } }
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	response := map[string]any{"uid": review.Request.UID, "allowed": true}
	if review.Request.Object.Spec.Size < 1 {
		response["allowed"], response["status"] = false, map[string]any{"message": "spec.size must be at least 1"}
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(map[string]any{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response})
}
