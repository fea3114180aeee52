using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Daemon.Routes;

/// <summary>
/// Keeps the node's proxy running with the managers' table: starts it with the first route, takes over the one of an earlier daemon,
/// upgrades and restarts it, and stops it with the last route. Its loop begins with the first route, and owns the process.
/// </summary>
internal sealed class ProxySupervisor(ProxyLauncher launcher, ProxyPortAccess ports, NodeConditions conditions, LoopServices loop)
    : IApiForwarding, IAsyncDisposable
{
    /// <summary>A proxy that has not responded for this long is killed. A shorter time would kill one that is only overloaded.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(5);

    /// <summary>After a change, and while the table has a canary.</summary>
    private static readonly TimeSpan ShortStatusInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>The time until a successor that has failed is tried again.</summary>
    private static readonly TimeSpan UpgradeInterval = TimeSpan.FromMinutes(1);

    private static readonly Backoff Restarts = new() { First = TimeSpan.FromMilliseconds(20), Max = TimeSpan.FromSeconds(5) };

    private readonly Lock guard = new();
    private readonly PendingChanges pending = new();
    private readonly CanarySampler canaries = new();
    private readonly RequestSampler requests = new(loop.Time);
    private readonly Wakeup wakeup = new();
    private readonly CancellationTokenSource stopping = new();
    private volatile Task? running;

    // Of the loop.
    private ProxyProcess? process;
    private bool hasTable;
    private string? upgradeFailure;
    private long lastStatus;
    private long lastUpgradeCheck;

    internal ProxyClient Client { get; } = new(launcher.Folder, loop.Time);

    /// <summary>Null if no proxy responds soon. The loop finds such a failure too, and raises it as a condition.</summary>
    internal Task<ProxyStatus?> TryStatusAsync(CancellationToken stop) => TryAsync(Client.StatusAsync, stop);

    /// <summary>See <see cref="ProxyClient.CloseConnectionsAsync"/>. A proxy that does not respond soon keeps its connections.</summary>
    internal Task CloseConnectionsAsync(string address, CancellationToken stop) => TryAsync<string>(async limit =>
    {
        await Client.CloseConnectionsAsync(address, limit);
        return address;
    }, stop);

    public Task<IReadOnlyList<RequestCount>?> TakeRequestCountsAsync(CancellationToken stop) =>
        TryAsync<IReadOnlyList<RequestCount>>(async limit => await Client.TakeRequestCountsAsync(limit), stop);

    public async Task<IReadOnlyList<ServiceId>> WaitForHeldRequestsAsync(CancellationToken stop)
    {
        try
        {
            return await Client.WaitForHeldRequestsAsync(stop);
        }
        catch (IOException)
        {
            // The loop starts the proxy again, and raises a condition if that fails. The proxy keeps the signals until they are taken.
            await Task.Delay(ReconnectDelay, loop.Time, stop);
            return [];
        }
    }

    private async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T?>> call, CancellationToken stop) where T : class
    {
        if (running is null)
            return null;
        using var deadline = new Deadline(StatusInterval, loop.Time, stop);
        try
        {
            return await call(deadline.Token);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Takes over the proxy of an earlier daemon or, after a reboot, starts it with the table on its disk.</summary>
    internal void Resume()
    {
        if (Directory.Exists(launcher.Folder))
            Wake();
        else
            ports.Admit([]); // the firewall admits no TCP port until it knows those of the proxy
    }

    public Task ApplyAsync(ProxyChanges changes, CancellationToken stop)
    {
        if (running is null && changes is { Complete: true, Routes.Count: 0 })
            return Task.CompletedTask;
        canaries.Follow(changes);
        var done = pending.Add(changes);
        Wake();
        return done.WaitAsync(stop);
    }

    /// <summary>Stops the proxy and deletes its table, because the node leaves its cluster.</summary>
    internal Task RemoveAsync() => ApplyAsync(new() { Complete = true }, stopping.Token);

    public async Task DrainAsync(string address, CancellationToken stop)
    {
        try
        {
            await Client.DrainAsync(address, stop);
        }
        catch (ProxyNotRunningException)
        {
            // It has no requests.
        }
    }

    public IReadOnlyList<CanarySample>? TakeCanarySamples() => running is null ? null : canaries.Take();

    public IReadOnlyList<RequestSample>? TakeRequestSamples() => requests.Take();

    /// <summary>The proxy goes on serving.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await (running ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopping.Dispose();
    }

    private void Wake()
    {
        lock (guard)
            running ??= RunAsync(stopping.Token);
        wakeup.Set();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        var (work, failures) = (new LoopWork("proxy", loop.Time, loop.Log), 0);
        await Task.Yield();
        while (true)
        {
            wakeup.Reset();
            var (changes, isWanted, done) = pending.Take();
            var isDone = await work.TryAsync(
                "running the proxy",
                () => WithTimeoutAsync(limit => isWanted ? KeepAsync(changes, done, limit) : StopAsync(limit), stop), stop,
                failure => conditions.SetAll(
                    ConditionTypes.ProxyFailing, [(ProxySubjects.Process, $"the proxy does not work: {failure.Message}")]));

            // Stops in the whole cluster wait for this node. A proxy that has failed gets the whole table when it works again.
            done?.TrySetResult();
            (failures, hasTable) = isDone ? (0, hasTable) : (failures + 1, false);
            await WaitAsync(
                !isDone ? Restarts.Delay(failures, 0)
                : !isWanted ? null
                : changes is not null || canaries.IsActive ? ShortStatusInterval : StatusInterval,
                isDone ? process : null, stop);
        }
    }

    private async Task WithTimeoutAsync(Func<CancellationToken, Task> step, CancellationToken stop)
    {
        using var deadline = new Deadline(ResponseTimeout, loop.Time, stop);
        try
        {
            await step(deadline.Token);
        }
        catch (ProxyNotRunningException)
        {
            launcher.KillAll(); // a process without its control socket cannot hand over, and would keep the ports
            throw;
        }
        catch (OperationCanceledException timeout) when (!stop.IsCancellationRequested)
        {
            launcher.KillAll();
            process = null;
            throw new TimeoutException($"it has not responded for {ResponseTimeout.TotalSeconds:0} seconds, and was killed", timeout);
        }
    }

    private async Task KeepAsync(ProxyChanges? changes, TaskCompletionSource? done, CancellationToken stop)
    {
        if (process is not { Ended.IsCompleted: false })
            await FindOrStartAsync(stop);
        else if (changes is null
            && loop.Time.GetElapsedTime(lastUpgradeCheck) >= (upgradeFailure is null ? StatusInterval : UpgradeInterval))
            await ReplaceIfOutdatedAsync(process, stop);
        var table = hasTable ? null : pending.Snapshot();
        if ((table ?? changes) is { } due)
            await Client.ApplyAsync(due, stop);
        hasTable |= table is not null;
        done?.TrySetResult();
        var keepsPorts = changes is { Config: null } && !changes.Routes.Any(service => service.HasTcpRoutes());
        if (keepsPorts && table is null && loop.Time.GetElapsedTime(lastStatus) < ShortStatusInterval)
            return;
        Report(await Client.StatusAsync(stop) ?? throw new ProxyNotRunningException(launcher.Folder));
    }

    private async Task FindOrStartAsync(CancellationToken stop)
    {
        if (process is not null)
            loop.Log.ProxyEnded(process.Pid);
        (process, hasTable, upgradeFailure) = (null, false, null);
        var found = await Client.StatusAsync(stop);
        if (found is null)
            await StartAsync(stop);
        else if (found.Version != Release.Version || launcher.IsOutdated || launcher.NeedsSuccessor(found.Pid))
            await StartSuccessorAsync(stop);
        process ??= launcher.Adopt(found!.Pid);
    }

    private async Task ReplaceIfOutdatedAsync(ProxyProcess present, CancellationToken stop)
    {
        lastUpgradeCheck = loop.Time.GetTimestamp();
        if (launcher.NeedsSuccessor(present.Pid))
            await StartSuccessorAsync(stop);
    }

    private async Task StartSuccessorAsync(CancellationToken stop)
    {
        try
        {
            await StartAsync(stop);
        }
        catch (IOException failure)
        {
            upgradeFailure = $"the proxy still runs its previous program or libraries, because the new one failed: {failure.Message}";
        }
    }

    private async Task StartAsync(CancellationToken stop)
    {
        lastUpgradeCheck = loop.Time.GetTimestamp();
        (process, hasTable, upgradeFailure) = (await launcher.StartAsync(Client, stop), false, null);
        loop.Log.ProxyStarted(process.Pid);
    }

    private void Report(ProxyStatus status)
    {
        lastStatus = loop.Time.GetTimestamp();
        canaries.Count(status);
        requests.Count(status);
        ports.Admit(ProxyConditionPlan.OpenPorts(status));
        var holders = new List<(int, string)>();
        foreach (var port in ProxyConditionPlan.ClosedPorts(status, pending.Config))
        {
            if (ProxyPortAccess.DescribeHolder(port) is { } holder)
                holders.Add((port, holder));
        }

        var faults = ProxyConditionPlan.Plan(status, holders);
        conditions.SetAll(
            ConditionTypes.ProxyFailing, upgradeFailure is null ? faults : faults.Append((ProxySubjects.Upgrade, upgradeFailure)));
    }

    private async Task StopAsync(CancellationToken stop)
    {
        launcher.Forget();
        if (Directory.Exists(launcher.Folder))
        {
            await Client.StopAsync(stop);
            FileTree.Delete(launcher.Folder);
            loop.Log.ProxyStopped();
        }

        (process, hasTable) = (null, false);
        ports.Admit([]);
        conditions.SetAll(ConditionTypes.ProxyFailing, []);
    }

    /// <summary>Waits for changes, for the end of the process, or for the time.</summary>
    private async Task WaitAsync(TimeSpan? delay, ProxyProcess? watched, CancellationToken stop)
    {
        var woken = wakeup.WaitAsync(delay, loop.Time, stop);
        if (watched is not null && await Task.WhenAny(woken, watched.Ended) != woken)
            wakeup.Set();
        await woken;
    }
}
