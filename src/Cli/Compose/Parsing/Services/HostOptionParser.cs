using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses the keys for which Swarm has no field. Orch's containers support them through <see cref="ContainerExtension"/>.
/// </summary>
internal static class HostOptionParser
{
    /// <summary>The compose key of each field that <see cref="ContainerExtensionValidation"/> names.</summary>
    private static readonly Dictionary<string, string> KeyOf = new(StringComparer.Ordinal)
    {
        [nameof(ContainerExtension.Devices)] = "devices",
        [nameof(ContainerExtension.DeviceCgroupRules)] = "device_cgroup_rules",
        [nameof(ContainerExtension.CpusetCpus)] = "cpuset",
        [nameof(ContainerExtension.CpuShares)] = "cpu_shares",
        [nameof(ContainerExtension.MemorySwap)] = "memswap_limit",
        [nameof(ContainerExtension.MemorySwappiness)] = "mem_swappiness",
        [nameof(ContainerExtension.CpuRealtimePeriod)] = "cpu_rt_period",
        [nameof(ContainerExtension.CpuRealtimeRuntime)] = "cpu_rt_runtime",
        [nameof(ContainerExtension.BlockIo)] = "blkio_config",
    };

    /// <summary>
    /// Docker ignores these keys. Orch applies them, and ignores one whose value is invalid or conflicts with the rest of the service.
    /// </summary>
    private static readonly (string Key, Func<ContainerExtension, string, ContainerExtension?> With)[] Dispensable =
    [
        ("shm_size", (own, text) => ByteSizes.Parse(text) is { Error: null } size ? own with { ShmSize = size.Value } : null),
        ("ipc", (own, text) => own with { IpcMode = text }),
        ("pid", (own, text) => own with { PidMode = text }),
        ("uts", (own, text) => own with { UtsMode = text }),
        ("cgroup", (own, text) => own with { CgroupnsMode = text }),
        ("cgroupns_mode", (own, text) => own with { CgroupnsMode = text }),
    ];

    /// <param name="requests">The reserved devices, which have been checked.</param>
    /// <returns>The container with these options.</returns>
    internal static ContainerSpec Read(
        MapReader body, ContainerSpec container, ResourceRequirements? resources, IReadOnlyList<DeviceRequest>? requests = null)
    {
        var own = new ContainerExtension
        {
            Privileged = body.Flag("privileged") ?? false,
            Devices = [.. body.Items("devices").Select(d => Device(d, body)).OfType<DeviceMapping>()],
            DeviceCgroupRules = body.Texts("device_cgroup_rules"),
            CpusetCpus = body.TextOrNumber("cpuset"),
            CpuShares = body.Integer("cpu_shares") ?? 0,
            MemorySwap = body.Take("memswap_limit") is ScalarNode { Text: "-1" } ? -1 : body.Bytes("memswap_limit") ?? 0,
            MemorySwappiness = body.Integer("mem_swappiness"),
            OomKillDisable = body.Flag("oom_kill_disable") ?? false,
            CpuRealtimePeriod = Microseconds(body, "cpu_rt_period"),
            CpuRealtimeRuntime = Microseconds(body, "cpu_rt_runtime"),
            BlockIo = BlockIoParser.Read(body),
        };
        if (own.CpuRealtimeRuntime is null)
            own = own with { CpuRealtimePeriod = null }; // it allows nothing by itself, and a node with cgroup v2 would refuse it
        if (body.IsRefused("mem_limit", "deploy"))
            own = own with { MemorySwap = 0 }; // the check compares it with the memory limit, which is unknown here
        IReadOnlyList<Problem> Check(ContainerExtension with) =>
            ContainerExtensionValidation.Check(new TaskSpec { ContainerSpec = container with { Orch = with }, Resources = resources });

        var problems = Check(own);
        foreach (var problem in problems)
            body.Problems.Add(body.LocationOf(KeyOf[problem.Where]) ?? body.At, $"{body.Subject}.{KeyOf[problem.Where]}: {problem.Message}");
        foreach (var (key, with) in Dispensable)
        {
            if (body.Take(key) is not { } node || JoinParser.Find(body, key) is not null)
                continue;
            if (node is ScalarNode scalar && with(own, scalar.Text) is { } more && Check(more).Count == problems.Count)
                own = more;
            else
                body.Problems.Ignore(key);
        }

        own = own with { DeviceRequests = requests ?? [] };
        return own.IsEmpty ? container : container with { Orch = own };
    }

    /// <summary>A number, or a duration with its unit. Null for 0.</summary>
    private static long? Microseconds(MapReader body, string key)
    {
        var value = body.Take(key) is ScalarNode { Text: [.., 's'] } ? (long?)body.Duration(key)?.TotalMicroseconds : body.Integer(key);
        return value == 0 ? null : value;
    }

    private static DeviceMapping? Device(ComposeNode node, MapReader body)
    {
        var where = $"{body.Subject}.devices";
        switch (node)
        {
            case ScalarNode { IsNull: false } scalar:
                var parsed = DeviceSpecs.Parse(scalar.Text);
                if (parsed.Error is null)
                    return parsed.Value;
                body.Problems.Add(scalar.At, $"{where}: {parsed.Error}");
                return null;
            case MappingNode map:
                var reader = body.Nested(map, "devices");
                var source = reader.Text("source");
                var device = new DeviceMapping
                {
                    PathOnHost = source ?? "", PathInContainer = reader.Text("target") ?? source
                        ?? "", CgroupPermissions = reader.Text("permissions") ?? DeviceValidation.AllAccess,
                };
                reader.Close();
                if (source is not null || reader.IsRefused("source"))
                    return source is null ? null : device;
                body.Problems.Add(map.At, $"{where} needs a 'source', a device on the host");
                return null;
            default:
                body.Wrong(node, "devices", "a list of HOST[:CONTAINER][:rwm]");
                return null;
        }
    }
}
