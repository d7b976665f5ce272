package app

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/clients"
)

// Clients returns the reader of clients' addresses.
func (c *Config) Clients() clients.Reader {
	return clients.Reader{Header: c.AddressHeader, Proxies: c.TrustedProxies, IsDirect: c.HTTPS.keeper != nil}
}

// refusalsMetric returns the metric of the address that causes most refusals.
func refusalsMetric(w *clients.Watch) prometheus.GaugeFunc {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_one_address_refusals",
		Help: "Purchases that the limit per IP address refused in the last ten minutes. " +
			"Only an address that causes most of these refusals counts. " +
			"The value is 5 to 200, or 0 if there is no such address.",
	}, func() float64 { return float64(w.Findings().Refusals) })
}
