# The recovery reaches the nodes as the shop does.
apiVersion: batch/v1
kind: Job
metadata:
  name: parterre-shop-recover
spec:
  template:
    spec:
      containers:
        - name: recover
          env:
            - name: NODES
              value: "https://parterre-0.parterre-nodes:8080,https://parterre-1.parterre-nodes:8080,\
                https://parterre-2.parterre-nodes:8080"
          volumeMounts:
            - {name: ca, mountPath: /ca, readOnly: true}
      volumes:
        - name: ca
          configMap: {name: parterre-ca}
