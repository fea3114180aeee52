using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// Ends the membership of a host that is found to be a clone. It then counts as damaged, so a forced leave informs no manager, and the
/// node stays in the cluster.
/// </summary>
/// <param name="changeLock">Taken by each change of the membership.</param>
internal sealed class CloneGuard(SwarmParts parts, NodeFiles files, NodeMembership membership, AsyncLock changeLock) : IAsyncDisposable
{
    private volatile Task refusal = Task.CompletedTask;
    private volatile bool isEnding;
    private RefusedClone? clone;

    /// <summary>At the daemon's start, before the member's manager and its cluster port. Returns whether the member has ended.</summary>
    internal async Task<bool> TryEndAsync(ActiveNode member, CancellationToken stop)
    {
        var isClone = File.Exists(files.CloneMarker) || await RefusedClone.FindsOriginalAsync(member, parts.Time, stop);
        if (isClone)
            await EndAsync(member);
        return isClone;
    }

    /// <summary>The leader has refused the member. Returns at once.</summary>
    internal void Refuse(ActiveNode member) => refusal = RefuseAsync(member);

    /// <summary>Before a forced leave, under the lock.</summary>
    internal async Task ForgetAsync()
    {
        if (clone is not { } refused)
            return;
        clone = null;
        parts.Worker.Conditions.Set(ConditionTypes.NodeCloned, "", null);
        await refused.DisposeAsync();
        files.DropJournalFiles(); // the rows on a journal's server are the node's
    }

    public async ValueTask DisposeAsync()
    {
        isEnding = true;
        await refusal;
        if (clone is { } refused)
            await refused.DisposeAsync();
    }

    private async Task RefuseAsync(ActiveNode member)
    {
        await Task.Yield(); // the caller is one of the member's loops
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        if (!isEnding && ReferenceEquals(membership.Node, member))
            await EndAsync(member);
    }

    private async Task EndAsync(ActiveNode member)
    {
        clone = new(member, files.CloneMarker, parts.Time, parts.Log);
        membership.Damage = clone.Reason;
        parts.Worker.Conditions.Set(ConditionTypes.NodeCloned, "", clone.Reason);
        await member.DisposeAsync();
        await parts.Floating.RemoveAsync();
        membership.Node = null;
    }
}
