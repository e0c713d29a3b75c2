package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// ExposeCertificate registers gauges for the expiry times of the server's TLS certificate and its
// CA. A gauge is omitted while its time is zero.
func (m *Meter) ExposeCertificate(certificate, authority func() time.Time) {
	own := prometheus.NewDesc(namespace+"_certificate_expiry_timestamp_seconds",
		"When the server's certificate expires, in seconds since 1970.", nil, nil)
	ca := prometheus.NewDesc(namespace+"_authority_expiry_timestamp_seconds",
		"When the authority of the server's certificate expires, in seconds since 1970.", nil, nil)
	m.process.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		for desc, expiry := range map[*prometheus.Desc]time.Time{own: certificate(),
			ca: authority()} {
			if !expiry.IsZero() {
				out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue,
					float64(expiry.Unix()))
			}
		}
	}))
}
