// A controller without informers: it polls the Box "a", and gives a ConfigMap its size.
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"
)

// call sends a request, and decodes the response into result.
func call(method, path, body string, result any) bool {
	token, _ := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/token")
	request, _ := http.NewRequest(method, "https://"+os.Getenv("KUBERNETES_SERVICE_HOST")+path, strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+string(token))
	request.Header.Set("Content-Type", "application/apply-patch+yaml")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode < 300 && json.NewDecoder(response.Body).Decode(result) == nil
}

func main() {
	for ; ; time.Sleep(time.Second) {
		var box struct{ Spec struct{ Size int } }
		if !call("GET", "/apis/example.com/v1/namespaces/default/boxes/a", "", &box) {
			continue
		}
		server := fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a-server"},"data":{"size":"%d"}}`, box.Spec.Size)
		call("PATCH", "/api/v1/namespaces/default/configmaps/a-server?fieldManager=poller", server, &struct{}{})
	}
}
