package ctl

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// newDebug creates `parterre debug bundle`.
func newDebug(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "debug", Short: "Collect diagnostics for a maintainer"}
	cli.Group(root)

	b := &bundle{std: std}
	cmd := &cobra.Command{
		Use:   "bundle",
		Short: "Write diagnostics for a maintainer into one file, without secrets",
		Long: "Write diagnostics for a maintainer into one file: the cluster as this node sees it, settings, metrics,\n" +
			"goroutines, profiles, and the logs that you name. API keys, tokens, and callers' requests are removed.\n" +
			"Run it on the node's machine, as the owner of its data directory. If the node is down, only files are read.",
		Example: "  parterre debug bundle --data /var/lib/parterre\n" +
			"  journalctl -u parterre -o cat --since -2h | parterre debug bundle --data /var/lib/parterre --log -",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cli.Fail(cli.ExitFailure, b.write(cmd.Context())) },
	}

	f := cmd.Flags()
	b.registerOwner(f)
	f.StringArrayVar(&b.logs, "log", nil, "`file` with logs of the node; - = standard input; may be repeated")
	f.DurationVar(&b.cpu, "cpu", 10*time.Second, "profile the processor for this long")
	f.StringVar(&b.out, "out", "", "file to write; - = standard output (default: parterre-debug-TIME.tar.gz)")

	root.AddCommand(cmd)
	return root
}

// bundle is a debug archive that is being written.
type bundle struct {
	AskConfig
	std  cli.Streams
	logs []string
	cpu  time.Duration
	out  string

	archive *tar.Writer
	missing strings.Builder // the parts that are missing, and why
}

func (b *bundle) write(ctx context.Context) error {
	name, out, err := b.create()
	if err != nil {
		return err
	}

	packed := gzip.NewWriter(out)
	b.archive = tar.NewWriter(packed)
	fillErr := b.fill(ctx)

	// Each writer flushes into the next, and all are closed even after an error.
	closeErr := errors.Join(b.archive.Close(), packed.Close(), out.Close())
	if err := errors.Join(fillErr, closeErr); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	_, err = fmt.Fprintf(b.std.Err, "%s is written. Check its content before you send it.\n", name)
	return err
}

// create opens the file, which only its owner may read.
func (b *bundle) create() (name string, out io.WriteCloser, err error) {
	if b.out == "-" {
		return "standard output", keptOpen{b.std.Out}, nil
	}

	name = b.out
	if name == "" {
		name = "parterre-debug-" + time.Now().UTC().Format("20060102T150405Z") + ".tar.gz"
	}
	out, err = os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	return name, out, err
}

// keptOpen is a writer whose Close does nothing, for standard output.
type keptOpen struct{ io.Writer }

func (keptOpen) Close() error { return nil }

// fill adds all parts. It fails only if the archive cannot be written, since an incomplete bundle is still useful.
func (b *bundle) fill(ctx context.Context) error {
	var errs []error
	errs = append(errs, b.add("bundle.txt", []byte("written by parterre "+cli.Version()+"\n")))
	errs = append(errs, b.askNode(ctx))
	errs = append(errs, b.add("machine.txt", machine()))
	errs = append(errs, b.add("data.txt", dataFiles(b.Data)))

	for i, name := range b.logs {
		file := fmt.Sprintf("log%d.txt", i+1)
		text, err := readLog(name)
		if err != nil {
			b.noteMissing(file, err)
			continue
		}
		errs = append(errs, b.add(file, node.RedactLog(text)))
	}

	errs = append(errs, b.add("missing.txt", []byte(b.missing.String())))
	return errors.Join(errs...)
}

// askNode adds the running node's reports about itself.
func (b *bundle) askNode(ctx context.Context) error {
	// The bundle always asks through the owner's socket, a Unix socket in the data directory. If no node runs there, the
	// socket is tried all the same, so that the errors in missing.txt say what is wrong with it.
	socket := b.askedSocket()
	if socket == "" {
		socket = filepath.Join(b.Data, node.OwnerSocket)
	}
	owner := overSocket(socket)

	parts := []struct{ file, path string }{
		{"cluster.json", "/v1/cluster"},
		{"members.json", "/v1/cluster/members"},
		{"ready.json", "/readyz?verbose"},
		{"settings.yaml", "/debug/settings"},
		{"metrics.txt", "/metrics"},
		{"goroutines.txt", "/debug/pprof/goroutine?debug=2"},
		{"heap.pprof", "/debug/pprof/heap"},
		{"cpu.pprof", fmt.Sprintf("/debug/pprof/profile?seconds=%d", max(1, int(b.cpu.Seconds())))},
	}
	var errs []error
	for _, part := range parts {
		content, err := get(ctx, owner, part.path)
		if err != nil {
			b.noteMissing(part.file, err)
			continue
		}
		errs = append(errs, b.add(part.file, content))
	}
	return errors.Join(errs...)
}

