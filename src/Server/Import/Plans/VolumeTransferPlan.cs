using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Server.Import.Plans;

/// <summary>One service's use of a volume on one Docker host.</summary>
/// <param name="Name">The volume's name in orch.</param>
internal sealed record SourceVolumeUse(SourceService Service, Mount Mount, SourceHost Host, Volume Volume, string Name)
{
    /// <summary>Whether Docker stores its files. Those of other volumes are on a server, on a device or in a folder of the host.</summary>
    internal bool IsStored => Volume.Driver == "local" && !Volume.Options.Keys.Any(option => option is "device" or "type" or "o");
}

/// <summary>Finds the volumes that hold the services' data, and the nodes that get them.</summary>
internal static class VolumeTransferPlan
{
    /// <summary>
    /// Swarm leaves a volume behind whenever a task moves, so a name may exist on many hosts. The one that counts is that of the slot's
    /// container.
    /// </summary>
    internal static List<SourceVolumeUse> FindUses(SourceSnapshot source, ImportFindings findings)
    {
        var uses = new List<SourceVolumeUse>();
        var unused = new List<(SourceService Service, Mount Mount)>();
        foreach (var service in source.Services)
        {
            foreach (var mount in service.Mounts.Where(IsNamed))
            {
                if (FindNameProblem(service, mount) is { } problem)
                    findings.Problems.Add($"service {service.Name}: {problem}");
                foreach (var task in service.Tasks)
                {
                    var host = source.Host(task.Host);
                    var name = source.ContainerOf(task)?.Mounts.FirstOrDefault(m => m.Destination == mount.Target.TrimEnd('/'))?.Name
                        ?? NameFor(service, mount, task.Slot);
                    if (host.Problem is not null)
                        findings.Problems.Add(
                            $"service {service.Name} has its volume {mount.Source} on host {host.Name}, but {host.Problem}");
                    else if (host.Volumes.FirstOrDefault(volume => volume.Name == name) is { } volume)
                        uses.Add(new(service, mount, host, volume, NameFor(service, mount, task.Slot) ?? volume.Name));
                }

                unused.Add((service, mount));
            }
        }

        // Slots without a container: the service is scaled down, or has not started since its tasks were deleted.
        var used = uses.Select(use => use.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (service, mount) in unused)
        {
            var slots = VolumeMounts.IsPerSlot(mount) ? source.Hosts.Sum(host => host.Volumes.Count) : 1;
            var names = Enumerable.Range(1, slots).Select(slot => NameFor(service, mount, slot)).ToHashSet(StringComparer.Ordinal);
            uses.AddRange(source.Hosts.SelectMany(host => host.Volumes.Where(v => names.Contains(v.Name) && !used.Contains(v.Name))
                .Select(volume => new SourceVolumeUse(service, mount, host, volume, volume.Name))));
        }

        return uses;
    }

    internal static List<VolumeTransfer> Plan(ImportSides sides, IReadOnlyList<SourceVolumeUse> uses, ImportFindings findings)
    {
        var (source, transfers) = (sides.Source, new List<VolumeTransfer>());
        foreach (var named in uses.Where(use => use.IsStored).GroupBy(use => use.Name).OrderBy(named => named.Key, StringComparer.Ordinal))
        {
            var copies = named.DistinctBy(use => use.Host.Id).OrderBy(use => use.Host.Name, StringComparer.Ordinal).ToList();
            var isOwned = copies.Count == 1
                && source.Services.SelectMany(
                    s => s.Mounts.Where(m => named.Any(use => use.Mount.Source == m.Source)), (s, m) => (s.Spec.Mode, m))
                    .All(user => VolumeMounts.FindBlocker(user.m, new() { Mode = user.Mode }) is null
                        && !VolumeMounts.IsOfSeveralSlots(user.m, user.Mode));
            foreach (var use in copies)
            {
                var node = sides.Matches.GetValueOrDefault(use.Host.Id);
                if (FindProblem(sides, use, node, isOwned) is { } problem)
                    findings.Problems.Add($"volume {use.Volume.Name} on host {use.Host.Name} {problem}");
                else if (transfers.Exists(other => other.Name == use.Name && other.Node == node!.Id.Value))
                    findings.Problems.Add(
                        $"several hosts have a volume {use.Name}, and node {HostMatchPlan.NameOf(node!)} can take only one: change --map");
                else
                    transfers.Add(new(use.Host.Id, use.Volume.Name, node!.Id.Value, use.Name, isOwned) { Labels = LabelsOf(use) });
            }
        }

        foreach (var host in source.Hosts)
        {
            var others = host.Volumes
                .Where(v => !uses.Any(use => use.Host.Id == host.Id && use.Volume.Name == v.Name) && v.Name.Length != 64
                    && (source.Project is null || v.Labels.GetValueOrDefault(ComposeLabels.Project) == source.Project))
                .Select(v => v.Name).ToList();
            if (others.Count > 0)
                findings.Differences.Add(
                    $"no imported task uses these volumes of host {host.Name}, so they stay behind: {ImportText.Join(others)}");
        }

        return transfers;
    }

