using Orchestrator.Cli.Client;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Server.Import.Plans;

/// <summary>Adapts the parts of a service's spec that name Docker's hosts, or depend on them.</summary>
/// <param name="sides">Its nodes have the labels that they get.</param>
internal sealed class ServiceImportPlan(
    ImportSides sides, IReadOnlyList<SourceVolumeUse> uses, IReadOnlyList<VolumeTransfer> volumes, ImportFindings findings)
{
    private readonly SourceSnapshot source = sides.Source;
    private readonly IReadOnlyDictionary<string, Node> matches = sides.Matches;
    private readonly IReadOnlyList<Node> nodes = sides.Target.Nodes;

    internal SourceService Adapt(SourceService service)
    {
        var template = service.Spec.TaskTemplate;
        if (template.ContainerSpec is not { } container)
            return service;
        var placement = template.Placement ?? new();
        placement = placement with { Constraints = [.. placement.Constraints.Select(constraint => Rename(service, constraint))] };
        placement = placement with { Constraints = [.. placement.Constraints, .. Restrict(service, placement)] };
        var mounts = container.Mounts.Select(mount => KeepSeparate(service, mount))
            .Select(mount => mount.Type == "bind" ? AdaptBind(service, mount) : AdaptVolume(service, mount));
        return service with
        {
            Spec = service.Spec with
            {
                TaskTemplate = template with { Placement = placement, ContainerSpec = container with { Mounts = [.. mounts] } },
            },
        };
    }

    private void Differs(SourceService service, string text) => findings.Differences.Add($"service {service.Name} {text}");

    /// <summary>Names the node in place of the host.</summary>
    private string Rename(SourceService service, string text)
    {
        if (PlacementConstraint.Parse(text, out _) is not { Key: "node.id" or "node.hostname" } constraint
            || source.Hosts.FirstOrDefault(
                h => constraint.Value.Equals(constraint.Key == "node.id" ? h.Id : h.Name, StringComparison.OrdinalIgnoreCase))
                is not { } host
            || !matches.TryGetValue(host.Id, out var node) || NodeAttributes.GetValue(node, constraint.Key) is not { } value
            || value.Equals(constraint.Value, StringComparison.OrdinalIgnoreCase))
            return text;
        var renamed = $"{constraint.Key}{(constraint.Equal ? "==" : "!=")}{value}";
        Differs(service, $"gets the constraint {renamed} instead of {text}: write it into your file");
        return renamed;
    }

    /// <summary>
    /// The cluster starts the task of an owned volume on that volume's node. Only constraints hold other tasks on the nodes with their
    /// data.
    /// </summary>
    private List<string> Restrict(SourceService service, Placement placement)
    {
        var allowed = nodes.Where(node => HostMatchPlan.TakesTasks(node) && PlacementConstraint.AllHold(placement, node)).ToList();
        var constraints = string.Join(", ", placement.Constraints);
        if (allowed.Count == 0 && service.IsRunning)
        {
            findings.Problems.Add($"service {service.Name}: no active node satisfies its constraints ({constraints}). Give a node the role "
                + "or the engine label, or choose one with --map");
            return [];
        }

        var own = volumes.Where(volume => uses.Any(use => use.Service.Name == service.Name && use.Name == volume.Name)).ToList();
        var ofTasks = service.Tasks.Where(task => task.IsRunning && matches.ContainsKey(task.Host))
            .Select(task => matches[task.Host].Id.Value).ToList();
        foreach (var volume in own.Where(volume => ofTasks.Contains(volume.Node) && !allowed.Exists(node => node.Id.Value == volume.Node)))
        {
            findings.Problems.Add(
                $"service {service.Name}: node {NameOf(volume.Node)} gets its volume {volume.Name}, but does not satisfy its constraints "
                + $"({constraints}). Give that node the role or the engine label, or choose another with --map");
        }

        var needsHost = own.Exists(volume => !volume.IsOwned) || (source.Project is not null
            && (service.Mounts.Any(mount => mount.Type == "bind") || service.Spec.TaskTemplate.Networks.Any(n => n.Target == "host")));
        var holders = ofTasks.Count > 0 ? ofTasks : [.. own.Select(volume => volume.Node)];
        var excluded = allowed.Where(node => !holders.Contains(node.Id.Value)).ToList();
        if (!needsHost || service.Spec.Mode.IsGlobal || excluded.Count == 0 || excluded.Count == allowed.Count)
            return [];
        List<string> added = allowed.Count - excluded.Count == 1
            ? [$"node.hostname=={HostMatchPlan.NameOf(allowed.Except(excluded).Single())}"]
            : [.. excluded.Select(node => $"node.hostname!={HostMatchPlan.NameOf(node)}")];
        Differs(service, $"gets the constraint {string.Join(", ", added)}, to stay with its data: write it into your file");
        return added;
    }

    private string NameOf(string node) => HostMatchPlan.NameOf(nodes.First(n => n.Id.Value == node));

    private Mount AdaptBind(SourceService service, Mount mount)
    {
        var hosts = service.Tasks.Select(task => source.Host(task.Host)).DistinctBy(host => host.Id).ToList();
        var elsewhere = hosts.Where(host => !matches.TryGetValue(host.Id, out var node) || !HostMatchPlan.IsSameMachine(host, node))
            .ToList();
        if (mount.Source is "/var/run/docker.sock" or "/run/docker.sock")
        {
            if (elsewhere.Count == hosts.Count)
                return mount;
            Differs(
                service, $"mounts {EngineAddress.DefaultPath} instead of {mount.Source}, which is Docker's until you uninstall it");
            return mount with { Source = EngineAddress.DefaultPath };
        }

        if (elsewhere.Count > 0)
            Differs(service, $"mounts {mount.Source} of host {ImportText.Join(elsewhere.Select(host => host.Name))}, which is NOT copied: "
                + "provide it on the nodes");
        return mount;
    }

    /// <summary>Replicas that write one volume would all run on one node, and leave the data of the other nodes unused.</summary>
    private Mount KeepSeparate(SourceService service, Mount mount)
    {
        var isShareable = ReplicaSharing.HasSeveralSlots(service.Spec.Mode) && ReplicaSharing.Shareable(service.Spec).Contains(mount);
        var isOnSeveralNodes = volumes.Count(volume => volume.Name == mount.Source) > 1;
        if (!isShareable || !isOnSeveralNodes)
            return mount;
        Differs(service, $"keeps a separate volume {mount.Source} on each node: give the volume \"x-orch: {{data: local}}\" in your file");
        var labels = new Dictionary<string, string>(VolumeMounts.Labels(mount), StringComparer.Ordinal) { [VolumeLabels.Data] = "local" };
        return mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { Labels = labels } };
    }

    /// <summary>
    /// A volume that was created by hand has options that no spec names. Without them a node would create an empty local one.
    /// </summary>
    private Mount AdaptVolume(SourceService service, Mount mount)
    {
        if (uses.FirstOrDefault(use => use.Service.Name == service.Name && use.Mount.Target == mount.Target && !use.IsStored)
            is not { Volume: var volume })
            return mount;
        Differs(service, volume.Driver == "local"
            ? $"mounts {volume.Options.GetValueOrDefault("device")} as its volume {volume.Name}, which is not copied: "
                + "the nodes have to reach it"
            : $"has its volume {volume.Name} in the plugin {volume.Driver}, which is not copied: the nodes need that plugin");
        return mount.VolumeOptions?.DriverConfig is { Name.Length: > 0 } or { Options.Count: > 0 } ? mount : mount with
        {
            VolumeOptions = (mount.VolumeOptions ?? new()) with { DriverConfig = new() { Name = volume.Driver, Options = volume.Options } },
        };
    }
}
