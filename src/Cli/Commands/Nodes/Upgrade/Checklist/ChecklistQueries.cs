using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Routes.Traefik;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;

/// <summary>Finds the names that the <see cref="ChecklistSteps"/> concern. Null: a list that would decide it could not be read.</summary>
internal static class ChecklistQueries
{
    internal static IEnumerable<string>? ServicesWhere(this ChecklistState state, Func<ServiceSpec, bool> test) =>
        state.Services?.Select(service => service.Spec).Where(test).Select(spec => spec.Name);

    internal static IEnumerable<string>? ServicesWithMount(this ChecklistState state, Func<Mount, bool> test) =>
        state.ServicesWhere(spec => spec.TaskTemplate.ContainerSpec?.Mounts.Any(test) == true);

    internal static IEnumerable<string>? ServicesWithRoutes(this ChecklistState state, Func<EffectiveRoutes, bool> test)
    {
        var readRoutes = CreateRouteReader(state);
        return state.ServicesWhere(spec => test(readRoutes(spec)));
    }

    internal static IEnumerable<string> VolumesWhere(this ChecklistState state, Func<OwnedVolume, bool> test) =>
        state.Cluster.Volumes.Where(test).Select(volume => volume.Name);

    internal static bool UsesAuth(EffectiveRoutes routes) => routes.Routes.Any(route => route.ForwardAuth is not null);

    internal static bool WritesVolume(Mount mount) => !mount.ReadOnly && VolumeMounts.IsOwnable(mount);

    internal static bool HasCopiesWithout(OwnedVolume volume, string label) =>
        volume.Policy.Copies > 0 && volume.Options?.Labels.ContainsKey(label) != true;

    internal static bool FailsOverAtFreeze(OwnedVolume volume)
    {
        var isAutomatic = volume.Policy.Copies > 0 && FailoverPolicy.MaxAge(volume) is not null;
        return isAutomatic && (FailoverPolicy.After(volume) ?? TimeSpan.Zero) <= FailoverPolicy.DiskTimeout;
    }

    internal static bool IsPinnedDespiteCopies(ServiceSpec spec) => PlacementGroup.FindPinned(spec.TaskTemplate) is not null
        && VolumeMounts.All(spec.TaskTemplate).Any(mount => VolumeMounts.Policy(mount).Copies > 0);

    internal static IEnumerable<string> NodesShortOfDisk(ChecklistState state) =>
        from node in state.Cluster.Nodes
        where state.Cluster.Nodes.Count > 1
        where node.Status.Conditions.Any(condition => condition.Type is ConditionTypes.DiskPressure or ConditionTypes.DiskFull)
        select SurveyedNode.NameOf(node);

    internal static IEnumerable<string> NodesWithPrivateRecords(ChecklistState state) =>
        from node in state.Cluster.Nodes
        where state.Cluster.Swarm.Spec.Acme?.DnsRecords is not null && !node.Spec.Labels.ContainsKey(PublicAddressLabel.Key)
        where AddressText.TryRead(node.Status.Addr, out var address) && AddressScope.IsPrivate(address)
        select SurveyedNode.NameOf(node);

    /// <summary>A program that has exited by itself stays stopped.</summary>
    internal static IEnumerable<string>? InterruptedServices(ChecklistState state) => ServicesWithTasks(
        state,
        service => service is { IsStopped: false, Spec: { Mode.IsJob: false, TaskTemplate.RestartPolicy.Condition: RestartCondition.None } }
            && Dialect.IsCompose(service.Spec.Labels),
        tasks => tasks.GroupBy(task => task.Slot > 0 ? (task.Slot, default(NodeId)) : (0, task.NodeId))
            .Any(slot => WasInterrupted(slot.MaxBy(task => task.CreatedAt)!)));

