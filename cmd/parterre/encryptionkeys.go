package main

import (
	"os"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/raftlog/disk"
)

func registerEncryptionKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, encryptionKeySetting, os.Getenv(envName(encryptionKeySetting)),
		"file of age identities, one per line, that encrypt data directories and archives: the first encrypts new data, "+
			"the others decrypt older data (default: no encryption)")
}

func registerArchiveKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, archiveKeySetting, os.Getenv(envName(archiveKeySetting)),
		"file like that of --encryption-key-file, whose keys encrypt only the archive; 'parterre setup' makes one")
}

// loadEncryptionKeys reads the file of --encryption-key-file. It returns nil if file is "".
func loadEncryptionKeys(file string) (*disk.Keys, error) { return loadKeys(encryptionKeySetting, file) }

// loadKeys reads the key file that a flag names. It returns nil if file is "".
func loadKeys(flag, file string) (*disk.Keys, error) {
	if file == "" {
		return nil, nil
	}
	keys, err := disk.LoadKeys(file)
	if err != nil {
		return nil, wrong(flag, "%w", err)
	}
	return keys, nil
}
