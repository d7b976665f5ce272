package testhosts

import (
	"encoding/json"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/minio/minio-go/v7/pkg/signer"
)

// privateStoreName is in the certificate of package httptest. No host can resolve it.
const privateStoreName = "store.example.com"

// signedWith finds the key's id in a request's header Authorization.
var signedWith = regexp.MustCompile(`Credential=([^/]+)/`)

// PrivateStore is the object store as a company may have it: only proxies reach it, a private authority has signed its
// certificate, and its keys can be revoked. It accepts any key that is not revoked, with any secret.
type PrivateStore struct {
	Authority string // the certificate to trust, as PEM

	lab     *Lab
	front   *httptest.Server
	revoked sync.Map
}

// Private puts a PrivateStore in front of the store.
func (s *ObjectStore) Private() *PrivateStore {
	p := &PrivateStore{lab: s.lab}
	toStore := &httputil.ReverseProxy{Rewrite: signForStore}
	p.front = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.accepts(r) {
			toStore.ServeHTTP(w, r)
		} else {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	p.front.Config.ErrorLog = log.New(io.Discard, "", 0) // a host may not trust the certificate
	p.front.StartTLS()
	s.lab.t.Cleanup(p.front.Close)

	p.Authority = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.front.Certificate().Raw}))
	return p
}

func signForStore(r *httputil.ProxyRequest) {
	r.Out.URL.Scheme = "http"
	r.Out.URL.Host = storeEndpoint
	r.Out.Host = storeEndpoint
	r.Out.Header.Del("X-Amz-Security-Token")
	r.Out = signer.SignV4(*r.Out, storeUser, storePassword, "", "us-east-1")
}

func (p *PrivateStore) accepts(r *http.Request) bool {
	key := signedWith.FindStringSubmatch(r.Header.Get("Authorization"))
	if key == nil {
		return false
	}
	_, isRevoked := p.revoked.Load(key[1])
	return !isRevoked
}

// Address returns the address of a folder in the bucket. A shell needs it in quotes.
func (*PrivateStore) Address(folder string) string {
	return "s3://" + bucket + "/" + folder + "?endpoint=" + privateStoreName + "&region=us-east-1"
}

// Revoke ends a key.
func (p *PrivateStore) Revoke(id string) { p.revoked.Store(id, nil) }

// Proxy starts a proxy that only some hosts may use, and returns its URL. It leads to this store, and nowhere else.
func (p *PrivateStore) Proxy(allowed ...*Host) string {
	listener, err := net.Listen("tcp", LabAddress+":0")
	check(p.lab.t, err)

	p.serve(listener, func(w http.ResponseWriter, r *http.Request) {
		from, _, _ := net.SplitHostPort(r.RemoteAddr)
		isAllowed := slices.ContainsFunc(allowed, func(h *Host) bool { return h.Address == from })
		if !isAllowed || r.Method != http.MethodConnect || r.Host != privateStoreName+":443" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		p.tunnel(w)
	})
	return "http://" + listener.Addr().String()
}

// tunnel connects a proxy's client with the store, until either closes.
func (p *PrivateStore) tunnel(w http.ResponseWriter) {
	store, err := net.Dial("tcp", p.front.Listener.Addr().String())
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer store.Close()

	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()

	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	networking.Go(func() {
		_, _ = io.Copy(store, client)
		_ = store.Close()
	})
	_, _ = io.Copy(client, store)
}

// GiveRole lets a host's programs fetch temporary credentials, as from Amazon's container credential provider. It
// answers at the address that every host has in AWS_CONTAINER_CREDENTIALS_FULL_URI.
func (p *PrivateStore) GiveRole(h *Host, id string) {
	p.serve(h.Listen("127.0.0.1:1"), func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{
			"AccessKeyId": id, "SecretAccessKey": "secret", "Token": "token", "Expiration": time.Now().Add(time.Hour),
		})
	})
}

func (p *PrivateStore) serve(listener net.Listener, handle http.HandlerFunc) {
	server := httptest.NewUnstartedServer(handle)
	_ = server.Listener.Close()
	server.Listener = listener
	server.Start()
	p.lab.t.Cleanup(server.Close)
}
