package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"net/http"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

var errFileChanged = errors.New("client: the download was interrupted, and the file has changed since; " +
	"download it again")

// file is where a download is written, over one or more attempts.
type file struct {
	out     io.Writer
	written int64
	sum     hash.Hash // checksum of the bytes written so far
	failed  bool      // no further attempt can complete it
}

func (f *file) Write(p []byte) (int, error) {
	n, err := f.out.Write(p)
	f.sum.Write(p[:n])
	f.written += int64(n)
	f.failed = err != nil
	return n, err
}

// spoiled reports whether a call is a download that no further attempt can complete.
func (f *file) spoiled() bool { return f != nil && f.failed }

// fill writes the part of a file that earlier attempts have not written. The part that they wrote must match.
func (f *file) fill(whole io.Reader) error {
	again := sha256.New()
	if _, err := io.CopyN(again, whole, f.written); err != nil && err != io.EOF {
		return err
	}
	if !bytes.Equal(again.Sum(nil), f.sum.Sum(nil)) {
		f.failed = true
		return errFileChanged
	}
	_, err := io.Copy(f, whole)
	return err
}

// download makes one attempt for a file. The attempt's timeout applies only to the start of the answer.
func (c *Client) download(ctx context.Context, k *call, endpoint string) (*http.Response, []byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	late := time.AfterFunc(c.timeout, guard.Task(nil, "ending a download").Func(cancel))
	answer, err := c.send(ctx, k, endpoint)
	late.Stop()
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		read, err := readAll(answer)
		return answer, read, err
	}
	return answer, nil, k.file.fill(answer.Body)
}
