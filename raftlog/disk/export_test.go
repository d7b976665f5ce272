package disk

import "github.com/parterre/parterre/internal/segmentsize"

// SetSegmentBytes sets the segment size for logs of kind wal that are opened afterwards.
func SetSegmentBytes(n int) { segmentsize.Bytes = n }

// SegmentBytes returns the segment size.
func SegmentBytes() int { return segmentsize.Bytes }

// Device is the interface of direct writes, for devices of tests.
type Device struct {
	Use   func(path string) error
	Write func(blocks []byte, at int64) error
}

// ErrNotDirect is a device's refusal of direct writes.
var ErrNotDirect = errNotDirect

func (d *Device) use(path string) error               { return d.Use(path) }
func (d *Device) write(blocks []byte, at int64) error { return d.Write(blocks, at) }
func (d *Device) Close() error                        { return nil }

// SetDevice gives d to the logs that are opened until restore is called.
func SetDevice(d *Device) (restore func()) {
	newDevice = func() device { return d }
	return func() { newDevice = newKernelDevice }
}

// CloseFiles closes the files that Close has left open after a hung access.
func (s *Stores) CloseFiles() error { return s.backend.close() }
