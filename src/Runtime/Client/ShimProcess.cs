using System.Collections.Immutable;
using System.IO.Pipes;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>The command with which the daemon starts a shim when none is running.</summary>
public sealed record ShimCommand
{
    /// <summary>The program and its arguments; <c>/proc/self/exe shim --exec-root DIR</c>. Empty: no shim is ever started.</summary>
    public required ImmutableArray<string> Arguments { get; init; }

    public required string ExecRoot { get; init; }

    /// <summary>The shim's own cgroup (<c>/orch-INSTANCE/shim</c>), so that stopping the daemon's cgroup does not stop the shim.</summary>
    public required string CgroupPath { get; init; }

    /// <summary>
    /// The parent of the cgroups of the shim and all containers (<c>/orch-INSTANCE</c>). A shim that starts removes the cgroups there from
    /// which it takes over no container. Null: it uses only the state files beside the containers' FIFOs.
    /// </summary>
    public string? InstanceGroup { get; init; }

    /// <summary>This program's build. A running shim of another build is upgraded in place.</summary>
    public string Build { get; init; } = ShimIdentity.ThisBuild;
}

/// <summary>Finds the host's shim, or starts one, and calls it through one connection.</summary>
public sealed partial class ShimProcess(ShimCommand command, ILogger log) : IShimCaller, IAsyncDisposable
{
    private const int MaxAttempts = 3;

    private readonly SemaphoreSlim connecting = new(1, 1);
    private ShimConnection? connection;
    private SafeFileHandle? child;

    /// <summary>Returns duplicates of the containers' inputs, which a new shim inherits. They are closed after its start.</summary>
    public Func<IReadOnlyList<(string Id, SafeFileHandle File)>> Inputs { get; set; } = () => [];

    /// <summary>Connects to the running shim, or starts one and connects to it. Cheap when connected.</summary>
    /// <exception cref="ShimException">The shim cannot be started, or uses another protocol.</exception>
    public async Task<ShimConnection> EnsureAsync(CancellationToken stop)
    {
        if (connection is { IsLost: false } live)
            return live;
        await connecting.WaitAsync(stop);
        try
        {
            if (connection is { IsLost: false } other)
                return other;
            if (connection is { } old)
                await old.DisposeAsync();
            connection = await ConnectOrStartAsync(stop);
            return connection;
        }
        finally
        {
            connecting.Release();
        }
    }

