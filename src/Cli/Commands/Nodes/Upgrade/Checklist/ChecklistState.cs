using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Users;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;

/// <summary>A cluster's state, as the API of its earlier release shows it. A list is null if it could not be read.</summary>
internal sealed record ChecklistState(UpgradeState Cluster)
{
    internal IReadOnlyList<Service>? Services { get; init; }

    internal IReadOnlyList<ServiceTask>? Tasks { get; init; }

    internal IReadOnlyList<ClusterUser>? Users { get; init; }

    /// <summary>A sentence for each list that could not be read.</summary>
    internal IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>A lookup that fails does not prevent the upgrade, which may be the remedy.</summary>
    internal static async Task<ChecklistState> ReadAsync(ClusterConnections connections, UpgradeState cluster, CancellationToken stop)
    {
        var failures = new List<string>();
        return new(cluster)
        {
            Services = await TryListAsync<IReadOnlyList<Service>>("services", "/services"),
            Tasks = await TryListAsync<IReadOnlyList<ServiceTask>>("tasks", "/tasks"),
            Users = await TryListAsync<IReadOnlyList<ClusterUser>>("users", UserCommands.Route),
            Failures = failures,
        };

        async Task<T?> TryListAsync<T>(string noun, string path)
            where T : class
        {
            try
            {
                return await connections.GetAsync<T>(path, stop);
            }
            catch (Exception failed) when (failed is EngineException or EngineUnreachableException)
            {
                failures.Add($"The cluster did not list its {noun}: {failed.Message}");
                return null;
            }
        }
    }
}
