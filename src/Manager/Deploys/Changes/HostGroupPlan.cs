using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Gives one node to the services of a Compose file that assume one host: those that use the host itself, and those that a tool of another
/// stack has to find.
/// </summary>
/// <param name="server">The node that has received the deploy. Under Compose, the stack would run there.</param>
internal sealed class HostGroupPlan(ClusterState state, string stack, StackPaths paths, NodeId server, SocketToolPlan tools)
{
    private const string DialectKey = "\"x-orch: {dialect: compose}\"";
    private const string WayOut = "a service with deploy.placement is placed independently";

    /// <summary>Its constraints are added to the services later, and may exclude the server.</summary>
    internal UserSpec? Deployer { get; init; }

    internal PlannedServices Plan(List<ServiceSpec> services)
    {
        if (Dialect.Find(paths.Dialect) is not { AssumesOneHost: true })
            return new(services, new());
        List<PlannedServices> steps = [JoinServer(services)];
        foreach (var tool in tools.Tools)
            steps.Add(JoinTool(steps[^1].Services, tool));
        var grouped = steps[^1].Services;
        return state.Nodes.Count > 1
            ? new(grouped, MountMessages.Join([.. steps.Select(step => step.Messages), new() { Warnings = [.. tools.Warn(grouped)] }]))
            : new(grouped, new());
    }

    /// <summary>A service that a command gives more replicas leaves its stack's group, because they may need the same ports.</summary>
    internal static ServiceSpec ReleaseReplicas(ServiceSpec service) =>
        IsSingle(service) ? service : FindGroup(service, GroupNameOf(StackNames.FromLabels(service.Labels)))?.Remove(service) ?? service;

    private PlannedServices JoinServer(List<ServiceSpec> services)
    {
        var name = GroupNameOf(stack);
        var isUsable = state.Nodes.TryGetValue(server, out var node) && NodeFit.TakesVolumes(node)
            && (Deployer is null || UserConstraints.FindUnmet(Deployer, node) is null);
        var first = state.Volumes.GetValueOrDefault(name)?.Primary ?? (isUsable ? server : (NodeId?)null);
        var group = services.Select(service => FindDeployedGroup(service, name)).FirstOrDefault(kept => kept is not null)
            ?? PlacementGroup.CreateMovable(name, stack, first?.Value);
        var place = first is { } id ? $"{VolumeReasons.Hostname(state, id)}, unless their data is on another" : "any";
        return Join(services, group, UsesHost, "uses its host, but may run on any node", added =>
            $"The services that use their host's network, gateway or socket ({added}) share one node: {place}. They move together; "
            + $"{WayOut}, as two that listen on one port have to be");
    }

    private PlannedServices JoinTool(List<ServiceSpec> services, ServiceSpec tool)
    {
        if (!services.Exists(service => tools.ShareNetwork(service, tool)))
            return new(services, new());
        var risk = $"may run on a node where {tool.Name} does not find it through docker.sock";
        var toolStack = StackNames.FromLabels(tool.Labels);

        // Tools on one network have joined the group of the first, so that group serves for all.
        if (PlacementGroup.ListMovable(tool).MaxBy(ofTool => ofTool.IsExternal) is not { Name: var name })
            return Warn($"give both the same placement, or deploy stack {toolStack} with {DialectKey}, and then this one");
        if (!tools.MayJoin(name) && services.TrueForAll(service => FindDeployedGroup(service, name) is null))
            return Warn($"for each of its deployers, run \"orch user update NAME --grant-add volume:{name}\"");
        return Join(services, PlacementGroup.CreateExternal(name), service => tools.ShareNetwork(service, tool), risk, added =>
            $"The services on a network of {tool.Name} ({added}) run and move with it, because it looks for containers through "
            + $"docker.sock; {WayOut}");

        PlannedServices Warn(string advice) => new(services, new() { Warnings = [$"this stack {risk}: {advice}"] });
    }

