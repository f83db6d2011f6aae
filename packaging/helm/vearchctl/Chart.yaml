apiVersion: v2
name: vearchctl
description: A distributed vector database compatible with Vearch
type: application
version: 0.4.0
appVersion: 0.4.0
