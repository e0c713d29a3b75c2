package serversearch

// This file checks that a cluster without faults recovers, and follows the remedies in messages.

import (
	"regexp"
	"slices"
	"sync"
	"time"
)

const (
	// recoveryTime is how long a group may take to commit once all members are connected.
	recoveryTime = 20 * time.Second
	// maxRemedies limits how often the operator follows advice for one problem.
	maxRemedies = 4
)

var (
	missingGroupAdvice = regexp.MustCompile(`do(es)? not run the group`)
	newGroupAdvice     = regexp.MustCompile(`raftarium (groups add (\S+) --new)`)
	restartAdvice      = regexp.MustCompile(`elect no leader, restart S(\d+)`)
	addAgainAdvice     = regexp.MustCompile(`start and add S(\d+) again`)
)

// recover repairs all faults, and reports whether every group then commits.
func (c *cluster) recover() bool {
	c.network.Limit(0)
	c.repair()
	for remedies := 0; ; remedies++ {
		stalled := c.awaitCommits()
		if len(stalled) == 0 {
			return true
		}
		output := c.checkStatus()
		if len(c.monitor.group(stalled[0]).runners()) == 0 && c.correctGroups() {
			continue // no server knows of the group, but its users miss it
		}
		if remedies == maxRemedies || (!c.applyRemedy(output) && !c.addAgain(output)) {
			c.failf(recovers, "the groups %v do not commit after %v and %d remedies: %s", stalled,
				recoveryTime, remedies, output)
			return false
		}
	}
}

// awaitCommits returns the groups in which writes still fail after recoveryTime.
func (c *cluster) awaitCommits() []string {
	for start := time.Now(); ; {
		time.Sleep(500 * time.Millisecond)
		if stalled := c.stalledGroups(); len(stalled) == 0 || time.Since(start) > recoveryTime {
			return stalled
		}
	}
}

// stalledGroups writes to all groups at once, and returns those in which that fails.
func (c *cluster) stalledGroups() []string {
	c.direct.CloseIdleConnections() // they may lead to a process that has lost power
	names := make([]string, len(c.groups))
	var probes sync.WaitGroup
	for i, w := range c.groups {
		probes.Go(func() {
			if !w.probe() {
				names[i] = w.group
			}
		})
	}
	probes.Wait()
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// awaitHealthy reports whether all members catch up in all groups, according to 'status --wait'.
func (c *cluster) awaitHealthy() bool {
	for remedies := 0; ; remedies++ {
		output, status := c.command("status --wait 2s")
		for start := time.Now(); status != 0 && time.Since(start) < recoveryTime; {
			time.Sleep(recoveryTime / 4) // cheaper than the command's own polling
			output, status = c.command("status --wait 1s")
		}
		if status == 0 {
			return true
		}
		if remedies == maxRemedies || !c.applyRemedy(output) {
			c.failf(recovers, "'status --wait' fails after %d remedies: %s", remedies, output)
			return false
		}
	}
}

// applyRemedy carries out a remedy that a message names, and reports whether there was one. The
// operator follows no advice that erases data, or that needs an erased server.
func (c *cluster) applyRemedy(message string) bool {
	applied := (missingGroupAdvice.MatchString(message) && c.correctGroups()) ||
		c.confirmNewGroup(message) || c.restartAsAdvised(message)
	if applied {
		c.count("remedies", 1)
	}
	return applied
}

// addAgain takes back a removal that has not succeeded, if a message advises that. The removal
// stays pending, so the operator repeats it later.
func (c *cluster) addAgain(message string) bool {
	match := addAgainAdvice.FindStringSubmatch(message)
	if match == nil || c.pending == nil || c.nodes[parseIndex(match[1])].id != c.pending.leave {
		return false
	}
	id := c.pending.leave
	c.pending.join = 0 // the first group has already added the replacement, if there is one
	c.monitor.update(func() { c.monitor.returning[id] = true })
	c.command("members add %d=%s --learner --timeout %v", id, address(id), changeTimeout)
	c.count("remedies", 1)
	return true
}

// correctGroups restarts the servers whose --groups is incomplete. It reports whether there
// were any.
func (c *cluster) correctGroups() bool {
	wrong := c.nodesWhere(func(n *node) bool {
		return !c.plan.hasCatalog() && !slices.Equal(n.groups, c.additionalGroups())
	})
	for _, n := range wrong {
		c.restartWithGroups(n)
	}
	return len(wrong) > 0
}

func (c *cluster) confirmNewGroup(message string) (confirmed bool) {
	for _, match := range newGroupAdvice.FindAllStringSubmatch(message, -1) {
		if name := match[2]; slices.Contains(groupNames, name) && !c.monitor.group(name).exists() {
			c.command("%s", match[1])
			c.count("groups confirmed as new", 1)
			confirmed = true
		}
	}
	return confirmed
}

func (c *cluster) restartAsAdvised(message string) bool {
	if !c.undisturbed() {
		return false // the advice applies only if all members are running
	}
	matches := restartAdvice.FindAllStringSubmatch(message, -1)
	for _, match := range matches {
		c.restart(c.nodes[parseIndex(match[1])])
	}
	return len(matches) > 0
}
