apiVersion: v2
name: muster
description: A service registry and configuration center for Nacos, Consul, DNS and Apollo clients
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
keywords: [nacos, consul, apollo, service-discovery, configuration]
