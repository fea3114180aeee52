using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Daemon.Floating;
using Orchestrator.Daemon.Roots;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Settings;
using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Recovery;

namespace Orchestrator.Daemon.Offline;

/// <summary>The extent of a teardown.</summary>
public enum TeardownExtent
{
    Everything,

    /// <summary>Processes, networks, mounts, cgroups and the exec root. The containers are stopped as their users would.</summary>
    KeepData,
}

/// <summary>The result of a teardown.</summary>
/// <param name="Failed">The things that could not be removed, each with its reason.</param>
/// <param name="Kept">A message for each root that stays because it has files of others.</param>
public sealed record TeardownResult(IReadOnlyList<string> Failed, IReadOnlyList<string> Kept);

/// <summary>Removes everything that one instance has created on this host, after its daemon has stopped.</summary>
public sealed class InstanceTeardown(InstanceRoots roots, TeardownExtent extent)
{
    /// <summary>The maximum time for the proxy's open requests.</summary>
    private static readonly TimeSpan ProxyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Finds the roots that are not this instance's, so that a mistyped path does no harm.</summary>
    public IReadOnlyList<Problem> Check() => extent == TeardownExtent.Everything ? roots.Check() : roots.CheckForSuspend();

    /// <summary>Asks the daemon, if one runs, to hand its tasks and volumes over and to exit. Returns when it has exited.</summary>
    public async Task ShutDownDaemonAsync(CancellationToken stop)
    {
        using var daemon = DaemonLock.FindDaemon(roots.Exec);
        await EndAsync(daemon, StopSignals.ShutdownSignal, stop);
    }

    /// <summary>Holds the instance's lock while it works, so that no daemon can start on the two roots.</summary>
    /// <exception cref="DaemonException">A daemon uses the roots, or <see cref="Check"/> finds a problem.</exception>
    public async Task<TeardownResult> RunAsync(CancellationToken stop)
    {
        if (Check() is { Count: > 0 } problems)
            throw new DaemonException(string.Join("; ", problems));
        var everything = extent == TeardownExtent.Everything;
        using (roots.Claim())
        {
            await StopKeepalivedAsync();
            if (!everything)
                await DrainProxyAsync(stop);
            var failed = everything
                ? await HostTeardown.RunAsync(roots.Data, roots.Exec, NullLoggerFactory.Instance, stop)
                : await HostTeardown.SuspendAsync(roots.Data, roots.Exec, NullLoggerFactory.Instance, stop);
            new DockerSocket(Path.Combine(roots.Exec, DaemonOptions.SocketName)).Unlink();
            if (failed.Count == 0 && RootLayout.Exec.FindOwner(roots.Exec, roots.Data) == RootOwner.Orch)
                failed = InstanceRoots.Clear(roots.Exec, RootLayout.Exec);
            if (failed.Count == 0 && everything)
                failed = InstanceRoots.Clear(roots.Data, RootLayout.Data);
            if (failed.Count > 0)
                return new(failed, []);
        }

        if (everything)
        {
            // The inner root first, if one lies in the other.
            (string Path, RootLayout Layout)[] both = [(roots.Exec, RootLayout.Exec), (roots.Data, RootLayout.Data)];
            var kept = both.OrderByDescending(root => root.Path.Length).Select(root => InstanceRoots.Release(root.Path, root.Layout));
            return new([], [.. kept.OfType<string>()]);
        }

        // With files of others the exec root keeps its marker, or the next daemon would refuse it.
        if (RootLayout.Entries(roots.Exec).All(name => name == RootLayout.Exec.Marker))
            InstanceRoots.Release(roots.Exec, RootLayout.Exec);
        return new([], []);
    }

    private static async Task EndAsync(SafeFileHandle? process, int signal, CancellationToken stop)
    {
        if (process is null || !PidFd.Signal(process, signal))
            return;
        while (!PidFd.HasEnded(process))
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, stop);
    }

    /// <summary>Killed with the instance's cgroups, it would leave its floating address on the host.</summary>
    private async Task StopKeepalivedAsync()
    {
        foreach (var family in Linux.Netlink.IpFamilies.Both)
        {
            using var process = new KeepalivedProcess(roots.Exec, HostTeardown.FindGroup(roots.Data), family, TimeProvider.System);
            await process.StopAsync();
        }
    }

    /// <summary>The proxy closes its ports and finishes its requests while the tunnels still exist. It keeps its table.</summary>
    private async Task DrainProxyAsync(CancellationToken stop)
    {
        using var deadline = new Deadline(ProxyTimeout, TimeProvider.System, stop);
        try
        {
            var status = await new ProxyClient(ProxyLauncher.FolderIn(roots.Data), TimeProvider.System).StatusAsync(deadline.Token);
            using var proxy = status is not null && HostTeardown.IsProxy(roots.Data, status.Pid) ? PidFd.Find(status.Pid) : null;
            await EndAsync(proxy, Signals.Terminate, deadline.Token);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            // It is killed with the instance's cgroups.
        }
    }
}
