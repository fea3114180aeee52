using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>The daemon's runtime. It calls the host's shim, whose connection it closes when it is disposed.</summary>
public sealed class ShimRuntime : IRuntime, IAsyncDisposable
{
    private readonly IShimCaller connection;
    private readonly FdStore? fdStore;
    private readonly ContainerShimClient shim;
    private readonly SessionLoop loop;
    private readonly ShimSessions sessions;

    public ShimRuntime(IShimCaller connection, FdStore? keep = null, ILogger? log = null)
    {
        this.connection = connection;
        this.fdStore = keep;
        shim = new ContainerShimClient(connection);
        loop = new SessionLoop(log);
        sessions = new ShimSessions(shim, loop);
    }

    public async Task<StartedContainer> StartAsync(LaunchRequest request, CancellationToken stop)
    {
        var message = RuntimeJson.LaunchRequest.Write(request);
        try
        {
            return Kept(await StartAsync(message, stop));
        }
        catch (ShimException lost) when (lost.Lost)
        {
            // If the container's program was executed and recorded, the next shim has taken it over. Otherwise nothing of the container is
            // left, and it is started again.
            if ((await ListAsync(stop)).FirstOrDefault(r => r.Id == request.Id) is { } found)
                return new StartedContainer(found.Id, found.Pid, found.StartedAt);
        }
        catch (ShimException error)
        {
            throw new RuntimeException(error.Message, error);
        }
        try
        {
            return Kept(await StartAsync(message, stop));
        }
        catch (ShimException error)
        {
            throw new RuntimeException($"start {request.Id}: {error.Message}", error);
        }
    }

    public Task SignalAsync(string id, int signal, CancellationToken stop) =>
        shim.CallAsync(ContainerOperations.Signal, new SignalRequest(id, signal), RuntimeJson.SignalRequest, stop);

    public async Task DeleteAsync(string id, CancellationToken stop)
    {
        await shim.CallAsync(ContainerOperations.Delete, id, stop);
        fdStore?.Release(id);
    }

    public async Task<IReadOnlyList<ContainerRecord>> ListAsync(CancellationToken stop)
    {
        var records = (await shim.CallAsync(ContainerOperations.List, ReadOnlyMemory<byte>.Empty, stop)).Containers ?? [];
        foreach (var running in records.Where(r => r.Exit is null))
            fdStore?.Keep(running.Id, running.Pid, HoldInputAsync);
        return [.. records.Select(r => r with { Exit = Completed(r.Exit) })];
    }

    public async IAsyncEnumerable<ContainerExit> WatchExitsAsync([EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var reply in shim.StreamAsync(ContainerOperations.Exits, ReadOnlyMemory<byte>.Empty, stop))
            yield return Completed(reply.Exit)!;
    }

    public async IAsyncEnumerable<string> WatchOutOfMemoryAsync([EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var reply in shim.StreamAsync(ContainerOperations.OutOfMemory, ReadOnlyMemory<byte>.Empty, stop))
            yield return reply.OutOfMemory!;
    }

    public Task PauseAsync(string id, CancellationToken stop) => shim.CallAsync(ContainerOperations.Pause, id, stop);

    public Task ResumeAsync(string id, CancellationToken stop) => shim.CallAsync(ContainerOperations.Resume, id, stop);

    public async Task<IReadOnlyList<string>> UpdateAsync(string id, OciResources resources, CancellationToken stop) =>
        (await shim.CallAsync(
            ContainerOperations.Update, new UpdateRequest(id, resources), RuntimeJson.UpdateRequest, stop)).Warnings
            ?? [];

    public async Task<ContainerUsage> ReadUsageAsync(string id, CancellationToken stop) =>
        (await shim.CallAsync(ContainerOperations.Usage, id, stop)).Usage ?? throw new RuntimeException(
            "The shim's reply contains no usage.");

    public async Task<IReadOnlyList<int>> ListProcessesAsync(string id, CancellationToken stop) =>
        (await shim.CallAsync(ContainerOperations.Processes, id, stop)).Processes ?? [];

    public Task<IExecSession> ExecAsync(string id, ExecLaunch launch, CancellationToken stop) => sessions.ExecAsync(id, launch, stop);

    public Task<IAttachSession> AttachAsync(string id, CancellationToken stop) =>
        sessions.AttachAsync(id, (rows, columns) => AttachSession.ResizeQuietlyAsync(this, id, rows, columns), stop);

    public Task ResizeAsync(string id, int rows, int columns, CancellationToken stop) =>
        shim.CallAsync(ContainerOperations.Resize, new ResizeRequest(id, rows, columns), RuntimeJson.ResizeRequest, stop);

    /// <summary>
    /// Yields the file that this process must keep open so that the container survives its shim: a duplicate of its terminal's master or of
    /// its stdin's writing end. There is at most one, and it belongs to the caller. The enumeration ends when the file must be closed.
    /// </summary>
    public async IAsyncEnumerable<SafeFileHandle> HoldInputAsync(string id, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var reply in shim.ExchangeAsync(
            ContainerOperations.HoldInput, new ShimMessage(ContainerShimClient.About(id)), stop))
        {
            foreach (var file in reply.Files)
                yield return file;
        }
    }

    /// <summary>Also ends the event loop: open sessions fail.</summary>
    public async ValueTask DisposeAsync()
    {
        loop.Dispose();
        if (connection is IAsyncDisposable link)
            await link.DisposeAsync();
    }

    private StartedContainer Kept(StartedContainer started)
    {
        fdStore?.Keep(started.Id, started.Pid, HoldInputAsync);
        return started;
    }

    /// <summary>Adds the exit status if the daemon has seen it and no shim has.</summary>
    private ContainerExit? Completed(ContainerExit? exit) =>
        exit is { Unknown: true } && fdStore is not null ? fdStore.Complete(exit) : exit;

    private async Task<StartedContainer> StartAsync(ReadOnlyMemory<byte> message, CancellationToken stop)
    {
        await foreach (var reply in shim.StreamAsync(ContainerOperations.Start, message, stop))
            return reply.Started ?? throw new RuntimeException("The shim's reply describes no started container.");
        throw new RuntimeException("The shim sent no reply to the start of a container.");
    }
}
