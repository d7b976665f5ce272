# Voters and gateways sign their own certificates, so they get the authority's private key. No other pod gets it.
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: authority
    secret: {secretName: parterre-authority, defaultMode: 0440}
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value: {name: authority, mountPath: /authority, readOnly: true}
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --authority=/authority/authority.pem
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: NAMESPACE
    valueFrom:
      fieldRef: {fieldPath: metadata.namespace}
