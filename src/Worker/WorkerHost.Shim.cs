using Microsoft.Extensions.Logging;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Disks;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Agent.Stopping;
using Orchestrator.Worker.Engine;

namespace Orchestrator.Worker;

public sealed partial class WorkerHost
{
    /// <summary>The steps by which this node shuts down, leaves its cluster, or prepares the end of its daemon.</summary>
    public StopSequence Stop { get; }

    /// <summary>Connects to the shim, or starts one, takes over the running containers and removes what a crash left behind.</summary>
    public static async Task<WorkerHost> StartAsync(WorkerHostOptions options, ILoggerFactory logs, CancellationToken stop)
    {
        var group = HostReader.CgroupRoot(options.CgroupParent, InstanceId.FromDataRoot(options.DataRoot));
        var shim = new ShimProcess(
            new ShimCommand
            {
                Arguments = [.. options.ShimCommand, "shim", "--exec-root", options.ExecRoot],
                ExecRoot = options.ExecRoot,
                CgroupPath = Path.Combine(group, ShimPaths.GroupName),
                InstanceGroup = group,
            },
            logs.CreateLogger<ShimProcess>());
        var keep = new FdStore(options.ExecRoot, logs.CreateLogger<FdStore>());
        shim.Inputs = keep.Inputs;
        var runtime = new ShimRuntime(shim, keep, logs.CreateLogger<ShimRuntime>());
        var link = new ShimLink(runtime, keep);
        try
        {
            await shim.EnsureAsync(stop);
            return await StartAsync(options, runtime, shim, link, logs, stop);
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// As <see cref="StartAsync(WorkerHostOptions, ILoggerFactory, CancellationToken)"/>, with an existing runtime and shim.
    /// </summary>
    /// <param name="shimLink">The connection that the runtime and the shim share; the host disposes it.</param>
    internal static async Task<WorkerHost> StartAsync(
        WorkerHostOptions options, IRuntime runtime, IShimCaller shim, IAsyncDisposable? shimLink, ILoggerFactory logs,
        CancellationToken stop)
    {
        // The stores make their folders and records again, which a full disk would refuse.
        Directory.CreateDirectory(options.DataRoot);
        using var loan = OpenReserve(options).Lend();
        InstanceRecord.Write(options.DataRoot, HostReader.CgroupRoot(options.CgroupParent, InstanceId.FromDataRoot(options.DataRoot)));
        var host = new WorkerHost(options, logs, await OpenedResources.OpenAsync(options, shim, logs, stop), runtime, shimLink);
        try
        {
            await host.RecoverAsync(stop);
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }

        return host;
    }

    private static RecordReserve OpenReserve(WorkerHostOptions options) =>
        new(options.DataRoot, Path.Combine(options.DataRoot, "agent", "reserve"));

    /// <summary>
    /// Watches container exits. The loop runs again only after the shim was lost; the new shim does not know the names and ports yet.
    /// </summary>
    private async Task WatchAsync(CancellationToken stop)
    {
        var work = new LoopWork("shim", options.Time, logs.CreateLogger<WorkerHost>());
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var resync = watched
            ? work.UntilDoneAsync("sending names and ports to the new shim", () => networks.ResyncAsync(lost.Token), lost.Token)
            : Task.CompletedTask;
        watched = true;
        try
        {
            await Containers.WatchExitsAsync(stop);
        }
        finally
        {
            lost.Cancel();
            await resync.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed class ShimLink(ShimRuntime runtime, FdStore keep) : IAsyncDisposable
    {
        private int disposed;

        /// <summary>Called by the worker host, or by its start when that fails. Later calls do nothing.</summary>
        public async ValueTask DisposeAsync()
        {
            if (Interlocked.Exchange(ref disposed, 1) != 0)
                return;
            await keep.DisposeAsync();
            await runtime.DisposeAsync(); // with its connection
        }
    }

    /// <summary>
    /// For tests that continue in this process: leaves what a killed daemon would leave. Unlike <see cref="DisposeAsync"/> it does not wait
    /// for what containers are doing.
    /// </summary>
    internal async ValueTask AbandonAsync()
    {
        await loops.DisposeAsync();
        await networks.DisposeAsync();
        if (shimLink is not null)
            await shimLink.DisposeAsync();
    }

    private static LeaseSuspension OpenSuspension(WorkerHostOptions options, FreezerShimClient freezer) =>
        new(Path.Combine(options.ExecRoot, "unfenced"), lease => freezer.SetLeaseAsync(lease, CancellationToken.None));
}
