// Requests to the Kubernetes API go to the host whole, without TLS or HTTP/2.

package troupe

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

var serviceHost, servicePort = os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")

func init() { http.TroupeRoundTrip, net.TroupeDial = roundTrip, dialAPI }

// isAPI returns whether an address is that of the Service kubernetes, or the port of an API server.
func isAPI(host, port string) bool {
	isService := host == serviceHost || strings.HasPrefix("kubernetes.default.svc.", host+".") || strings.HasPrefix(host, "kubernetes.default.svc.")
	return (isService && port == servicePort) || (port == "6443" && host != "")
}

func isAPIAddress(peer *net.TCPAddr) bool { return isAPI(peer.IP.String(), strconv.Itoa(peer.Port)) }

func roundTrip(_ *http.Transport, request *http.Request) (*http.Response, error) {
	if request.URL == nil || request.URL.Scheme != "https" {
		return nil, nil
	}
	host, port := request.URL.Hostname(), request.URL.Port()
	if port == "" {
		port = "443"
	}
	if !isAPI(host, port) {
		return nil, nil
	}
	return callAPI(host, port, request)
}

func callAPI(host, port string, request *http.Request) (*http.Response, error) {
	var content []byte
	var err error
	if request.Body != nil {
		content, err = io.ReadAll(request.Body)
		request.Body.Close()
	}
	if err != nil {
		return nil, err
	}
	if request.Context().Err() != nil {
		return nil, context.Cause(request.Context())
	}
	first := strings.Join([]string{request.Method, request.URL.RequestURI(), host, port}, " ")
	body := &responseBody{open(frameRequest, formatHead(first, request.Header), content), request}
	for body.head == nil && body.err == nil {
		body.wait()
	}
	if body.head == nil {
		body.stream.Close()
		return nil, requestError(host, port, body.err)
	}
	status, header := parseHead(*body.head)
	code, _ := strconv.Atoi(status)
	return &http.Response{
		Status: status + " " + http.StatusText(code), StatusCode: code, Proto: "HTTP/2.0", ProtoMajor: 2,
		Header: header, Body: body, ContentLength: -1, Request: request,
	}, nil
}

func requestError(host, port string, err error) error {
	address, _ := netip.ParseAddrPort(net.JoinHostPort(host, port))
	peer := net.TCPAddrFromAddrPort(address)
	switch errno, isErrno := err.(syscall.Errno); {
	case err == failures["unknown-name"]:
		return &net.OpError{Op: "dial", Net: "tcp", Err: &net.DNSError{Err: err.Error(), Name: host, IsNotFound: true}}
	case errno == syscall.ECONNRESET:
		return &net.OpError{Op: "read", Net: "tcp", Addr: peer, Err: os.NewSyscallError("read", errno)}
	case errno == syscall.ETIMEDOUT:
		return &net.OpError{Op: "dial", Net: "tcp", Addr: peer, Err: os.ErrDeadlineExceeded}
	case isErrno:
		return &net.OpError{Op: "dial", Net: "tcp", Addr: peer, Err: os.NewSyscallError("connect", errno)}
	}
	return err
}

// A responseBody also ends with the context of its request.
type responseBody struct {
	*stream
	request *http.Request
}

func (b *responseBody) wait() {
	select {
	case <-b.changes():
	case <-b.request.Context().Done():
		b.fail(context.Cause(b.request.Context()))
	case <-b.request.Cancel:
		b.fail(errors.New("net/http: request canceled"))
	}
}

func (b *responseBody) fail(err error) {
	if !b.isClosed {
		b.err, b.chunks = err, nil
		b.stream.Close()
	}
}

func (b *responseBody) Read(into []byte) (int, error) {
	for len(b.chunks) == 0 && b.err == nil {
		b.wait()
	}
	if len(b.chunks) == 0 {
		return 0, b.err
	}
	return b.stream.Read(into)
}

func (b *responseBody) Close() error {
	// client-go knows this text, and logs no error for it.
	b.fail(errors.New("http2: response body closed"))
	return nil
}

// dialAPI returns a connection for a client that speaks HTTP/1.1 itself, to upgrade it to SPDY or a WebSocket.
// For any other server it returns nil.
func dialAPI(peer *net.TCPAddr) (*net.TCPConn, error) {
	if !isAPIAddress(peer) {
		return nil, nil
	}
	client, server, err := net.TroupePipe(&net.TCPAddr{IP: net.IPv4zero}, peer)
	if err != nil {
		return nil, err
	}
	go func() {
		defer server.Close()
		reader := bufio.NewReader(server)
		request, err := http.ReadRequest(reader)
		if err != nil {
			return
		}
		response, err := callAPI(peer.IP.String(), strconv.Itoa(peer.Port), request)
		if err != nil {
			return
		}
		if response.StatusCode != http.StatusSwitchingProtocols {
			response.ProtoMajor, response.ProtoMinor, response.Close = 1, 1, true
			response.Write(server)
			return
		}
		fmt.Fprintf(server, "HTTP/1.1 %s\r\n", response.Status)
		response.Header.Write(server)
		io.WriteString(server, "\r\n")
		splice(server, response.Body.(*responseBody).stream)
	}()
	return client, nil
}

func formatHead(first string, header http.Header) string {
	lines := []string{first}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			lines = append(lines, name+": "+strings.ReplaceAll(value, "\n", " "))
		}
	}
	return strings.Join(lines, "\n")
}

func parseHead(head string) (string, http.Header) {
	lines, header := strings.Split(head, "\n"), http.Header{}
	for _, line := range lines[1:] {
		name, value, _ := strings.Cut(line, ": ")
		header.Add(name, value)
	}
	return lines[0], header
}
