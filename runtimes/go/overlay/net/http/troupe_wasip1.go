// Requests to the Kubernetes API go to the package troupe whole, without TLS.

package http

// TroupeRoundTrip takes a request in place of a Transport, unless it returns neither a response nor an error.
var TroupeRoundTrip = func(*Transport, *Request) (*Response, error) { return nil, nil }

func (t *Transport) troupeRoundTrip(request *Request) (*Response, error) {
	if response, err := TroupeRoundTrip(t, request); response != nil || err != nil {
		return response, err
	}
	return t.roundTrip(request)
}
