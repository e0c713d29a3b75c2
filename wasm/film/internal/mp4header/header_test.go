package mp4header

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/abema/go-mp4"
)

// config has one SPS of the High profile and one PPS. doubled is that record as some builds of
// Firefox report it.
const (
	config  = "\x01\x64\x00\x32\xff" + "\xe1\x00\x04\x67\x64\x00\x32" + "\x01\x00\x02\x68\xce"
	doubled = "\x01\x64\x00\x32\xff" + "\xe1\x00\x05\x67\x67\x64\x00\x32" + "\x01\x00\x03\x68\x68\xce"
)

// trackAt returns a track of 3 s with frames at the given times. Every third one is a key frame.
func trackAt(times ...int) Track {
	track := Track{Width: 1920, Height: 1368, DurationMillis: 3000, DecoderConfig: []byte(config)}
	for i, at := range times {
		track.Samples = append(track.Samples, Sample{Size: 10 + i, TimeMillis: at, Key: i%3 == 0})
	}
	return track
}

// fileOf returns a complete file, in which every byte of sample i has the value i.
func fileOf(t *testing.T, track Track) []byte {
	t.Helper()
	file, err := Encode(track)
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range track.Samples {
		file = append(file, bytes.Repeat([]byte{byte(i)}, s.Size)...)
	}
	return file
}

// find returns the boxes at a path below the sample table.
func find(t *testing.T, file []byte, path string) []*mp4.BoxInfoWithPayload {
	t.Helper()
	var types mp4.BoxPath
	for name := range strings.SplitSeq("moov/trak/mdia/minf/stbl/"+path, "/") {
		types = append(types, mp4.StrToBoxType(name))
	}
	boxes, err := mp4.ExtractBoxWithPayload(bytes.NewReader(file), nil, types)
	if err != nil {
		t.Fatal(err)
	}
	return boxes
}

func probe(t *testing.T, file []byte) *mp4.ProbeInfo {
	t.Helper()
	info, err := mp4.Probe(bytes.NewReader(file))
	if err != nil || len(info.Tracks) != 1 {
		t.Fatalf("got %+v and error %v, want one track", info, err)
	}
	return info
}

func TestTheHeaderLocatesEverySample(t *testing.T) {
	file := fileOf(t, trackAt(0, 40, 80, 1500))
	info := probe(t, file)
	track := info.Tracks[0]
	if !info.FastStart || info.Duration != 3*uint64(info.Timescale) || len(track.Samples) != 4 ||
		track.Codec != mp4.CodecAVC1 || track.AVC.Width != 1920 || track.AVC.Height != 1368 {
		t.Fatalf("got %+v with the track %+v and the codec %+v", info, track, track.AVC)
	}
	data := file[track.Chunks[0].DataOffset:]
	for i, s := range track.Samples {
		if want := bytes.Repeat([]byte{byte(i)}, 10+i); !bytes.Equal(data[:s.Size], want) {
			t.Fatalf("sample %d is %v, want %v", i, data[:s.Size], want)
		}
		data = data[s.Size:]
	}
	mdat, err := mp4.ExtractBox(bytes.NewReader(file), nil, mp4.BoxPath{mp4.BoxTypeMdat()})
	if err != nil || len(mdat) != 1 || mdat[0].Offset+mdat[0].Size != uint64(len(file)) {
		t.Errorf("the mdat box does not end with the file: %v", err)
	}
	if keys := find(t, file, "stss")[0].Payload.(*mp4.Stss).SampleNumber; !slices.Equal(keys, []uint32{1, 4}) {
		t.Errorf("the key frames are %v, want 1 and 4", keys)
	}
}

func TestFramesArePresentedAtTheirTimes(t *testing.T) {
	for name, c := range map[string]struct{ times, want []int }{
		"one frame": {[]int{0}, []int{0}},
		"a pause":   {[]int{0, 40, 80, 1500, 1540}, []int{0, 40, 80, 1500, 1540}},
		"shifted":   {[]int{40, 80, 1540}, []int{0, 40, 1500}},
		"B-frames":  {[]int{0, 1500, 40, 80, 1540}, []int{0, 1500, 40, 80, 1540}},
	} {
		var got []int
		decodeTime := 0
		for _, s := range probe(t, fileOf(t, trackAt(c.times...))).Tracks[0].Samples {
			got = append(got, decodeTime+int(s.CompositionTimeOffset))
			decodeTime += int(s.TimeDelta)
		}
		if !slices.Equal(got, c.want) || decodeTime != 3000 {
			t.Errorf("%s: got frames at %v and the end at %d, want %v and 3000", name, got, decodeTime, c.want)
		}
	}
}

func TestColorSpaceIsStoredOnlyIfKnown(t *testing.T) {
	track := trackAt(0)
	if boxes := find(t, fileOf(t, track), "stsd/avc1/colr"); len(boxes) != 0 {
		t.Errorf("an unknown colour space is stored as %+v", boxes[0].Payload)
	}
	track.ColorSpace = ColorSpace{Primaries: "bt709", Transfer: "iec61966-2-1", Matrix: "new", FullRange: true}
	got := find(t, fileOf(t, track), "stsd/avc1/colr")[0].Payload.(*mp4.Colr)
	if got.ColourPrimaries != 1 || got.TransferCharacteristics != 13 || got.MatrixCoefficients != 2 || !got.FullRangeFlag {
		t.Errorf("got %+v, want the code points 1, 13 and 2 with full range", got)
	}
}

func TestRepeatedBytesInTheConfigurationAreRemoved(t *testing.T) {
	want := fileOf(t, trackAt(0))
	if !bytes.Contains(want, []byte("avcC"+config)) {
		t.Error("a valid configuration was changed")
	}
	track := trackAt(0)
	track.DecoderConfig = []byte(doubled)
	if !bytes.Equal(fileOf(t, track), want) {
		t.Error("the configuration was not repaired")
	}
	for size := range len(doubled) {
		track.DecoderConfig = []byte(doubled[:size])
		if _, err := Encode(track); err == nil {
			t.Errorf("a configuration that ends after %d bytes was accepted", size)
		}
	}
}

func TestInvalidTracksAreRejected(t *testing.T) {
	noKey, huge := trackAt(0, 40), trackAt(0, 40, 80)
	noKey.Samples[0].Key = false
	huge.Samples[1].Size, huge.Samples[2].Size = 1<<31-1, 1<<31-1
	for _, c := range []struct {
		track Track
		want  string
	}{
		{trackAt(), "key frame"},
		{noKey, "key frame"},
		{trackAt(0, 40, 40), "at 40 ms has no duration"},
		{trackAt(0, 3000), "at 3000 ms has no duration"},
		{huge, "4 GiB"},
	} {
		if _, err := Encode(c.track); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got the error %v, want %q", c.track.Samples, err, c.want)
		}
	}
}