    /// <summary>Replicas that share a node today need not be kept apart.</summary>
    internal static IEnumerable<string>? ServicesWithSpreadReplicas(ChecklistState state) => ServicesWithTasks(
        state,
        service => service.Spec is { Mode.Replicated.Replicas: > 1, TaskTemplate.Placement: null or { MaxReplicas: 0 } },
        tasks => tasks.Where(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running })
            .CountBy(task => task.NodeId).ToList() is { Count: > 1 } nodes && nodes.TrueForAll(node => node.Value == 1));

    internal static IEnumerable<string>? SocketToolsOfComposeServices(ChecklistState state) =>
        state.Services?.Any(service => Dialect.IsCompose(service.Spec.Labels)) == false
            ? []
            : state.ServicesWithMount(mount => NodePaths.IsEngineSocket(mount.Source));

    /// <summary>Only the new managers can tell whose alias a route finds, so this lists every route that may find another stack.</summary>
    internal static IEnumerable<string>? ServicesWithSharedRouteNames(ChecklistState state)
    {
        var readRoutes = CreateRouteReader(state);
        return ServicesWithDeployer(state, spec => NamesOthers(readRoutes(spec)), (spec, deployer) => !deployer.Owns(spec.Labels));

        static bool NamesOthers(EffectiveRoutes routes) => routes.IsFromTraefik
            && (routes.SharedMiddlewares.Count > 0 || UsesAuth(routes) || routes.Routes.Any(route => route.ErrorService is not null));
    }

    internal static IEnumerable<string>? ServicesWithForeignImages(ChecklistState state)
    {
        var builders = (state.Services ?? []).Select(service => service.Spec).Where(IsBuilt).ToLookup(FindDigest, StringComparer.Ordinal);
        return ServicesWithDeployer(
            state,
            spec => !IsBuilt(spec) && FindDigest(spec) is { } digest && builders.Contains(digest),
            (spec, deployer) => deployer.Owns(spec.Labels) && !builders[FindDigest(spec)].Any(builder => deployer.Owns(builder.Labels)));

        static bool IsBuilt(ServiceSpec spec) => spec.Labels.ContainsKey(StackSpec.BuildLabel);

        static string? FindDigest(ServiceSpec spec) =>
            spec.TaskTemplate.WithPinnedImage().ContainerSpec?.Image.Split('@') is [_, var digest] ? digest : null;
    }

    /// <summary>The task of a slot that was scaled away is to be removed, and does not start again.</summary>
    private static bool WasInterrupted(ServiceTask task) => task is
    {
        DesiredState: TaskState.Shutdown,
        Status: { State: not (TaskState.Complete or TaskState.Failed or TaskState.Rejected) } or { Cause: nameof(ProblemTypes.TaskFailed) },
    };

    private static Func<ServiceSpec, EffectiveRoutes> CreateRouteReader(ChecklistState state)
    {
        var middlewares = (state.Services ?? []).SelectMany(service => TraefikLabels.MiddlewaresOf(service.Spec))
            .ToLookup(section => section.Name, StringComparer.Ordinal);
        return spec => RouteLabels.Effective(spec, state.Cluster.Swarm.Spec.Proxy, name => middlewares[name]);
    }

    /// <summary>Without a candidate, the tasks need not be known.</summary>
    private static IEnumerable<string>? ServicesWithTasks(
        ChecklistState state, Func<Service, bool> isCandidate, Func<IEnumerable<ServiceTask>, bool> test)
    {
        var candidates = state.Services?.Where(isCandidate).ToList();
        if (candidates is [])
            return [];
        var tasks = state.Tasks?.ToLookup(task => task.ServiceId);
        return tasks is null ? null : candidates?.Where(service => test(tasks[service.Id])).Select(service => service.Spec.Name);
    }

    /// <summary>Without a candidate, the users need not be known.</summary>
    private static IEnumerable<string>? ServicesWithDeployer(
        ChecklistState state, Func<ServiceSpec, bool> isCandidate, Func<ServiceSpec, UserSpec, bool> test)
    {
        var candidates = state.Services?.Select(service => service.Spec).Where(isCandidate).ToList();
        if (candidates is [])
            return [];
        var deployers = state.Users?.Select(user => user.Spec).Where(user => user.Role == UserRole.Deployer).ToList();
        return deployers is null ? null : candidates?.Where(spec => deployers.Exists(user => test(spec, user))).Select(spec => spec.Name);
    }
}
