apiVersion: v2
name: espresso-operator
description: An operator node for the Espresso shared sequencer
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
