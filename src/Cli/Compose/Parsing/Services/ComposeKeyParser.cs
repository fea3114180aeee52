using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses the services of a deploy. The keys that Docker's <c>stack deploy</c> ignores although they change what runs take effect. Files
/// in use have them, so a key that cannot take effect is never refused.
/// </summary>
/// <param name="services">The keys of the file's services.</param>
internal sealed class ComposeKeyParser(ServiceParser parser, DeployedStack stack, Dialect dialect, IReadOnlySet<string> services)
{
    /// <summary>The keys that <see cref="HostOptionParser"/> leaves out if it cannot apply them.</summary>
    private static readonly (string Key, Func<ContainerExtension, string?> Value)[] Namespaces =
    [
        ("ipc", own => own.IpcMode), ("pid", own => own.PidMode), ("uts", own => own.UtsMode), ("cgroup", own => own.CgroupnsMode),
    ];

    internal DeployFailureAction? OnFailure { get; init; }

    /// <param name="section">The top-level <c>services</c>.</param>
    internal ComposeService Read(MapReader section, MappingNode source, MappingEntry entry)
    {
        var written = section.Nested(source, entry.Key);
        var body = section.Nested(WithoutVoidKeys(source, written), entry.Key);
        body.Take("profiles");
        var names = new ContainerNameParser(body, stack.Name, services);
        var service = names.Read(parser.Read(body, entry));
        if (service.Container is { Command.Count: 0, Args: [_, ..] command } && IsEmptied(body.Take("entrypoint")))
            service = service with { Container = service.Container with { Command = command, Args = [] } };
        ExplainIgnored(body, service);
        return names.WithNameLabel(new ServiceRules(stack, dialect, written, OnFailure).Apply(service));
    }

    /// <summary>An empty entrypoint removes that of the image, so the command is the program.</summary>
    private static bool IsEmptied(ComposeNode? entrypoint) => entrypoint is SequenceNode { Items.Length: 0 } or ScalarNode { Text: "" };

    /// <summary>Removes the keys that Compose drops in favour of another one, where Swarm drops that other one.</summary>
    private MappingNode WithoutVoidKeys(MappingNode source, MapReader body)
    {
        if (body.Take("ipc") is ScalarNode { Text: "host" })
            source = source.Without("shm_size");
        if (!dialect.AppliesHostKeys || source.Find("ports") is not { } ports || AttachmentParser.ModeWithoutPorts(body) is not { } mode)
            return source;
        body.Problems.Warn($"{ports.At}: ports has no effect with network_mode: {mode}");
        return source.Without("ports");
    }

    private static void ExplainIgnored(MapReader body, ComposeService service)
    {
        var own = service.Container.Orch ?? new();
        body.WarnOfIgnored("cgroup_parent", "a cgroup belongs to one host, so each node's daemon chooses it, with --cgroup-parent");
        foreach (var key in (string[])["cpu_count", "cpu_percent"])
            body.WarnOfIgnored(key, "Docker applies it only to Windows containers; the limit on Linux is cpus");
        foreach (var (key, _) in Namespaces.Where(space => space.Value(own) is null && JoinParser.Find(body, space.Key) is null))
            body.WarnOfIgnored(key, "it is not valid, or conflicts with the service's other keys");
        var isModeIgnored = service.NetworkMode is null && !service.Joins.Any(join => join.IsNetwork);
        if (isModeIgnored && body.Take("network_mode") is ScalarNode { Text: var mode } && WhyNoNetwork(mode) is { } reason)
            body.WarnOfIgnored("network_mode", reason);
        foreach (var network in (body.Take("networks") as MappingNode)?.Entries ?? [])
        {
            if (network.Value is not MappingNode settings)
                continue;
            var attachment = body.Nested(settings, $"networks.{network.Key}");
            attachment.WarnOfIgnored("link_local_ips", "a task has only the addresses that the managers give it");
            if (service.Networks.Count > 1)
                attachment.WarnOfIgnored("gw_priority", "the default route goes through the network whose name sorts first");
        }
    }

    /// <summary>Null for a mode that means the stack's default network.</summary>
    private static string? WhyNoNetwork(string mode) => mode switch
    {
        "" or "bridge" or "default" => null,
        "host" or "none" => $"it cannot be {mode} together with networks, ports or a net.* sysctl",
        _ => $"it cannot be a network name; join '{mode}' under 'networks'",
    };
}
