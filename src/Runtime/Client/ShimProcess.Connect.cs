using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Runtime.Client;

/// <summary>Chooses the shim: the running one, which is upgraded to this build if necessary, or a new one.</summary>
public sealed partial class ShimProcess
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private bool upgraded;

    /// <summary>
    /// Replaces the running shim's program by this one, in the same process. Containers keep running, and no output or exit is lost.
    /// </summary>
    /// <exception cref="ShimException">The shim was not upgraded; the message says why.</exception>
    public async Task UpgradeAsync(CancellationToken stop)
    {
        await EnsureAsync(stop);
        await connecting.WaitAsync(stop);
        try
        {
            var (running, shim) = await FindAsync(command.ExecRoot, stop) ?? throw new ShimException(
                "The shim was lost before it could be upgraded.");
            await using (running)
            {
                if (await RequestUpgradeAsync(running, shim, stop) is { } refusal)
                    throw refusal;
            }
            if (connection is { } old)
                await old.DisposeAsync();
            connection = null;
            connection = await ConnectOrStartAsync(stop);
        }
        finally
        {
            connecting.Release();
        }
    }

    private async Task<ShimConnection> ConnectOrStartAsync(CancellationToken stop)
    {
        var found = await FindAsync(command.ExecRoot, stop) ?? await WaitForStartingShimAsync(stop);
        if (found is { } other && other.Shim.Build != command.Build && !upgraded && !command.Arguments.IsEmpty)
        {
            upgraded = true;
            if (await RequestUpgradeAsync(other.Connection, other.Shim, stop) is { } refusal)
            {
                log.NotUpgraded(other.Shim.Pid, refusal.Message);
                log.Failures()?.FailRecovery("shim", $"the shim keeps running its old build, because its upgrade has failed: {refusal.Message}");
            }
            else
            {
                await other.Connection.DisposeAsync();
                found = await FindAsync(command.ExecRoot, stop);
            }
        }
        if (found is null)
        {
            if (command.Arguments.IsEmpty)
                throw new ShimException($"no shim answers at {ShimPaths.SocketPath(command.ExecRoot)}");
            await StartAsync(stop);
            found = await FindAsync(command.ExecRoot, stop) ?? throw new ShimException(
                $"The shim ended immediately after its start; see {LogPath}.");
        }
        var (made, shim) = found.Value;
        if (shim.Protocol != ShimIdentity.CurrentProtocol)
        {
            await made.DisposeAsync();
            throw new ShimException(
                $"The running shim (process {shim.Pid}, version {shim.Version}) uses protocol {shim.Protocol}, but this program needs {ShimIdentity.CurrentProtocol}: stop its containers and the shim first.");
        }
        // A caller that never starts a shim mounts nothing for it either.
        if (!command.Arguments.IsEmpty && !MountVisibility.IsVisibleTo(shim.Pid, Path.GetFullPath(command.ExecRoot)))
        {
            await made.DisposeAsync();
            throw new ShimException(
                $"The running shim (process {shim.Pid}) is in another mount namespace than this daemon and would not see the daemon's mounts for containers: "
                + $"start the daemon in the shim's namespace (nsenter -t {shim.Pid} -m …), or first stop the containers and the shim there.");
        }

        log.Connected(shim.Pid, shim.Version);
        return made;
    }

    /// <summary>
    /// Asks the shim to become this program. Returns null if it has done so or has ended, otherwise the reason why it has not.
    /// </summary>
    private async Task<ShimException?> RequestUpgradeAsync(ShimConnection running, ShimIdentity shim, CancellationToken stop)
    {
        log.Upgrading(shim.Pid);
        using var process = PidFd.Find(shim.Pid);
        using var resolvers = new BorrowedResolverSockets();
        try
        {
            if (process is not null)
                resolvers.Borrow(process, shim.Pid);
        }
        catch (Exception denied) when (denied is IOException or UnauthorizedAccessException)
        {
            log.ResolversNotKept(denied.Message);
        }
        try
        {
            var program = new ShimProgram(command.Arguments, Environment(ready: null));
            await running.CallAsync(ControlOperations.ServiceName, ControlOperations.Become,
                ShimJson.ShimProgram.Write(program), stop);
            return new ShimException("the shim accepted the upgrade but kept running its old program");
        }
        catch (ShimException refused) when (!refused.Lost)
        {
            return refused;
        }
        catch (ShimException)
        {
            // Expected: the connections end with the old program.
        }
        await WaitUntilReachableAsync(() => process is not null && !PidFd.HasEnded(process), stop);
        await HandOverAsync(resolvers, stop);
        return null;
    }

    private async Task HandOverAsync(BorrowedResolverSockets resolvers, CancellationToken stop)
    {
        try
        {
            await using var shim = await ShimConnection.ConnectAsync(ShimPaths.SocketPath(command.ExecRoot), stop);
            await resolvers.HandOverAsync(shim, stop);
        }
        catch (ShimException failed)
        {
            log.ResolversNotKept(failed.Message);
        }
    }

    /// <summary>
    /// Waits for a shim that another daemon has just started or upgraded and that does not listen yet. Null if there is none.
    /// </summary>
    private async Task<(ShimConnection Connection, ShimIdentity Shim)?> WaitForStartingShimAsync(CancellationToken stop)
    {
        var groups = Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), command.CgroupPath, new OciResources()));
        if (!groups.HasProcesses())
            return null;
        return await WaitUntilReachableAsync(groups.HasProcesses, stop) ? await FindAsync(command.ExecRoot, stop) : null;
    }

    private async Task<bool> WaitUntilReachableAsync(Func<bool> stillThere, CancellationToken stop)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (stillThere() && TimeProvider.System.GetElapsedTime(began) < StartTimeout)
        {
            if (await FindAsync(command.ExecRoot, stop) is var (connection, _))
            {
                await connection.DisposeAsync();
                return true;
            }
            await Task.Delay(PollInterval, TimeProvider.System, stop);
        }
        return false;
    }
}
