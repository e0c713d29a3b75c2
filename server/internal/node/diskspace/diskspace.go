// Package diskspace decides how a server uses its disk (Budget). It also reports the size and free
// space of a file system, and exports them as metrics.
package diskspace

import (
	"io/fs"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
)

// minFreeInodes is the number of files that a store must be able to create before it stops
// counting as full: its reserve, and one more.
const minFreeInodes = 2

// OutOfInodes reports whether the file system that contains dir has too few free inodes for a
// store, however many bytes are free.
func OutOfInodes(dir string) bool {
	free, limited := freeInodes(dir)
	return limited && free < minFreeInodes
}

// Used returns the total size of the files under dir. It skips files that it cannot stat.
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

// Collector is a Prometheus collector for the size and free space of the data disk.
type Collector struct {
	dir                     string
	size, free, outOfInodes *prometheus.Desc
}

var _ prometheus.Collector = Collector{}

// NewCollector returns a Collector for the file system that contains dir.
func NewCollector(namespace, dir string) Collector {
	return Collector{dir, prometheus.NewDesc(namespace+"_disk_size_bytes",
		"The size of the disk that holds the data.", nil, nil),
		prometheus.NewDesc(namespace+"_disk_free_bytes", "Free space for the server "+
			"on the disk that holds the data.", nil, nil),
		prometheus.NewDesc(namespace+"_disk_out_of_inodes", "1 while the disk that holds the "+
			"data has too few free inodes for new files.", nil, nil)}
}

// Describe implements prometheus.Collector.
func (d Collector) Describe(to chan<- *prometheus.Desc) {
	to <- d.size
	to <- d.free
	to <- d.outOfInodes
}

// Collect implements prometheus.Collector.
func (d Collector) Collect(to chan<- prometheus.Metric) {
	outOfInodes := 0.0
	if OutOfInodes(d.dir) {
		outOfInodes = 1
	}
	to <- prometheus.MustNewConstMetric(d.outOfInodes, prometheus.GaugeValue, outOfInodes)

	size, free, err := Space(d.dir)
	if err != nil || size == 0 {
		return // omit the metrics from this scrape
	}
	to <- prometheus.MustNewConstMetric(d.size, prometheus.GaugeValue, float64(size))
	to <- prometheus.MustNewConstMetric(d.free, prometheus.GaugeValue, float64(free))
}
