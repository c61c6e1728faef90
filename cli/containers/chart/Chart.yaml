apiVersion: v2
name: meshpay
description: An authority or a cluster, a gateway and a web node of a MeshPay committee
version: 1.3.0
appVersion: 1.3.0
kubeVersion: ">= 1.29.0-0"