// get reads a page through the owner's socket. The client always dials that socket, so the URL's host means nothing.
func get(ctx context.Context, owner *http.Client, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://owner"+path, http.NoBody)
	if err != nil {
		return nil, err
	}
	answer, err := owner.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, err
	}
	unready := path == "/readyz?verbose" && answer.StatusCode == http.StatusServiceUnavailable // a valid answer
	if answer.StatusCode != http.StatusOK && !unready {
		return nil, errors.New(answer.Status)
	}
	return body, nil
}

// noteMissing tells the user and the bundle's reader why a file is missing.
func (b *bundle) noteMissing(file string, reason error) {
	fmt.Fprintf(&b.missing, "%s: %v\n", file, reason)
	fmt.Fprintf(b.std.Err, "parterre: warning: the bundle lacks %s: %v\n", file, reason)
}

// add adds a file, without secrets.
func (b *bundle) add(file string, content []byte) error {
	if !strings.HasSuffix(file, ".pprof") { // a profile is binary
		content = node.Redact(content)
	}

	header := &tar.Header{Name: "parterre-debug/" + file, Mode: 0o600, Size: int64(len(content)), ModTime: time.Now()}

	if err := b.archive.WriteHeader(header); err != nil {
		return err
	}
	_, err := b.archive.Write(content)
	return err
}

// machine returns Linux's information about the system. On other systems it is empty.
func machine() []byte {
	var text bytes.Buffer
	for _, file := range []string{"version", "loadavg", "meminfo", "pressure/cpu", "pressure/io", "pressure/memory"} {
		if content, err := os.ReadFile("/proc/" + file); err == nil {
			fmt.Fprintf(&text, "%s:\n%s\n", file, content)
		}
	}
	return text.Bytes()
}

// dataFiles lists the files of a data directory, without their content.
func dataFiles(dir string) []byte {
	var text bytes.Buffer
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			fmt.Fprintln(&text, err)
			return nil
		}
		if info, err := entry.Info(); err == nil {
			fmt.Fprintf(&text, "%s %12d %s %s\n", info.Mode(), info.Size(), info.ModTime().UTC().Format(time.RFC3339), path)
		}
		return nil
	})
	return text.Bytes()
}

// maxLogBytes limits how much is kept from the end of a log.
const maxLogBytes = 64 << 20

// readLog returns the last lines of a file, or of standard input for "-".
func readLog(name string) ([]byte, error) {
	if name == "-" {
		return readLastLines(os.Stdin, maxLogBytes)
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	// Seeking only saves time, so its error is ignored. The extra byte shows readLastLines that the log is longer.
	if info, err := file.Stat(); err == nil && info.Size() > maxLogBytes {
		_, _ = file.Seek(-(maxLogBytes + 1), io.SeekEnd)
	}
	return readLastLines(file, maxLogBytes)
}

// readLastLines reads to the end, and returns the last lines that fit into maxBytes. It drops a line that the limit
// cuts, since the rest of that line may lack the words by which secrets and requests are recognized and removed.
func readLastLines(r io.Reader, maxBytes int) ([]byte, error) {
	const chunkBytes = 1 << 20

	var tail bytes.Buffer // keeps one byte more than the limit, which may be the end of the line before
	for atEnd := false; !atEnd; {
		n, err := tail.ReadFrom(io.LimitReader(r, chunkBytes))
		if err != nil {
			return nil, err
		}
		atEnd = n < chunkBytes
		if excess := tail.Len() - (maxBytes + 1); excess > 0 {
			tail.Next(excess) // discards the oldest bytes
		}
	}

	if tail.Len() <= maxBytes {
		return tail.Bytes(), nil
	}
	_, wholeLines, _ := bytes.Cut(tail.Bytes(), []byte("\n"))
	return wholeLines, nil
}
