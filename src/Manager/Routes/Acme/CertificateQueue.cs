using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>The host names that have to be planned again, now or at a time, and those that wait for their turn at a step.</summary>
internal sealed class CertificateQueue
{
    private readonly HostQueue changed = new();
    private readonly WakeTimes<string> timers = new();
    private readonly HostQueue[] waiting = [.. Enum.GetValues<CertificateStep>().Select(_ => new HostQueue())];
    private ClusterState seen = ClusterState.Empty;

    internal bool HasChanged => changed.Count > 0;

    internal DateTimeOffset? NextWake => timers.Next;

    /// <summary>Takes the hosts that the difference to the last state concerns. New settings or a new CA concern all.</summary>
    internal void Follow(ClusterState state, DateTimeOffset now)
    {
        if (!ReferenceEquals(state.Swarm, seen.Swarm) || !ReferenceEquals(state.PrivateCas, seen.PrivateCas)
            || ProxySecrets.FindAcmeVersion(state) != ProxySecrets.FindAcmeVersion(seen))
            seen = ClusterState.Empty;
        foreach (var host in CertificateNeed.ChangedHosts(seen, state).Concat(UpdatedHosts(state)).Concat(ListAddressedHosts(state)))
            changed.Add(host);
        seen = state;
        while (timers.TakeDue(now) is { } due)
            changed.Add(due);
    }

    internal void Replan(string host) => changed.Add(host);

    internal string? TakeChanged() => changed.Take();

    internal void WakeAt(string host, DateTimeOffset time) => timers.Set(host, time);

    /// <summary>The hosts that have asked for the step, oldest first. A host's need may have changed since.</summary>
    internal HostQueue Waiting(CertificateStep step) => waiting[(int)step];

    /// <summary>A first order waits for the address records of the name, or of its wildcard.</summary>
    private IEnumerable<string> ListAddressedHosts(ClusterState state) => state.AddressRecords.ChangesSince(seen.AddressRecords)
        .SelectMany(change => state.RouteIndex.Below(change.Key).Prepend(change.Key));

    /// <summary>An update of a service brings the retries of its names forward.</summary>
    private IEnumerable<string> UpdatedHosts(ClusterState state) => state.RouteIndex.IsEmpty ? []
        : state.Services.ChangesSince(seen.Services).Where(change => change.Before?.SpecVersion != change.After?.SpecVersion)
            .SelectMany(change => state.RouteIndex.ByService.GetValueOrDefault(change.Key)?.All ?? []).Select(route => route.Host);
}

/// <summary>A queue that holds each host name once.</summary>
internal sealed class HostQueue
{
    private readonly Queue<string> order = [];
    private readonly HashSet<string> members = new(StringComparer.Ordinal);

    internal int Count => order.Count;

    internal void Add(string host)
    {
        if (members.Add(host))
            order.Enqueue(host);
    }

    internal string? Peek() => order.TryPeek(out var host) ? host : null;

    internal string? Take() => order.TryDequeue(out var host) && members.Remove(host) ? host : null;
}
