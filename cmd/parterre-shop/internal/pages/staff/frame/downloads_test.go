package frame

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestAFileThatFailsHalfwayDoesNotArriveAsWhole(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := &Visit{Server: &Server{Log: slog.New(slog.DiscardHandler)}, W: w, R: r}
		_ = SendFile(v, "journal.csv", "text/csv", func(out io.Writer) error {
			_, _ = out.Write(make([]byte, 1<<16))
			return errors.New("the database has gone")
		})
	}))
	defer server.Close()
	answer, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	if _, err := io.ReadAll(answer.Body); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the download ends with %v", err)
	}
}