    /// <summary>The anonymous volumes of a Swarm's running tasks. No later task gets them, and Docker deletes them with the stop.</summary>
    internal static List<AnonymousVolume> FindAnonymous(SourceSnapshot source, ImportFindings findings)
    {
        var volumes = new List<AnonymousVolume>();
        foreach (var service in source.Services)
        {
            var named = service.Mounts.Where(IsNamed).Select(mount => mount.Target.TrimEnd('/')).ToList();
            foreach (var task in service.Tasks.Where(task => task.IsRunning))
            {
                var points = source.ContainerOf(task)?.Mounts ?? [];
                foreach (var point in points.Where(point => point.Type == "volume" && !named.Contains(point.Destination)))
                {
                    volumes.Add(new(task.Host, point.Name!));
                    findings.Differences.Add(
                        $"service {service.Name} starts EMPTY at {point.Destination}, as each of its tasks in Swarm does. The current "
                        + $"files stay on host {source.Host(task.Host).Name}, in the volume {point.Name}");
                }
            }
        }

        return volumes;
    }

    /// <summary>A name with the task's id in it names a new volume for every task.</summary>
    internal static bool IsNamed(Mount mount) =>
        mount is { Type: "volume", Source.Length: > 0 } && !Has(mount, ".Task.ID") && !Has(mount, ".Task.Name");

    /// <summary>Null if the name depends on more than the service's name and the slot.</summary>
    internal static string? NameFor(SourceService service, Mount mount, int slot) =>
        VolumeMounts.Render(mount.Source!, new(""), service.Name, slot);

    private static bool Has(Mount mount, string field) =>
        mount.Source!.Contains("{{", StringComparison.Ordinal) && mount.Source.Contains(field, StringComparison.Ordinal);

    private static string? FindNameProblem(SourceService service, Mount mount) =>
        Has(mount, ".Service.ID") || Has(mount, ".Node.ID")
            ? $"the name of its volume {mount.Source} has an id in it, and ids change: give the volume a name without one"
        : VolumeMounts.IsPerSlot(mount) && service is { IsFinished: false, Spec.Mode.Replicated.Replicas: { } replicas }
            && service.Tasks.FirstOrDefault(task => task.IsRunning && (ulong)task.Slot > replicas) is { } beyond
            ? $"it runs in slot {beyond.Slot}, and here its slots would end at {replicas}: scale it to {beyond.Slot} replicas first"
        : null;

    private static string? FindProblem(ImportSides sides, SourceVolumeUse use, Node? node, bool isOwned)
    {
        var (source, target, _, machine) = sides;
        if (node is null)
            return $"needs a node: join that host to this cluster, or choose another node with --map {use.Host.Name}=NODE";
        var name = HostMatchPlan.NameOf(node);
        if (!HostMatchPlan.TakesTasks(node))
            return $"goes to node {name}, which accepts no tasks: make it active, or choose another node with --map {use.Host.Name}=NODE";
        if (use.Host.Machine != machine || node.Description?.Platform.Architecture != machine)
            return $"is copied by this program, which runs only on {machine}: start the import on a machine of the hosts' architecture";
        if (Has(use.Mount, ".Node.Hostname") && name != use.Host.Name)
            return $"has the host's name in its own, and node {name} would look for another volume: give the node the same hostname";
        if (target.Nodes.FirstOrDefault(n => (isOwned || n.Id == node.Id) && target.Volumes.Contains((n.Id.Value, use.Name))) is { } holder)
            return $"would conflict with the volume {use.Name} that node {HostMatchPlan.NameOf(holder)} has, with data: "
                + "remove that one there";
        var own = source.Services.SelectMany(service => service.Tasks).Select(task => task.ContainerId);
        return use.Host.Containers.FirstOrDefault(c => c.State == ContainerRunState.Running && !own.Contains(c.Id)
            && c.Mounts.Any(mount => mount.Name == use.Volume.Name && mount.Rw)) is { } writer
            ? $"is also written by container {writer.Names[0].TrimStart('/')}, which is not imported: stop that one first"
            : null;
    }

    /// <summary>Settings such as backups take effect with the service, whose secrets they may name.</summary>
    private static Dictionary<string, string> LabelsOf(SourceVolumeUse use) =>
        VolumeMounts.Labels(use.Mount).Where(label => !VolumeLabels.IsPolicy(label.Key)).ToDictionary(StringComparer.Ordinal);
}
