package archive

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// This file reads which store and region the variables and the profile of Amazon's tools name.

// setting is a value, and the words that tell an operator where it stands. The zero value is no setting.
type setting struct{ value, source string }

func newSetting(value, source string) setting {
	if value == "" {
		return setting{}
	}
	return setting{value, source}
}

func firstVariable(names ...string) setting {
	for _, name := range names {
		if value := os.Getenv(name); value != "" {
			return setting{value, name}
		}
	}
	return setting{}
}

// awsSettings has the sections of ~/.aws/config and ~/.aws/credentials, and their settings by name. A setting that is
// indented below "s3 =" has a name such as s3.endpoint_url.
type awsSettings map[string]map[string]setting

func readAWSSettings() awsSettings {
	all := awsSettings{}
	home, _ := os.UserHomeDir() // a service may have none
	all.read(cmp.Or(os.Getenv("AWS_CONFIG_FILE"), filepath.Join("/", home, ".aws", "config")))
	all.read(cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), filepath.Join("/", home, ".aws", "credentials")))
	return all
}

func (a awsSettings) read(file string) {
	text, _ := os.ReadFile(file) // an unreadable file gives no credentials either

	var section, parent string
	for line := range strings.Lines(string(text)) {
		if header, is := strings.CutPrefix(strings.TrimSpace(line), "["); is {
			header, _, _ = strings.Cut(header, "]")
			section = strings.TrimPrefix(strings.Join(strings.Fields(header), " "), "profile ")
			parent = ""
			continue
		}

		key, value, isSetting := strings.Cut(line, "=")
		name := strings.ToLower(strings.TrimSpace(key))
		value = strings.TrimSpace(value)
		switch isIndented := strings.TrimLeft(key, " \t") != key; {
		case !isSetting, strings.HasPrefix(name, "#"), strings.HasPrefix(name, ";"):
		case isIndented && parent != "":
			a.set(section, parent+"."+name, newSetting(value, name+" in "+file))
		case value == "":
			parent = name
		default:
			parent = ""
			a.set(section, name, newSetting(value, name+" in "+file))
		}
	}
}

func (a awsSettings) set(section, name string, s setting) {
	if a[section] == nil {
		a[section] = map[string]setting{}
	}
	a[section][name] = s
}

func (a awsSettings) profile() map[string]setting {
	return a[cmp.Or(os.Getenv("AWS_PROFILE"), "default")]
}

// endpoint returns the store that other tools would use.
func (a awsSettings) endpoint() setting {
	profile := a.profile()
	ignores := cmp.Or(firstVariable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), profile["ignore_configured_endpoint_urls"])
	if strings.EqualFold(ignores.value, "true") {
		return setting{}
	}

	services := a["services "+profile["services"].value]
	return cmp.Or(firstVariable(endpointVariables...),
		services["s3.endpoint_url"], profile["s3.endpoint_url"], profile["endpoint_url"])
}

// region returns the region that other tools would use.
func (a awsSettings) region() setting {
	region := cmp.Or(firstVariable("AWS_REGION", "AWS_DEFAULT_REGION"), a.profile()["region"])
	if region.value == "aws-global" { // it names no region
		return setting{}
	}
	return region
}
