# The shop's backups. The volume has its own file, so that `kubectl delete -f shop.yaml` keeps them.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: parterre-shop-backup
spec: # name a storageClassName whose disks are not the database's
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
