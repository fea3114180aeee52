using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The backend addresses to which published ports, virtual addresses and service names lead on this host now.</summary>
internal sealed class BackendAddresses(TimeProvider time)
{
    private readonly AsyncSignal changed = new();
    private volatile ImmutableHashSet<string> now = [];
    private volatile ImmutableHashSet<string> named = [];

    /// <param name="fromNames">The addresses that clients get from a look-up of a service's name, and those of this host's tasks that they
    /// could get before.</param>
    internal void Set(ImmutableHashSet<string> next, ImmutableHashSet<string> fromNames)
    {
        named = fromNames;
        now = next;
        changed.NotifyAll();
    }

    /// <summary>
    /// Whether clients may have looked up one of these addresses. They may connect to it a moment later, and no rule on this host can
    /// prevent it.
    /// </summary>
    internal bool WereInDns(IReadOnlyCollection<string> addresses) => addresses.Any(named.Contains);

    /// <summary>
    /// Waits until no port, virtual address or name leads to any of these addresses, or until the time is over. Returns whether one did at
    /// first: then accepted connections still need time to finish.
    /// </summary>
    internal async Task<bool> UntilUnusedAsync(IReadOnlyCollection<string> addresses, TimeSpan timeout, CancellationToken stop)
    {
        if (!addresses.Any(now.Contains))
            return false;
        await changed.UntilAsync(() => !addresses.Any(now.Contains), timeout, time, stop);
        return true; // none does any more, or no manager could be reached to remove the task from the table
    }
}
