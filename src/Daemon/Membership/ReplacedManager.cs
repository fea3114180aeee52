using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Joining;
using Orchestrator.Daemon.Roles;
using Orchestrator.Daemon.Takeover;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// Ends the membership and the tasks of a manager from which a worker has taken over. Its journal may have changes that the worker's copy
/// lacked, so only the operator's join deletes it.
/// </summary>
/// <param name="changeLock">Taken by each change of the membership.</param>
/// <param name="resume">Starts the member that is on the disk.</param>
internal sealed class ReplacedManager(
    SwarmParts parts, NodeFiles files, NodeMembership membership, AsyncLock changeLock, Func<CancellationToken, Task> resume)
    : IAsyncDisposable
{
    private readonly TakeoverFiles own = new(files.Identity);
    private volatile Task ending = Task.CompletedTask;
    private volatile bool isDisposed;

    /// <summary>The member that has ended, for its identity and its certificate.</summary>
    private ActiveNode? former;

    /// <summary>At the daemon's start, before the member's manager and agent. Returns whether the member has ended.</summary>
    internal async Task<bool> TryEndAsync(ActiveNode member, CancellationToken stop)
    {
        if (await member.Successors.AskAtStartAsync(stop) is not { } successor)
            return false;
        await EndAsync(member, successor);
        return true;
    }

    /// <summary>The running member has found the successor. Returns at once.</summary>
    internal void End(ActiveNode member, ManagerPeer successor) => ending = EndLaterAsync(member, successor);

    /// <summary>Makes a replaced manager a worker with the same id, under the lock. False: this node is no replaced manager.</summary>
    /// <exception cref="ApiException">No address leads to the successor, or that does not accept this node in time.</exception>
    internal async Task<bool> TryRejoinAsync(SwarmJoinRequest request, TimeSpan timeout, CancellationToken stop)
    {
        if (former is null)
            return false;
        var successor = await FindSuccessorAsync(former, request, stop);
        var worker = former.Identity.Current with { Worker = true, Joined = true, Member = null, Managers = [successor] };
        files.Identity.Write(OwnAddressPlan.Follow(worker, NodeAddresses.Read(), toward: () => null));
        own.WriteRecord(new());
        Forget();
        membership.Damage = null;
        await resume(CancellationToken.None);
        using var deadline = new Deadline(timeout, parts.Time, stop);
        try
        {
            await (membership.Node ?? throw new ApiException(503, membership.UnavailableReason)).JoinedAsync(deadline.Token);
            return true;
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new ApiException(503, $"this node is a worker now, but the manager at {successor.Address} has not accepted it yet. If "
                + "the node was removed there, run \"orch swarm leave --force\" here and join again with a token");
        }
    }

    /// <summary>Before a forced leave, under the lock.</summary>
    internal void Forget()
    {
        former = null;
        parts.Worker.Conditions.Set(ConditionTypes.ManagerReplaced, "", null);
    }

    public async ValueTask DisposeAsync()
    {
        isDisposed = true;
        await ending;
    }

    private static async Task<ManagerPeer> FindSuccessorAsync(ActiveNode member, SwarmJoinRequest request, CancellationToken stop)
    {
        var remotes = SwarmJoinPlan.ReadRemotes(request, out var problems);
        if (problems.Count > 0)
            throw new ApiException(400, string.Join("; ", problems), problems);
        var reasons = new List<string>();
        foreach (var peer in remotes.Select(remote => new ManagerPeer { Address = remote.Text }))
        {
            try
            {
                using var channel = member.Managers.Open(peer);
                if ((await TakeoverRpc.AskAsync(channel, member.Identity.Current.Member, stop)).HasTakenOver)
                    return peer;
                reasons.Add($"the manager at {peer.Address} has not taken over from this node");
            }
            catch (RpcException failure) when (!stop.IsCancellationRequested)
            {
                reasons.Add($"no manager of this cluster responds at {peer.Address}: {failure.Detail}");
            }
        }

        throw new ApiException(503, $"nothing was changed, because {string.Join("; ", reasons)}");
    }

    private async Task EndLaterAsync(ActiveNode member, ManagerPeer successor)
    {
        await Task.Yield(); // the caller is one of the member's loops
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        if (!isDisposed && ReferenceEquals(membership.Node, member))
            await EndAsync(member, successor);
    }

    /// <remarks>The agent stops before the containers, which it would restart. A step that fails stops no other.</remarks>
    private async Task EndAsync(ActiveNode member, ManagerPeer successor)
    {
        var work = new LoopWork("replaced manager", parts.Time, parts.Log);
        var reason = $"The node at {successor.Address} has taken over from this manager, so this node has stopped its tasks. To make it "
            + $"a worker of that node, run \"orch swarm join {successor.Address}\" here. That keeps its volumes' data, and drops any "
            + $"deploy that only this manager has. If that node is lost too, delete {own.RecordPath} and restart this daemon.";
        parts.Log.WasReplaced(successor.Address);
        await member.StopLoopsAsync();
        await work.TryAsync("killing the tasks", () => parts.Worker.KillTasksAsync(CancellationToken.None), CancellationToken.None);
        await work.TryAsync("stopping shared folders", parts.Worker.SharedFolders.StopServersAsync, CancellationToken.None);
        work.Try("storing the takeover", () => own.WriteRecord(new() { ReplacedBy = successor }));
        (former, membership.Damage) = (member, reason);
        parts.Worker.Conditions.Set(ConditionTypes.ManagerReplaced, "", reason);
        await member.DisposeAsync();
        membership.Node = null;
        await work.TryAsync("stopping the proxy and the floating address", parts.RemoveFrontendsAsync, CancellationToken.None);
    }
}
