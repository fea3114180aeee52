using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Disks;

namespace Orchestrator.Worker.Disks;

/// <summary>A volume of a stack under a disk quota.</summary>
internal sealed record QuotaVolume(string Name, string Stack, long Bytes);

/// <summary>A running container of a stack under a disk quota.</summary>
/// <param name="Bytes">The size of its writable layer.</param>
/// <param name="Volumes">The names of the volumes that it can write to.</param>
internal sealed record QuotaContainer(string Id, string Service, string Stack, long Bytes, IReadOnlyList<string> Volumes)
{
    /// <inheritdoc cref="DiskWriter.IsFolder"/>
    internal bool IsFolder { get; init; }

    internal bool IsPaused { get; init; }
    internal bool IsPausedForQuota { get; init; }
}

/// <summary>The result of one measurement.</summary>
internal sealed record DiskQuotaStep
{
    /// <summary>The sizes from which growth counts, by the ids of containers and the names of volumes. The next plan takes them.</summary>
    internal required IReadOnlyDictionary<string, long> Baselines { get; init; }

    /// <summary>The containers that have to be paused, also those that are already. All others run.</summary>
    internal required IReadOnlyList<QuotaContainer> Paused { get; init; }

    /// <inheritdoc cref="DiskQuotaExchange.Refusals"/>
    internal required IReadOnlyDictionary<string, string> Refusals { get; init; }

    /// <summary>The message of the node's condition; null if no writer is held back.</summary>
    internal required string? Condition { get; init; }

    internal required IReadOnlyList<StackDisk> Report { get; init; }

    /// <summary>The disk has to change by this much before a quota can be exceeded, or a container has grown.</summary>
    internal required long Headroom { get; init; }
}

/// <summary>
/// Decides which containers are paused for a disk quota: those that grow while it is exceeded. Data that was there before pauses nothing,
/// so a new quota stops no program that does not write, and a command can delete files.
/// </summary>
internal static class DiskQuotaPlan
{
    /// <summary>Growth up to this does not count: a start writes a few files, and a database some pages.</summary>
    internal const long Tolerance = 1 << 20;

    internal static DiskQuotaStep Plan(
        IReadOnlyList<DiskQuota> quotas, IReadOnlyList<QuotaVolume> volumes, IReadOnlyList<QuotaContainer> containers,
        IReadOnlyDictionary<string, long> baselines)
    {
        var sizes = volumes.Select(one => (one.Stack, one.Bytes)).Concat(containers.Select(one => (one.Stack, one.Bytes)))
            .ToLookup(one => one.Stack, one => one.Bytes, StringComparer.Ordinal);
        long Free(DiskQuota quota) => quota.Bytes - quota.OtherBytes - quota.Stacks.Sum(stack => sizes[stack.Name].Sum());
        var exceeded = quotas.Where(quota => Free(quota) < 0).SelectMany(quota => quota.Stacks, (quota, stack) => (stack.Name, quota))
            .DistinctBy(one => one.Name, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        var byName = volumes.ToDictionary(one => one.Name, one => one.Bytes, StringComparer.Ordinal);
        var next = new Dictionary<string, long>(StringComparer.Ordinal);

        // A thing that is new may have come with its data, by a move or a restore, so its first size is no growth.
        bool HasGrown(string key, long size, bool counts) =>
            size - (next[key] = counts ? Math.Min(size, baselines.GetValueOrDefault(key, size)) : size) > Tolerance;
        var paused = containers.Where(one =>
            HasGrown(one.Id, one.Bytes + one.Volumes.Sum(byName.GetValueOrDefault), exceeded.ContainsKey(one.Stack) && !one.IsPaused)
            || (one is { IsPaused: true, IsPausedForQuota: true } && exceeded.ContainsKey(one.Stack))).ToList();
        var grown = volumes.Where(one => HasGrown(one.Name, one.Bytes, exceeded.ContainsKey(one.Stack))).ToList();
        return new()
        {
            Baselines = next, Paused = paused,
            Refusals = grown.ToDictionary(one => one.Name, one => Refuse(one, exceeded[one.Stack]), StringComparer.Ordinal),
            Condition = paused.Count + grown.Count > 0 ? Explain() : null,
            Report = [.. sizes.OrderBy(stack => stack.Key, StringComparer.Ordinal).Select(Report)],
            Headroom = Math.Max(Tolerance, quotas.Select(Free).DefaultIfEmpty().Min()),
        };

        // Each new figure is an entry in the log, so it is rounded down. But the managers must see an excess that this node acts on.
        StackDisk Report(IGrouping<string, long> stack) =>
            new(stack.Key, stack.Sum() - (exceeded.ContainsKey(stack.Key) ? 0 : stack.Sum() % Tolerance))
            {
                Paused = [.. paused.Where(one => one.Stack == stack.Key).Select(one => one.Service).Distinct(StringComparer.Ordinal)],
            };
    }

    private static string Refuse(QuotaVolume volume, DiskQuota quota) =>
        $"volume {volume.Name} has grown beyond the disk quota of user {quota.User}, {HumanSize.FormatBinary(quota.Bytes)}. "
        + Advise(quota.User);

    /// <summary>Every deployer sees this text, so it names no user and no stack.</summary>
    private static string Explain() =>
        "a deployer's stacks take more than its disk quota, so the containers that went on writing are paused until the stacks fit again. "
        + "\"orch user ls\" and that deployer's \"orch user whoami\" name the services. "
        + $"\"orch service update --force SERVICE\" drops the files outside volumes. {Advise("USER")}";

    private static string Advise(string user) => "\"orch service run SERVICE -- rm FILE\" deletes files in a volume, "
        + $"and an admin can run \"orch user update {user} --quota disk=SIZE\"";
}
