package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/internal/guard"
)

// signInConfig names the OpenID Connect provider whose tokens a node accepts in place of API keys. A claim is a field
// of such a token. The claims acr and amr say how the user has signed in: at which level, and by which methods.
type signInConfig struct {
	Issuer     string `yaml:"oidc-issuer"`
	Audience   string `yaml:"oidc-audience"`
	RolesClaim string `yaml:"oidc-roles-claim"`
	RoleMap    string `yaml:"oidc-role-map"`
	ACR        string `yaml:"oidc-acr"`
	AMR        string `yaml:"oidc-amr"`
}

func (c *signInConfig) register(f *pflag.FlagSet) {
	f.StringVar(&c.Issuer, "oidc-issuer", "",
		"https URL of an OpenID Connect provider whose tokens the node accepts in place of API keys. If empty, the "+
			"node accepts no provider's tokens.")
	f.StringVar(&c.Audience, "oidc-audience", "",
		"Parterre's client ID at --oidc-issuer. The node refuses tokens for other clients.")
	f.StringVar(&c.RolesClaim, "oidc-roles-claim", c.RolesClaim,
		"claim (field of a token) that lists the roles. Use dots to name a nested field.")
	f.StringVar(&c.RoleMap, "oidc-role-map", "",
		"list of name=role that maps the provider's role names to Parterre's roles. Names that are not in the list "+
			"are ignored. (default: the provider uses Parterre's role names)")
	f.StringVar(&c.ACR, "oidc-acr", "",
		"list of accepted values of the claim acr (the level of the sign-in). A token must have one of these values. "+
			"If empty, the claim is not checked.")
	f.StringVar(&c.AMR, "oidc-amr", "",
		"list of accepted values of the claim amr (the methods of the sign-in), such as mfa. A token must have one of "+
			"these values. If empty, the claim is not checked.")
}

// settings returns the validated sign-in settings, or nil if there is no provider.
func (c *signInConfig) settings() (*signin.Settings, error) {
	if c.Issuer == "" {
		needIssuer := map[string]string{
			"oidc-audience": c.Audience, "oidc-role-map": c.RoleMap, "oidc-acr": c.ACR, "oidc-amr": c.AMR,
		}
		for flag, value := range needIssuer {
			if value != "" {
				return nil, FlagError(flag, "only with --oidc-issuer")
			}
		}
	}

	// All errors are collected, so that the operator sees them at once.
	s := &signin.Settings{Issuer: c.Issuer, Audience: c.Audience, RolesClaim: c.RolesClaim}
	var rolesErr, acrErr, amrErr error
	s.Roles, rolesErr = c.roles()
	s.ACR, acrErr = splitList("oidc-acr", c.ACR)
	s.AMR, amrErr = splitList("oidc-amr", c.AMR)
	errs := []error{rolesErr, acrErr, amrErr}
	if slices.Contains(strings.Split(c.RolesClaim, "."), "") {
		errs = append(errs, FlagError("oidc-roles-claim", "%q is not the name of a claim", c.RolesClaim))
	}

	if c.Issuer == "" {
		return nil, errors.Join(errs...)
	}
	errs = append(errs, c.checkProvider())
	return s, errors.Join(errs...)
}

// start returns a function that verifies tokens until ctx ends, or nil if there is no provider.
func (c *signInConfig) start(ctx context.Context, log *slog.Logger) func(context.Context, string) (*access.Grant, error) {
	settings, _ := c.settings() // they were validated
	if settings == nil {
		return nil
	}

	settings.Logger = log
	verifier := signin.New(*settings)
	task := guard.Task(log, "reading the provider's keys")
	task.Go(task.Restarting(ctx, func() { verifier.Run(ctx) }))
	return verifier.Check
}

func (c *signInConfig) checkProvider() error {
	if err := CheckIssuer(c.Issuer); err != nil {
		return FlagError("oidc-issuer", "%w", err)
	}
	if c.Audience == "" {
		return FlagError("oidc-issuer", "needs --oidc-audience, since the provider also issues tokens for other clients")
	}
	return nil
}

// CheckIssuer requires a provider's address that cannot be spoofed: HTTPS, or HTTP on this machine.
func CheckIssuer(issuer string) error {
	u, err := url.Parse(issuer)
	if err != nil {
		return errors.New("it is no valid URL") // err would repeat a password
	}

	isLocal := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	isSafe := u.Scheme == "https" || (u.Scheme == "http" && isLocal)
	if u.Host == "" || !isSafe {
		return errors.New("want https://…, or http://… on this machine")
	}
	return nil
}

// roles parses --oidc-role-map into a map from the provider's roles to ours.
func (c *signInConfig) roles() (map[string]string, error) {
	pairs, err := splitList("oidc-role-map", c.RoleMap)
	if err != nil {
		return nil, err
	}

	roles := map[string]string{}
	for _, pair := range pairs {
		at := strings.LastIndexByte(pair, '=')      // the provider's name may have equals signs, and ours has none
		if at < 1 || ops.RoleOf(pair[at+1:]) == 0 { // the provider's name is missing, or our role is unknown
			return nil, FlagError("oidc-role-map",
				"%q is not word=role, with reader, seller, pricing, box_office, gate, planner, gateway or "+
					"operator for the role", pair)
		}
		roles[pair[:at]] = pair[at+1:]
	}
	return roles, nil
}

// splitList splits a list at its commas.
func splitList(flag, text string) ([]string, error) {
	if text == "" {
		return nil, nil
	}

	list := strings.Split(text, ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
		if list[i] == "" {
			return nil, FlagError(flag, "%q has an empty entry", text)
		}
	}
	return list, nil
}
