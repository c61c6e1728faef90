# For a Grafana that serves only MeshPay. In an existing one, this would replace a data source named Prometheus.
apiVersion: 1
datasources:
  - name: Prometheus
    uid: meshpay-prometheus
    type: prometheus
    access: proxy
    url: ${PROMETHEUS_URL}
    jsonData:
      timeInterval: 5s
      httpMethod: POST
