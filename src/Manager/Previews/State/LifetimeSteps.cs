using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Previews.State;

/// <summary>
/// Makes a new stack a preview, and renews its lifetime with each deploy. No entry gives a preview anything that existed without it.
/// </summary>
internal static class LifetimeSteps
{
    /// <param name="wanted">Null keeps the stored lifetime.</param>
    internal static void Renew(Draft draft, string stack, TimeSpan? wanted)
    {
        var stored = draft.State.Lifetimes.GetValueOrDefault(stack);
        if (!draft.Has(ApplyChanges.Previews) || (wanted ?? stored?.ExpireAfter) is not { } duration)
            return;
        if (RefuseDeploy(draft.State, stack, wanted) is { } refusal)
        {
            draft.Refuse(RefusalKind.Conflict, refusal);
            return;
        }

        draft.Put(StoredKinds.Lifetimes, (stored ?? new(stack, duration, default)) with
        {
            ExpireAfter = duration, ExpiresAt = draft.At + duration, Revision = draft.Version.Index,
            IsSuspended = wanted is null && stored!.IsSuspended,
        });
    }

    /// <summary>The reason why the name cannot have this lifetime now, whatever else the deploy asks for; null if it can.</summary>
    internal static string? RefuseDeploy(ClusterState state, string stack, TimeSpan? wanted)
    {
        if (state.Lifetimes.GetValueOrDefault(stack) is { } stored)
            return RefuseServices(state, stored, isStated: wanted is not null);
        return wanted is null ? null : RefuseName(state, stack);
    }

    /// <summary>The deploy has found nothing to change, and the preview may have been removed since.</summary>
    internal static void Repeat(Draft draft, RepeatDeploy command)
    {
        if (!command.RenewsPreview || !draft.Has(ApplyChanges.Previews))
            return;
        if (draft.State.Lifetimes.GetValueOrDefault(command.Stack)?.IsDeployed(draft.State) == true)
            Renew(draft, command.Stack, command.ExpireAfter);
        else
            draft.Refuse(RefusalKind.Conflict, $"preview {command.Stack} was removed during this deploy: deploy it again");
    }

    internal static void Suspend(Draft draft)
    {
        foreach (var lifetime in draft.State.Lifetimes.Values)
            draft.Put(StoredKinds.Lifetimes, lifetime with { IsSuspended = true, Removal = null, Revision = draft.Version.Index });
    }

    /// <summary>Follows the services that the entry has changed, and those that a deploy holds back.</summary>
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        if (draft.Refused is not null || draft.State.Lifetimes.Count + draft.State.StackEnvs.Count == 0)
            return;
        foreach (var (id, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (service is not { PendingDelete: false } || old?.SpecVersion == service.SpecVersion)
                continue;
            if (StackNames.FromLabels(service.Spec.Labels) is { } stack && !(old is not null && StackSteps.InStack(old.Spec.Labels, stack)))
                AddService(draft, before, command, stack, old);
            RecordVolumes(draft, before, command, service.Spec);
            RecordHosts(draft, draft.State.RouteIndex.ByService.GetValueOrDefault(id));
        }

        if (command is not DeployStack deploy)
            return;
        RecordOwner(draft, before, deploy);
        foreach (var spec in deploy.Spec.Services)
            RecordVolumes(draft, before, command, spec);
        foreach (var volume in deploy.Spec.ClusterVolumes)
            Declare(draft, before, deploy.Name, volume.Name);
    }

    /// <summary>The refusal for a name under which an ordinary stack has left something.</summary>
    internal static string DescribeLeftover(string stack, string what) =>
        $"a stack {stack} without an expiry has left {what}, which must not expire: choose another name, "
        + $"or delete its data with \"orch stack rm --volumes {ShellQuoting.Quote(stack)}\"";

    /// <summary>The volumes that stacks of this name have had. It passes over all records of ownership.</summary>
    internal static List<string> ListOwnedNames(ClusterState state, string stack) =>
        [.. state.Owners.Values.Where(owner => owner.Kind == Ownership.Volume && owner.Stack == stack).Select(owner => owner.Name)];

    /// <summary>Secrets, configs and variables may have been made for the first deploy, unless a service has run with them.</summary>
    private static string? RefuseName(ClusterState state, string stack)
    {
        var hasRun = StackHistory.Read(state, stack).KeptItems().Any(item => item.Service is not null);
        if (hasRun || state.Deploys.ContainsKey(stack) || StackNames.HasServices(state, stack)
            || state.Networks.Values.Any(network => StackSteps.InStack(network.Labels, stack)))
            return $"stack {stack} was made without an expiry, so it cannot get one: choose another name";
        var volume = state.Volumes.Values
            .FirstOrDefault(one => one.Options is { } options && StackSteps.InStack(options.Labels, stack))?.Name
            ?? state.ClusterVolumes.Values.FirstOrDefault(one => StackSteps.InStack(one.Request.Labels, stack))?.Name
            ?? ListOwnedNames(state, stack).Select(name => ExpiringVolumes.FindExisting(state, name)).OfType<string>().FirstOrDefault();
        if (volume is not null)
            return DescribeLeftover(stack, $"the volume {volume}");
        return state.StackEnvs.GetValueOrDefault(stack) is { Env.Count: > 0, IsUnused: not true }
            ? DescribeLeftover(stack, "stored variables")
            : null;
    }

