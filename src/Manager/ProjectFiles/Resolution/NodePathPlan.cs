using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>
/// Plans the bind mounts that stay paths of a node. The services that write one, or need one that only some nodes have, join a placement
/// group on that node. Services that run without a group join one only if one node has all their data: otherwise a move could hide some.
/// </summary>
internal static class NodePathPlan
{
    /// <summary>The nodes that have the path, the likeliest owner of its data first.</summary>
    internal static IEnumerable<(PathReport Node, PathStatus Status)> Rank(BoundPath path) => path.Holders
        .OrderByDescending(holder => Weight(holder.Status)).ThenBy(holder => holder.Node.Hostname, StringComparer.Ordinal);

    internal static bool HasUnpinnedWriter(BoundPath path, MountContext context) =>
        !path.Stated.IsLocal && !NodePaths.IsOfSystem(path.NodeSource)
        && path.Uses.Where(use => !use.Mount.ReadOnly && MountContext.CanStayOnOneNode(use.Service))
            .Any(use => FindGroup(use.Service, context) is null);

    /// <param name="filled">The nodes that have files there, the chosen one first.</param>
    internal static IEnumerable<string> WarnOfSplit(BoundPath path, IReadOnlyList<PathReport> filled)
    {
        if (filled.Count > 1)
        {
            yield return $"{path.NodeSource} has files on the nodes {string.Join(", ", filled.Select(node => node.Hostname))}, "
                + $"and only those on {filled[0].Hostname} are used";
        }
    }

    /// <summary>A missing folder is made only where that hides no file that another node has.</summary>
    internal static Mount Convert(BoundPath path, PathUse use)
    {
        var isWritableFolder = path is { IsWritable: true, Holders: [{ Status.IsFile: false }, ..] };
        var isMissing = isWritableFolder ? path.IsMissingOnANode : path.Holders.Count == 0;
        var creates = use.Deployed is { } deployed
            ? deployed.BindOptions is { CreateMountpoint: true }
            : isMissing && !NodePaths.IsEngineSocket(path.Source);
        var options = creates && path.Stated.MayCreate
            ? (use.Mount.BindOptions ?? new()) with { CreateMountpoint = true }
            : use.Mount.BindOptions;
        return use.Mount with { Source = use.Deployed?.Source ?? path.NodeSource, BindOptions = options };
    }

    /// <summary>Services that share a path or a volume get one group. Two could be put on different nodes, and neither can move.</summary>
    internal static PlannedServices Plan(List<ServiceSpec> services, IReadOnlyList<BoundPath> paths, MountContext context)
    {
        var messages = new MountMessages();
        var data = paths.Where(path => !path.Stated.IsLocal && !NodePaths.IsOfSystem(path.NodeSource)).ToList();
        var groups = new Dictionary<string, PlacementGroup>(StringComparer.Ordinal);
        foreach (var members in ServiceGroups.Connect(services, service => Keys(service, data)))
        {
            var uses = data.SelectMany(path => path.Uses, (path, use) => (Path: path, Use: use))
                .Where(one => members.Exists(service => service.Name == one.Use.Service.Name))
                .Where(one => NeedsGroup(one.Path, one.Use, data, context)).ToList();
            if (uses.Count == 0)
                continue;

            // A service whose paths are all new follows them, and does not stay on the node of its former ones.
            var kept = uses.Where(one => one.Use.Deployed is not null).Select(one => one.Use.Service).DistinctBy(service => service.Name)
                .Where(service => FindGroup(service, context) is not null)
                .ToDictionary(service => service.Name, service => FindGroup(service, context)!, StringComparer.Ordinal);
            var shared = kept.Values.FirstOrDefault()
                ?? CreateGroup(members, [.. uses.Select(one => one.Path).Distinct()], context, messages);
            foreach (var service in uses.Select(one => one.Use.Service))
                groups[service.Name] = kept.GetValueOrDefault(service.Name, shared);
        }

        foreach (var path in paths.Where(path => path is { IsOnNoNode: true, IsDeployedAsBind: false, Stated.MayCreate: false }))
            messages.Problems.Add($"{path.Stated.At}: no node has the path {path.NodeSource}: create it there, or set bind.create_host_path");
        foreach (var path in paths.Where(path => !NodePaths.IsOfSystem(path.NodeSource)))
            Describe(path, groups, context, messages);
        var planned = services.ConvertAll(service => WithLocalPaths(service, paths)).ConvertAll(service =>
            groups.TryGetValue(service.Name, out var group) ? Join(service, group, data) : service);
        return new(planned, messages);
    }

