using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import;

/// <summary>Reads the orch cluster, and creates and removes an import's objects in it.</summary>
internal sealed class TargetCluster(ImportSession session)
{
    private readonly EngineClient orch = session.Orch;

    internal static IReadOnlyList<string> PathsOf(ImportSteps steps) =>
    [
        .. steps.Secrets.Select(s => $"/secrets/{EngineClient.Name(s.Name)}"),
        .. steps.Configs.Select(c => $"/configs/{EngineClient.Name(c.Name)}"),
        .. steps.Networks.Select(n => $"/networks/{EngineClient.Name(n.Name)}"),
    ];

    internal static ServiceSpec SpecOf(ImportedService service) => ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(service.Spec));

    /// <summary>Parts of copies from an earlier run of this import do not count as data.</summary>
    internal async Task<TargetSnapshot> ReadAsync(CancellationToken stop) => new()
    {
        DataPathPort = (await orch.GetAsync<Swarm>("/swarm", stop)).DataPathPort,
        Nodes = await orch.GetAsync<IReadOnlyList<Node>>("/nodes", stop),
        Networks = await orch.GetAsync<IReadOnlyList<Network>>("/networks", stop),
        Services = [.. (await ServicesAsync(stop)).Select(service => service.Spec.Name)],
        Secrets = [.. (await orch.GetAsync<IReadOnlyList<Secret>>("/secrets", stop)).Select(secret => secret.Spec.Name)],
        Configs = [.. (await orch.GetAsync<IReadOnlyList<Config>>("/configs", stop)).Select(config => config.Spec.Name)],
        Volumes = [.. (await VolumesAsync(stop)).Where(v => v.Volume.UsageData is not { Size: 0 }).Select(v => (v.Node, v.Volume.Name))
            .Except(session.Record.Volumes.Select(volume => (volume.Node, volume.Name)))],
    };

    /// <summary>The volumes of the nodes that respond.</summary>
    internal async Task<List<(string Node, Volume Volume)>> VolumesAsync(CancellationToken stop)
    {
        var nodes = await orch.GetAsync<IReadOnlyList<NodeStorage>>("/orch/storage", stop);
        foreach (var silent in nodes.Where(node => node.Usage is null))
            session.Warn($"the volumes of {silent.Hostname} are not known: {silent.Problem}");
        return [.. nodes.SelectMany(node => node.Usage?.Volumes ?? [], (node, volume) => (node.NodeId.Value, volume))];
    }

    internal Task<IReadOnlyList<Service>> ServicesAsync(CancellationToken stop) => orch.GetAsync<IReadOnlyList<Service>>("/services", stop);

    /// <summary>Adds the manager's own refusals and warnings to the plan.</summary>
    internal async Task<ImportSteps> CheckAsync(ImportSteps steps, TargetSnapshot target, CancellationToken stop)
    {
        try
        {
            var dryRun = await orch.SendAsync<StackSpec, StackDryRun>(
                HttpMethod.Post, $"/orch/stacks/{ImportPlan.DryRunStack}/preview", ImportPlan.DryRun(steps, target), stop);
            return steps with { Differences = [.. steps.Differences, .. dryRun.Warnings] };
        }
        catch (EngineException e) when (e.Problems.Count > 0)
        {
            return steps with { Problems = [.. steps.Problems, .. e.Problems.Select(one => FlagLocator.Locate(one, null).ToString())] };
        }
    }

    /// <summary>Creates all but the services. Those would take the published ports from Docker.</summary>
    internal async Task PrepareAsync(ImportSteps steps, IReadOnlyDictionary<string, byte[]> values, CancellationToken stop)
    {
        await EditLabelsAsync((labels, label) => labels.TryAdd(label.Key, label.Value), stop);
        foreach (var network in steps.Networks)
            await orch.SendAsync(HttpMethod.Post, "/networks/create", network, stop);
        foreach (var secret in steps.Secrets)
            await orch.SendAsync(HttpMethod.Post, "/secrets/create", secret with { Data = values[secret.Name] }, stop);
        foreach (var config in steps.Configs)
            await orch.SendAsync(HttpMethod.Post, "/configs/create", config, stop);
    }

    /// <summary>Creates the services that do not exist yet, those of a stack in one step.</summary>
    internal async Task CreateServicesAsync(CancellationToken stop)
    {
        var logins = new ImportLogins(session.Call, session.Record.SendsLogins);
        var present = (await ServicesAsync(stop)).Select(service => service.Spec.Name).ToHashSet(StringComparer.Ordinal);
        var stacks = session.Record.Services.Where(service => !present.Contains(service.Name)).Select(SpecOf)
            .ToLookup(spec => SwarmSnapshotPlan.StackOf(spec.Labels));
        foreach (var stack in stacks.Where(stack => stack.Key is not null))
        {
            var spec = new StackSpec { Services = [.. stack] };
            await orch.SendAsync<StackSpec, StackReply>(
                HttpMethod.Put, $"/orch/stacks/{EngineClient.Name(stack.Key!)}", spec, stop, await logins.ForAsync(spec, stop));
        }

        foreach (var spec in stacks[null])
        {
            await orch.SendAsync<ServiceSpec, ServiceCreateReply>(
                HttpMethod.Post, "/services/create", spec, stop, await logins.ForAsync(spec.TaskTemplate.ContainerSpec!.Image, stop));
        }
    }

    /// <summary>The imported services that exist.</summary>
    internal async Task<List<Service>> ImportedAsync(CancellationToken stop) =>
        [.. (await ServicesAsync(stop)).Where(service => session.Record.Services.Any(imported => imported.Name == service.Spec.Name))];

    /// <summary>Removes what <see cref="PrepareAsync"/> has created.</summary>
    internal async Task RemoveObjectsAsync(CancellationToken stop)
    {
        await Concurrent.EachAsync(session.Record.Objects, path => session.DeleteWhenUnusedAsync(orch, path, stop));
        await EditLabelsAsync((labels, label) => labels.GetValueOrDefault(label.Key) == label.Value && labels.Remove(label.Key), stop);
    }

    /// <param name="edit">Returns whether it has changed the labels.</param>
    private async Task EditLabelsAsync(Func<Dictionary<string, string>, NodeLabel, bool> edit, CancellationToken stop)
    {
        foreach (var own in session.Record.Labels.GroupBy(label => label.Node))
        {
            while (await orch.FindAsync<Node>($"/nodes/{own.Key}", stop) is { } node)
            {
                var labels = node.Spec.Labels.ToDictionary(StringComparer.Ordinal);
                var isChanged = false;
                foreach (var label in own)
                    isChanged |= edit(labels, label);
                if (!isChanged)
                    break;
                try
                {
                    await orch.SendAsync(
                        HttpMethod.Post, $"/nodes/{own.Key}/update?version={node.Version.Index}", node.Spec with { Labels = labels }, stop);
                    break;
                }
                catch (EngineException e) when (e.IsOutOfSequence)
                {
                    // The node has reported something since it was read.
                }
            }
        }
    }
}
