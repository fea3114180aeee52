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

    public NodeId Node => node;

    /// <param name="create">Gets <see cref="RepositoryLockReply.WasUsed"/>.</param>
    internal async Task<T> RunAsync<T>(string repository, Func<bool, Task<T>> create, CancellationToken stop)
    {
        var request = new RepositoryLockRequest { NodeId = node, Holder = Guid.NewGuid().ToString("N"), Repository = repository };
        RepositoryLockReply reply;
        try
        {
            while (!(reply = await leader.LockRepositoriesAsync(request, stop)).IsGranted)
                await Task.Delay(PollInterval, time, stop);
        }
        catch (RpcException e)
        {
            throw new ResticException($"{repository} does not exist yet, and creating it needs the cluster's leader: {e.Detail}", e);
        }

        try
        {
            return await create(reply.WasUsed);
        }
        finally
        {
            await ReleaseAsync(request, stop);
        }
    }

    private async Task ReleaseAsync(RepositoryLockRequest request, CancellationToken stop)
    {
        try
        {
            await leader.LockRepositoriesAsync(request with { IsRelease = true, Repository = null }, stop);
        }
        catch (RpcException)
        {
            // The lock expires by itself.
        }
    }
}
