using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;

namespace Orchestrator.Manager.Users.State.Quotas;

/// <summary>The further replicas that a user's quota allows for one service.</summary>
internal sealed record ReplicaHeadroom(string User, long Replicas);

/// <summary>The free parts of the quotas during one round of autoscaling, in which several services of a user may rise.</summary>
internal sealed class QuotaHeadroom(ClusterState state, DateTimeOffset now)
{
    private readonly List<StoredUser> users = [.. QuotaCount.ListUsers(state)];

    /// <summary>By the user's id. A use is counted when it is first needed.</summary>
    private readonly Dictionary<string, QuotaAmounts> uses = new(StringComparer.Ordinal);

    /// <summary>The least that the deployers of the service's stack have left; null if none has a quota.</summary>
    internal ReplicaHeadroom? Find(Service service) =>
        ListOwners(service).Select(user => new ReplicaHeadroom(user.User.Spec.Name, CountFree(user, service))).MinBy(free => free.Replicas);

    internal void Take(Service service, long replicas)
    {
        foreach (var user in ListOwners(service))
            uses[user.User.Id] = QuotaAmounts.Sum([UseOf(user), QuotaCount.PerReplica(service.Spec.TaskTemplate).Times(replicas)]);
    }

    private IEnumerable<StoredUser> ListOwners(Service service) =>
        users.Where(user => PatternRights.WithPreviews(user.User.Spec, state).Owns(service.Spec.Labels));

    private QuotaAmounts UseOf(StoredUser user) =>
        uses.GetValueOrDefault(user.User.Id) ?? (uses[user.User.Id] = new QuotaCount(state, user, now).Count().Total);

    private long CountFree(StoredUser user, Service service)
    {
        var (use, each) = (UseOf(user), QuotaCount.PerReplica(service.Spec.TaskTemplate));
        var limits = QuotaResource.ListLimits(user.User.Spec.Quota);
        return limits.Select(one => (one.Limit - one.Resource.In(use), one.Resource.Find(each)) switch
        {
            ( < 0, _) => 0,
            (var free, { } needed) => free / needed,
            _ => one.Resource == QuotaResource.Disk ? long.MaxValue : 0,
        }).DefaultIfEmpty(long.MaxValue).Min();
    }
}
