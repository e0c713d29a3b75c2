package api

import "testing"

func TestARequestMayBeAFileThatAnEditorSaved(t *testing.T) {
	for _, body := range []string{`{"node":2}`, "\ufeff{\"node\":2}\r\n"} {
		var to struct{ Node int }
		if err := unmarshalStrictly([]byte(body), &to); err != nil || to.Node != 2 {
			t.Errorf("%q gives %+v, %v", body, to, err)
		}
	}
}
