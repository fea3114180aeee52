using System.Collections.Immutable;
using System.Text.Json;

namespace Orchestrator.Shim.Oci;

/// <summary>
/// Finds the members of a config.json that ask for something that orch cannot do. The specification demands that unknown members are
/// ignored, so these are named one by one.
/// </summary>
internal static class ConfigCheck
{
    private const string NoSelinux = "orch does not support SELinux";

    /// <summary>Paths, with <c>[]</c> for each element of a list.</summary>
    private static readonly ImmutableArray<(string Path, string Reason)> Unsupported =
    [
        ("vm", "orch does not run virtual machines"),
        ("process.selinuxLabel", NoSelinux),
        ("linux.mountLabel", NoSelinux),
        ("process.scheduler", "orch does not set the scheduler"),
        ("process.ioPriority", "orch does not set the I/O priority"),
        ("process.execCPUAffinity", "orch does not set the affinity of single programs: use linux.resources.cpu.cpus"),
        ("mounts[].uidMappings", "orch maps owners only as the container's user namespace does: use the mount option idmap"),
        ("mounts[].gidMappings", "orch maps owners only as the container's user namespace does: use the mount option idmap"),
        ("linux.intelRdt", "orch does not support Intel RDT"),
        ("linux.personality", "orch does not set the personality"),
        ("linux.timeOffsets", "orch does not create time namespaces"),
        ("linux.netDevices", "orch does not move network devices: move them in a createRuntime hook"),
        ("linux.memoryPolicy", "orch does not set the NUMA memory policy"),
        ("linux.seccomp.listenerPath", "orch does not support the action SCMP_ACT_NOTIFY"),
        ("linux.resources.cpu.burst", "orch does not set it"),
        ("linux.resources.cpu.idle", "orch does not set it"),
        ("linux.resources.rdma", "orch does not limit RDMA"),
    ];

    /// <summary>One error message for each such member that is set.</summary>
    internal static IEnumerable<string> Problems(JsonElement config) => Unsupported
        .SelectMany(u => Find(config, u.Path.Split('.'), "").Select(path => $"config.json: {path} is not supported: {u.Reason}"));

    /// <summary>The same for a process on its own, as <c>exec --process</c> reads it.</summary>
    internal static IEnumerable<string> ProcessProblems(JsonElement process) =>
        Unsupported.Where(u => u.Path.StartsWith("process.", StringComparison.Ordinal))
        .SelectMany(u => Find(process, u.Path.Split('.').AsMemory(1), "").Select(path => $"{path} is not supported: {u.Reason}"));

    private static IEnumerable<string> Find(JsonElement at, ReadOnlyMemory<string> path, string name)
    {
        if (path.IsEmpty)
            return IsSet(at) ? [name] : [];
        var part = path.Span[0];
        var isList = part.EndsWith("[]", StringComparison.Ordinal);
        var member = isList ? part[..^2] : part;
        if (at.ValueKind != JsonValueKind.Object || !at.TryGetProperty(member, out var value))
            return [];
        var below = name.Length == 0 ? member : $"{name}.{member}";
        return !isList ? Find(value, path[1..], below)
            : value.ValueKind == JsonValueKind.Array
                ? value.EnumerateArray().SelectMany((element, i) => Find(element, path[1..], $"{below}[{i}]"))
                : [];
    }

    /// <summary>Whether the value asks for anything: Go's clients write empty ones, too.</summary>
    private static bool IsSet(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.Undefined or JsonValueKind.False => false,
        JsonValueKind.String => value.GetString()!.Length > 0,
        JsonValueKind.Array => value.GetArrayLength() > 0,
        JsonValueKind.Object => value.EnumerateObject().Any(),
        _ => true,
    };
}