    /// <remarks>
    /// If the shim dies during the call, the call is repeated with the next one, which knows the containers. A repeated operation does no
    /// harm.
    /// </remarks>
    public async Task<ReadOnlyMemory<byte>> CallAsync(
        string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var asked = await EnsureAsync(stop);
            try
            {
                return await asked.CallAsync(service, operation, request, stop);
            }
            catch (ShimException lost) when (lost.Lost && attempt < MaxAttempts)
            {
                log.ShimLost(operation);
            }
        }
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var item in (await EnsureAsync(stop)).StreamAsync(service, operation, request, stop))
            yield return item;
    }

    public async IAsyncEnumerable<ShimMessage> ExchangeAsync(
        string service, string operation, ShimMessage request, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var item in (await EnsureAsync(stop)).ExchangeAsync(service, operation, request, stop))
            yield return item;
    }

    /// <summary>Ends the shim, if one runs, and removes its cgroup. Refused while containers run.</summary>
    public async Task ShutdownAsync(CancellationToken stop)
    {
        try
        {
            if (connection is not { IsLost: false })
                connection = await ShimConnection.ConnectAsync(ShimPaths.SocketPath(command.ExecRoot), stop);
            await connection.CallAsync(ControlOperations.ServiceName, ControlOperations.Shutdown, ReadOnlyMemory<byte>.Empty, stop);
            await connection.Closed.WaitAsync(stop);
        }
        catch (ShimException) when (connection is not { IsLost: false })
        {
            // No shim runs, or it ended before it could answer.
        }
        if (child is { } ended)
        {
            child = null;
            PidFd.Wait(ended);
            ended.Dispose();
        }
        var layout = CgroupLayout.Discover();
        Cgroup.Adopt(CgroupPlan.For(layout, command.CgroupPath, new OciResources())).Remove();
        foreach (var root in layout.Legacy.Select(h => h.MountPoint).Append(layout.Unified).OfType<string>())
            CgroupParents.RemoveEmpty(Path.GetDirectoryName(root + command.CgroupPath)!);
    }

    public async ValueTask DisposeAsync()
    {
        if (connection is { } open)
            await open.DisposeAsync();
        child?.Dispose();
        connecting.Dispose();
    }

    /// <summary>
    /// Returns the running shim; null if there is none. It must answer a request, because a dying shim still accepts connections.
    /// </summary>
    public static async Task<(ShimConnection Connection, ShimIdentity Shim)?> FindAsync(string execRoot, CancellationToken stop)
    {
        ShimConnection? made = null;
        try
        {
            made = await ShimConnection.ConnectAsync(ShimPaths.SocketPath(execRoot), stop);
            var reply = await made.CallAsync(ControlOperations.ServiceName, ControlOperations.Hello, ReadOnlyMemory<byte>.Empty, stop);
            return (made, ShimJson.ShimIdentity.Read(reply.Span)!);
        }
        catch (ShimException) when (made is not { IsLost: false })
        {
            if (made is not null)
                await made.DisposeAsync();
            return null;
        }
        catch
        {
            if (made is not null)
                await made.DisposeAsync();
            throw;
        }
    }

    private async Task StartAsync(CancellationToken stop)
    {
        Directory.CreateDirectory(command.ExecRoot);
        await using var ready = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.None);
        int pid;
        try
        {
            pid = Spawn(ready);
        }
        catch (Exception error) when (error is LaunchFailedException or IOException or RuntimeException)
        {
            throw new ShimException($"cannot start the shim: {error.Message}", error);
        }
        log.ShimStarted(pid);
        ready.DisposeLocalCopyOfClientHandle();
        if (await ready.ReadAsync(new byte[1], stop) == 0)
            throw new ShimException($"The shim ended before it was ready; see {LogPath}.");
    }

    private string LogPath => ShimPaths.LogPath(command.ExecRoot);

    private int Spawn(AnonymousPipeServerStream ready)
    {
        // Including programs that the last shim was launching when it died.
        Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), command.CgroupPath, new OciResources())).Remove();
        var inputs = Inputs();
        try
        {
            var numbers = inputs.Select(i => (i.Id, Number: (int)i.File.DangerousGetHandle())).ToList();
            string[] environment = [.. Environment(ready: DetachedProgram.ReadyDescriptor), ShimInputs.Variable(numbers)];
            var process = new DetachedProgram(command.Arguments, environment, command.CgroupPath, LogPath)
            {
                Ready = ready.ClientSafePipeHandle,
                Inherited = [.. numbers.Select(input => input.Number)],
            }.Start();
            if (child is { } before)
            {
                _ = PidFd.TryWait(before); // the one that died
                before.Dispose();
            }
            child = process.PidFd;
            return process.Pid;
        }
        finally
        {
            foreach (var (_, file) in inputs)
                file.Dispose();
        }
    }

    /// <summary>
    /// The daemon's environment, with settings that keep the garbage collector's heap small: the shim allocates little and in bursts.
    /// </summary>
    private ImmutableArray<string> Environment(int? ready)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (System.Collections.DictionaryEntry entry in System.Environment.GetEnvironmentVariables())
            all[(string)entry.Key] = (string?)entry.Value ?? "";
        all["DOTNET_gcServer"] = "0";
        all["DOTNET_gcConcurrent"] = "0";
        all["DOTNET_GCgen0size"] = "0x80000"; // only for builds with the JIT compiler: the native runtime ignores a value with "0x"
        all["DOTNET_GCConserveMemory"] = "5";
        all["MALLOC_ARENA_MAX"] = "1"; // otherwise glibc keeps an arena for every launching thread
        Put(ShimPaths.ReadyVariable, ready?.ToString(System.Globalization.CultureInfo.InvariantCulture));
        Put(ShimPaths.GroupVariable, command.InstanceGroup);
        Put(ShimInputs.VariableName, null);
        return [.. all.Select(v => $"{v.Key}={v.Value}")];

        void Put(string name, string? value)
        {
            if (value is null)
                all.Remove(name);
            else
                all[name] = value;
        }
    }
}
