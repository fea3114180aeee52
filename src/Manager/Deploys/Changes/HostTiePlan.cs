using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Paths.Resolution;
using Orchestrator.Shared.Model.Scheduling;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Gives one node to the services of a Compose file that assume one host: those that use the host itself, and those that a tool of another
/// stack has to find. A deployed service gets a tie only with the change that calls for it, or if the file states its dialect.
/// </summary>
/// <param name="server">The node that has received the deploy. Under Compose, the stack would run there.</param>
internal sealed class HostTiePlan(ClusterState state, string stack, StackPaths paths, NodeId server, SocketToolPlan tools)
{
    internal const string DialectKey = "\"x-orch: {dialect: compose}\"";
    private const string WayOut = "a service with deploy.placement is placed independently";

    private readonly List<string> lines = [], warnings = [];

    internal IEnumerable<string> Lines => state.Nodes.Count > 1 ? lines : [];

    internal IEnumerable<string> Warnings => state.Nodes.Count > 1 ? warnings.Select(warning => $"WARNING: {warning}") : [];

    internal List<ServiceSpec> Plan(List<ServiceSpec> services)
    {
        if (paths.Dialect != Dialect.Compose.Name)
            return services;
        services = TieToServer(services);
        foreach (var tool in tools.Tools)
            services = TieToTool(services, tool);
        warnings.AddRange(tools.Warn(services));
        return services;
    }

    private List<ServiceSpec> TieToServer(List<ServiceSpec> services)
    {
        var name = HostTies.NameOf(stack);
        var isUsable = state.Nodes.TryGetValue(server, out var node) && NodeFit.TakesVolumes(node);
        var kept = services.Select(service => FindTie(service, name)).FirstOrDefault(mount => mount is not null);
        var first = state.Volumes.GetValueOrDefault(name)?.Primary ?? (isUsable ? server : (NodeId?)null);
        var tie = kept ?? HostTies.ForStack(stack, first);
        var (tied, added) = Tie(services, tie, UsesHost, "uses its host, but may run on any node");
        if (added.Count > 0)
        {
            var place = first is { } id ? $"{VolumeReasons.Hostname(state, id)}, unless their data is on another" : "any";
            lines.Add($"The services that use their host's network, gateway or socket ({string.Join(", ", added)}) share one node: "
                + $"{place}. They move together; {WayOut}, as two that listen on one port have to be");
        }

        return tied;
    }

    private List<ServiceSpec> TieToTool(List<ServiceSpec> services, ServiceSpec tool)
    {
        if (!services.Exists(service => tools.ShareNetwork(service, tool)))
            return services;
        var risk = $"may run on a node where {tool.Name} does not find it through docker.sock";

        // Tools on one network are guests of the first, so one tie serves for all.
        var tie = HostTies.ListGroups(tool).MaxBy(HostTies.IsOfGuest) is { Source: { } volume } ? HostTies.ForGuest(volume) : null;
        if (tie is null)
        {
            warnings.Add($"this stack {risk}: give both the same placement, or deploy stack {StackNames.FromLabels(tool.Labels)} and "
                + $"then this one with {DialectKey}");
            return services;
        }

        if (!tools.MayMount(tie) && services.TrueForAll(service => FindTie(service, tie.Source!) is null))
        {
            warnings.Add($"this stack {risk}: for each of its deployers, run \"orch user update NAME --grant-add volume:{tie.Source}\"");
            return services;
        }

        var (tied, added) = Tie(services, tie, service => tools.ShareNetwork(service, tool), risk);
        if (added.Count > 0)
        {
            lines.Add($"The services on a network of {tool.Name} ({string.Join(", ", added)}) run and move with it, because it looks for "
                + $"containers through docker.sock; {WayOut}");
        }

        return tied;
    }

    /// <summary>Services that share a volume get the tie together, so that the first of them starts on the right node.</summary>
    private (List<ServiceSpec> Services, List<string> Added) Tie(
        List<ServiceSpec> services, Mount tie, Func<ServiceSpec, bool> needs, string risk)
    {
        var (tied, added) = (new HashSet<string>(StringComparer.Ordinal), new List<string>());
        foreach (var group in ServiceGroups.Connect(services.Where(service => !service.Mode.IsGlobal), ServiceGroups.VolumesOf))
        {
            var needy = group.FindAll(service => needs(service) && !HostTies.HasPlacement(service)
                && !HostTies.ListGroups(service).Any(mount => mount.Source == tie.Source));
            var reasons = needy.ToLookup(service => FindReasonAgainst(service, group, tie, needs));
            foreach (var same in reasons.Where(same => same.Key is not null))
                warnings.AddRange(same.Select(service => $"{service.Name} {risk}, because {same.Key}"));
            if (!reasons[null].Any())
                continue;
            added.AddRange(reasons[null].Where(service => FindTie(service, tie.Source!) is null).Select(service => service.Name));
            var followers = group.Where(HostTies.IsSingle).Where(one => FindDeployed(one) is null || FindTie(one, tie.Source!) is not null);
            tied.UnionWith(reasons[null].Concat(followers).Select(service => service.Name));
        }

        return (services.ConvertAll(service => tied.Contains(service.Name) ? HostTies.Add(service, tie) : service), added);
    }

    private string? FindReasonAgainst(ServiceSpec service, List<ServiceSpec> group, Mount tie, Func<ServiceSpec, bool> needs)
    {
        const string Advice = "choose its node with deploy.placement";
        if (!HostTies.IsSingle(service))
            return $"it has several replicas: {Advice}";
        if (group.Find(HostTies.HasPlacement) is { } placed)
            return $"it follows the placement of {placed.Name}";

        // A group waits for its lost node if any member has data without a copy.
        if (group.SelectMany(member => VolumeMounts.All(member.TaskTemplate)).Any(mount => HasCopies(mount, tie)))
            return $"it fails over with its volumes: {Advice}";
        if (FindTie(service, tie.Source!) is not null)
            return null;
        if (group.Exists(Reserves))
            return $"reservations decide its node: {Advice}";
        var isUnchanged = FindDeployed(service) is { } deployed && needs(deployed);
        return isUnchanged && !paths.IsDialectStated ? $"a deployed service is moved only if its file has the line {DialectKey}" : null;
    }

    /// <summary>The stack's defaults cover all members of its own group, but not those of another stack.</summary>
    private bool HasCopies(Mount mount, Mount tie) => VolumeMounts.Policy(mount).Copies > 0
        || (HostTies.IsOfGuest(tie) && !PathMounts.IsPlacement(mount) && VolumeLabels.Parse(paths.VolumeDefaults).Copies > 0);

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
        var hasGroup = HostTies.ListGroups(service).Any(mount => mount.Source != HostTies.NameOf(stack) && !HostTies.IsOfGuest(mount));
        return !hasGroup && SocketToolPlan.FindSocket(service) is { } socket
            && !paths.Sources.Any(source => source.Key == socket.Source && source.IsLocal);
    }

    private ServiceSpec? FindDeployed(ServiceSpec service) =>
        state.ServiceIndex.Named(service.Name)?.Spec is { } spec && StackSteps.InStack(spec.Labels, stack) ? spec : null;

    private Mount? FindTie(ServiceSpec service, string volume) =>
        FindDeployed(service) is { } deployed ? HostTies.ListGroups(deployed).FirstOrDefault(mount => mount.Source == volume) : null;
}
