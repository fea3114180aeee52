using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Finds the services whose <c>allow</c> refuses a migration that has failed.</summary>
internal sealed class RefusedMigrationPlan(ServiceSpec migration, IEnumerable<ServiceSpec> stack)
{
    private readonly List<string> refusing =
    [
        .. from spec in stack
           where spec is { Orch.Allow.Count: > 0, Mode.IsJob: false }
           where !spec.Orch!.Allow.Any(entry => AllowedServices.Matches(entry, migration.Name))
           select spec.Name,
    ];

    /// <summary>The migration waits for such a service, so it has most likely tried to connect there.</summary>
    internal bool IsCause => ListNeeded().Count > 0;

    internal IEnumerable<string> Describe()
    {
        var names = string.Join(", ", (IsCause ? ListNeeded() : refusing).Order(StringComparer.Ordinal));
        return names.Length == 0 ? [] :
        [
            $"The migration cannot connect to {names}, whose \"allow\" does not name it. "
                + "If it has to, add the migration to that service's x-orch.allow.",
        ];
    }

    private List<string> ListNeeded() => [.. refusing.Intersect((migration.Orch?.DependsOn ?? []).Select(need => need.Service))];
}
