using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Daemon.Offline;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Sources;

/// <summary>A Docker Swarm, or some of its stacks.</summary>
/// <param name="stacks">Empty: everything.</param>
internal sealed class SwarmSource(DockerHosts hosts, IReadOnlyList<string> stacks, TimeProvider time) : IImportSource
{
    private readonly EngineClient manager = hosts.Main;

    public async Task<SourceSnapshot> ReadAsync(CancellationToken stop)
    {
        var self = (await DockerInfo.ReadAsync(manager, stop)).NodeId;
        var nodes = await manager.GetAsync<IReadOnlyList<Node>>("/nodes", stop);
        var services = (await manager.GetJsonAsync("/services", stop)).EnumerateArray().ToList();
        var networks = (await manager.GetAsync<IReadOnlyList<Network>>("/networks", stop)).Where(n => n.Scope == "swarm").ToList();

        // The list leaves out the Swarm's own entries for "host" and "bridge".
        var unlisted = services.Select(SwarmSnapshotPlan.Parse).SelectMany(s => s.Spec.TaskTemplate.Networks.Concat(s.Spec.Networks))
            .Select(n => n.Target).Except(networks.Select(n => n.Id.Value), StringComparer.Ordinal).ToList();
        foreach (var id in unlisted)
            networks.Add(await manager.GetAsync<Network>($"/networks/{EngineClient.Name(id)}", stop) with { Id = new(id) });
        return SwarmSnapshotPlan.Build(
            new()
            {
                DataPathPort = (await manager.GetAsync<Swarm>("/swarm", stop)).DataPathPort,
                Services = services,
                Tasks = await new ServiceControl(manager, time).ReadTasksAsync("/tasks", stop),
                Networks = networks,
                Secrets = await manager.GetAsync<IReadOnlyList<Secret>>("/secrets", stop),
                Configs = await manager.GetAsync<IReadOnlyList<Config>>("/configs", stop),
                Hosts = await Concurrent.MapAsync(nodes.Select(SwarmSnapshotPlan.HostOf), host => hosts.ReadAsync(host, self, stop)),
            },
            stacks);
    }

    /// <summary>Only a task gets a secret's value, so a temporary service mounts them all. It has no network of the Swarm.</summary>
    public async Task<IReadOnlyDictionary<string, byte[]>> ReadSecretsAsync(
        SourceSnapshot snapshot, IReadOnlyList<string> names, HelperImage helper, CancellationToken stop)
    {
        var host = SwarmSnapshotPlan.FindSecretHost(snapshot, HelperImage.Machine)!;
        var secrets = (await manager.GetAsync<IReadOnlyList<Secret>>("/secrets", stop)).Where(s => names.Contains(s.Spec.Name)).ToList();
        var reader = HelperImage.Container(await helper.LoadAsync(hosts[host.Id], stop), []) with
        {
            Secrets = [.. secrets.Select(s => new SecretReference
            {
                SecretId = s.Id, SecretName = s.Spec.Name, File = new() { Name = s.Id, Mode = 0x100 },
            })],
        };
        var spec = helper.Service("secrets", reader, new() { Replicated = new() { Replicas = 1 } }, [$"node.id=={host.Id}"]);
        try
        {
            var container = await new ServiceControl(manager, time).StartHelperAsync(spec, stop);
            var output = await new HelperContainer(hosts[host.Id], container, time).RunAsync(HelperOperation.Read, "/run/secrets", stop);
            var files = ModelJson.Read<Dictionary<string, string>>(output);
            return secrets.ToDictionary(s => s.Spec.Name, s => Convert.FromBase64String(files[s.Id]), StringComparer.Ordinal);
        }
        finally
        {
            await manager.DeleteIfExistsAsync($"/services/{spec.Name}", CancellationToken.None);
        }
    }

    public Task StopAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop) =>
        new ServiceControl(manager, time).StopAsync([.. workloads.Select(w => w.Id)], stop);

    public async Task<IReadOnlyList<string>> ResumeAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop)
    {
        var nodes = (await manager.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Select(n => n.Id.Value).ToList();
        // All at once, because a task that is waited for may need any other service.
        var warnings = await Task.WhenAll(workloads.Select(w => Task.Run(() => ResumeAsync(w, nodes, stop), stop)));
        return [.. warnings.OfType<string>()];
    }

    public async Task<IReadOnlyList<string>> RemoveAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop)
    {
        var warnings = new List<string>();
        foreach (var workload in workloads)
        {
            if (await FindAsync(workload, stop) is not { } service)
                continue;
            if (SuspensionPlan.IsMarked(service.Spec))
                await manager.DeleteIfExistsAsync($"/services/{workload.Id}", stop);
            else
                warnings.Add($"service {workload.Name} was deployed in the Swarm again, and stays there");
        }

        return warnings;
    }

    private async Task<string?> ResumeAsync(SourceWorkload workload, List<string> nodes, CancellationToken stop)
    {
        if (await FindAsync(workload, stop) is not { } service)
            return $"service {workload.Name} was removed from the Swarm: deploy it there again";
        if (!SuspensionPlan.IsMarked(service.Spec))
            return null;
        var control = new ServiceControl(manager, time);
        // After an interrupted stop, an old task may still write the volume that the new one would get.
        await control.StopAsync([workload.Id], stop);
        string? warning = null;
        for (var slots = 1; slots <= workload.Hosts.Count; slots++)
        {
            var hostsSoFar = workload.Hosts.Take(slots).ToList();
            await control.UpdateAsync(workload.Id, _ => SuspensionPlan.Place(workload.Original!, hostsSoFar, nodes), stop);
            var isLast = slots == workload.Hosts.Count;
            var tasks = await control.AwaitTasksAsync(workload.Id, slots, isLast ? TaskState.Running : TaskState.Assigned, stop);
            if (tasks is null && isLast)
            {
                await control.UpdateAsync(workload.Id, _ => SuspensionPlan.Restrict(workload.Original!, hostsSoFar, nodes), stop);
                return $"service {workload.Name} does not run in the Swarm yet, and keeps constraints for the nodes with its data: "
                    + $"docker service ps --no-trunc {workload.Name}";
            }

            if (isLast && !SuspensionPlan.IsOnItsHosts(workload, tasks!))
                warning = $"the Swarm has put a task of {workload.Name} on a node without its volume: docker service ps {workload.Name}";
        }

        // Swarm replaces no task for a change of only the constraints, if its node satisfies the new ones.
        await control.UpdateAsync(workload.Id, _ => workload.Original!, stop);
        return warning;
    }

    private async Task<Service?> FindAsync(SourceWorkload workload, CancellationToken stop) =>
        await manager.FindAsync<Service>($"/services/{workload.Id}", stop);
}

/// <summary>The responses of a Swarm's manager.</summary>
internal sealed record SwarmObjects
{
    public uint DataPathPort { get; init; }

    /// <summary>As JSON, because a spec is written back with the members that orch does not know.</summary>
    public IReadOnlyList<JsonElement> Services { get; init; } = [];

    public IReadOnlyList<ServiceTask> Tasks { get; init; } = [];
    public IReadOnlyList<Network> Networks { get; init; } = [];
    public IReadOnlyList<Secret> Secrets { get; init; } = [];
    public IReadOnlyList<Config> Configs { get; init; } = [];
    public IReadOnlyList<SourceHost> Hosts { get; init; } = [];
}
