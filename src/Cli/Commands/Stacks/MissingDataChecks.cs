using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Finds the new mounts of a stack file that would begin empty although data is expected there.</summary>
internal sealed class MissingDataChecks(Invocation call, ComposeFile file, string stack)
{
    internal async Task<DeployNotices> RunAsync(StackSpec spec, StackMounts deployed, CancellationToken stop)
    {
        var found = new DeployNotices();
        var added = ListVolumes(spec.Services).ToHashSet(StringComparer.Ordinal);
        added.ExceptWith(deployed.Records.Where(record => record.Users.Count > 0).Select(record => record.Source));
        added.ExceptWith(file.Volumes.Where(volume => !volume.External).Select(volume => StackConversion.Name(volume, stack)));
        foreach (var volume in file.Volumes)
        {
            var name = StackConversion.Name(volume, stack);
            var isTemplate = name.Contains("{{", StringComparison.Ordinal);
            if (added.Remove(name) && !isTemplate && !await IsKnownAsync(name, stop))
                found = found.Add(await SearchNodesAsync(volume, name, stop));
        }

        return found.Add(await FindDataWithoutProjectNameAsync(stop));
    }

    private static IEnumerable<string> ListVolumes(IEnumerable<ServiceSpec> services) =>
        ListSources(services.SelectMany(service => service.TaskTemplate.ContainerSpec?.Mounts ?? []), "volume");

    private static IEnumerable<string> ListSources(IEnumerable<Mount> mounts, string type) =>
        mounts.Where(mount => mount.Type == type).Select(mount => mount.Source).OfType<string>();

    /// <summary>A node makes a service's volume only with the first task. The manager's own engine also asks its plugins.</summary>
    private async Task<bool> IsKnownAsync(string name, CancellationToken stop)
    {
        var services = await call.ServicesAsync(Flags.Filters(null), stop);
        if (ListVolumes(services.Select(service => service.Spec)).Contains(name, StringComparer.Ordinal))
            return true;
        if ((await call.Client.OwnedVolumesAsync(stop)).Any(overview => overview.Volume.Name == name))
            return true;
        try
        {
            await call.Client.GetAsync<Volume>($"/volumes/{EngineClient.Name(name)}", stop);
            return true;
        }
        catch (EngineException e) when (e.Status is 403 or 404)
        {
            return false;
        }
    }

    /// <summary>A node that does not respond may have the data, and the task would start without it on another.</summary>
    private async Task<DeployNotices> SearchNodesAsync(ComposeVolume volume, string name, CancellationToken stop)
    {
        var query = new PathQuery { Volumes = [new(name)], DriverVolumes = [name] };
        var nodes = await new StackPathClient(call, stack).AskNodesAsync(query, stop);
        var exists = nodes.Any(node => node.Volumes.Count > 0 || node.DriverVolumes is [_, ..]);

        // No node is asked about a volume that a deployer may not mount. The manager refuses that mount, and names the grant.
        if (exists || nodes.Count == 0)
            return new();
        var subject = $"{volume.At}: the external volume {name}";
        if (nodes.FirstOrDefault(node => node.Problem is not null) is { } silent)
            return Refuse($"{subject} is on no node that responds, and would start empty. Node {silent.Hostname}: {silent.Problem}");

        // A restore needs the deployed settings.
        if (volume.Settings.Keys.Any(label => label.StartsWith(VolumeLabels.Backup, StringComparison.Ordinal)))
            return DeployNotices.From([$"{subject} was not found on any node, and is empty until \"orch volume restore\" fills it"], []);
        return Refuse($"{subject} is not on any node: correct its name, or as an admin run \"orch volume create {ShellQuoting.Quote(name)}\"");

        static DeployNotices Refuse(string problem) => new() { Problems = [problem] };
    }

    /// <summary>A stack that ran without the variable may have been removed, and its data has outlasted it.</summary>
    private async Task<DeployNotices> FindDataWithoutProjectNameAsync(CancellationToken stop)
    {
        var query = new PathQuery
        {
            Paths = [.. ListSources(file.MountsWithoutProjectName, "bind")],
            Volumes = [.. ListSources(file.MountsWithoutProjectName, "volume").Select(name => new VolumeQuery(name))],
        };
        var findings =
            from node in await new StackPathClient(call, stack).AskNodesAsync(query, stop)
            from source in node.Volumes.Where(volume => volume.HasContent).Select(volume => $"volume {volume.Name}")
                .Concat(node.Paths.Where(path => path.HasContent).Select(path => path.Path))
            select $"{source} on {node.Hostname} is not mounted, because {ProjectName.Variable} is the stack's name. "
                + $"If it has this stack's data, set the variable to an empty value: orch stack env set {stack} {ProjectName.Variable}=";
        return DeployNotices.From(findings, []);
    }
}
