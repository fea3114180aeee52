using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>One write to a kernel file.</summary>
public readonly record struct CgroupWrite(string File, string Value);

/// <summary>A container's cgroups, and the writes into their files, in order.</summary>
public sealed record CgroupPlan
{
    /// <summary>The group's path below the root of every hierarchy.</summary>
    public required string Path { get; init; }

    /// <summary>The container's own directory in each v1 hierarchy.</summary>
    public required ImmutableArray<string> LegacyDirectories { get; init; }

    /// <summary>
    /// The container's own directory in the v2 hierarchy. There all its processes can be killed and frozen at once, even without
    /// controllers.
    /// </summary>
    public string? UnifiedDirectory { get; init; }

    public required ImmutableArray<CgroupWrite> Writes { get; init; }

    /// <summary>Device rules to load as a program, when no v1 controller enforces them.</summary>
    public ImmutableArray<OciDeviceRule> DeviceProgram { get; init; } = [];

    /// <summary>A warning for each limit that this host cannot enforce.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>The file of the memory group that counts kills, if there is one.</summary>
    public string? OomCounter { get; init; }

    /// <summary>v2 controllers that the groups above must pass down.</summary>
    public ImmutableArray<string> UnifiedControllers { get; init; } = [];

    /// <summary>
    /// Passed down for every container, so that its usage can be counted and limited later. Huge pages are only passed down for containers
    /// that limit them.
    /// </summary>
    private static readonly ImmutableArray<string> DefaultControllers = ["cpu", "cpuset", "memory", "pids", "io"];

    /// <summary>
    /// Devices that every container may use whatever its rules say (runtime-spec, default devices), and mknod of all devices.
    /// </summary>
    private static readonly ImmutableArray<OciDeviceRule> AlwaysAllowed =
    [
        Allow("c", null, null, "m"), Allow("b", null, null, "m"),
        Allow("c", 1, 3), Allow("c", 1, 5), Allow("c", 1, 7), Allow("c", 1, 8), Allow("c", 1, 9),
        Allow("c", 5, 0), Allow("c", 5, 1), Allow("c", 5, 2), Allow("c", 136, null),
    ];

    public static CgroupPlan For(CgroupLayout layout, string path, OciResources resources)
    {
        if (!path.StartsWith('/') || path.Split('/').Any(part => part is "." or "..") || path.Length < 2)
            throw new RuntimeException($"The cgroup path '{path}' is not an absolute path below the root of the hierarchies.");
        var warnings = ImmutableArray.CreateBuilder<string>();
        var unified = layout.Unified is { } mount ? mount + path : null;
        var writes = WritesOf(layout, path, resources with { Devices = WithDefaults(resources.Devices) }, warnings);
        var legacyMemory = layout.LegacyMount("memory");
        return new CgroupPlan
        {
            Path = path,
            LegacyDirectories = [.. layout.Legacy.Where(h => !Redundant(h, unified)).Select(h => h.MountPoint + path)],
            UnifiedDirectory = unified,
            Writes = writes,
            Warnings = warnings.ToImmutable(),
            DeviceProgram = layout.LegacyMount("devices") is null && unified is not null ? WithDefaults(resources.Devices) : [],
            OomCounter = legacyMemory is not null ? $"{legacyMemory}{path}/memory.oom_control"
                : layout.UnifiedControllers.Contains("memory") ? $"{unified}/memory.events" : null,
            UnifiedControllers = [.. DefaultControllers.Concat(resources.HugepageLimits.IsEmpty ? [] : ["hugetlb"])
                .Where(layout.UnifiedControllers.Contains)],
        };
    }

    /// <summary>
    /// The same groups without the controller <c>cpu</c>. In v1 a process then stays in its parent's CPU group, and in v2 it is scheduled
    /// in the nearest group above that has the controller.
    /// </summary>
    public CgroupPlan WithoutCpuController(CgroupLayout layout) => this with
    {
        LegacyDirectories = LegacyDirectories.Remove(layout.LegacyMount("cpu") + Path, StringComparer.Ordinal),
        UnifiedControllers = UnifiedControllers.Remove("cpu", StringComparer.Ordinal),
    };

    /// <summary>The directory of a process's v2 group; null unless that is below the container's, where its limits hold.</summary>
    /// <param name="groups">The text of <c>/proc/PID/cgroup</c>, whose paths begin at the root of the reader's cgroup namespace.</param>
    public string? SubgroupOf(string groups) =>
        UnifiedDirectory is not null
            && groups.Split('\n').FirstOrDefault(line => line.StartsWith("0::", StringComparison.Ordinal)) is { } own
            && own.IndexOf(Path + "/", StringComparison.Ordinal) is >= 0 and var at
            ? UnifiedDirectory + own[(at + Path.Length)..]
            : null;

    /// <summary>The writes that change the limits of an existing group. Limits that are absent are not touched.</summary>
    public static ImmutableArray<CgroupWrite> Change(
        CgroupLayout layout, string path, OciResources resources, ImmutableArray<string>.Builder warnings) =>
        resources.Devices.IsEmpty
            ? WritesOf(layout, path, resources, warnings)
            : throw new RuntimeException("The devices of a running container cannot be changed.");

    private static ImmutableArray<CgroupWrite> WritesOf(
        CgroupLayout layout, string path, OciResources resources, ImmutableArray<string>.Builder warnings)
    {
        var writes = ImmutableArray.CreateBuilder<CgroupWrite>();
        foreach (var hierarchy in layout.Legacy)
        {
            foreach (var controller in hierarchy.Controllers)
                writes.AddRange(LegacyLimits.For(controller, resources, layout, warnings)
                    .Select(w => w with { File = $"{hierarchy.MountPoint}{path}/{w.File}" }));
        }
        if (layout.Unified is { } unified)
            writes.AddRange(UnifiedLimits.For(layout, resources, warnings).Select(w => w with { File = $"{unified}{path}/{w.File}" }));
        else if (!resources.Unified.IsEmpty)
            throw new RuntimeException("Settings for cgroup v2 were given, but this host has no cgroup v2 hierarchy.");
        warnings.AddRange(UnenforcedLimits.For(layout, resources));
        return writes.ToImmutable();
    }

    /// <summary>Whether a v1 hierarchy is not needed: v2 can freeze by itself, and a v1 freezer in addition would only cost time.</summary>
    private static bool Redundant(LegacyHierarchy hierarchy, string? unified) =>
        unified is not null && hierarchy.Controllers is ["freezer"];

    private static ImmutableArray<OciDeviceRule> WithDefaults(ImmutableArray<OciDeviceRule> rules) =>
        rules.IsEmpty || rules[^1] is { Allow: true, Type: null or "a", Major: null, Minor: null } ? rules : [.. rules, .. AlwaysAllowed];

    private static OciDeviceRule Allow(string type, long? major, long? minor, string access = "rwm") =>
        new() { Allow = true, Type = type, Major = major, Minor = minor, Access = access };
}
