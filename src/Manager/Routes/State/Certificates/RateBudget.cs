namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>A token bucket, as Let's Encrypt has for its limits. Its whole state is the time at which it is full again.</summary>
/// <param name="Refill">The time in which it gains one token.</param>
internal sealed record RateBudget(int Capacity, TimeSpan Refill)
{
    /// <summary>
    /// The first orders for names, for one account. Let's Encrypt allows 300 with the same refill, and does not count renewals. The margin
    /// is for orders that are placed some time after they were counted.
    /// </summary>
    internal static RateBudget NewOrders { get; } = new(250, TimeSpan.FromSeconds(36));

    /// <summary>The calls of a DNS provider. Each takes some requests, of which Cloudflare allows 1,200 in five minutes.</summary>
    internal static RateBudget DnsCalls { get; } = new(60, TimeSpan.FromSeconds(2));

    /// <summary>
    /// The certificates for one name, in case the authority suggests to renew each at once. Let's Encrypt allows 5, and one more every 34
    /// hours. For its certificates of 90 days this is one every 36 hours.
    /// </summary>
    internal static RateBudget Duplicates(TimeSpan lifetime) => new(3, lifetime / 60);

    internal DateTimeOffset AvailableAt(DateTimeOffset? fullAt, DateTimeOffset now) => FullAt(fullAt, now) - (Refill * (Capacity - 1));

    internal DateTimeOffset Spend(DateTimeOffset? fullAt, DateTimeOffset now) => FullAt(fullAt, now) + Refill;

    /// <summary>A time far beyond an empty bucket's comes from a leader whose clock was wrong.</summary>
    private DateTimeOffset FullAt(DateTimeOffset? stored, DateTimeOffset now) =>
        stored is { } at && at > now && at - now <= Refill * Capacity * 2 ? at : now;
}
