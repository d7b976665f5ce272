package disk

import (
	"errors"
	"io"
	"log/slog"
	"unsafe"

	"github.com/parterre/parterre/internal/segmentsize"
)

const (
	// blockBytes is the unit of direct writes: a multiple of every disk's sector size.
	blockBytes = 4 << 10
	// directBytes is the longest append that is written directly.
	directBytes = 1 << 20
	// zerosAhead is how much of a segment is filled with zeros at a time. An append to blocks that are only reserved
	// also changes the file system's own records, and waits for them after the data.
	zerosAhead = 256 << 10
)

// errNotDirect means that the kernel, the file system or the disk refuses direct writes. Nothing was written.
var errNotDirect = errors.New("disk: direct writes are not possible")

// errDeviceBusy means that the kernel has no room for this write, but may have room for the next.
var errDeviceBusy = errors.New("disk: the kernel has no room for a direct write")

// device writes whole blocks of one file at a time, past the page cache.
type device interface {
	// use selects the file for the following writes.
	use(path string) error
	// write returns when the blocks are durable.
	write(blocks []byte, at int64) error
	io.Closer
}

// directWriter appends to the segments of one log with a device. raft-wal makes one append at a time.
type directWriter struct {
	device  device // nil = the log is written through the page cache
	logger  *slog.Logger
	metrics *metrics

	segment *segmentFile // the file that the device uses
	buffer  []byte       // aligned; starts with the content of the segment's last block
	end     int64        // offset at which that content ends; -1 = the buffer is stale
	filled  int64        // up to this offset the segment has written blocks
}

// append writes b durably at the end of a segment. It returns false if the caller must write and fsync b itself.
//
// The segment's last block is written again with its earlier content in front, so a torn write leaves that unchanged.
func (w *directWriter) append(f *segmentFile, b []byte, at int64) (written bool, err error) {
	if len(b) > directBytes || w.device == nil {
		return false, nil
	}
	switch err = w.write(f, b, at); {
	case errors.Is(err, errDeviceBusy):
		return false, nil
	case errors.Is(err, errNotDirect):
		w.logger.Debug("the log is written through the page cache", "reason", err)
		return false, w.Close()
	}
	return err == nil, err
}

// Close closes the device. No append may be under way.
func (w *directWriter) Close() error {
	device := w.device
	w.device, w.segment, w.buffer = nil, nil, nil
	if device == nil {
		return nil
	}
	return device.Close()
}

func (w *directWriter) write(f *segmentFile, b []byte, at int64) error {
	if err := w.use(f); err != nil {
		return err
	}
	block := at &^ (blockBytes - 1)
	kept := int(at - block)
	if kept > 0 && at != w.end {
		if _, err := f.ReadAt(w.buffer[:kept], block); err != nil {
			return err
		}
	}
	w.end = -1
	used := kept + copy(w.buffer[kept:], b)
	length := (used + blockBytes - 1) &^ (blockBytes - 1)
	if block+int64(length) > w.filled {
		if len(b) < zerosAhead/8 { // zeros ahead of long appends would double the bytes written
			length = max(length, min(length+zerosAhead, int(int64(segmentsize.Bytes)-block)&^(blockBytes-1)))
		}
		w.filled = block + int64(length)
	}
	clear(w.buffer[used:length])
	if err := w.device.write(w.buffer[:length], block); err != nil {
		return err
	}
	copy(w.buffer, w.buffer[used&^(blockBytes-1):used])
	w.end = at + int64(len(b))
	return nil
}

// use turns the device to a segment.
func (w *directWriter) use(f *segmentFile) error {
	if w.segment == f {
		return nil
	}
	w.segment = nil
	if err := w.device.use(f.file.Name()); err != nil {
		return err
	}
	w.segment, w.end, w.filled = f, -1, 0
	if w.buffer == nil {
		b := make([]byte, directBytes+zerosAhead+3*blockBytes)
		w.buffer = b[-uintptr(unsafe.Pointer(unsafe.SliceData(b)))%blockBytes:]
	}
	return nil
}
