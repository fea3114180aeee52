using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>
/// Passes the managers' changes on to the node's proxy, and knows when they have settled: they are in force, and the requests to removed
/// backends have ended. Confirmations and stops wait for that. The agent's loop does not, so a slow proxy delays no other task.
/// </summary>
internal sealed class ProxyUpdates(AgentOptions options, LoopWork work, TimeProvider time)
{
    private readonly Dictionary<ServiceId, IReadOnlyList<RouteBackend>> backends = [];

    /// <summary>The number of backends with each address. Tasks on their host's network share it.</summary>
    private readonly Dictionary<string, int> uses = new(StringComparer.Ordinal);

    private volatile Task settled = Task.CompletedTask;

    /// <summary>Completes when the changes so far have settled.</summary>
    internal Task Settled => settled;

    internal bool LeadsTo(string address) => uses.ContainsKey(address);

    internal void Apply(Assignments message, CancellationToken stop)
    {
        if (options.Proxy is not { } proxy || (message.Proxy ?? (message.Complete ? new() { Complete = true } : null)) is not { } changes)
            return;
        var former = new List<RouteBackend>();
        foreach (var service in changes.Complete ? backends.Keys.ToList() : [.. changes.Backends.Select(entry => entry.ServiceId)])
            former.AddRange(backends.Remove(service, out var old) ? old : []);
        foreach (var entry in changes.Backends.Where(entry => entry.Backends.Count > 0))
            Count(backends[entry.ServiceId] = entry.Backends, 1);
        Count(former, -1);
        var next = SettleAsync(proxy, changes, [.. former.Select(backend => backend.Address).Where(a => !LeadsTo(a)).Distinct()], stop);
        settled = settled.IsCompleted ? next : Task.WhenAll(settled, next);
    }

    /// <summary>Calls the action when the changes so far have settled, which is at once on a node without a proxy.</summary>
    internal void WhenSettled(Action action)
    {
        settled = CallAsync(settled);

        async Task CallAsync(Task earlier)
        {
            await earlier;
            action();
        }
    }

    private void Count(IReadOnlyList<RouteBackend> some, int sign)
    {
        foreach (var backend in some)
        {
            if ((uses[backend.Address] = uses.GetValueOrDefault(backend.Address) + sign) == 0)
                uses.Remove(backend.Address);
        }
    }

    private async Task SettleAsync(IApiForwarding proxy, ProxyChanges changes, List<string> removed, CancellationToken stop)
    {
        if (!await work.TryAsync("applying routes", () => proxy.ApplyAsync(changes, stop), stop) || removed.Count == 0)
            return;

        // A WebSocket or a stream may never end by itself.
        using var deadline = new Deadline(options.BusyDrainTimeout, time, stop);
        try
        {
            foreach (var address in removed)
                await work.TryAsync("waiting for the proxy's requests", () => proxy.DrainAsync(address, deadline.Token), deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The time is over.
        }
    }
}
