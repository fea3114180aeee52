using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.State;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker.Engine.Recovery;

/// <summary>Takes one instance off the machine: containers, networks, shim, cgroups, mounts. Needs no running daemon.</summary>
public static partial class HostTeardown
{
    /// <param name="runtime">Null when no shim answers; containers are then found by their cgroups only.</param>
    /// <param name="shutShimDown">Stops the shim and waits until its process has ended.</param>
    internal static async Task<IReadOnlyList<string>> RunAsync(
        NetworkOptions network, IRuntime? runtime, IShimCaller shim, Func<Task> shutShimDown, ILoggerFactory logs, CancellationToken stop)
    {
        var (dataRoot, execRoot) = (network.DataRoot, network.ExecRoot);
        var failed = new List<string>();
        if (runtime is not null)
            await TryAsync("containers", () => DeleteAllAsync(runtime, stop), failed);
        var groups = new InstanceCgroups(CgroupLayout.Discover(), InstanceRecord.CgroupRoot(dataRoot), TimeProvider.System);
        if (runtime is null)
            failed.AddRange(await groups.RemoveAsync(stop));
        await TryAsync("networks", () => RemoveNetworksAsync(network, shim, failed, logs, stop), failed);
        await TryAsync("shim", shutShimDown, failed);
        // The shim's own process is in one of these groups, and removing the networks needs it. So the groups go after the shim has ended.
        if (runtime is not null)
            failed.AddRange(await groups.RemoveAsync(stop));
        foreach (var point in OwnMounts.List(dataRoot, execRoot))
            await TryAsync(point, () => Unmount(point), failed);
        return failed;
    }

    /// <summary>The cgroup above all processes of the instance.</summary>
    public static string FindGroup(string dataRoot) => InstanceRecord.CgroupRoot(dataRoot);

    /// <summary>Whether the shim of the exec root has containers of an instance with another data root.</summary>
    public static bool HasContainersOfOthers(string dataRoot, string execRoot)
    {
        var folder = ShimPaths.ContainersPath(execRoot);
        // All containers of a shim are of one instance, and the path of each one's cgroup has the instance's id.
        return Directory.Exists(folder)
            && Directory.EnumerateDirectories(folder).Select(own => new ContainerStateFiles(own)).FirstOrDefault(Runs)?.Launch is { } launch
            && !launch.CgroupsPath.Contains($"/orch-{InstanceId.FromDataRoot(dataRoot)}/", StringComparison.Ordinal);

        static bool Runs(ContainerStateFiles stateFiles) =>
            stateFiles.Started is { } started && ProcessStat.Read(started.Pid)?.StartTime == started.StartTime;
    }

    /// <summary>Whether the process is in the cgroup of the instance's proxy, whose word on its own id is not trusted.</summary>
    public static bool IsProxy(string dataRoot, int pid) => File.ReadAllText(FormattableString.Invariant($"/proc/{pid}/cgroup"))
        .Contains($"/orch-{InstanceId.FromDataRoot(dataRoot)}/{ShimPaths.ProxyGroupName}/", StringComparison.Ordinal);

    private static async Task DeleteAllAsync(IRuntime runtime, CancellationToken stop)
    {
        var known = await runtime.ListAsync(stop);
        await Task.WhenAll(known.Select(c => runtime.DeleteAsync(c.Id, stop)));
    }

    private static async Task RemoveNetworksAsync(
        NetworkOptions options, IShimCaller shim, List<string> failed, ILoggerFactory logs, CancellationToken stop)
    {
        await using var networks = await HostNetworks.OpenAsync(options, shim, TimeProvider.System, logs.CreateLogger<HostNetworks>());
        failed.AddRange((await networks.RemoveAllAsync(stop)).Failed);
    }

    private static Task Unmount(string point)
    {
        Mounts.Unmount(point);
        return Task.CompletedTask;
    }

    /// <summary>Adds a failure to the list, so that the remaining steps still run.</summary>
    private static async Task TryAsync(string subject, Func<Task> work, List<string> failed)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (e is RuntimeException or ShimException or NetworkException or IOException or UnauthorizedAccessException)
        {
            failed.Add($"{subject}: {e.Message}");
        }
    }
}
