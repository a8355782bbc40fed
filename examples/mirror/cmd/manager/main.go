// A controller that copies each ConfigMap with the label "mirror" into a Secret. It needs only the standard library.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"
)

const account = "/var/run/secrets/kubernetes.io/serviceaccount/"

var client http.Client

func call(method, path string, body, reply any) (int, error) {
	text, _ := json.Marshal(body)
	token, _ := os.ReadFile(account + "token")
	server := "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + "/api/v1/namespaces/default/"
	request, _ := http.NewRequest(method, server+path, bytes.NewReader(text))
	request.Header.Set("Authorization", "Bearer "+string(token))
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.StatusCode >= 400 && response.StatusCode != http.StatusConflict {
		return response.StatusCode, fmt.Errorf("%s %s: %s", method, path, response.Status)
	}
	return response.StatusCode, json.NewDecoder(response.Body).Decode(reply)
}

func reconcile() error {
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Data     map[string]string
		}
	}
	if _, err := call("GET", "configmaps?labelSelector=mirror", nil, &list); err != nil {
		return err
	}
	for _, item := range list.Items {
		secret := map[string]any{"metadata": map[string]string{"name": item.Metadata.Name}, "stringData": item.Data}
		status, err := call("POST", "secrets", secret, new(any))
		if err != nil {
			return err
		}
		if status == http.StatusCreated {
			log.Println("created the Secret", item.Metadata.Name)
		}
	}
	return nil
}

func main() {
	interval := flag.Duration("interval", time.Minute, "the time between two passes")
	flag.Parse()
	log.Println("starting with an interval of", *interval)
	authority, _ := os.ReadFile(account + "ca.crt")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client = http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	go http.ListenAndServe(":8081", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for ; ; time.Sleep(*interval) {
		if err := reconcile(); err != nil {
			log.Println(err)
		}
	}
}
