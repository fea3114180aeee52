using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Disks.Dispatch;

/// <summary>Lists the disk quotas for the reply to a node's heartbeat.</summary>
internal static class DiskQuotaTablePlan
{
    /// <summary>Null if no user has one. Otherwise it passes over those users' services, and over the nodes that have their data.</summary>
    internal static List<DiskQuota>? Plan(ClusterState state, NodeId node)
    {
        var users = QuotaCount.ListUsers(state).Select(stored => stored.User.Spec)
            .Where(user => user.Quota!.DiskBytes is not null).ToList();
        if (users.Count == 0)
            return null;
        var others = state.MeasuredStacks.Values.Where(measured => measured.Id != node).SelectMany(measured => measured.Stacks)
            .ToLookup(disk => disk.Stack, disk => disk.Bytes, StringComparer.Ordinal);
        return users.ConvertAll(user =>
        {
            var stacks = PatternRights.ListStacks(state, PatternRights.WithPreviews(user, state)).ToList();
            return new DiskQuota(user.Name, user.Quota!.DiskBytes!.Value, stacks.SelectMany(stack => others[stack]).Sum())
            {
                Stacks = stacks.ConvertAll(stack => new QuotaStack(stack)
                {
                    Services = [.. state.ServiceIndex.InStack(stack).Select(service => service.Spec.Name)],
                }),
            };
        });
    }
}
