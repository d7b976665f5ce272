package mailer

import (
	"bytes"
	"slices"
	"sync"

	"github.com/wneessen/go-mail"
)

const (
	// maxWriteBytes is how much of a mail's text the server must take within one time limit.
	maxWriteBytes = 128 << 10
	// maxBufferBytes bounds a buffer that is used for another mail.
	maxBufferBytes = 1 << 20
)

// buffers hold only zeros while they wait. The garbage collector frees the idle ones.
var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// wipe erases a mail from its buffer.
func wipe(b *bytes.Buffer) {
	clear(b.Bytes())
	b.Reset()
}

func release(b *bytes.Buffer) {
	wipe(b)
	if b.Cap() <= maxBufferBytes {
		buffers.Put(b)
	}
}

// writeText sends a mail's text, and reports whether it got as far as the dot that ends the text. It does without the
// writer of net/textproto, which visits each byte and sends 4 kB at a time.
func (c *session) writeText(m *mail.Msg) (isWhole bool, err error) {
	const goAhead, accepted = 354, 250
	if err := c.Text.PrintfLine("DATA"); err != nil {
		return false, err
	}
	if _, _, err := c.Text.ReadResponse(goAhead); err != nil {
		return false, err
	}
	if err := c.writeData(m); err != nil {
		_ = c.wire.Close() // the server would take any further command for a part of the text
		return false, err
	}
	c.wire.limit = textLimit
	c.wire.expect()
	_, _, err = c.Text.ReadResponse(accepted)
	return true, err
}

func (c *session) writeData(m *mail.Msg) error {
	text, data := buffers.Get().(*bytes.Buffer), buffers.Get().(*bytes.Buffer)
	defer release(text)
	defer release(data)
	if _, err := m.WriteTo(text); err != nil {
		return err
	}
	frameData(data, text.Bytes())
	for piece := range slices.Chunk(data.Bytes(), maxWriteBytes) {
		if _, err := c.Text.W.Write(piece); err != nil {
			return err
		}
	}
	return c.Text.W.Flush()
}

// frameData writes a text as SMTP carries it (RFC 5321, 2.3.8 and 4.5.2). Each line ends with CR and LF, a dot at its
// beginning is doubled, and a single dot follows the last line. A CR within a line becomes a space, since some servers
// take it for a line's end.
func frameData(data *bytes.Buffer, text []byte) {
	const end = ".\r\n"
	data.Grow(len(text) + len(end))
	for line := range bytes.Lines(text) {
		if line[0] == '.' {
			data.WriteByte('.')
		}
		line = bytes.TrimSuffix(bytes.TrimSuffix(line, []byte("\n")), []byte("\r"))
		if bytes.IndexByte(line, '\r') >= 0 {
			line = bytes.ReplaceAll(line, []byte("\r"), []byte(" "))
		}
		data.Write(line)
		data.WriteString("\r\n")
	}
	data.WriteString(end)
}
