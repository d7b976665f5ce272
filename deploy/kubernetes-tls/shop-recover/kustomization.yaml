# The second job of shop-recover.yaml, with TLS. The first job does not meet the nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../kubernetes]
patches:
  - target: {labelSelector: step!=recover}
    patch: '{$patch: delete, kind: any, metadata: {name: any}}'
  - path: recover.yaml
  - target: {kind: Job}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --ca=/ca/ca.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --yes=false}
