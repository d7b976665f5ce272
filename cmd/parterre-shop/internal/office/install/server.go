package install

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/parterre/parterre/cmd/internal/server"
)

const byHand = `follow the manual's page "Run the shop by hand"`

// checkUnused returns all signs that the server below root has a node or a shop already, or is prepared for others.
func checkUnused(root string, n server.Settings) error {
	wrong := []error{checkAlone(n), server.CheckUnits(root, byHand, server.NodeUnit, server.ShopUnit, server.BackupUnit)}
	hasData := false
	for _, dir := range []string{n.Data(), server.ShopData} {
		hasFiles, err := server.HasFiles(filepath.Join(root, dir))
		if err != nil {
			wrong = append(wrong, err)
			continue
		}
		if hasFiles {
			hasData = true
			wrong = append(wrong, fmt.Errorf("%s has data already. To keep it, %s. If nothing was sold, "+
				"stop its service, and move the directory away", dir, byHand))
		}
	}

	if !hasData && server.Exists(filepath.Join(root, server.Backups, "shop/latest")) {
		wrong = append(wrong, fmt.Errorf("%s has backups of a shop, which a new shop's backups would replace: "+
			"restore them, or move them away", server.Backups))
	}
	if !hasData { // else that node may have the ports itself
		wrong = append(wrong, n.CheckPorts())
	}
	return errors.Join(wrong...)
}
