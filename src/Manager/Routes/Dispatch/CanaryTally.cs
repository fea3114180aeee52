using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>
/// Sums the requests that the proxies have sent to canaries, and judges each canary by its share of errors. A new leader begins the sums
/// again, as it does the canary's time.
/// </summary>
internal sealed class CanaryTally
{
    internal const int MinRequests = 10;

    /// <summary>The one-sided 95% quantile of the normal distribution.</summary>
    private const double Z = 1.645;

    private readonly Dictionary<Attempt, (long Requests, long Errors)> sums = [];

    /// <summary>Whether the lower end of the Wilson score interval is above the limit. So one early error does not fail a canary.</summary>
    internal static bool Exceeds(long requests, long errors, double maxShare)
    {
        var (n, share) = ((double)requests, (double)errors / requests);
        return requests >= MinRequests && errors > 0
            && (share + (Z * Z / (2 * n)) - (Z * Math.Sqrt((share * (1 - share) / n) + (Z * Z / (4 * n * n)))))
                / (1 + (Z * Z / n)) > maxShare;
    }

    /// <summary>Returns the verdict if the canary has failed, and the state does not say so yet.</summary>
    internal FailCanary? Add(ClusterState state, CanarySample sample, DateTimeOffset now)
    {
        foreach (var over in sums.Keys.Where(attempt => Find(state, attempt.Service)?.Attempt != attempt).ToList())
            sums.Remove(over);
        if (Find(state, sample.ServiceId) is not var (attempt, service, maxShare) || sample.Errors < 0 || sample.Errors > sample.Requests)
            return null;
        var before = sums.GetValueOrDefault(attempt);
        var (requests, errors) = sums[attempt] = (before.Requests + sample.Requests, before.Errors + sample.Errors);
        var reason = FormattableString.Invariant(
            $"{errors} of the canary's {requests} requests have failed, more than {maxShare * 100:0.##}%");
        return Exceeds(requests, errors, maxShare)
            ? new(service.Id, service.SpecVersion.Index, attempt.ResumedAt, reason) { At = now }
            : null;
    }

    private static (Attempt Attempt, Service Service, double MaxShare)? Find(ClusterState state, ServiceId id) =>
        state.Services.GetValueOrDefault(id) is { UpdateStatus: { State: UpdateState.Updating, CanaryFailure: null } status } service
        && RouteTargets.CanaryOf(state, service)?.MaxErrorShare is { } maxShare
            ? (new(id, status.StartedAt, status.ResumedAt), service, maxShare)
            : null;

    /// <summary>One update of a service, from its start or from the time at which it was resumed.</summary>
    private readonly record struct Attempt(ServiceId Service, DateTimeOffset? StartedAt, DateTimeOffset? ResumedAt);
}
