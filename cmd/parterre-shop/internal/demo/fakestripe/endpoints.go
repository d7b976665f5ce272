package fakestripe

import (
	"crypto/rand"
	"net/http"
	"slices"
)

// endpoint is an address for webhooks (docs.stripe.com/api/webhook_endpoints).
type endpoint struct {
	id, url, secret string
	events          []string
}

func (e *endpoint) show() fields {
	return fields{"id": e.id, "object": "webhook_endpoint", "url": e.url, "status": "enabled", "enabled_events": e.events}
}

// dashboards is the id of the endpoint that [Provider.Webhook] names.
const dashboards = "we_1"

func (p *Provider) allEndpoints() []endpoint {
	if p.Webhook == "" {
		return p.endpoints
	}
	return append([]endpoint{{dashboards, p.Webhook, p.WebhookSecret, p.Events}}, p.endpoints...)
}

// WebhookSecrets returns the secret of each endpoint.
func (p *Provider) WebhookSecrets() (secrets []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.allEndpoints() {
		secrets = append(secrets, e.secret)
	}
	return secrets
}

func (p *Provider) listWebhooks(*http.Request) any {
	shown := []fields{}
	for _, e := range p.allEndpoints() {
		shown = append(shown, e.show())
	}
	return fields{"object": "list", "data": shown, "has_more": false}
}

// addWebhook creates an endpoint. Only this answer has its secret.
func (p *Provider) addWebhook(r *http.Request) any {
	e := endpoint{"we_" + rand.Text(), r.FormValue("url"), "whsec_" + rand.Text(), r.PostForm["enabled_events[]"]}
	if e.url == "" || len(e.events) == 0 {
		return invalid("parameter_missing")
	}
	p.endpoints = append(p.endpoints, e)
	shown := e.show()
	shown["secret"] = e.secret
	return shown
}

func (p *Provider) removeWebhook(r *http.Request) any {
	id := r.PathValue("id")
	isIt := func(e endpoint) bool { return e.id == id }
	if !slices.ContainsFunc(p.allEndpoints(), isIt) {
		return missing()
	}
	p.endpoints = slices.DeleteFunc(p.endpoints, isIt)
	if id == dashboards {
		p.Webhook = ""
	}
	return fields{"id": id, "object": "webhook_endpoint", "deleted": true}
}
