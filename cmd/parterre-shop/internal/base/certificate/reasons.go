package certificate

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
)

// maxAnswerBytes has room for the longest chain of certificates.
const maxAnswerBytes = 1 << 20

// reasons logs why the authority found a challenge invalid (RFC 8555, 8). autocert drops that.
type reasons struct {
	network http.RoundTripper
	log     *slog.Logger
}

func (r reasons) RoundTrip(request *http.Request) (*http.Response, error) {
	answer, err := r.network.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxAnswerBytes))
	if err := errors.Join(err, answer.Body.Close()); err != nil {
		return nil, err
	}
	answer.Body = io.NopCloser(bytes.NewReader(text))
	var authorization struct {
		Challenges []struct{ Error struct{ Detail string } }
	}
	_ = json.Unmarshal(text, &authorization) // other answers have no challenges
	for _, challenge := range authorization.Challenges {
		if challenge.Error.Detail != "" {
			r.log.Warn("the authority could not verify the shop's name", "why", challenge.Error.Detail)
		}
	}
	return answer, nil
}
