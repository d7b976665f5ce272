package ctl

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/oauth2"
)

// session holds the tokens that `parterre login` stores for other commands in the user's configuration directory. They
// come from an OpenID Connect provider, whose address is Issuer. ACR is that standard's name for the kind of sign-in.
type session struct {
	Issuer       string    `json:"issuer"`
	Client       string    `json:"client"`
	ClientSecret string    `json:"client_secret,omitempty"`
	Scopes       []string  `json:"scopes"`
	ACR          string    `json:"acr,omitempty"`
	IDToken      string    `json:"id_token"`
	ExpiresAt    time.Time `json:"expires_at"`
	RefreshToken string    `json:"refresh_token,omitempty"`
}

// renewBefore is the remaining lifetime below which a token is renewed.
const renewBefore = 30 * time.Second

func sessionFile() (string, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, "parterre", "login.json"), nil
}

func readSession() (*session, error) {
	file, err := sessionFile()
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	s := new(session)
	if err := json.Unmarshal(text, s); err != nil {
		return nil, err
	}
	return s, nil
}

// write replaces the file atomically. Only the owner can read a file from os.CreateTemp.
func (s *session) write() error {
	file, err := sessionFile()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}

	next, err := os.CreateTemp(filepath.Dir(file), "login")
	if err != nil {
		return err
	}
	writeErr := json.NewEncoder(next).Encode(s)
	closeErr := next.Close()
	if err := errors.Join(writeErr, closeErr); err != nil {
		_ = os.Remove(next.Name())
		return err
	}

	if err := os.Rename(next.Name(), file); err != nil {
		_ = os.Remove(next.Name())
		return err
	}
	return nil
}

func removeSession() error {
	file, err := sessionFile()
	if err != nil {
		return err
	}
	err = os.Remove(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// signedIn returns the signed-in user's token, or "" if there is no session. If renewal fails, it returns the old
// token: a node that needs a token then reports the problem.
func signedIn(ctx context.Context) string {
	s, err := readSession()
	if err != nil {
		return ""
	}
	if time.Until(s.ExpiresAt) < renewBefore && s.RefreshToken != "" {
		if renewed, err := renew(ctx); err == nil {
			s = renewed
		}
	}
	return s.IDToken
}

// renew asks the provider for a new token. Only one command renews at a time, since many providers treat a reused
// refresh token as stolen.
func renew(ctx context.Context) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	file, err := sessionFile()
	if err != nil {
		return nil, err
	}
	// The lock is on the directory, since write replaces the file. Closing the directory releases it.
	dir, err := os.Open(filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX); err != nil {
		return nil, err
	}

	s, err := readSession()
	if err != nil {
		return nil, err
	}
	if time.Until(s.ExpiresAt) >= renewBefore { // another command has renewed it while this one waited for the lock
		return s, nil
	}

	provider, config, err := s.provider(ctx)
	if err != nil {
		return nil, err
	}
	answer, err := config.TokenSource(forTokens(ctx), &oauth2.Token{RefreshToken: s.RefreshToken}).Token()
	if err != nil {
		return nil, err
	}

	// take verifies the new ID token, and puts the tokens into s.
	if _, err := s.take(ctx, provider, answer); err != nil {
		return nil, err
	}
	if err := s.write(); err != nil {
		return nil, err
	}
	return s, nil
}
