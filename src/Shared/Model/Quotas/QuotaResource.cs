using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Quotas;

/// <summary>One key of <c>--quota</c>.</summary>
/// <param name="Min">The smallest quota. For memory and CPU it is the smallest limit that a container can have.</param>
/// <param name="Describe">An amount for people, rounded.</param>
/// <param name="Format">An amount as the flag takes it.</param>
public sealed record QuotaResource(
    string Key, long Min, Func<QuotaAmounts, long?> Find, Func<QuotaAmounts, long?, QuotaAmounts> With, Func<long, string> Describe,
    Func<long, string> Format)
{
    public static QuotaResource Memory { get; } =
        new("memory", 6L << 20, a => a.MemoryBytes, (a, v) => a with { MemoryBytes = v }, HumanSize.FormatBinary, ByteSize.Format);

    public static QuotaResource Cpus { get; } =
        new("cpus", 10_000_000, a => a.NanoCpus, (a, v) => a with { NanoCpus = v }, FormatCpus, FormatCpus);

    public static QuotaResource Replicas { get; } =
        new("replicas", 1, a => a.Replicas, (a, v) => a with { Replicas = v }, FormatCount, FormatCount);

    public static QuotaResource Disk { get; } =
        new("disk", 1L << 20, a => a.DiskBytes, (a, v) => a with { DiskBytes = v }, HumanSize.FormatBinary, ByteSize.Format);

    public static IReadOnlyList<QuotaResource> All { get; } = [Memory, Cpus, Replicas, Disk];

    /// <summary>The amount in a use.</summary>
    public long In(QuotaAmounts use) => Find(use) ?? 0;

    /// <summary>The resources that a quota limits, each with its limit.</summary>
    public static IEnumerable<(QuotaResource Resource, long Limit)> ListLimits(QuotaAmounts? quota) =>
        from resource in All
        let limit = resource.Find(quota ?? QuotaAmounts.None)
        where limit is not null
        select (resource, limit.Value);

    public static IEnumerable<Problem> Check(QuotaAmounts? quota) =>
        from one in ListLimits(quota)
        let resource = one.Resource
        where one.Limit < resource.Min
        select new Problem("Quota", $"{resource.Key} must be at least {resource.Format(resource.Min)}: {resource.Key}=none sets no limit");

    private static string FormatCpus(long nano) => (nano / 1_000_000_000m).ToString("0.#########", CultureInfo.InvariantCulture);

    private static string FormatCount(long count) => count.ToString(CultureInfo.InvariantCulture);
}
