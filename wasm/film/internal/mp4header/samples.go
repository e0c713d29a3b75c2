package mp4header

import (
	"fmt"
	"slices"

	"github.com/abema/go-mp4"
)

// sampleTable returns the box that locates each sample in time and in the file. All samples form
// one chunk. The argument offsets holds that chunk's position in the file.
func sampleTable(track Track, offsets *mp4.Stco) (box, error) {
	entry, err := sampleEntry(track)
	if err != nil {
		return box{}, err
	}
	timing, err := sampleTiming(track)
	if err != nil {
		return box{}, err
	}
	count := uint32(len(track.Samples))
	sizes, keys := &mp4.Stsz{SampleCount: count}, &mp4.Stss{}
	for i, s := range track.Samples {
		sizes.EntrySize = append(sizes.EntrySize, uint32(s.Size))
		if s.Key {
			keys.SampleNumber = append(keys.SampleNumber, uint32(i+1))
			keys.EntryCount++
		}
	}
	chunks := &mp4.Stsc{EntryCount: 1, Entries: []mp4.StscEntry{
		{FirstChunk: 1, SamplesPerChunk: count, SampleDescriptionIndex: 1}}}
	return newBox(&mp4.Stbl{}, slices.Concat(
		[]box{newBox(&mp4.Stsd{EntryCount: 1}, entry)},
		timing,
		[]box{newBox(keys), newBox(chunks), newBox(sizes), newBox(offsets)})...), nil
}

// sampleTiming returns the boxes with the samples' decoding and presentation times.
//
// WebCodecs reports only presentation times, so the nth sample is decoded at the nth smallest of
// them. The two times differ only if the encoder reorders frames (B-frames).
func sampleTiming(track Track) ([]box, error) {
	var times []int
	for _, s := range track.Samples {
		times = append(times, s.TimeMillis)
	}
	reordered := !slices.IsSorted(times)
	slices.Sort(times)
	times = append(times, times[0]+track.DurationMillis)

	durations := &mp4.Stts{}
	shifts := &mp4.Ctts{Version: 1} // version 1 allows negative offsets
	for i, s := range track.Samples {
		duration := times[i+1] - times[i]
		if duration <= 0 {
			return nil, fmt.Errorf("the video frame at %d ms has no duration", times[i])
		}
		last := len(durations.Entries) - 1
		if last >= 0 && durations.Entries[last].SampleDelta == uint32(duration) {
			durations.Entries[last].SampleCount++
		} else {
			durations.Entries = append(durations.Entries,
				mp4.SttsEntry{SampleCount: 1, SampleDelta: uint32(duration)})
		}
		shifts.Entries = append(shifts.Entries,
			mp4.CttsEntry{SampleCount: 1, SampleOffsetV1: int32(s.TimeMillis - times[i])})
	}
	durations.EntryCount = uint32(len(durations.Entries))
	shifts.EntryCount = uint32(len(shifts.Entries))
	if reordered {
		return []box{newBox(durations), newBox(shifts)}, nil
	}
	return []box{newBox(durations)}, nil
}
