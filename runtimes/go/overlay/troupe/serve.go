// Simulated clients send whole requests. A real client makes each for them, so the server's TLS and HTTP are its own.

package troupe

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"runtime"
	"strconv"
	"time"
)

// A route is a client, a port of the program, and how they talk.
type route struct {
	Client, Local string
	// Scheme is empty if the client does not say whether it uses TLS.
	Scheme                  string
	ServerName, Authorities string
	IsUnchecked, IsGRPC     bool
}

var (
	transports = map[route]*http.Transport{}
	// securePorts has the addresses that have refused a request without TLS.
	securePorts = map[string]bool{}
)

// serve answers a request of the host, whose head is JSON.
func serve(id uint32, head string, body []byte) {
	var asked struct {
		route
		Method, Path, Host string
		Headers            map[string]string
	}
	json.Unmarshal([]byte(head), &asked)
	call := func() (*http.Response, []byte, error) {
		to := asked.route
		if to.Scheme == "" && securePorts[to.Local] {
			runtime.TroupeOmit("whether a simulated client uses TLS, and its check of the certificate")
			to.Scheme, to.IsUnchecked = "https", true
		} else if to.Scheme == "" {
			to.Scheme = "http"
		}
		request, err := http.NewRequest(asked.Method, to.Scheme+"://program"+asked.Path, bytes.NewReader(body))
		if err != nil {
			return nil, nil, err
		}
		request.Host = asked.Host
		for name, value := range asked.Headers {
			request.Header.Set(name, value)
		}
		return exchange(to, request)
	}
	if asked.IsGRPC {
		body, asked.Headers = healthRequest(body), map[string]string{"Content-Type": "application/grpc", "TE": "trailers"}
	}
	response, content, err := call()
	if asked.Scheme == "" && bytes.HasPrefix(content, []byte("Client sent an HTTP request to an HTTPS server")) {
		securePorts[asked.Local] = true
		response, content, err = call()
	}
	if err != nil {
		send(frameResponse, id, "0", []byte(err.Error()))
		return
	}
	if asked.IsGRPC {
		maps.Copy(response.Header, response.Trailer)
		content = healthResponse(content)
	}
	send(frameResponse, id, formatHead(strconv.Itoa(response.StatusCode), response.Header), content)
}

func exchange(to route, request *http.Request) (*http.Response, []byte, error) {
	if transports[to] == nil {
		transports[to] = newTransport(to)
	}
	response, err := transports[to].RoundTrip(request)
	if errors.As(err, &tls.RecordHeaderError{}) {
		err = http.ErrSchemeMismatch
	}
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return response, content, err
}

func newTransport(to route) *http.Transport {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(to.Authorities))
	transport := &http.Transport{
		TLSClientConfig:    &tls.Config{ServerName: to.ServerName, RootCAs: roots, InsecureSkipVerify: to.IsUnchecked},
		DisableCompression: true,
		IdleConnTimeout:    90 * time.Second,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("tcp", to.Local)
		},
	}
	if to.IsGRPC {
		transport.Protocols = &http.Protocols{}
		transport.Protocols.SetUnencryptedHTTP2(true)
	}

	return transport
}

// healthRequest turns the JSON of a gRPC probe into its message.
func healthRequest(text []byte) []byte {
	var asked struct{ Service string }
	json.Unmarshal(text, &asked)
	message := append(binary.AppendUvarint([]byte{0x0a}, uint64(len(asked.Service))), asked.Service...)
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

// healthResponse returns the JSON that the kubelet takes for the answer to a gRPC probe.
func healthResponse(message []byte) []byte {
	if bytes.HasSuffix(message, []byte{0x08, 1}) {
		return []byte(`{"status":"SERVING"}`)
	}
	return []byte(`{"status":"NOT_SERVING"}`)
}
