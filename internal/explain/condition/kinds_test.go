package condition

import "testing"

// The tests of package static check the translations.
func TestEveryKindIsFullyDeclared(t *testing.T) {
	names := map[string]bool{}
	for k := Kind(1); k < End; k++ {
		info := k.Info()
		if info.Name == "" || names[info.Name] {
			t.Errorf("kind %d needs an entry in kinds with a name of its own, not %q", k, info.Name)
		}
		names[info.Name] = true
		if info.Title == "" || info.Long == "" || info.Short == "" {
			t.Errorf("%v lacks a title, a long wording or a short one", k)
		}

		row := info.Row
		if row == (Row{}) {
			continue
		}
		if row.Icon == "" || row.Event == "" || row.Title == "" {
			t.Errorf("the row of %v lacks an icon, the text of its event or a title", k)
		}
		if found := Stored(row.Stored, row.Variant); found != k {
			t.Errorf("a stored event of %v is read as %v", k, found)
		}
	}
}
