# A whole committee with play money, which fits on one node with 4 GiB of free memory.
trial: true
authority:
  members: [authority-1, authority-2, authority-3, authority-4]
  spread: preferred
  storage: {size: 1Gi}
  resources: &small
    requests: {cpu: 100m, memory: 512Mi}
  service: &internal {type: ClusterIP}
  backup: {enabled: false}
gateway:
  enabled: true
  storage: {size: 1Gi}
  resources: *small
  service: *internal
  backup: {size: 1Gi}
web:
  enabled: true
  desk: false
  resources: *small
  service: *internal
