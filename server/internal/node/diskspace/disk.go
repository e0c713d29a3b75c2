// Package diskspace tells how large a disk is and how much of it is free.
package diskspace

import (
	"io/fs"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
)

// Used adds up the files below a folder. Those that cannot be looked at are left out.
func Used(dir string) (bytes uint64) {
	_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			if info, err := d.Info(); err == nil {
				bytes += uint64(info.Size())
			}
		}
		return nil
	})
	return bytes
}

// Collector is a metric that tells, when it is asked, how much room there is where the data is.
type Collector struct {
	dir        string
	size, free *prometheus.Desc
}

var _ prometheus.Collector = Collector{}

// NewCollector makes one for the disk that holds a directory.
func NewCollector(namespace, dir string) Collector {
	return Collector{dir, prometheus.NewDesc(namespace+"_disk_size_bytes",
		"The size of the disk that holds the data.", nil, nil),
		prometheus.NewDesc(namespace+"_disk_free_bytes", "Free space for the server "+
			"on the disk that holds the data.", nil, nil)}
}

// Describe implements prometheus.Collector.
func (d Collector) Describe(to chan<- *prometheus.Desc) { to <- d.size; to <- d.free }

// Collect implements prometheus.Collector.
func (d Collector) Collect(to chan<- prometheus.Metric) {
	size, free, err := Space(d.dir)
	if err != nil {
		return // it is not told this time
	}
	to <- prometheus.MustNewConstMetric(d.size, prometheus.GaugeValue, float64(size))
	to <- prometheus.MustNewConstMetric(d.free, prometheus.GaugeValue, float64(free))
}
