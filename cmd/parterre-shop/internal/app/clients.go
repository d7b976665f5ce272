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
		Help: "Purchases refused in ten minutes to the one IP address that causes most refusals (5 to 200); 0 = " +
			"there is no such address.",
	}, func() float64 { return float64(w.Findings().Refusals) })
}
