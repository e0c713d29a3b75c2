// Package deploy contains deployment files for systemd, Kubernetes and Compose, plus Prometheus
// alerts and a Grafana dashboard. docs/installing.md explains them. The tests start local servers
// with the settings from these files, substituting their own directories and ports. They also
// validate the files with kubectl, Compose, systemd-analyze and promtool, if installed.
package deploy
