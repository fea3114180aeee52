using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses the services of a deploy. The keys that Docker's <c>stack deploy</c> ignores although they change what runs take effect, if
/// the service follows <see cref="ComposeRules.Keys"/>. Files in use have them, so a key that cannot take effect is never refused.
/// </summary>
/// <param name="services">The keys of the file's services.</param>
internal sealed class ComposeKeyParser(ServiceParser parser, DeployedStack stack, DialectChoice dialect, IReadOnlySet<string> services)
{
    private const string Mac = "a task gets its MAC address from its network, on whichever node it runs";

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
        var rules = new ServiceRules(stack, dialect, written, entry.Key);
        var skipped = new List<string>();
        if (!rules.IgnoresKeys)
        {
            source = WithoutVoidKeys(source, written, rules);
        }
        else if (JoinedNetworkParser.IsJoining(source.Find("network_mode")?.Value))
        {
            source = source.Without("network_mode");
            skipped.Add("network_mode");
        }

        var body = section.Nested(source, entry.Key);
        body.Take("profiles");
        var names = new ContainerNameParser(body, rules, services);
        var service = names.Read(parser.Read(body, entry));
        skipped.AddRange(names.Skipped);
        if (service.Container is { Command.Count: 0, Args: [_, ..] command } && IsEmptied(body.Take("entrypoint")))
        {
            if (!rules.IgnoresKeys)
                service = service with { Container = service.Container with { Command = command, Args = [] } };
            else
                skipped.Add("entrypoint");
        }

        if (!rules.IgnoresKeys)
            ExplainIgnored(body, service);
        if (skipped.Count > 0)
        {
            body.Problems.Warn($"WARNING: service {entry.Key} was deployed without {string.Join(" and ", skipped)}, and stays so. To "
                + $"change that, which replaces its tasks, add deploy: {{labels: {{{ComposeRules.Label}: {ComposeRules.Keys}}}}}");
        }

        return rules.Apply(service, OnFailure);
    }

    /// <summary>An empty entrypoint removes that of the image, so the command is the program.</summary>
    private static bool IsEmptied(ComposeNode? entrypoint) => entrypoint is SequenceNode { Items.Length: 0 } or ScalarNode { Text: "" };

    /// <summary>Removes the keys that Compose drops in favour of another one, where Swarm drops that other one.</summary>
    private static MappingNode WithoutVoidKeys(MappingNode source, MapReader body, ServiceRules rules)
    {
        if (body.Take("ipc") is ScalarNode { Text: "host" })
            source = source.Without("shm_size");
        if (!rules.DropsPorts || source.Find("ports") is not { } ports || AttachmentParser.ModeWithoutPorts(body) is not { } mode)
            return source;
        body.Problems.Warn($"{ports.At}: ports has no effect beside network_mode: {mode}");
        return source.Without("ports");
    }

    private static void ExplainIgnored(MapReader body, ComposeService service)
    {
        var own = service.Container.Orch ?? new();
        body.WarnOfIgnored("cgroup_parent", "the daemon of each node chooses the parent of its containers' cgroups");
        body.WarnOfIgnored("mac_address", Mac);
        foreach (var (key, _) in Namespaces.Where(space => space.Value(own) is null))
            body.WarnOfIgnored(key, WhyNoNamespace(body.Take(key)));
        var isModeIgnored = service is { NetworkMode: null, NetworkOwner: null };
        if (isModeIgnored && body.Take("network_mode") is ScalarNode { Text: var mode } && WhyNoNetwork(mode) is { } reason)
            body.WarnOfIgnored("network_mode", reason);
        foreach (var network in (body.Take("networks") as MappingNode)?.Entries ?? [])
        {
            if (network.Value is not MappingNode settings)
                continue;
            var attachment = body.Nested(settings, $"networks.{network.Key}");
            attachment.WarnOfIgnored("mac_address", Mac);
            attachment.WarnOfIgnored("link_local_ips", "a task has only the addresses that the managers give it");
            if (service.Networks.Count > 1)
                attachment.WarnOfIgnored("gw_priority", "the default route goes through the network whose name sorts first");
        }
    }

    private static string WhyNoNamespace(ComposeNode? value) => value is ScalarNode scalar && scalar.Text.Contains(':')
        ? "tasks share no namespace, because they are replaced one by one, and may run on different nodes"
        : "it is not valid, or conflicts with the service's other keys";

    /// <summary>Null for a mode that means the stack's default network.</summary>
    private static string? WhyNoNetwork(string mode) => mode switch
    {
        "" or "bridge" or "default" => null,
        "host" or "none" => $"it cannot be {mode} beside networks, ports or a sysctl of net.*",
        _ when mode.StartsWith("container:", StringComparison.Ordinal) => "it cannot name a container; write service:NAME",
        _ => $"it cannot name a network; join '{mode}' under 'networks'",
    };
}
