using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Lets a setting that orch adds, and that the present tasks can do without, wait for the service's next own change. It would
/// otherwise restart a database for nothing, run a seed again, or empty an anonymous volume.
/// </summary>
internal static class ImpliedSettingsPlan
{
    internal static DeployStack KeepTasks(ClusterState state, DeployStack deploy)
    {
        var kept = deploy.Spec.Services
            .Select(spec => state.ServiceIndex.Named(spec.Name) is { } old ? Keep(state, old, spec, deploy.At) : spec).ToList();
        if (kept.SequenceEqual(deploy.Spec.Services, ReferenceEqualityComparer.Instance))
            return deploy;
        var trial = CommandApplier.DryRun(state, deploy with { Spec = deploy.Spec with { Services = kept }, UserId = null });
        if (trial.Outcome.Refusal is not null)
            return deploy;
        var services = kept.Zip(deploy.Spec.Services, (without, with) => KeepsTasks(without.Name) ? without : with);
        return deploy with { Spec = deploy.Spec with { Services = [.. services] } };

        bool KeepsTasks(string name) => state.ServiceIndex.Named(name) is { } old
            && SpecEquivalence.HasSameTasks(old.Spec, trial.State.Services[old.Id].Spec);
    }

    /// <summary>Returns the same instance if there is nothing to keep.</summary>
    private static ServiceSpec Keep(ClusterState state, Service old, ServiceSpec spec, DateTimeOffset now)
    {
        // Without a policy the running tasks restart after every exit, as the word says. But a seed that loops has to end.
        var gainsPolicy = old.Spec.TaskTemplate.RestartPolicy is null && spec.TaskTemplate.RestartPolicy is not null;
        if (gainsPolicy && ComposeRules.Has(spec.Labels, ComposeRules.Recycled) && !IsLooping(state, old, now))
            return spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = null } };
        var hasOtherGroups = !ListGroups(old.Spec).ToHashSet(StringComparer.Ordinal).SetEquals(ListGroups(spec));
        var hasAnonymousVolume = MountEdits.MountsOf(old.Spec).Any(mount => mount is { Type: "volume", Source: null or "" });
        return hasOtherGroups && (hasAnonymousVolume || HasCompleted(state, old)) ? WithGroupsOf(old.Spec, spec) : spec;
    }

    /// <summary>A program that outlasts the watch of a deploy would be restarted with the policy too.</summary>
    private static bool IsLooping(ClusterState state, Service service, DateTimeOffset now) =>
        state.Tasks.IndexFor(service.Id).Counts.Complete > 0 && state.Tasks.OfService(service.Id).All(task =>
            (task.IsServing ? now - task.RunningSince : task.RunTime) < UpdateConfig.DefaultMonitor);

    private static bool HasCompleted(ClusterState state, Service service) =>
        state.Tasks.IndexFor(service.Id) is { Counts.Unfinished: 0 } tasks
        && (tasks.Templates.Any(template => template.DoneSlots > 0) || CompletedVersions.IsHeld(state, service));

    private static IEnumerable<string> ListGroups(ServiceSpec spec) => PlacementGroup.List(spec.TaskTemplate).Select(group => group.Name);

    /// <summary>The group of the engine's socket brings Compose's labels.</summary>
    internal static ServiceSpec WithGroupsOf(ServiceSpec old, ServiceSpec spec)
    {
        spec = PlacementGroup.List(spec.TaskTemplate).Aggregate(spec, (member, group) => group.Remove(member));
        spec = PlacementGroup.List(old.TaskTemplate).Aggregate(spec, (member, group) => group.Add(member));
        var container = spec.TaskTemplate.ContainerSpec!;
        var labels = container.Labels.Where(label => !IsOfCompose(label)).Concat(old.TaskTemplate.ContainerSpec!.Labels.Where(IsOfCompose));
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container with { Labels = labels.ToDictionary() } } };

        static bool IsOfCompose(KeyValuePair<string, string> label) => label.Key.StartsWith("com.docker.compose.", StringComparison.Ordinal);
    }
}
