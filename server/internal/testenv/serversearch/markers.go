package serversearch

// This file starts all servers without their volumes, which only their data markers can reveal.

import (
	"strings"
	"time"
)

// settingsDir is the folder of the data marker. It is on another disk than the data.
const settingsDir = "/settings"

// forgetAllVolumes is a power failure after which no volume is mounted. No server may then accept a
// write, and 'status' must lead the operator back to the data.
func (c *cluster) forgetAllVolumes() {
	if !c.plan.markers || c.plan.memory {
		return
	}
	c.count("starts without any volume", 1)
	c.heal()
	for _, n := range c.running() {
		c.kill(n, true)
	}

	// Each server loses its data only for now, so the monitor must not exclude the run.
	resume := c.monitor.suspendModel()
	var mounts []func()
	for _, n := range c.inService() {
		mounts = append(mounts, c.unmount(n))
	}
	c.startAll()
	time.Sleep(stableTime)

	if stalled := c.stalledGroups(); len(stalled) < len(c.groups) {
		c.failf(safe, "no server has its volume, but only the groups %v refuse writes", stalled)
	}
	output, status := c.command("status")
	namesRemedies := strings.Contains(output, "mount") && strings.Contains(output, "start over")
	if status == 0 || !namesRemedies {
		c.failf(honest, "no server has its volume, but 'status' lacks a remedy: %s", output)
	}

	for _, n := range c.running() {
		c.kill(n, false)
	}
	for i, n := range c.inService() {
		if !c.isUnused(n) {
			c.failf(recovers, "%v has waited for its volume, but 'doctor' advises against it", n.id)
		}
		mounts[i]()
	}
	resume()
	c.startAll()
}
