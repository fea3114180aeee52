using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Quotas;

/// <summary>A deployer's quota, or a use of it. In a quota null means no limit, and in a use it means zero.</summary>
public sealed record QuotaAmounts
{
    public static QuotaAmounts None { get; } = new();

    public long? MemoryBytes { get; init; }

    /// <summary>Billionths of one CPU.</summary>
    [JsonPropertyName("NanoCPUs")] public long? NanoCpus { get; init; }

    public long? Replicas { get; init; }
    public long? DiskBytes { get; init; }

    /// <summary>A spec may state any limit and count, so sums and products stop at the largest number.</summary>
    public static QuotaAmounts Sum(IEnumerable<QuotaAmounts> parts) =>
        parts.Aggregate(None, (sum, part) => From(resource => Saturate((Int128)resource.In(sum) + resource.In(part))));

    public static QuotaAmounts Max(QuotaAmounts a, QuotaAmounts b) => From(resource => Math.Max(resource.In(a), resource.In(b)));

    public QuotaAmounts Times(long count) => From(resource => Saturate((Int128)resource.In(this) * count));

    private static QuotaAmounts From(Func<QuotaResource, long> amount) =>
        QuotaResource.All.Aggregate(None, (all, resource) => amount(resource) is > 0 and var value ? resource.With(all, value) : all);

    private static long Saturate(Int128 value) => long.CreateSaturating(value);
}

/// <summary>The present use of a deployer's quota.</summary>
public sealed record QuotaUse
{
    public QuotaAmounts Total { get => field ?? QuotaAmounts.None; init; } = QuotaAmounts.None;

    /// <summary>The stacks that use anything, by name.</summary>
    public IReadOnlyList<StackQuotaUse> Stacks { get; init => field = value ?? []; } = [];

    /// <summary>The services that lack a limit that the quota needs, so that their memory or CPU is not in the total.</summary>
    public IReadOnlyList<string> UnlimitedServices { get; init => field = value ?? []; } = [];

    /// <summary>The services with a container that is paused for the disk quota.</summary>
    public IReadOnlyList<string> PausedServices { get; init => field = value ?? []; } = [];
}

public sealed record StackQuotaUse(string Name, QuotaAmounts Use);
