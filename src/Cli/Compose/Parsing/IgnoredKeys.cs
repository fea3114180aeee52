using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Keys of a service that docker's <c>stack deploy</c> ignores with a warning (docker/cli, cli/compose/types), and keys that orch refuses.
/// </summary>
internal static class IgnoredKeys
{
    internal static readonly string[] Unsupported = ["annotations", "attach", "cgroup_parent", "develop", "mac_address"];

    /// <summary>
    /// Keys of a service's attachment to a network for which Swarm has no field. A container's default route goes through the network
    /// whose name sorts first.
    /// </summary>
    internal static readonly string[] AttachmentKeys = ["gw_priority", "link_local_ips", "mac_address", "priority"];

    internal static readonly KeyValuePair<string, string>[] Deprecated =
    [
        new("expose", "Exposing ports is unnecessary - services on the same network can access each other's containers on any port."),
    ];

    /// <summary>
    /// Keys that orch does not support and that would change what runs, each with the reason or with what to write instead.
    /// </summary>
    internal static readonly KeyValuePair<string, string>[] Refused =
    [
        new("blkio_config", "does not work: it names devices of one host, and a service may run on any"),
        new("cpu_count", "does not work: set deploy.resources.limits.cpus"),
        new("cpu_percent", "does not work: set deploy.resources.limits.cpus"),
        new("cpu_rt_period", "does not work: real-time scheduling cannot be given to a service"),
        new("cpu_rt_runtime", "does not work: real-time scheduling cannot be given to a service"),
        new("credential_spec", "does not work: it is for Windows containers"),
        new("isolation", "does not work: it is for Windows containers"),
        new("models", "does not work: orch runs containers only"),
        new("pre_start",
            "does not work yet: make it a separate service, and wait for that service with depends_on (service_completed_successfully)"),
        new("provider", "does not work: orch runs containers only"),
        new("runtime", "does not work, unless it is runc: orch has one runtime, its own"),
        new("storage_opt", "does not work: the size of a container's own files has no limit"),
        new("use_api_socket", "does not work: mount the daemon's socket as a volume"),
        new("volume_driver", "does not work: name the driver with the volume, in 'volumes' at the top of the file"),
    ];

    /// <summary>Whether the value of a refused key only states what orch does anyway.</summary>
    internal static bool IsDefault(string key, ComposeNode? value) => value is ScalarNode { Text: var text } && key switch
    {
        "runtime" => text is "runc" or "io.containerd.runc.v2" or "orch",
        "isolation" => text == "default",
        "use_api_socket" => MapReader.Boolean(text) == false,
        "volume_driver" => text == "local",
        _ => key.StartsWith("cpu_", StringComparison.Ordinal) && text == "0",
    };
}
