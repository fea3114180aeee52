using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Users.State.Quotas;

/// <summary>
/// Counts the use of one deployer's quota in one state. A service counts all that it may take without a further request: the leader starts
/// a scheduled job, wakes a service at zero and applies the specs that a migration holds back, and none of these can be refused.
/// </summary>
internal sealed class QuotaCount(ClusterState state, StoredUser stored, DateTimeOffset now)
{
    /// <summary>
    /// The services that the judged command changes. They count by their specs alone, so that one deploy can move an amount from one
    /// service to another.
    /// </summary>
    internal IReadOnlySet<ServiceId> Changed { get; init; } = new HashSet<ServiceId>();

    /// <summary>The stack that the judged command has deployed in this state. It may be a new preview, and it holds no spec back.</summary>
    internal string? Deployed { get; init; }

    internal IReadOnlyList<string> Stacks => field ??=
    [
        .. PatternRights.ListStacks(state, PatternRights.WithPreviews(stored.User.Spec, state)).Append(Deployed).OfType<string>()
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];

    private QuotaAmounts Quota => stored.User.Spec.Quota ?? QuotaAmounts.None;

    /// <summary>Passes over all users.</summary>
    internal static IEnumerable<StoredUser> ListUsers(ClusterState state) =>
        state.Users.Values.Where(user => user.User.Spec.Quota is not null);

    /// <summary>The amounts of one container. A reservation above the limit would keep as much from other users.</summary>
    internal static QuotaAmounts PerReplica(TaskSpec template)
    {
        var (limits, reserved) = (template.Resources?.Limits ?? new(), template.Resources?.Reservations ?? new());
        return new()
        {
            MemoryBytes = limits.MemoryBytes > 0 ? Math.Max(limits.MemoryBytes, reserved.MemoryBytes) : null,
            NanoCpus = limits.NanoCpus > 0 ? Math.Max(limits.NanoCpus, reserved.NanoCpus) : null,
            Replicas = 1,
        };
    }

    /// <summary>The resources that the quota limits, and that the template's containers could take without a bound.</summary>
    internal static List<QuotaResource> ListUnlimited(QuotaAmounts quota, TaskSpec template) =>
    [
        .. QuotaResource.ListLimits(quota).Select(one => one.Resource)
            .Where(resource => resource != QuotaResource.Disk && resource.Find(PerReplica(template)) is null),
    ];

    internal static long CountReplicas(ClusterState state, Service service) =>
        service is { IsStopped: true } or { PendingDelete: true } ? 0 : CountReplicas(state, service, service.Spec);

    /// <summary>Passes over the user's services, and for a global service or a disk quota over the nodes.</summary>
    internal QuotaUse Count()
    {
        var disks = ListDisks().ToLookup(disk => disk.Stack, StringComparer.Ordinal);
        var stacks = Stacks.Select(stack => new StackQuotaUse(stack, QuotaAmounts.Sum(
        [
            .. CountServices(stack),
            .. (stored.Leases ?? []).Where(lease => lease.Stack == stack && lease.Until > now).Select(lease => lease.Amounts),
            .. disks[stack].Select(disk => new QuotaAmounts { DiskBytes = disk.Bytes }),
        ]))).Where(stack => stack.Use != QuotaAmounts.None).ToList();
        return new()
        {
            Total = QuotaAmounts.Sum(stacks.Select(stack => stack.Use)), Stacks = stacks,
            UnlimitedServices =
            [
                .. from service in Stacks.SelectMany(state.ServiceIndex.InStack)
                   where ListUnlimited(Quota, service.Spec.TaskTemplate).Count > 0 && CountReplicas(state, service) > 0
                   select service.Spec.Name,
            ],
            PausedServices = [.. Stacks.SelectMany(stack => disks[stack]).SelectMany(disk => disk.Paused).Distinct(StringComparer.Ordinal)],
        };
    }

    /// <summary>A global service counts the nodes that are down or drained too, because they get their tasks when they return.</summary>
    /// <param name="present">Null for a service that does not exist yet.</param>
    private static long CountReplicas(ClusterState state, Service? present, ServiceSpec spec) => spec.Mode switch
    {
        { IsGlobal: true } => state.Nodes.Values.Count(node => NodeFit.Allows(node, spec.TaskTemplate)),
        { ReplicatedJob: { } job } => long.CreateSaturating(Math.Min(job.MaxConcurrent ?? 1, job.TotalCompletions ?? ulong.MaxValue)),
        _ => Math.Max(long.CreateSaturating(ReplicaCount.After(present, spec)), AutoscaleOptions.Effective(spec) is null ? 0 : 1),
    };

    private IEnumerable<StackDisk> ListDisks() =>
        Quota.DiskBytes is null ? [] : state.MeasuredStacks.Values.SelectMany(node => node.Stacks);

    private IEnumerable<QuotaAmounts> CountServices(string stack)
    {
        var held = stack == Deployed ? [] : state.Deploys.GetValueOrDefault(stack)?.Pending?.Spec.Services ?? [];
        var present = state.ServiceIndex.InStack(stack).Select(service => (service.Spec.Name, Use: CountService(service)));
        var pending = held.Select(spec =>
            (spec.Name, Use: PerReplica(spec.TaskTemplate).Times(CountReplicas(state, state.ServiceIndex.Named(spec.Name), spec))));
        return present.Concat(pending).GroupBy(one => one.Name, one => one.Use, StringComparer.Ordinal)
            .Select(same => same.Aggregate(QuotaAmounts.Max));
    }

    /// <summary>While an update is under way or paused, the tasks may have higher limits than the spec.</summary>
    private QuotaAmounts CountService(Service service)
    {
        var wanted = PerReplica(service.Spec.TaskTemplate).Times(CountReplicas(state, service));
        var live = state.Tasks.IndexFor(service.Id).Templates.Select(one => PerReplica(one.Template).Times(one.Tasks.Live));
        return Changed.Contains(service.Id) ? wanted : QuotaAmounts.Max(wanted, QuotaAmounts.Sum(live));
    }
}
