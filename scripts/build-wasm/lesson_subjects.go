package main

import "strings"

// lessonSubjects has the spotlight token (see scene.ParseSpotlight) of each lesson that is about
// disks, serial numbers or members.
var lessonSubjects = map[string]string{
	"all-restart": "show:disk", "vote-kept": "show:disk", "vote-twice": "show:disk",
	"slow-follower": "show:disk", "stuck-disk": "show:disk", "stuck-disk-bug": "show:disk",
	"slow-disks": "show:disk", "slow-disks-cured": "show:disk", "damaged": "show:disk",
	"memory": "show:disk", "wiped": "show:disk",
	"answer-lost": "show:serials",
	"learner":     "show:members", "joint": "show:members", "leader-removed": "show:members",
}

// showSubject makes the stage draw the lesson's subject in all steps, so that the layout does not
// change when the subject first comes up.
func (l *lesson) showSubject() {
	token := lessonSubjects[l.Name]
	if token == "" {
		return
	}
	l.Layout = "rows"
	for i := range l.Steps {
		l.Steps[i].Named = strings.TrimSpace(l.Steps[i].Named + " " + token)
	}
}
