using System.Collections.Concurrent;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shim.Containers;

/// <summary>The shim's service that freezes the containers of a volume: for an instant, and when the volume's lease has ended.</summary>
internal sealed class FreezerService(ContainerTable containers, LeaseTable leases, TimeProvider time) : IShimService
{
    /// <summary>A process that waits for a disk is frozen only after that wait, and the others stand still in the meantime.</summary>
    private static readonly TimeSpan FreezeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The daemon ends a freeze much earlier. One that hangs, as on a failing disk, must not keep the containers frozen.</summary>
    internal static readonly TimeSpan MaxFreeze = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentDictionary<string, TaskCompletionSource> freezes = new(StringComparer.Ordinal);

    public string Name => FreezerOperations.ServiceName;

    public async Task HandleAsync(
        string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop)
    {
        switch (operation)
        {
            case FreezerOperations.Freeze:
                await FreezeAsync(
                    Read(request, FreezerJson.FreezeRequest),
                    result => reply(FreezerJson.FreezeReply.Write(result)), stop);
                break;
            case FreezerOperations.Thaw:
                if (!freezes.TryRemove(Read(request, FreezerJson.FreezeRequest).Id, out var thaw))
                    throw new ShimException("the containers were thawed early: the freeze took too long, or the connection was lost");
                thaw.SetResult();
                break;
            case FreezerOperations.Lease:
                var inForce = leases.Set(Read(request, FreezerJson.ContainerLease));
                await reply(FreezerJson.ContainerLease.Write(inForce));
                break;
            default:
                throw new ShimException($"The freezer has no operation '{operation}'.");
        }
    }

    /// <param name="stop">Also cancelled when the daemon dies.</param>
    private async Task FreezeAsync(FreezeRequest request, Func<FreezeReply, ValueTask> reply, CancellationToken stop)
    {
        var found = request.Containers.Select(containers.Find).ToList();
        if (found.IndexOf(null) is >= 0 and var missing)
        {
            await reply(new(request.Containers[missing]));
            return;
        }

        var thaw = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var began = time.GetTimestamp();
            // Each round asks all containers, so that they freeze side by side.
            while (found.Where(c => !Suspend(c!, request.Id)).ToList() is [_, ..])
            {
                if (time.GetElapsedTime(began) > FreezeTimeout)
                    throw new ShimException($"the containers could not be frozen within {FreezeTimeout.TotalSeconds:0} s");
                await Task.Delay(PollInterval, time, stop);
            }

            freezes[request.Id] = thaw;
            await reply(new(Missing: null));
            await thaw.Task.WaitAsync(MaxFreeze, time, stop);
        }
        catch (TimeoutException)
        {
            throw new ShimException($"the containers were thawed after {MaxFreeze.TotalSeconds:0} s");
        }
        finally
        {
            freezes.TryRemove(request.Id, out _);
            foreach (var container in found)
                Release(container!, request.Id);
        }
    }

    private static bool Suspend(Container container, string reason)
    {
        try
        {
            return container.Exit is not null || container.Freezer.Suspend(reason, refusal: null);
        }
        catch (Exception e) when (container.Exit is not null && e is IOException or RuntimeException)
        {
            return true; // its cgroup is being removed
        }
    }

    private static void Release(Container container, string reason)
    {
        try
        {
            container.Freezer.Release(reason);
        }
        catch (Exception e) when (container.Exit is not null && e is IOException or RuntimeException)
        {
            // Its cgroup has been removed.
        }
    }

    private static T Read<T>(ReadOnlyMemory<byte> request, JsonType<T> type) =>
        type.Read(request.Span) ?? throw new ShimException("The request is null.");
}
