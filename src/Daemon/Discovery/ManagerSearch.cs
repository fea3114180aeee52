using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Discovery;

/// <summary>
/// Looks for the managers while this node has no session. It needs no leader, so managers that all have new addresses find each other and
/// can then elect one. A manager that has moved or has taken over also calls the silent nodes, which may know no way to it.
/// </summary>
/// <param name="due">Signalled when the session ends.</param>
internal sealed class ManagerSearch(
    Func<SearchView> view, IDiscoveryNetwork network, FoundManagers found, Wakeup due, LoopServices services)
{
    /// <summary>Most sessions open within this time, and then nothing is sent.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);

    /// <summary>The primary of a volume has to find a new leader well before that one begins a failover.</summary>
    private static readonly Backoff Retry = new() { First = FirstDelay, Max = TimeSpan.FromSeconds(4) };

    private static readonly Backoff AnnounceRetry = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromSeconds(15) };

    /// <summary>The addresses that managers have named for themselves in their calls, until this node has a session.</summary>
    private readonly ConcurrentDictionary<NodeId, string> callers = new();

    /// <summary>The last logged result for each manager: the addresses at which it has responded.</summary>
    private readonly Dictionary<NodeId, string> logged = [];

    /// <summary>The address of a caller that says that it has taken over. It counts when a manager confirms that there.</summary>
    private string? claimant;

    /// <summary>Makes a successor this worker's only manager.</summary>
    internal required Action<ManagerPeer> Follow { get; init; }

    /// <summary>Gets what known nodes have responded while a manager is missing.</summary>
    internal Action<IReadOnlyList<LocateResponse>>? OnResponses { get; init; }

    /// <summary>Serves another node's call. A manager's call is no proof of its address, which the next round checks.</summary>
    internal NodeContact Respond(NodeId caller, NodeContact contact)
    {
        var now = view();
        if (!now.HasSession && callers.GetValueOrDefault(caller) != contact.Address && now.Managers.Any(one => one.NodeId == caller))
        {
            callers[caller] = contact.Address;
            due.Set();
        }

        if (ManagerSearchPlan.ClaimsSuccession(contact, now))
        {
            Volatile.Write(ref claimant, contact.Address);
            due.Set();
        }

        return Describe(now);
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await due.WaitAsync(FirstDelay + (view().Spread * (1 + services.Jitter())), services.Time, stop);
            for (var round = 1; view() is { HasSession: false } now; round++)
            {
                if (!await FollowClaimantAsync(now, stop))
                    await SearchAsync(now, stop);
                await due.WaitAsync(Retry.Delay(round, services.Jitter()) + now.Spread, services.Time, stop);
            }

            logged.Clear();
            callers.Clear();
            await AnnounceUntilLostAsync(stop);
        }
    }

    private static NodeContact Describe(SearchView now) => new(now.Own.ClusterAddr)
    {
        Member = now.Own.Member, Managers = now.Managers, Predecessors = now.Predecessors, Floating = now.Floating,
    };

    private async Task<bool> FollowClaimantAsync(SearchView now, CancellationToken stop) =>
        Interlocked.Exchange(ref claimant, null) is { } address && TryFollow(await CallAsync(now, [address], stop));

    private bool TryFollow(IEnumerable<LocateResponse> responses)
    {
        if (ManagerSearchPlan.FindSuccessor(view(), responses) is not { } successor)
            return false;
        services.Log.SuccessorFound(successor.Address);
        Follow(successor);
        return true;
    }

    private async Task AnnounceUntilLostAsync(CancellationToken stop)
    {
        for (var round = 0; view() is { HasSession: true } now;)
        {
            await FollowClaimantAsync(now, stop); // the replaced manager may still run, cut off from its successor
            var mayBeUnknown = now is { Own.Worker: false } and ({ Own.FormerAddr: not null } or { Predecessors.Count: > 0 });
            var silent = mayBeUnknown ? now.SilentNodes.ToList() : [];
            round = silent.Count == 0 ? 1 : round + 1;
            await CallAsync(now, silent.OrderBy(_ => services.Jitter()).Take(ManagerSearchPlan.MaxAddresses), stop);
            await due.WaitAsync(mayBeUnknown ? AnnounceRetry.Delay(round, services.Jitter()) : null, services.Time, stop);
        }
    }

    /// <summary>A manager that responds at its known address is not looked for elsewhere, so a clone cannot take its place.</summary>
    private async Task SearchAsync(SearchView now, CancellationToken stop)
    {
        var wanted = now.Managers.Where(manager => manager.NodeId.Value is { Length: > 0 }
            && (!found.IsFresh(manager) || callers.GetValueOrDefault(manager.NodeId, manager.Address) != manager.Address)).ToList();
        var responses = await CallAsync(now, wanted.Select(manager => manager.Address), stop);
        var missing = wanted.FindAll(manager => !responses.Exists(one => one.Node == manager.NodeId && one.Called == manager.Address));
        foreach (var manager in wanted.Except(missing))
            found.Add(manager);
        if (missing.Count == 0 || view().HasSession)
            return;

        var called = wanted.Select(manager => manager.Address).Append(now.Own.ClusterAddr).ToHashSet(StringComparer.Ordinal);
        var onLink = await network.QueryLinkAsync([.. missing.Select(one => ManagerSearchPlan.PortOf(one.Address)).Distinct()], stop);
        var candidates = ManagerSearchPlan.Candidates(now.Own, missing, now.Nodes).Concat(callers.Values).Concat(onLink);
        responses.AddRange(await CallAsync(now, candidates.Where(called.Add), stop));
        responses.AddRange(await CallAsync(now, ManagerSearchPlan.Referrals(missing, responses).Where(called.Add), stop));
        OnResponses?.Invoke(responses.FindAll(response => ManagerSearchPlan.IsFromKnownHost(now, response)));
        if (TryFollow(responses))
            return;
        foreach (var manager in missing)
            Record(manager, ManagerSearchPlan.Confirm(manager, responses));
    }

    private void Record(ManagerPeer manager, List<string> addresses)
    {
        if (addresses is [var address])
            found.Add(manager with { Address = address });
        var (name, result) = (manager.Hostname ?? manager.NodeId.Value, string.Join(" and ", addresses));
        if (logged.GetValueOrDefault(manager.NodeId) == result)
            return;
        logged[manager.NodeId] = result;
        if (addresses.Count == 0)
            services.Log.ManagerNotFound(name, manager.Address, ManagerSearchPlan.PortOf(manager.Address));
        else if (addresses.Count == 1)
            services.Log.ManagerFound(name, result, manager.Address);
        else
            services.Log.ManagerFoundTwice(name, result);
    }

    private async Task<List<LocateResponse>> CallAsync(SearchView now, IEnumerable<string> addresses, CancellationToken stop)
    {
        var own = Describe(now);
        var calls = addresses.Distinct(StringComparer.Ordinal).Select(address => network.CallAsync(address, own, stop)).ToList();
        return [.. (await Task.WhenAll(calls)).OfType<LocateResponse>()];
    }
}
