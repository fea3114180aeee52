using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.Users.State.Quotas;

/// <summary>
/// Refuses a deployer's command that raises a use above its quota. It compares the states before and after the dry run that judges the
/// user's rights, so it covers every kind of command, and <see cref="RightsFence"/> keeps two commands from passing together.
/// </summary>
internal static class QuotaPolicy
{
    internal static List<Problem> Check(string userId, Command command, ClusterState before, ClusterState after)
    {
        if (before.Users[userId] is not { User.Spec: { Quota: { } quota, Name: var name } } user)
            return [];
        var changes = after.Services.ChangesSince(before.Services).ToList();
        var changed = changes.Select(change => change.Key).ToHashSet();
        var deployed = (command as DeployStack)?.Name ?? (command as RestoreStack)?.Name;
        var used = new QuotaCount(before, user, command.At) { Changed = changed }.Count();
        var wanted = new QuotaCount(after, after.Users[userId], command.At) { Changed = changed, Deployed = deployed }.Count().Total;
        var unlimited = changes.Where(change => change.After is not null)
            .Select(change => (Service: change.After!, Missing: ListNewlyUnlimited(quota, before, change.Before, after, change.After!)));
        if (FindStarted(before, command) is { } started)
            unlimited = [(started, QuotaCount.ListUnlimited(quota, started.Spec.TaskTemplate))];
        return
        [
            .. unlimited.Where(one => one.Missing.Count > 0).Select(one => DescribeUnlimited(name, quota, one.Service, one.Missing)),
            .. changes.Where(change => HasDiskLimit(quota) && GainsSharedFolder(change.Before, change.After)).Select(change => new Problem(
                "", $"service {change.After!.Spec.Name} cannot have a shared folder, because the disk quota of user {name} does not hold "
                + "for writers on other nodes: remove \"data: shared\"")),
            .. QuotaResource.ListLimits(quota).Select(one => CheckLimit(name, one, used, wanted, command)).OfType<Problem>(),
        ];
    }

    private static bool HasDiskLimit(QuotaAmounts quota) => QuotaResource.ListLimits(quota).Any(one => one.Item1 == QuotaResource.Disk);

    private static bool GainsSharedFolder(Service? old, Service? next) => next is not null
        && SharedFolderMounts.Names(next.Spec.TaskTemplate).Except(SharedFolderMounts.Names(old?.Spec.TaskTemplate ?? new())).Any();

    /// <summary>The service of which the command starts containers without changing its spec.</summary>
    private static Service? FindStarted(ClusterState state, Command command) => command switch
    {
        RunJob run => state.Services.GetValueOrDefault(run.Id),
        PermitOneOff permit => state.Services.GetValueOrDefault(permit.Permit.ServiceId),
        _ => null,
    };

    /// <summary>A service that is older than the quota may stay as it is, or lose replicas, without limits.</summary>
    private static List<QuotaResource> ListNewlyUnlimited(
        QuotaAmounts quota, ClusterState before, Service? old, ClusterState after, Service next)
    {
        var count = QuotaCount.CountReplicas(after, next);
        var missing = count == 0 ? [] : QuotaCount.ListUnlimited(quota, next.Spec.TaskTemplate);
        if (old is null)
            return missing;
        var former = QuotaCount.CountReplicas(before, old);
        return count < former || (count == former && ReferenceEquals(old.Spec.TaskTemplate, next.Spec.TaskTemplate))
            ? [.. missing.Except(QuotaCount.ListUnlimited(quota, old.Spec.TaskTemplate))]
            : missing;
    }

    private static Problem DescribeUnlimited(string user, QuotaAmounts quota, Service service, List<QuotaResource> missing)
    {
        // An example takes half of the quota at most, so that it can be typed as it stands.
        string Fit(QuotaResource resource, long usual) => resource.Format(Math.Clamp(resource.In(quota) / 2, resource.Min, usual));
        var (memory, cpus) = (Fit(QuotaResource.Memory, 256L << 20), Fit(QuotaResource.Cpus, 500_000_000));
        var examples = missing.ConvertAll(resource => resource == QuotaResource.Memory
            ? (Key: $"mem_limit: {memory}", Flag: $"--limit-memory {memory}")
            : (Key: $"cpus: {cpus}", Flag: $"--limit-cpu {cpus}"));
        return new("", $"service {service.Spec.Name} has no limit of {string.Join(" and ", missing.Select(resource => resource.Key))}, "
            + $"which the quota of user {user} needs: add {string.Join(" and ", examples.Select(one => $"\"{one.Key}\""))} to the service "
            + $"in its stack file, or pass {string.Join(' ', examples.Select(one => one.Flag))} to \"orch service create\" or \"update\"");
    }

    private static Problem? CheckLimit(
        string name, (QuotaResource Resource, long Limit) quota, QuotaUse used, QuotaAmounts wanted, Command command)
    {
        var (resource, limit) = quota;
        var (present, total) = (resource.In(used.Total), resource.In(wanted));
        if (total <= limit)
            return null;
        var stacks = used.Stacks.Where(stack => resource.In(stack.Use) > 0).OrderByDescending(stack => resource.In(stack.Use))
            .Select(stack => $"{stack.Name} {resource.Describe(resource.In(stack.Use))}").ToList();
        var figures = $"in use: {resource.Describe(present)}{(stacks.Count == 0 ? "" : $" ({string.Join(", ", stacks)})")}, "
            + $"allowed: {resource.Describe(limit)}";
        if (resource != QuotaResource.Disk)
        {
            return total <= present ? null : new("", $"the {resource.Key} quota of user {name} is too small. "
                + $"Asked: {resource.Describe(total - present)} more, {figures}. Ask for less, or scale down or remove a service. "
                + $"An admin can run \"orch user update {name} --quota {resource.Key}={resource.Format(total)}\"");
        }

        // A one-off command is the way to delete files.
        return command is PermitOneOff || (wanted.Replicas ?? 0) <= (used.Total.Replicas ?? 0) ? null : new("",
            $"the disk quota of user {name} is exceeded, so no replica is added. Space {figures}. Delete files with "
            + $"\"orch service run SERVICE -- rm FILE\". An admin can run \"orch user update {name} --quota disk=SIZE\"");
    }
}
