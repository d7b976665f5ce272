package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

// This file reads an object from a bucket with one request, and resumes if the connection breaks or stalls. A store may
// close a connection that was opened ahead and has waited for its turn.

const (
	// maxResumes is how often in a row a download is resumed without getting a byte.
	maxResumes = 3
	// maxSilence is how long a read waits for a byte before the connection counts as broken.
	maxSilence = time.Minute
)

// download is the content of an object.
type download struct {
	ctx     context.Context
	client  minio.Core
	bucket  string
	key     string
	etag    string
	body    io.ReadCloser
	offset  int64
	resumes int           // since the last byte
	silence time.Duration // maxSilence, except in tests
}

func startDownload(ctx context.Context, client *minio.Client, bucket, key string) (io.ReadCloser, error) {
	core := minio.Core{Client: client}
	body, info, _, err := core.GetObject(ctx, bucket, key, minio.GetObjectOptions{})
	if isMissing(err) {
		return nil, fmt.Errorf("%w: %w", fs.ErrNotExist, err)
	}
	if err != nil {
		return nil, err
	}
	return &download{
		ctx: ctx, client: core, bucket: bucket, key: key, etag: info.ETag, body: body, silence: maxSilence,
	}, nil
}

func isMissing(err error) bool { return minio.ToErrorResponse(err).Code == minio.NoSuchKey }

func (d *download) Read(b []byte) (int, error) {
	for {
		// Partial result: the bytes before a break count.
		n, err := d.readBody(b)
		d.offset += int64(n)
		if n > 0 {
			d.resumes = 0
		}
		if err == nil || errors.Is(err, io.EOF) {
			return n, err
		}

		if resumeErr := d.resume(); resumeErr != nil {
			// err is not wrapped, since readers take io.ErrUnexpectedEOF for the end of a short object.
			return n, fmt.Errorf("archive: reading %s broke off after %d bytes (%v): %w", d.key, d.offset, err, resumeErr)
		}
		if n > 0 {
			return n, nil
		}
	}
}

// readBody reads from the present connection, and closes it if no byte arrives in time.
func (d *download) readBody(b []byte) (int, error) {
	body := d.body
	timer := time.AfterFunc(d.silence, fatalOnPanic.Func(func() { _ = body.Close() }))
	n, err := body.Read(b)

	hasStalled := !timer.Stop()
	if hasStalled && err != nil && !errors.Is(err, io.EOF) {
		return n, fmt.Errorf("the store sent nothing for %v", d.silence)
	}
	return n, err
}

// resume asks for the rest of the object, unless the object has changed.
func (d *download) resume() error {
	if d.resumes == maxResumes {
		return errors.New("the connection keeps breaking")
	}
	d.resumes++

	var rest minio.GetObjectOptions
	rest.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	body, info, header, err := d.client.GetObject(d.ctx, d.bucket, d.key, rest)
	if err != nil {
		return err
	}

	isRest := strings.HasPrefix(header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.offset))
	if !isRest || d.etag == "" || info.ETag != d.etag {
		_ = body.Close()
		return errors.New("the store did not send the rest of the same object")
	}
	_ = d.body.Close()
	d.body = body
	return nil
}

func (d *download) Close() error { return d.body.Close() }
