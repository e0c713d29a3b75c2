package main

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// howTo tells who has built the site what to do with it.
//
//go:embed site.txt
var howTo string

// workerName is the site's service worker. It stands beside index.html, as it may serve nothing
// that lies above it.
const workerName = "service-worker.js"

// updateScript is inlined in the site's index.html, and reloads it after a deployment.
const updateScript = "site-update.js"

// site is the page as files for a static web host, below one folder whose name says which build
// it is: so files of two builds never mix, whatever caches stand between, and all may be kept for
// ever but those at the top.
type site struct {
	build  string
	files  map[string][]byte // by their names in static
	ask    map[string][]byte // the files of Ask, by their names in askDir
	policy string            // the content security policy
}

// writeSite writes the page as it stands in static into a folder of its own. With compressed
// copies beside the files if packed.
func writeSite(o options) error {
	root, to, packed, cache := o.root, o.site, o.release, o.cache
	s, err := readSite(filepath.Join(root, "static"))
	if err != nil {
		return fmt.Errorf("gathering the site: %w", err)
	}
	shown, err := cachedShowFiles(cache, s.files["dist/"+scenariosName],
		s.files["dist/"+museumName], o.address)
	if err != nil {
		return err
	}
	top, err := s.top(filepath.Join(root, "static"))
	if err != nil {
		return fmt.Errorf("making the site's index.html: %w", err)
	}
	if err := clear(to); err != nil {
		return err
	}
	all := map[string][]byte{}
	for name, body := range s.files {
		all[path.Join(s.build, name)] = body
	}
	maps.Copy(all, top)
	maps.Copy(all, shown)
	maps.Copy(all, s.askFiles(o.address, shown))
	all["index.html"] = []byte(withPreview(string(top["index.html"]), o.address))
	total := 0
	for _, name := range slices.Sorted(maps.Keys(all)) {
		file := filepath.Join(to, filepath.FromSlash(name))
		if err := putFile(file, all[name]); err != nil {
			return err
		}
		total += len(all[name])
		if !packed || !wanted(name) || len(all[name]) < smallest {
			continue
		}
		if err := packBeside(file, all[name], cache); err != nil {
			return err
		}
	}
	fmt.Printf("%-40s %9d bytes in %d files\n", to+", build "+s.build, total, len(all))
	return nil
}

// clear empties the folder of a site, and refuses one that holds something else.
func clear(to string) error {
	entries, err := os.ReadDir(to)
	if os.IsNotExist(err) || err == nil && len(entries) == 0 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("emptying the site's folder: %w", err)
	}
	if _, err := os.Stat(filepath.Join(to, workerName)); err != nil {
		return fmt.Errorf("%s holds something that is no site: give an empty folder", to)
	}
	return inuse.RemoveAll(to)
}

func putFile(name string, body []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return inuse.WriteFile(name, body, 0o644)
}

