using System.Collections.Immutable;
using System.Text.Json;

namespace Orchestrator.Daemon.Settings;

/// <summary>A key of Docker's <c>daemon.json</c> that orch does not use.</summary>
/// <param name="Defaults">The values, or a list's items, that say what orch does anyway. An empty value always does.</param>
/// <param name="IsSecuritySetting">Whether another value promises protection that orch would not give. It is refused then, and not only
/// named.</param>
internal sealed record DockerKey(
    string Name, string Reason, ImmutableArray<string> Defaults, Func<FileValue, bool>? IsSecuritySetting = null)
{
    internal bool IsDefault(FileValue value) => value.Kind switch
    {
        JsonTokenType.StartObject => value.Members.IsEmpty,
        JsonTokenType.StartArray => value.Items.All(i => Defaults.Contains(i.Text)),
        _ => value.Text.Length == 0 || Defaults.Contains(value.Text, StringComparer.OrdinalIgnoreCase),
    };
}

/// <summary>The settings of Docker's daemon that an operator may bring along, each with the reason why it has no effect here.</summary>
internal static class IgnoredDockerSettings
{
    private const string OwnRuntime = "orch runs every container with its own runtime";
    private const string NoContainerd = "orch does not use containerd";
    private const string OwnRules = "orch always sets its own packet rules";

    private static readonly ImmutableDictionary<string, DockerKey> all = new DockerKey[]
    {
        new("authorization-plugins", "orch has no authorization plugins, so nothing would check the requests", [], Always),
        new("builder", "orch supports only the entitlements, gc.enabled and the default sizes of gc", []),
        new("default-network-opts", "only the bridge driver has default options: set other options for each network with --opt", [],
            value => value.Members.Any(Restricts)),
        new("default-runtime", OwnRuntime, ["runc", "io.containerd.runc.v2", "orch"],
            value => value.Text is not ("nvidia" or "amd" or "crun" or "youki")), // others may be sandboxes, such as runsc and kata
        new("ip-forward", "orch always lets the host forward the packets of containers", ["true"], Always),
        new("iptables", "orch always sets its own packet rules, and they open published ports in the host's firewall", ["true"], Always),
        new("nri-opts", "orch has no NRI plugins, so none would check the containers", [],
            value => value.Members.Any(m => m is { Key: "enable", Value.Kind: JsonTokenType.True })),
        new("storage-opts", "orch always uses overlay file systems, without a limit for a container's size",
            ["overlay2.override_kernel_check=true"], value => value.Items.Any(i => i.Text.Contains("size=", StringComparison.Ordinal))),
        new("selinux-enabled", "orch does not label containers for SELinux", ["false"], Always),
        new("allow-nondistributable-artifacts", "orch pushes all layers of an image", []),
        new("api-cors-header", "Docker no longer has it either", []),
        new("bridge-accept-fwmark", OwnRules, []),
        new("containerd", NoContainerd, []),
        new("containerd-namespace", NoContainerd, []),
        new("containerd-plugin-namespace", NoContainerd, []),
        new("cpu-rt-period", "orch does not set real-time limits of the CPU", ["0"]),
        new("cpu-rt-runtime", "orch does not set real-time limits of the CPU", ["0"]),
        new("cri-containerd", NoContainerd, ["false"]),
        new("deprecated-key-path", "Docker no longer has it either", []),
        new("exec-opts", "orch manages cgroups directly, without systemd", ["native.cgroupdriver=cgroupfs"]),
        new("experimental", "orch has no experimental features to switch on", ["false"]),
        new("features", "orch supports only the feature cdi", []),
        new("firewall-backend", "orch sets its packet rules with nf_tables", ["nftables"]),
        new("init-path", "orch has its own init", []),
        new("ip-forward-no-drop", OwnRules, []),
        new("live-restore", "containers always keep running while the daemon is down", ["true"]),
        new("network-control-plane-mtu", "nodes detect their MTU automatically", ["0", "1500"]),
        new("network-diagnostic-port", "orch has no diagnostic server", ["0"]),
        new("oom-score-adjust", "set it in the daemon's systemd unit", ["0"]),
        new("pidfile", "the daemon's pid is in orch.pid, in the exec root", []),
        new("raw-logs", "the daemon's log has no colours", ["true", "false"]),
        new("runtimes", OwnRuntime, []),
        new("shutdown-timeout", "containers keep running when the daemon stops", ["15"]),
        new("storage-driver", "orch always uses overlay file systems", ["overlay2", "overlayfs"]),
        new("swarm-raft-election-tick", "the managers choose their own Raft timeouts", ["0"]),
        new("swarm-raft-heartbeat-tick", "the managers choose their own Raft timeouts", ["0"]),
        new("tls", "TCP always uses TLS with client and server certificates: see tlsverify", ["true", "false"]),
        new("userland-proxy", "orch forwards published ports in its own way", ["true", "false"]),
        new("userland-proxy-path", "orch has its own proxy", []),
    }.ToImmutableDictionary(k => k.Name, StringComparer.Ordinal);

    internal static IEnumerable<string> Names => all.Keys;

    /// <summary>A key also stands for its inner keys.</summary>
    internal static DockerKey? Find(string name) =>
        (all.GetValueOrDefault(name) ?? all.GetValueOrDefault(name.Split('.')[0])) is { } key ? key with { Name = name } : null;

    private static bool Always(FileValue value) => true;

    /// <summary>Whether an option of a network keeps packets from going where they would go without it, or from being read.</summary>
    private static bool Restricts(FileProperty option) => option.Key[(option.Key.LastIndexOf('.') + 1)..] switch
    {
        "encrypted" or "internal" => true,
        "enable_icc" or "enable_ip_masquerade" => option.Value.Text is not ("1" or "t" or "T" or "true" or "True" or "TRUE"),
        "host_binding_ipv4" => option.Value.Text != "0.0.0.0",
        "gateway_mode_ipv4" or "gateway_mode_ipv6" => option.Value.Text is "isolated" or "routed",
        "inhibit_ipv4" => option.Value.Text != "false",
        _ => false,
    };
}
