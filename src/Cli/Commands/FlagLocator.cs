using System.CommandLine;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// Replaces the API's field in a problem with the flag that sets the field: <c>Proxy.HttpPort</c> is <c>--proxy-http-port</c>. A field
/// that no flag of the command sets is left out, so its message has to name an argument's value itself.
/// </summary>
internal static class FlagLocator
{
    /// <summary>The objects that only hold other fields, and are in no flag's name.</summary>
    private static readonly string[] Holders =
        ["Spec", "TaskTemplate", "ContainerSpec", "HostConfig", "Orch", "ClusterVolumeSpec", "Orchestration", "Privileges"];

    /// <summary>The first words of the problems that a manager finds in a stack.</summary>
    private static readonly string[] Sections = ["services", "networks", "volumes", "secrets", "configs"];

    /// <summary>The fields whose flags have other names, without <see cref="Holders"/>. Commands may differ in the name.</summary>
    private static readonly Dictionary<string, string> Renamed = new(StringComparer.Ordinal)
    {
        // The cluster's settings
        ["Acme"] = "acme acme-directory", ["Acme.TrustedRoots"] = "acme-ca", ["Acme.DnsProvider"] = "acme-dns",
        ["Acme.DnsRecords"] = "dns-records", ["Acme.EabKey"] = "acme-eab", ["Acme.EabKeyId"] = "acme-eab",
        ["CAConfig.NodeCertExpiry"] = "cert-expiry", ["CAConfig.ExternalCAs"] = "external-ca", ["CAConfig.SigningCACert"] = "ca-cert",
        ["CAConfig.SigningCAKey"] = "ca-key", ["Dispatcher.HeartbeatPeriod"] = "dispatcher-heartbeat",
        ["Dispatcher.NodeLostAfter"] = "node-lost-after", ["JoinToken"] = "token", ["Notifications"] = "notify",
        ["Notifications.ClusterName"] = "notify-name", ["Proxy.Dashboard"] = "dashboard", ["Proxy.TrustedProxies"] = "proxy-trusted",
        ["Proxy.ProxyProtocolFrom"] = "proxy-protocol-from", ["Proxy.Traefik"] = "traefik-option traefik-config traefik-labels",
        ["Raft.KeepOldSnapshots"] = "max-snapshots", ["SubnetSize"] = "default-addr-pool-mask-length", ["VolumeData"] = "volumes",
        ["WireGuard"] = "encrypt", ["Floating"] = "floating-address", ["Oidc.TrustedRoots"] = "oidc-ca",

        // Services
        ["CapabilityAdd"] = "cap-add", ["CapabilityDrop"] = "cap-drop", ["Dir"] = "workdir", ["DNSConfig"] = "dns",
        ["EndpointSpec.Mode"] = "endpoint-mode", ["EndpointSpec.Ports"] = "publish", ["Healthcheck"] = "health health-cmd",
        ["Hosts"] = "host address", ["Mode.Replicated"] = "replicas", ["Mode.ReplicatedJob.MaxConcurrent"] = "max-concurrent",
        ["Mode.ReplicatedJob.TotalCompletions"] = "replicas", ["Placement.Constraints"] = "constraint",
        ["Placement.Preferences"] = "placement-pref", ["Placement.MaxReplicas"] = "replicas-max-per-node",
        ["Resources.Limits.NanoCPUs"] = "limit-cpu", ["Resources.Limits.MemoryBytes"] = "limit-memory",
        ["Resources.Limits.Pids"] = "limit-pids", ["Resources.Reservations.NanoCPUs"] = "reserve-cpu",
        ["Resources.Reservations.MemoryBytes"] = "reserve-memory", ["Resources.Reservations.GenericResources"] = "generic-resource",
        ["RestartPolicy"] = "restart", ["RollbackConfig"] = "rollback", ["StableAddresses"] = "addresses", ["UpdateConfig"] = "update",
        ["Readiness"] = "readiness readiness-cmd", ["Canary"] = "canary canary-replicas", ["Autoscale"] = "autoscale autoscale-max",
        ["AppArmor"] = "security-opt", ["Seccomp"] = "security-opt", ["SELinuxContext"] = "security-opt", ["UserNamespace"] = "userns",

        // Containers
        ["CgroupnsMode"] = "cgroupns", ["CpuRealtimePeriod"] = "cpu-rt-period", ["CpuRealtimeRuntime"] = "cpu-rt-runtime",
        ["BlkioDeviceReadBps"] = "device-read-bps", ["BlkioDeviceWriteBps"] = "device-write-bps",
        ["BlkioDeviceReadIOps"] = "device-read-iops", ["BlkioDeviceWriteIOps"] = "device-write-iops", ["Binds"] = "volume",
        ["DeviceRequests"] = "gpus", ["ExtraHosts"] = "add-host", ["IpcMode"] = "ipc", ["LogConfig"] = "log-driver log-opt",
        ["LogDriver"] = "log-driver log-opt", ["Mounts"] = "mount volume", ["NanoCpus"] = "cpus", ["NetworkingConfig"] = "network",
        ["NetworkMode"] = "network", ["PidMode"] = "pid", ["PortBindings"] = "publish", ["UsernsMode"] = "userns", ["UTSMode"] = "uts",
        ["UtsMode"] = "uts", ["WorkingDir"] = "workdir",

        // Networks, volumes, secrets, users and stacks
        ["IPAM.Config"] = "subnet", ["IPAM.Config.Gateway"] = "gateway", ["IPAM.Config.IPRange"] = "ip-range",
        ["IPAM.Config.AuxiliaryAddresses"] = "aux-address", ["IPAM"] = "ipam subnet", ["Options"] = "opt", ["DriverOpts"] = "opt",
        ["BytesPerSecond"] = "rate", ["Copy"] = "from", ["SourceVolume"] = "of", ["Templating"] = "template-driver",
        ["ExpiresAt"] = "expires", ["ExpireAfter"] = "expire",

        // The message itself advises this flag.
        ["force"] = "",
    };

