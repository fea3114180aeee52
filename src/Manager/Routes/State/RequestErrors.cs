using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State;

/// <summary>
/// The last time at which most requests failed, for each service with such a finding. The stored finding outlasts its errors, so one loop
/// of the leader passes the times to another.
/// </summary>
internal sealed class RequestErrors
{
    private volatile Dictionary<ServiceId, DateTimeOffset> times = [];

    /// <summary>Set when a service is added.</summary>
    internal Wakeup Wakeup { get; } = new();

    internal IReadOnlyDictionary<ServiceId, DateTimeOffset> Times => times;

    /// <param name="next">It is not changed afterwards.</param>
    internal void Set(Dictionary<ServiceId, DateTimeOffset> next)
    {
        var hasNew = next.Keys.Any(id => !times.ContainsKey(id));
        times = next;
        if (hasNew)
            Wakeup.Set();
    }
}
