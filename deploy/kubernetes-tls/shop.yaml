# The shop gets only the authority's certificate.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: parterre-shop
spec:
  template:
    spec:
      containers:
        - name: shop
          env:
            - name: NODES
              value: "https://parterre-0.parterre-nodes:8080,https://parterre-1.parterre-nodes:8080,\
                https://parterre-2.parterre-nodes:8080"
          volumeMounts:
            - {name: ca, mountPath: /ca, readOnly: true}
      volumes:
        - name: ca
          configMap: {name: parterre-ca}