    private static ServiceSpec Join(ServiceSpec service, PlacementGroup group, List<BoundPath> data)
    {
        var written = data.FindAll(path => path.Uses.Any(use => use.Service.Name == service.Name && !use.Mount.ReadOnly));
        var isShared = written.Count > 0 && written.TrueForAll(path => path.Stated.IsShared);
        return (isShared ? group.WithSharedPaths() : group).Add(service);
    }

    private static ServiceSpec WithLocalPaths(ServiceSpec service, IReadOnlyList<BoundPath> paths)
    {
        var local = paths.Where(path => path.Stated.IsLocal).Select(path => path.NodeSource)
            .Intersect(NodePaths.Written(service.TaskTemplate), StringComparer.Ordinal).ToList();
        if (local.Count == 0)
            return service;
        var labels = service.Labels.ToDictionary(StringComparer.Ordinal);
        labels[NodePaths.LocalLabel] = string.Join(':', local);
        return service with { Labels = labels };
    }

    private static int Weight(PathStatus status) => (status.HasContent ? 2 : 0) + (status.IsMounted ? 1 : 0);

    private static IEnumerable<BoundPath> Overlapping(BoundPath path, List<BoundPath> all) => all.Where(other =>
        ProjectPath.Overlap(other.NodeSource, path.NodeSource));

    private static IEnumerable<string> Keys(ServiceSpec service, List<BoundPath> data) => !MountContext.CanStayOnOneNode(service)
        ? []
        : data.Where(path => path.Uses.Any(use => use.Service.Name == service.Name)).SelectMany(path => Overlapping(path, data))
            .Where(path => path.IsWritable).Select(path => path.NodeSource).Concat(ServiceGroups.VolumesOf(service));

    private static bool NeedsGroup(BoundPath path, PathUse use, List<BoundPath> data, MountContext context)
    {
        if (!MountContext.CanStayOnOneNode(use.Service))
            return false;
        if (use.Deployed is not null)
            return FindGroup(use.Service, context) is not null || MayPinLate(path, context);
        var isOnlyOnSomeNodes = path is { Holders.Count: > 0, IsMissingOnANode: true };
        return isOnlyOnSomeNodes || Overlapping(path, data).Any(other => other.IsWritable);
    }

    /// <summary>The group replaces the running tasks.</summary>
    private static bool MayPinLate(BoundPath path, MountContext context) =>
        path is { IsWritable: true, Responses: > 1 } && path.Holders.Count(holder => holder.Status.HasContent) == 1
        && !path.Uses.Any(use => AnonymousVolumePlan.MayHaveUnnamedData(use.Service, context));

    private static PlacementGroup? FindGroup(ServiceSpec service, MountContext context) => PlacementGroup
        .List(context.FindDeployed(service)?.Mounts ?? []).FirstOrDefault(group => group.Path is not null)?.ForNewMember(context.Stack);

