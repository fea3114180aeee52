using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>The recent samples of one service's requests from all proxies. It judges whether they fail.</summary>
/// <param name="began">The time of the first sample, or of the leader's start if it has found a stored failure.</param>
internal sealed class RequestWindow(DateTimeOffset began)
{
    private const int MinErrors = 5, MinPercent = 10;

    /// <summary>A finding stays down to these shares, so that it does not flap.</summary>
    private const int EndPercent = 3, EndOfMostPercent = 35;

    /// <summary>Long enough for a site with one visitor a minute.</summary>
    private static readonly TimeSpan Length = TimeSpan.FromMinutes(5);

    /// <summary>The share is that of this time, if it has enough requests.</summary>
    private static readonly TimeSpan RecentTime = TimeSpan.FromSeconds(30);

    /// <summary>The errors of a restart end sooner.</summary>
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(15);

    private readonly List<Bucket> buckets = [];

    /// <summary>The time of the last samples in which at least half of the requests have failed.</summary>
    internal DateTimeOffset MostlyFailedAt =>
        buckets.FindLast(bucket => bucket.Errors > 0 && 2 * bucket.Errors >= bucket.Requests)?.At ?? default;

    /// <summary>Samples of the same second are summed, so a window's size does not grow with the number of proxies.</summary>
    internal void Add(RequestSample sample, DateTimeOffset now)
    {
        if (buckets is not [.., var last] || now - last.At >= TimeSpan.FromSeconds(1))
            buckets.Add(last = new(now, 0, 0, 0, null));
        buckets[^1] = new(
            last.At, last.Requests + sample.Requests, last.Errors + sample.Errors, last.ClientTimeouts + sample.ClientTimeouts,
            sample.Reason ?? last.Reason);
    }

    /// <summary>Whether the window can say nothing any more.</summary>
    internal bool IsEmpty(DateTimeOffset now) =>
        now - began >= RecentTime && !buckets.Exists(bucket => bucket.IsBad && now - bucket.At < Length);

    /// <summary>The finding to store. It is the stored one as long as nothing that a person would act on has changed.</summary>
    internal RequestFailure? Judge(RequestFailure? stored, DateTimeOffset now)
    {
        buckets.RemoveAll(bucket => now - bucket.At >= Length);
        var bad = buckets.FindAll(bucket => bucket.IsBad);
        if (stored is not null && now - began < RecentTime && bad.Count < 2)
            return stored;
        if (bad is not [var first, .., var last] || now - last.At >= Recurrence.QuietTime((last.At - first.At) / (bad.Count - 1)))
            return End(stored);
        var reason = bad.FindLast(bucket => last.At - bucket.At < MinDuration && bucket.Reason is not null)?.Reason;
        var percent = CountPercent(last.At);
        var hasErrors = stored is { Percent: > 0 }
            ? percent >= EndPercent
            : percent >= MinPercent && bad.Sum(bucket => bucket.Errors) >= MinErrors;
        if ((!hasErrors && reason is null) || (stored is null && last.At - first.At < MinDuration))
            return End(stored);
        if (hasErrors && 2 * bad.Sum(bucket => bucket.ClientTimeouts) > bad.Sum(bucket => bucket.Errors))
            reason ??= "visitors gave up waiting for a response";
        var found = new RequestFailure(stored?.Since ?? first.At, hasErrors ? percent : 0, reason);
        var affectsMost = found.AffectsMost || (stored is { AffectsMost: true } && percent >= EndOfMostPercent);
        var isSame = stored is not null && (stored.Percent > 0, stored.AffectsMost, stored.Reason) == (hasErrors, affectsMost, reason);
        return isSame ? stored : found;
    }

    /// <summary>The errors of a failure that has ended do not count for the next one.</summary>
    private RequestFailure? End(RequestFailure? stored)
    {
        if (stored is not null)
            buckets.Clear();
        return null;
    }

    private int CountPercent(DateTimeOffset lastError)
    {
        var recent = buckets.FindAll(bucket => lastError - bucket.At < RecentTime);
        var counted = recent.Sum(bucket => bucket.Requests) >= MinErrors * 100 / MinPercent ? recent : buckets;
        return (int)(100 * counted.Sum(bucket => bucket.Errors) / Math.Max(1, counted.Sum(bucket => bucket.Requests)));
    }

    private sealed record Bucket(DateTimeOffset At, long Requests, long Errors, long ClientTimeouts, string? Reason)
    {
        internal bool IsBad => Errors > 0 || Reason is not null;
    }
}
