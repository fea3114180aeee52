using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Recovery;

public static partial class HostTeardown
{
    /// <summary>
    /// Removes everything of the instance except its two root directories. Returns what could not be removed, each with its reason.
    /// </summary>
    /// <param name="hostNetns">The network namespace that is used as the host's; null: the caller's own.</param>
    public static Task<IReadOnlyList<string>> RunAsync(
        string dataRoot, string execRoot, ILoggerFactory logs, CancellationToken stop, string? hostNetns = null) =>
        RunAsync(Options(dataRoot, execRoot, hostNetns), logs, stop);

    /// <summary>
    /// Stops the containers as their users would, and removes what the instance has made in the kernel. The data root keeps everything, so
    /// that the next daemon continues as after a reboot.
    /// </summary>
    /// <inheritdoc cref="RunAsync(string, string, ILoggerFactory, CancellationToken, string?)"/>
    public static Task<IReadOnlyList<string>> SuspendAsync(
        string dataRoot, string execRoot, ILoggerFactory logs, CancellationToken stop, string? hostNetns = null) =>
        RunAsync(Options(dataRoot, execRoot, hostNetns) with { KeepsRecords = true }, logs, stop);

    private static NetworkOptions Options(string dataRoot, string execRoot, string? hostNetns) => new()
    {
        InstanceId = InstanceId.FromDataRoot(dataRoot), DataRoot = dataRoot, ExecRoot = execRoot, HostNetnsPath = hostNetns,
        WarmSandboxes = 0,
    };

    private static async Task<IReadOnlyList<string>> RunAsync(NetworkOptions network, ILoggerFactory logs, CancellationToken stop)
    {
        var (dataRoot, execRoot) = (network.DataRoot, network.ExecRoot);
        var root = InstanceRecord.CgroupRoot(dataRoot);
        // No arguments, because a teardown uses a running shim or none and never starts one.
        await using var shim = new ShimProcess(
            new ShimCommand { Arguments = [], ExecRoot = execRoot, CgroupPath = Path.Combine(root, ShimPaths.GroupName) },
            logs.CreateLogger<ShimProcess>());
        using var plugins = new PluginHost(PluginDiscovery.DockerDefaults, TimeProvider.System, logs.CreateLogger<PluginHost>());
        var isReachable = await IsShimReachableAsync(execRoot, stop);
        var runtime = isReachable ? new ShimRuntime(shim) : null;
        if (network.KeepsRecords && runtime is not null)
            await ContainerStops.RunAsync(runtime, Path.Combine(dataRoot, "containers"), TimeProvider.System, stop);
        return await RunAsync(
            network with { Plugins = plugins, InstanceGroup = root }, runtime,
            isReachable ? shim : new AbsentShim(), () => shim.ShutdownAsync(stop), logs, stop);
    }

    private static async Task<bool> IsShimReachableAsync(string execRoot, CancellationToken stop)
    {
        if (await ShimProcess.FindAsync(execRoot, stop) is not var (connection, _))
            return false;
        await connection.DisposeAsync();
        return true;
    }

    /// <summary>
    /// Stands in for a shim that is not running. Releasing names and ports succeeds, because nothing holds them; every other call fails.
    /// </summary>
    private sealed class AbsentShim : IShimCaller
    {
        public Task<ReadOnlyMemory<byte>> CallAsync(
            string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop) =>
            operation is "release" or "forget" or "table" or "sync"
                ? Task.FromResult(ReadOnlyMemory<byte>.Empty)
                : throw new ShimException($"the call {service}/{operation} needs a running shim");

        public IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
            string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop) =>
            throw new ShimException($"the call {service}/{operation} needs a running shim");

        public IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop) =>
            throw new ShimException($"the call {service}/{operation} needs a running shim");
    }
}
