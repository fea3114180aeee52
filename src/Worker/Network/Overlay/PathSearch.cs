using System.Net;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The search for the MTU of one path, and its last result. A size below the link's counts only after a second look at it and at the next
/// larger one, because a short outage also loses probes.
/// </summary>
/// <param name="Destination">The outer destination of the peer's packets.</param>
/// <param name="Limit">The largest packet that fits by this host's link.</param>
internal sealed record PathSearch(IPAddress Destination, int Limit)
{
    /// <summary>RFC 8899, section 5.1.1, has the same time for looking for a larger size.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);

    /// <summary>The last result; null before the first.</summary>
    internal int? Mtu { get; init; }

    /// <summary>The time of the next probe.</summary>
    internal TimeSpan Due { get; private init; }

    /// <summary>The size of the next probe.</summary>
    internal int Next => Search?.Next ?? SizeSearch.Small;

    /// <summary>Null until the peer has replied to a small probe.</summary>
    private SizeSearch? Search { get; init; }

    /// <summary>The size that the present search has to confirm.</summary>
    private int? Candidate { get; init; }

    /// <summary>The number of consecutive searches without a result.</summary>
    private int Failures { get; init; }

    internal PathSearch After(bool hasReplied, TimeSpan now)
    {
        if (Search is not { } former)
            return hasReplied ? this with { Search = new(SizeSearch.Small, Limit) } : Failed(now);
        var search = hasReplied ? former.AfterReply() : former.AfterLoss();
        if (!search.IsDone)
            return this with { Search = search };
        if (search.Passed == Limit || search.Passed == Candidate)
            return new(Destination, Limit) { Mtu = search.Passed, Due = now + Interval };
        return Candidate is not null || search.Passed < NetworkMtu.MinOfPath
            ? Failed(now)
            : this with { Candidate = search.Passed, Search = new(search.Passed - 1, search.Passed + 1) };
    }

    private PathSearch Failed(TimeSpan now) => new(Destination, Limit)
    {
        Mtu = Mtu, Failures = Failures + 1,
        Due = now + TimeSpan.FromTicks(Math.Min(FirstRetry.Ticks << Math.Min(Failures, 10), Interval.Ticks)),
    };
}