// packBeside writes compressed copies for hosts that look for them beside a file.
func packBeside(name string, body []byte, cache string) error {
	for _, p := range packersOf(name) {
		copied, err := compressed(body, p, cache)
		if err != nil {
			return fmt.Errorf("compressing %s: %w", name, err)
		}
		if err := inuse.WriteFile(name+p.suffix, copied, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// readSite takes what the page asks for of its files: no tests, no sheets that are joined in
// another one, no compressed copies.
func readSite(from string) (*site, error) {
	s := &site{files: map[string][]byte{}, ask: map[string][]byte{}}
	err := filepath.WalkDir(from, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		rel, err := filepath.Rel(from, name)
		if err != nil {
			return err
		}
		if rel = filepath.ToSlash(rel); !inSite(rel) {
			return nil
		}
		if inAsk, ok := strings.CutPrefix(rel, askDir+"/"); ok {
			s.ask[strings.TrimSuffix(inAsk, ".gz")], err = readUnpacked(name)
		} else {
			s.files[rel], err = os.ReadFile(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if s.files["dist/manifest.json"] == nil {
		return nil, fmt.Errorf("there is no dist/manifest.json in %s: nothing is built", from)
	}
	s.build, err = s.name(filepath.Join(from, workerName), filepath.Join(from, "index.html"))
	return s, err
}

// inSite says which files of static the page asks for.
func inSite(name string) bool {
	switch dir, ext := path.Dir(name), path.Ext(name); {
	case ext == ".js" && name != workerName, name == editorResetSheet, isStoredPage(name):
		return true
	case strings.HasPrefix(dir, earlierDir+"/"):
		return true
	case strings.HasPrefix(dir, catalogDir):
		return false
	case strings.HasPrefix(dir, "features/"):
		return ext == ".js" || ext == ".css" || ext == ".txt"
	case dir == "dist", strings.HasPrefix(dir, "dist/") && !strings.HasPrefix(name, packedDir):
		return ext != ".br" && ext != ".gz" && !strings.HasPrefix(path.Base(name), ".")
	}
	return false
}

// name is a build's: another one for each change of a file.
func (s *site) name(more ...string) (string, error) {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		fmt.Fprintf(sum, "%s %s\n", name, hash(s.files[name]))
	}
	for _, name := range more {
		body, err := os.ReadFile(name)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(sum, hash(body))
	}
	return hex.EncodeToString(sum.Sum(nil))[:12], nil
}

// top makes what lies beside the build's folder.
func (s *site) top(from string) (map[string][]byte, error) {
	page, err := os.ReadFile(filepath.Join(from, "index.html"))
	if err != nil {
		return nil, err
	}
	handler, err := os.ReadFile(filepath.Join(from, "handler.go"))
	if err != nil {
		return nil, err
	}
	if s.policy, err = policyIn(string(handler)); err != nil {
		return nil, err
	}
	index, err := s.index(string(page), s.policy)
	if err != nil {
		return nil, err
	}
	worker, err := os.ReadFile(filepath.Join(from, workerName))
	if err != nil {
		return nil, err
	}
	about, err := s.about()
	if err != nil {
		return nil, err
	}
	licenses, err := os.ReadFile(filepath.Join(from, "licenses.txt"))
	if err != nil {
		return nil, err
	}
	return map[string][]byte{"index.html": []byte(index), "README.txt": []byte(howTo),
		"LICENSES.txt": licenses, workerName: append(about, worker...)}, nil
}

// isRarelyUsed reports whether base names a program that is not stored for offline use.
func isRarelyUsed(base string) bool {
	return isEtcd(base) || isScriptProgram(base) || isDiagramsProgram(base)
}

// about is the line that a site's service worker begins with: which build it keeps, and which files
// that are beside the page.
func (s *site) about() ([]byte, error) {
	var files []string
	optional := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		if isLabFile(name) {
			optional["lab"] = append(optional["lab"], path.Join(s.build, name))
		} else if code := languageOf(name); code != "" {
			optional[code] = append(optional[code], path.Join(s.build, name))
		} else if !isRarelyUsed(path.Base(name)) {
			files = append(files, path.Join(s.build, name))
		}
	}
	b, err := json.Marshal(struct {
		Build    string              `json:"build"`
		Files    []string            `json:"files"`
		Optional map[string][]string `json:"optional"`
	}{s.build, files, optional})
	return []byte("self.site = " + string(b) + ";\n"), err
}

var (
	links = regexp.MustCompile(`(\s(?:src|href)=")([a-z][a-z0-9/_.-]*")`)
	texts = regexp.MustCompile(`"([^"]*)"`)
)

// index is the page that names the files where they lie, and the policy that no host would send.
func (s *site) index(page, policy string) (string, error) {
	const open, head = `<html lang="en">`, charsetTag
	if strings.Count(page, open) != 1 || strings.Count(page, head) != 1 {
		return "", fmt.Errorf("index.html does not have %s and %s once each", open, head)
	}
	page = links.ReplaceAllString(page, "${1}"+s.build+"/${2}")
	page = strings.ReplaceAll(page, s.build+`/ask/"`, `ask/"`) // it lies outside the build's folder
	page = strings.Replace(page, open, `<html lang="en" data-site="`+s.build+`">`, 1)
	// Browsers convert line endings before they compute a script's hash.
	script := strings.ReplaceAll(string(s.files[updateScript]), "\r\n", "\n")
	sum := sha256.Sum256([]byte(script))
	policy = strings.Replace(policy, "script-src ",
		"script-src 'sha256-"+base64.StdEncoding.EncodeToString(sum[:])+"' ", 1)
	page = strings.Replace(page, "<script ", "<script>"+script+"</script>\n<script ", 1)
	return withPolicy(page, policy), nil
}

const charsetTag = `<meta charset="utf-8">`

// withPolicy adds the content security policy to a page, because a static host sends no header.
func withPolicy(page, policy string) string {
	return strings.Replace(page, charsetTag, charsetTag+"\n"+
		`<meta http-equiv="Content-Security-Policy" content="`+policy+`">`, 1)
}

// policyIn reads the content security policy where package static has it. What only a header may
// say is left out; everything else holds in a site too.
func policyIn(handler string) (string, error) {
	_, rest, ok := strings.Cut(handler, "const policy = ")
	text, _, more := strings.Cut(rest, "\n\n")
	if !ok || !more {
		return "", fmt.Errorf("static/handler.go has no policy")
	}
	var whole strings.Builder
	for _, m := range texts.FindAllStringSubmatch(text, -1) {
		whole.WriteString(m[1])
	}
	var kept []string
	for part := range strings.SplitSeq(whole.String(), ";") {
		if part = strings.TrimSpace(part); !strings.HasPrefix(part, "frame-ancestors") {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, "; "), nil
}