    /// <summary>Services that share a volume join together, so that the first of them starts on the right node.</summary>
    /// <param name="describe">Makes the line for the user of the names of the new members.</param>
    private PlannedServices Join(
        List<ServiceSpec> services, PlacementGroup group, Func<ServiceSpec, bool> needs, string risk, Func<string, string> describe)
    {
        var (members, added, warnings) = (new HashSet<string>(StringComparer.Ordinal), new List<string>(), new List<string>());
        foreach (var peers in ServiceGroups.Connect(services.Where(service => !service.Mode.IsGlobal), ServiceGroups.VolumesOf))
        {
            var reasons = peers.Where(needs).Where(service => !HasPlacement(service) && FindGroup(service, group.Name) is null)
                .ToLookup(service => FindReasonAgainst(service, peers, group));
            foreach (var same in reasons.Where(same => same.Key is not null))
                warnings.AddRange(same.Select(service => $"{service.Name} {risk}, because {same.Key}"));
            if (!reasons[null].Any())
                continue;
            added.AddRange(reasons[null].Where(service => FindDeployedGroup(service, group.Name) is null).Select(service => service.Name));
            members.UnionWith(reasons[null].Concat(peers.Where(IsSingle)).Select(service => service.Name));
        }

        var grouped = services.ConvertAll(service => members.Contains(service.Name) ? group.Add(service) : service);
        return new(grouped, new() { Lines = added.Count > 0 ? [describe(string.Join(", ", added))] : [], Warnings = warnings });
    }

    private string? FindReasonAgainst(ServiceSpec service, List<ServiceSpec> peers, PlacementGroup group)
    {
        const string Advice = "choose its node with deploy.placement";
        if (!IsSingle(service))
            return $"it has several replicas: {Advice}";
        if (peers.Find(HasPlacement) is { } placed)
            return $"it follows the placement of {placed.Name}";

        // A group waits for its lost node if any member has data without a copy.
        if (peers.Exists(peer => HasCopies(peer.TaskTemplate, group)))
            return $"it fails over with its volumes: {Advice}";
        return peers.Exists(Reserves) ? $"reservations decide its node: {Advice}" : null;
    }

    /// <summary>The stack's defaults cover all members of its own group, but not those of another stack.</summary>
    private bool HasCopies(TaskSpec task, PlacementGroup group) => VolumeMounts.All(task).Any(one => VolumeMounts.Policy(one).Copies > 0)
        || (group.IsExternal && DataVolumes.MountedBy(task).Any() && VolumeLabels.Parse(paths.VolumeDefaults).Copies > 0);

    private static string GroupNameOf(string? stack) => stack + PlacementGroup.HostSuffix;

    private static bool IsSingle(ServiceSpec service) =>
        !service.Mode.IsGlobal && !ReplicaSharing.HasSeveralSlots(service.Mode) && AutoscaleOptions.Effective(service)?.Max is not > 1;

    private static bool HasPlacement(ServiceSpec service) =>
        service.TaskTemplate.Placement is { Constraints.Count: > 0 } or { Preferences.Count: > 0 } or { MaxReplicas: > 0 };

    private static bool Reserves(ServiceSpec service) => ResourceDemand.AreIn(service.TaskTemplate)
        || service.TaskTemplate.Resources?.Reservations is { NanoCpus: > 0 } or { MemoryBytes: > 0 };

    private bool UsesHost(ServiceSpec service)
    {
        var template = service.TaskTemplate;
        if (template.Networks.Any(network => network.Target == "host"))
            return true;
        if (template.ContainerSpec!.Hosts.Any(line => line.StartsWith(ContainerSpec.HostGateway, StringComparison.Ordinal)))
            return true;

        // A tool needs a group that other stacks can join. In a stack of several services it has one already.
        var hasGroup = PlacementGroup.ListMovable(service).Any(group => group.Name != GroupNameOf(stack) && !group.IsExternal);
        return !hasGroup && NodePaths.FindSocket(service) is { } socket
            && !paths.Sources.Any(source => source.Key == socket.Source && source.IsLocal);
    }

    private ServiceSpec? FindDeployed(ServiceSpec service) =>
        state.ServiceIndex.Named(service.Name)?.Spec is { } spec && StackSteps.InStack(spec.Labels, stack) ? spec : null;

    private PlacementGroup? FindDeployedGroup(ServiceSpec service, string name) =>
        FindDeployed(service) is { } deployed ? FindGroup(deployed, name) : null;

    private static PlacementGroup? FindGroup(ServiceSpec spec, string name) =>
        PlacementGroup.ListMovable(spec).FirstOrDefault(group => group.Name == name);
}
