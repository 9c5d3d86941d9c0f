apiVersion: v2
name: espresso-operator
description: A restaked operator's node of the Espresso shared sequencer
type: application
version: 0.2.0
appVersion: "0.2.0"
kubeVersion: ">=1.27.0-0"
