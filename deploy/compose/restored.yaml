# The nodes' settings after a restore: see README.md. A second restore needs another directory.
services:
  n1:
    environment: {PARTERRE_DATA: &data /data/restored}
  n2: &joining
    environment: {PARTERRE_DATA: *data, PARTERRE_CLUSTER: "", PARTERRE_JOIN: "172.29.81.11:7080"}
  n3: *joining
