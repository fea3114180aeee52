using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>The services and volumes that have to be complete before and after each reboot.</summary>
/// <param name="Services">With their status.</param>
/// <param name="Tasks">Those that should run.</param>
internal sealed record Workload(IReadOnlyList<Service> Services, IReadOnlyList<ServiceTask> Tasks, IReadOnlyList<OwnedVolume> Volumes)
{
    internal bool IsRebalancing { get; init; }

    internal static async Task<Workload> ReadAsync(EngineClient client, CancellationToken stop)
    {
        var filters = EngineClient.Filters(Flags.Filters(["desired-state=running"]));
        return new(
            await client.GetAsync<IReadOnlyList<Service>>("/services?status=true", stop),
            await client.GetAsync<IReadOnlyList<ServiceTask>>(EngineClient.Query("/tasks", ("filters", filters)), stop),
            [.. (await client.GetAsync<IReadOnlyList<VolumeOverview>>(VolumeQueries.All, stop)).Select(overview => overview.Volume)])
        {
            IsRebalancing = (await client.GetAsync<RebalanceRun>("/orch/rebalance", stop)).IsActive,
        };
    }

    internal bool Has(string name) => Services.Any(service => service.Spec.Name == name) || Volumes.Any(volume => volume.Name == name);

    /// <summary>Leaves out the services with these names, and asks for no copies of such volumes.</summary>
    internal Workload Without(IReadOnlyList<string> names) => this with
    {
        Services = [.. Services.Where(service => !names.Contains(service.Spec.Name))],
        Volumes = [.. Volumes.Select(volume => names.Contains(volume.Name) ? volume with { Policy = new() } : volume)],
    };
}