    private static PlacementGroup CreateGroup(
        List<ServiceSpec> members, List<BoundPath> paths, MountContext context, MountMessages messages)
    {
        var first = paths.Find(path => path.IsWritable) ?? paths[0];
        var name = $"{context.Stack}_path-{MountEdits.Slug(first.NodeSource)}";
        var choices = paths.Select(path => (Path: path, Nodes: Best(path)))
            .Where(one => one.Nodes.Count > 0 && one.Nodes.Count < one.Path.Responses).ToList();
        var node = choices.SelectMany(one => one.Nodes).FirstOrDefault(one => choices.TrueForAll(other => other.Nodes.Contains(one)));
        if (choices.Count > 0 && node is null)
        {
            var holders = choices.Select(one => $"{one.Path.NodeSource} ({string.Join(", ", one.Nodes.Select(holder => holder.Hostname))})");
            messages.Problems.Add($"{first.Stated.At}: services that run together need these paths, and no node has them all: "
                + string.Join(", ", holders));
        }

        var filled = choices.Where(one => node is not null && one.Path.IsWritable && Rank(one.Path).First().Status.HasContent);
        foreach (var (path, nodes) in filled)
            messages.Warnings.AddRange(WarnOfSplit(path, [.. nodes.OrderBy(other => other != node)]));
        return MayLeavePaths(members, paths)
            ? PlacementGroup.CreateMovable($"{name}-group", context.Stack, node?.NodeId, first.NodeSource)
            : PlacementGroup.CreatePinned(name, context.Stack, node?.NodeId, first.NodeSource);
    }

    /// <summary>
    /// With <c>copies</c> on a volume, the user has said which data the services take to another node. That holds only if the paths are
    /// prepared there too. The stack's defaults come later and do not count, because they ask to protect all data.
    /// </summary>
    private static bool MayLeavePaths(List<ServiceSpec> members, List<BoundPath> paths)
    {
        var asksForFailover = members.SelectMany(MountEdits.MountsOf).Any(mount => VolumeMounts.Policy(mount).Copies > 0);
        return asksForFailover && paths.TrueForAll(IsOnSeveralNodes);
    }

    private static bool IsOnSeveralNodes(BoundPath path) =>
        path.Holders.Count > 1 || path.Uses.All(use => use.Mount.BindOptions is { CreateMountpoint: true });

    private static List<PathReport> Best(BoundPath path) =>
        [.. Rank(path).GroupBy(holder => Weight(holder.Status), holder => holder.Node).FirstOrDefault() ?? Enumerable.Empty<PathReport>()];

    private static void Describe(BoundPath path, Dictionary<string, PlacementGroup> groups, MountContext context, MountMessages messages)
    {
        var isGrouped = path.Uses.All(use => groups.ContainsKey(use.Service.Name));
        var lacksGroup = !isGrouped && path.Uses.All(use => MountContext.CanStayOnOneNode(use.Service));
        var mayHaveData = path is { IsWritable: true, Stated.IsLocal: false };
        if (!path.IsDeployedAsBind || (isGrouped && HasUnpinnedWriter(path, context)))
        {
            var mayBeLeft = path.Uses.Any(use => groups.GetValueOrDefault(use.Service.Name) is { IsPinned: false });
            var stay = path.IsWritable ? "; its users stay on that node, or with \"x-orch: {data: follow}\" it becomes a volume" : "";
            var owner = isGrouped && !mayBeLeft ? $"one node{stay}" : "each node that runs its users";
            messages.Lines.Add($"Path {path.Place} is {path.NodeSource} of {owner}");
            if (mayBeLeft && mayHaveData)
            {
                messages.Warnings.Add($"the files in {path.NodeSource} stay behind when its users fail over or move with their volumes: give "
                    + "the mount \"x-orch: {data: follow, copies: 1}\" to take them along, or \"data: local\" to accept that");
            }
        }
        else if (mayHaveData && lacksGroup)
        {
            messages.Lines.Add($"Path {path.Place} stays {path.NodeSource} of each node, so a task that moves leaves its data behind: give "
                + "the mount \"x-orch: {data: follow}\" to make it a volume, or \"data: local\" if every node has the data");
        }
    }
}
