//go:build unix

package main

// This file selects the browser tests of each tier of checks.

import (
	"maps"
	"slices"
	"strings"
)

// shortBrowserTests matches the browser tests of 'make test'.
const shortBrowserTests = "^(TestAVisitorBreaksTheClusterInThePage|TestAttachByTheAddress)$"

// ciBrowserTests maps the names of tests to the mode of the page that each covers. .ci/run runs
// them in addition to shortBrowserTests. Every ModeName in static/page/mode.js must be listed.
var ciBrowserTests = map[string]string{
	"TestTheFirstScreenOffersFaultsAndRepairs":               "welcome",
	"TestANewcomerBreaksTheLiveClusterAndReplaysTheElection": "welcome",
	"TestTheActionBar": "explore",
	"TestKillTheLeaderDuringAReplayKillsThePresentLeader":      "explore",
	"TestAVisitorBreaksTheLiveCluster":                         "explore",
	"TestThePageIsolatesTheLeaderOfAnAttachedCluster":          "explore",
	"TestThePageRunsWhatTheProgramRuns":                        "explore",
	"TestWebGLPaintsWhatTheStillPictureShows":                  "explore",
	"TestEscapeClosesTheTopmostLayer":                          "explore",
	"TestTheSequenceDiagramIsReadAndShared":                    "explore",
	"TestTheAddressAndLinksKeepTheSequenceDetails":             "explore",
	"TestAPlaceIsRestored":                                     "explore",
	"TestAChangeOfSourceClosesEveryTool":                       "explore",
	"TestAClusterWithoutServersIsUnknownAndThatTimeIsAnOutage": "explore",
	"TestAnOpenPageFollowsRestartsOfRun":                       "explore",
	"TestAKeySurvivesAndStaysOutOfSight":                       "explore",
	"TestScrollingMovesNoSlider":                               "explore",
	"TestModesLeaveNothingBehind":                              "presentation",
	"TestAGoalIsReachedByTheVisitorsOwnRoute":                  "course",
	"TestALessonIsTakenInTheCalmLayout":                        "lesson",
	"TestADareIsKeptByTheRulesAndWonWithoutOne":                "dare",
	"TestAFrameShowsAPartOfARun":                               "embed",
	"TestTheFirstLevelIsSolvedInTheEditor":                     "levels",
	"TestAVerdictIsShownAndItsRunBranches":                     "lab",
	"TestTheBoardAnswersAndPlaysItsRuns":                       "position",
	"TestAnAnswerPlaysAndLeadsToExploreInASite":                "answer",
	"TestTheButtonsOfAComparisonActOnTheSelectedRun":           "answer",
	"TestARunFollowsItsScript":                                 "script",
	"TestALinkOpensItsScriptAsALesson":                         "lesson",

	// These test 'raftarium export', and cover no mode.
	"TestMermaidAcceptsTheExportOfEveryLesson":     "",
	"TestMermaidShowsUsersTextAsText":              "",
	"TestExportedDiagramsShowAwkwardKeysAndValues": "",
}

// ciBrowserPattern matches the tests in ciBrowserTests.
var ciBrowserPattern = "^(" + strings.Join(slices.Sorted(maps.Keys(ciBrowserTests)), "|") + ")$"
