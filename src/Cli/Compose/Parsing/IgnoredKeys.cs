using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Keys of a service that docker's <c>stack deploy</c> ignores with a warning (docker/cli, cli/compose/types), and keys that orch refuses.
/// </summary>
internal static class IgnoredKeys
{
    internal const string AsInSwarm = "the service follows Swarm's rules; to apply the key, set \"x-orch: {dialect: compose}\"";

    internal static readonly string[] Unsupported = ["annotations", "attach", "cgroup_parent", "cpu_count", "cpu_percent", "develop"];

    /// <summary>
    /// Keys of a service's attachment to a network for which Swarm has no field. A container's default route goes through the network
    /// whose name sorts first.
    /// </summary>
    internal static readonly string[] AttachmentKeys = ["gw_priority", "link_local_ips", "priority"];

    /// <summary>
    /// Keys that orch does not support and that would change what runs, each with the reason or with what to write instead.
    /// </summary>
    internal static readonly KeyValuePair<string, string>[] Refused =
    [
        new("credential_spec", "does not work: it is for Windows containers"),
        new("isolation", "does not work: it is for Windows containers"),
        new("models", "does not work: orch runs containers only"),
        new("provider", "does not work: orch runs containers only"),
        new("runtime", "does not work, unless it is runc: orch has one runtime, its own. For nvidia, write gpus: all"),
        new("storage_opt", "does not work: a container's files are stored on its node's file system, where orch sets no quotas"),
        new("volume_driver", "does not work: set 'driver' on the volume, in the top-level 'volumes'"),
    ];

    /// <summary>Whether the value of a refused key only states what orch does anyway.</summary>
    internal static bool IsDefault(string key, ComposeNode? value) => value is ScalarNode { Text: var text } && key switch
    {
        "runtime" => text is "runc" or "io.containerd.runc.v2" or "orch",
        "isolation" => text == "default",
        "volume_driver" => text == "local",
        _ => false,
    };
}
