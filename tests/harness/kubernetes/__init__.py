"""A Kubernetes cluster for tests: the real control plane, and a stand-in for the kubelet.

    network = Network(folder / "dns")           # first, before any thread starts
    with (ControlPlane(folder / "control", network.gateway) as control,
          Kubelet(control, network, {"muster:0.4.0": image}, folder / "node") as kubelet):
        control.kubectl("apply", "-f", "pod.yaml")

It needs root and the step `kubernetes`.
"""
