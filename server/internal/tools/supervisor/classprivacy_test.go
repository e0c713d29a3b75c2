package supervisor

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

func TestPupilsReceiveNothingOfTheLiveClustersData(t *testing.T) {
	because := func(why string) string { return fmt.Sprintf(`{"why":%q}`, why) }
	const lesson = `{"uri":"sim:?nodes=5\u0026run=AQ","tour":"figure8","left":0}`

	inSchool(t, func(s *school) {
		teacher := s.present("reef", 0)
		pupil := s.open("reef")
		pupil.hears(`{}`)
		for _, c := range []struct{ said, heard string }{
			{lesson, lesson},
			{`{"live":true,"uri":"ws://h#token=secret"}`, `{"live":true}`},
			{`{"uri":"sim:?nodes=3&store=moment&run=secret"}`, because(whyCopy)},
			{`{"uri":"sim:?store=%6doment&run=secret"}`, because(whyCopy)},
			{`{"uri":"rec:secret.raftrace"}`, because(whyNoLink)},
			{`{"why":"the key secret is too long"}`, because(whyNoLink)},
			{`{"uri":"sim:a","why":"secret","selected":"secret"}`, `{"uri":"sim:a"}`},
			{`"secret"`, because(whyNoLink)},
			{because(whyRecording), because(whyRecording)},
		} {
			teacher.say(`{"run":` + c.said + `}`)
			pupil.hears(`{"run":` + c.heard + `}`)
		}
	})
}

func TestTheWebUIGivesTheReasonsThatAreForwarded(t *testing.T) {
	source, err := os.ReadFile("../../../../static/features/classroom/class-presenter.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, why := range reasonsNotShared {
		if !strings.Contains(string(source), `"`+why+`"`) {
			t.Errorf("class-presenter.js lacks the reason %q", why)
		}
	}
}

func TestOnlyThePresenterReceivesTheViewerKey(t *testing.T) {
	inSchool(t, func(s *school) {
		guard := s.classes.guard
		guard.Keys = true
		greet := func(key string) *desk {
			d := s.open("reef?present")
			d.say(fmt.Sprintf(`{"token":%q}`, key))
			return d
		}

		for _, key := range []string{"", authz.ViewerKey(guard)} {
			greet(key).ends(websocket.StatusPolicyViolation,
				"presenting needs the first URL that Raftarium printed when it was started")
		}
		greet(authz.OwnerKey(guard)).hears(
			fmt.Sprintf(`{"pupils":0,"host":"school:80","key":%q}`, authz.ViewerKey(guard)))
		s.open("reef").hears(`{}`)
	})
}

func TestAPresenterWithARevokedTokenIsDisconnected(t *testing.T) {
	inSchool(t, func(s *school) {
		teacher := s.present("reef", 0)
		pupil := s.open("reef")
		pupil.hears(`{}`)
		teacher.hears(`{"pupils":1,"host":"school:80"}`)

		s.classes.guard.Token = "another"
		teacher.say(`{"moment":1}`)
		teacher.ends(statusWrongCredential, denial.BadToken)
		pupil.hears(`{"away":true}`)
	})
}