    /// <param name="typed">Null: the request was not made from a command's flags.</param>
    internal static Problem Locate(Problem problem, ParseResult? typed)
    {
        var path = problem.Where.Split('.');
        if (problem.Where.Contains(':', StringComparison.Ordinal) || path[0].Contains(' ', StringComparison.Ordinal))
            return problem;
        if (Sections.Contains(path[0]))
            return problem with { Where = string.Join('.', path.TakeWhile((part, at) => at < 2 || !IsField(part))) };
        if (path.Length > 1 && !IsField(path[0]))
            return problem;
        string[] fields = [.. path.SkipWhile(Holders.Contains).Select(part => part.Split('[')[0])];
        for (var count = fields.Length; count > 0 && typed is not null; count--)
        {
            // The rest is the user's own key, as in Options.encrypted, or a field inside the flag's value.
            if (FindFlag(ListNames(fields[..count]), typed) is { } flag)
                return problem with { Where = $"{flag} {string.Join('.', fields[count..].TakeWhile(part => !IsField(part)))}".TrimEnd() };
        }

        return problem with { Where = "" };
    }

    private static bool IsField(string part) => part is [>= 'A' and <= 'Z', ..];

    private static string[] ListNames(string[] fields) => fields switch
    {
        _ when Renamed.TryGetValue(string.Join('.', fields), out var names) => names.Split(' '),
        [var only] => [Hyphenate(only)],
        _ => Array.ConvertAll(ListNames(fields[..^1]), parent => $"{parent}-{Hyphenate(fields[^1])}"),
    };

    /// <summary>A list's flag is in the singular, and an update has it twice. The flags that the user has typed come first.</summary>
    private static string? FindFlag(string[] names, ParseResult typed)
    {
        var flags = names.SelectMany(name => new[] { name, name.TrimEnd('s') })
            .SelectMany(name => new[] { $"--{name}", $"--{name}-add", $"--{name}-rm" })
            .SelectMany(name => typed.CommandResult.Command.Options.Where(option => option.Name == name || option.Aliases.Contains(name)))
            .Distinct().ToList();
        var given = flags.FindAll(flag => typed.GetResult(flag) is { Implicit: false });
        if (given.Count > 0)
            return string.Join(" or ", given.Select(flag => flag.Name));

        // An update sends the stored settings too, and a flag that the user has not typed is no cause of their problems.
        return typed.CommandResult.Command.Name == "update" ? null : flags.Find(flag => !flag.Hidden)?.Name;
    }

    private static string Hyphenate(string field)
    {
        var name = new StringBuilder();
        for (var at = 0; at < field.Length; at++)
        {
            if (at > 0 && char.IsAsciiLetterUpper(field[at]) && char.IsAsciiLetterLower(field[at - 1]))
                name.Append('-');
            name.Append(field[at] == '_' ? '-' : char.ToLowerInvariant(field[at]));
        }

        return name.ToString();
    }
}
