using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// Lets one backup in the cluster create a repository at a time. Two runs of <c>restic init</c> at once both succeed, and leave a
/// repository whose keys do not match. Volumes with one schedule would do just that, so the leader grants the turns.
/// </summary>
public sealed class RepositoryLock(IDispatcher leader, NodeId node, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Longer than an election, and than the search for the new leader.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(20);

    /// <summary>restic is killed well before the lock ends, so a stalled creation cannot finish beside the next one.</summary>
    private static readonly TimeSpan CreationTimeout = RepositoryLockRequest.Duration - (2 * LeaderTimeout);

    public NodeId Node => node;

    /// <param name="create">Gets <see cref="RepositoryLockReply.WasUsed"/>.</param>
    internal async Task<T> RunAsync<T>(string repository, Func<bool, CancellationToken, Task<T>> create, CancellationToken stop)
    {
        var request = new RepositoryLockRequest { NodeId = node, Holder = Guid.NewGuid().ToString("N"), Repository = repository };
        RepositoryLockReply reply;
        try
        {
            while (!(reply = await AskAsync(request, stop)).IsGranted)
                await Task.Delay(PollInterval, time, stop);
        }
        catch (RpcException e)
        {
            throw new ResticException($"{repository} does not exist yet, and creating it needs the cluster's leader: {e.Detail}", e);
        }

        using var deadline = new Deadline(CreationTimeout, time, stop);
        try
        {
            return await create(reply.WasUsed, deadline.Token);
        }
        catch (OperationCanceledException late) when (deadline.HasPassed)
        {
            throw new ResticException($"{repository} was not created within {CreationTimeout.TotalSeconds:0} s: check its storage", late);
        }
        finally
        {
            await ReleaseAsync(request, stop);
        }
    }

    /// <summary>A request can be repeated, so it waits for the next leader.</summary>
    private async Task<RepositoryLockReply> AskAsync(RepositoryLockRequest request, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, stop))
        {
            try
            {
                return await leader.LockRepositoriesAsync(request, stop);
            }
            catch (RpcException) when (time.GetElapsedTime(began) < LeaderTimeout)
            {
                // The last failure is reported.
            }
        }
    }

    /// <summary>A backup that is cancelled tries once, because others would wait for the end of the lock.</summary>
    private async Task ReleaseAsync(RepositoryLockRequest request, CancellationToken stop)
    {
        using var deadline = new Deadline(stop.IsCancellationRequested ? PollInterval : LeaderTimeout, time, CancellationToken.None);
        try
        {
            await AskAsync(request with { IsRelease = true, Repository = null }, deadline.Token);
        }
        catch (Exception unheard) when (unheard is RpcException or OperationCanceledException)
        {
            // The lock expires by itself.
        }
    }
}