    /// <param name="isStated">The request names a lifetime. Without one, it may be meant for a new ordinary stack.</param>
    private static string? RefuseServices(ClusterState state, StackLifetime lifetime, bool isStated) => lifetime switch
    {
        { Removal.Status.Error: { } error } => $"preview {lifetime.Stack} is being removed, so its name is not free yet: {error}",
        { Removal: not null } => $"preview {lifetime.Stack} is being removed, so its name is not free yet: try again in a minute",
        _ when isStated || lifetime.IsDeployed(state) => null,
        _ => $"the removed preview {lifetime.Stack} has left data that expires: deploy with --expire to reuse it, "
            + $"or free the name with \"orch stack rm --volumes {ShellQuoting.Quote(lifetime.Stack)}\"",
    };

    private static void AddService(Draft draft, ClusterState before, Command command, string stack, Service? old)
    {
        if (draft.State.StackEnvs.GetValueOrDefault(stack) is { IsUnused: true } variables)
            draft.Put(StoredKinds.StackEnvs, variables with { IsUnused = null });
        if (command is LeaderCommand || before.Lifetimes.GetValueOrDefault(stack) is not { } lifetime)
            return;
        var refusal = old is null
            ? RefuseServices(before, lifetime, isStated: command is DeployStack { Spec.ExpireAfter: not null } own && own.Name == stack)
            : $"service {old.Spec.Name} was made without an expiry, so it cannot become a part of preview {stack}";
        if (refusal is not null)
            draft.Refuse(RefusalKind.Conflict, refusal);
    }

    /// <summary>Only the first deploy names the owner, so an admin's deploy takes no preview from its deployer.</summary>
    private static void RecordOwner(Draft draft, ClusterState before, DeployStack deploy)
    {
        if (!draft.Has(ApplyChanges.NameOwners) || draft.State.Lifetimes.GetValueOrDefault(deploy.Name) is not { } lifetime)
            return;
        if (!StackLifetime.IsPreview(before, deploy.Name))
            lifetime = lifetime with { Owner = before.Users.GetValueOrDefault(deploy.UserId ?? "")?.User.Spec.Name ?? "" };
        if (deploy.Fills is [_, ..] fills)
            lifetime = lifetime with { DataSources = [.. (lifetime.DataSources ?? []).Union(fills.Select(fill => fill.SourceStack))] };
        draft.Put(StoredKinds.Lifetimes, lifetime);
    }

    /// <summary>The leader's commands are never refused. They only bring specs that a client's entry has had.</summary>
    private static void RecordVolumes(Draft draft, ClusterState before, Command command, ServiceSpec spec)
    {
        if (draft.State.Lifetimes.Count == 0)
            return;
        var stack = StackNames.FromLabels(spec.Labels);
        foreach (var name in command is LeaderCommand ? [] : ExpiringVolumes.ListDeclared(spec))
            Declare(draft, before, stack!, name);
        foreach (var name in ExpiringVolumes.ListMounted(spec))
        {
            var others = draft.State.Lifetimes.Values.Where(one => one.Stack != stack && !one.SharedVolumes.Contains(name));
            foreach (var other in others.Where(one => new ExpiringVolumes(one).MayBeMountedAs(name)))
            {
                if (other.Removal is not null && command is not LeaderCommand)
                    draft.Refuse(RefusalKind.Conflict, $"volume {name} is being deleted with preview {other.Stack}");
                else
                    draft.Put(StoredKinds.Lifetimes, other with { SharedVolumes = [.. other.SharedVolumes, name] });
            }
        }
    }

    private static void Declare(Draft draft, ClusterState before, string stack, string name)
    {
        if (draft.State.Lifetimes.GetValueOrDefault(stack) is not { } lifetime || lifetime.Volumes.Contains(name))
            return;
        var own = new ExpiringVolumes(lifetime);
        var isTaken = (ExpiringVolumes.FindExisting(before, name) is { } existing && !own.HasName(existing))
            || Ownership.Find(before, Ownership.Volume, name).Exists(owner => owner.Stack != stack)
            || before.Services.Values.Where(service => !StackSteps.InStack(service.Spec.Labels, stack))
                .SelectMany(service => ExpiringVolumes.ListMounted(service.Spec)).Any(used => ExpiringVolumes.Overlap(used, name));
        var refusal = $"volume {name} was made without preview {stack}, so it cannot expire with it: give the volume another name";
        if (!isTaken)
            draft.Put(StoredKinds.Lifetimes, lifetime with { Volumes = [.. lifetime.Volumes, name] });
        else if (!draft.Problems.Any(problem => problem.Message == refusal))
            draft.Refuse(RefusalKind.Conflict, refusal);
    }

    private static void RecordHosts(Draft draft, RoutedService? routed)
    {
        if (routed?.Stack is null || draft.State.Lifetimes.GetValueOrDefault(routed.Stack) is not { } lifetime)
            return;
        List<string> hosts = [.. lifetime.Hosts.Union(routed.All.Select(route => route.Host), StringComparer.Ordinal)];
        if (hosts.Count > lifetime.Hosts.Count)
            draft.Put(StoredKinds.Lifetimes, lifetime with { Hosts = hosts });
    }
}
