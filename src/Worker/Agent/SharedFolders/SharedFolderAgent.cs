using System.Collections.Concurrent;
using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.SharedFolders;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>
/// The node's side of shared folders (src/Worker/Volumes/SharedFolders/README.md).
/// One loop brings its relay and its mounts in line with its roles.
/// Without a shared folder it has no timer and no process.
/// </summary>
internal sealed class SharedFolderAgent(SharingHost host, VolumeServices services, Func<IEnumerable<VolumeRole>> listRoles)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2), WaitInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Longer than a move or a restart of a server usually takes.</summary>
    internal static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(15);

    private readonly Wakeup changed = new();
    private readonly AsyncLock relayLock = new();
    private readonly ConcurrentDictionary<string, AsyncLock> serverLocks = new(StringComparer.Ordinal);

    /// <summary>The servers that still run, and whose clients have been told of their stop.</summary>
    private readonly ConcurrentDictionary<string, bool> stopping = new(StringComparer.Ordinal);

    private volatile ImmutableDictionary<string, MountFault?> mounts = ImmutableDictionary<string, MountFault?>.Empty;

    private volatile IReadOnlyList<MountStatus> links = [];

    internal SharingHost Host => host;

    /// <summary>Call it when the roles have changed.</summary>
    internal void Wake() => changed.Set();

    /// <summary>The reason why a task with the folder has to wait with its start; null: it need not.</summary>
    internal string? WaitReason(string volume) => mounts.TryGetValue(volume, out var fault) && fault is not { IsLasting: false }
        ? fault?.Text
        : $"the shared folder {volume} is not mounted on this node yet";

    /// <summary>Whether this node has the folder's server, and its own mount is connected.</summary>
    internal bool IsServed(string volume) => mounts.TryGetValue(volume, out var fault) && fault is null && host.Servers.Has(volume);

    internal string? FindLastingFault(string volume) => mounts.GetValueOrDefault(volume) is { IsLasting: true } fault ? fault.Text : null;

    /// <inheritdoc cref="MountStatus.StalledSeconds"/>
    internal int StalledSeconds(string id) => links.FirstOrDefault(link => link.Id == id)?.StalledSeconds ?? 0;

    /// <summary>Whether the running container reaches the folder through the node's mount.</summary>
    internal bool UsesMount(ContainerSnapshot found, string volume) =>
        found.Container.Volumes.Where(mount => mount.Name == volume).ToList() is [_, ..] uses
        && (uses.Exists(mount => mount.IsSharedFolder) || host.Mounts.IsBoundBy(volume, found.State.Pid));

    /// <summary>Kills a server that still runs.</summary>
    internal async Task StartServerAsync(string volume, CancellationToken stop)
    {
        using var heldLock = await LockOf(volume).AcquireAsync(stop);
        mounts = mounts.SetItem(volume, Fault(volume, $"the server of the shared folder {volume} is starting"));
        try
        {
            await host.Servers.StartAsync(volume, stop);
        }
        finally
        {
            Wake();
        }
    }

    /// <summary>Stops the server. No other one starts until the result is disposed.</summary>
    internal async Task<IDisposable> SuspendAsync(string volume)
    {
        var heldLock = await LockOf(volume).AcquireAsync(CancellationToken.None);
        try
        {
            await DrainAndStopAsync(volume);
            return heldLock;
        }
        catch
        {
            heldLock.Dispose();
            throw;
        }
    }

    internal async Task StopServerAsync(string volume) => (await SuspendAsync(volume)).Dispose();

    /// <summary>They would get errors for good. Their tasks start again.</summary>
    internal async Task KillUsersOfMountAsync(string volume, string reason, CancellationToken stop)
    {
        foreach (var container in ListContainers(volume).ToList())
        {
            services.Log.KillingContainerOfMount(container, reason);
            new KillReasons(host.Paths.ClientFolder(volume)).Add(container, reason);
            await services.Containers.KillAsync(container, stop);
        }
    }

    /// <summary>The clients get the replies to their open calls first, and then let new calls wait for the next server.</summary>
    private async Task DrainAndStopAsync(string volume)
    {
        stopping[volume] = true;
        try
        {
            // A second writer would be worse than calls that fail.
            await services.Work.TryAsync("announcing a server's stop", () => ConfigureRelayAsync(CancellationToken.None), default);
            await host.Servers.StopAsync(volume);
        }
        finally
        {
            stopping.TryRemove(volume, out _);
            services.Admissions.NotifyAll();
        }
    }

    internal Task RunAsync(CancellationToken stop) => services.Work.ForeverAsync(
        "mounting shared folders", async () => await changed.WaitAsync(await ReconcileAsync(stop), services.Time, stop), stop);

    /// <summary>Returns the time until the next turn; null: only a change of the roles needs one.</summary>
    internal async Task<TimeSpan?> ReconcileAsync(CancellationToken stop)
    {
        var roles = listRoles().Where(RelayPlan.Mounts).ToDictionary(role => role.Record.Name, StringComparer.Ordinal);
        if (roles.Count == 0 && !Directory.Exists(host.Paths.Root))
            return null;
        foreach (var volume in host.Servers.List().Where(name => roles.GetValueOrDefault(name) is not { IsPrimary: true }).ToList())
            await StopServerAsync(volume);
        var relay = await ConfigureRelayAsync(stop);
        var next = ImmutableDictionary.CreateBuilder<string, MountFault?>(StringComparer.Ordinal);
        foreach (var (name, role) in roles)
            next[name] = await MountAsync(role, relay, stop) is { } text ? Fault(name, text) : null;
        Publish(next.ToImmutable());
        await services.Work.TryAsync(
            "pausing the writers of a shared folder", () => host.HoldWriters(roles.Values.Select(role => role.Record), stop), stop);

        // A role can be missing for a moment, as after a restore of the managers, and no container gets an ended mount back.
        foreach (var volume in host.Mounts.List().Where(name => !roles.ContainsKey(name) && !ListContainers(name).Any()))
            host.Mounts.Forget(volume);
        if (roles.Count + host.Mounts.List().Count == 0)
            return null;
        return next.Values.Any(fault => fault is { IsLasting: false }) ? WaitInterval : CheckInterval;
    }

    private TimeSpan Now => services.BootTime();

    private MountFault Fault(string volume, string text)
    {
        var since = mounts.GetValueOrDefault(volume)?.Since ?? Now;
        return new(text, since, IsLasting: Now - since >= ReportDelay);
    }

    private AsyncLock LockOf(string volume) => serverLocks.GetOrAdd(volume, _ => new());

    private IEnumerable<string> ListContainers(string volume) =>
        host.ListContainers().Where(found => found.IsRunning && UsesMount(found, volume)).Select(found => found.Id);

    private async Task<RelayStatus> ConfigureRelayAsync(CancellationToken stop)
    {
        using var heldLock = await relayLock.AcquireAsync(stop);
        var roles = listRoles().Where(RelayPlan.Mounts).ToList();
        host.AdmitPort(roles.Exists(role => role.IsPrimary) ? RelayPlan.PortBeside(host.Node!.ClusterPort).Port : null);

        // A relay gets the empty configuration before its end, because it has to end the holders of its locks.
        var status = roles.Count > 0 || links.Count > 0 ? await SendConfigurationAsync(roles, stop) : new(ListenError: null);
        if (roles.Count == 0)
        {
            host.Relay.Stop();
            links = [];
        }

        return status;
    }

    private async Task<RelayStatus> SendConfigurationAsync(List<VolumeRole> roles, CancellationToken stop)
    {
        var (own, listen) = (host.Node!.Credentials.Current, RelayPlan.PortBeside(host.Node.ClusterPort));
        var serving = host.Servers.List().Except(stopping.Keys, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        var config = new RelayConfig(own.SecretPem(), own.RootsPem, listen.ToString())
        {
            Served = RelayPlan.ListServed(roles, serving, host.Paths, services.Time.GetUtcNow()),
            Mounted = RelayPlan.ListMounted(roles, listen, host.Paths, host.Mounts.InstanceGroup),
        };
        try
        {
            var status = await host.Relay.ConfigureAsync(config, stop);
            links = status.Mounts;
            foreach (var container in links.SelectMany(link => link.EndedHolders))
                services.Log.KillingContainerOfMount(container, "it has lost a lock in a shared folder, which another program can get now");
            return status;
        }
        catch (IOException failure)
        {
            links = [];
            return new(failure.Message);
        }
    }

    /// <summary>Returns the reason why containers cannot use the mount now.</summary>
    private async Task<string?> MountAsync(VolumeRole role, RelayStatus relay, CancellationToken stop)
    {
        var name = role.Record.Name;
        var link = relay.Mounts.FirstOrDefault(mount => mount.Id == role.Record.Id);
        if (link is null || (role.IsPrimary && relay.ListenError is not null))
            return $"the shared folder {name} has no relay on this node: {relay.ListenError ?? "it is starting"}";
        try
        {
            var state = host.Mounts.Observe(name);
            if (state == MountState.Broken)
                return await RemoveBrokenAsync(name, link, stop);
            if (state == MountState.Absent)
                host.Mounts.Mount(name);
            if (state == MountState.Mounted && link.IsConnected)
                return null;
            return $"this node has no connection to the server of the shared folder {name}: {link.Error ?? "it is connecting"}";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"the shared folder {name} cannot be mounted: {failure.Message}";
        }
    }

    private async Task<string> RemoveBrokenAsync(string volume, MountStatus link, CancellationToken stop)
    {
        var cause = link.HasClientHung ? "it did not reply to a call, and was killed" : host.Mounts.LastError(volume);
        var reason = $"the client of the shared folder {volume} has ended: {cause}";
        services.Log.VolumeJobFailed(volume, "this node's client", cause);
        mounts = mounts.SetItem(volume, Fault(volume, reason));
        await KillUsersOfMountAsync(volume, reason, stop);
        host.Mounts.Unmount(volume);
        return reason;
    }

    private void Publish(ImmutableDictionary<string, MountFault?> next)
    {
        var former = mounts;
        mounts = next;
        foreach (var name in former.Keys.Union(next.Keys, StringComparer.Ordinal))
        {
            var fault = next.GetValueOrDefault(name);
            services.Conditions.Set(ConditionTypes.SharedFolderFailing, name, fault is { IsLasting: true } ? fault.Text : null);
        }

        if (next.Any(mount => !former.TryGetValue(mount.Key, out var known) || known != mount.Value))
            services.Admissions.NotifyAll();
    }

    /// <param name="Since">The boot time since which the mount has not worked.</param>
    /// <param name="IsLasting">Only then is the text shown: every start and move has a moment without a server.</param>
    private sealed record MountFault(string Text, TimeSpan Since, bool IsLasting);
}
