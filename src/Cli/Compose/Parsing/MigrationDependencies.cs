using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Gives a job that runs before the deploy and has no <c>depends_on</c> the stack's databases as dependencies. A first deploy starts only
/// the services that a migration depends on, so the migration would not find its database otherwise. The guess may be
/// wrong, so they are optional: one that is down blocks no deploy. The manager updates only those with data before the job.
/// </summary>
internal static class MigrationDependencies
{
    internal static IReadOnlyList<ComposeService> Add(IReadOnlyList<ComposeService> services) =>
    [
        .. services.Select(job => job is not { RunsBeforeDeploy: true, DependsOn.Count: 0 } ? job : job with
        {
            DependsOn =
            [
                .. services.Where(other => IsDatabaseOf(job, other)).Select(database =>
                    new ComposeDependency(database.Name, job.At, DependencyCondition.Healthy, Restart: false, Required: false)
                    {
                        IsImplied = true,
                    }),
            ],
        }),
    ];

    /// <summary>
    /// A database keeps data in a volume that the job does not mount itself. It is no part of the application: the file does not build it,
    /// it depends on nothing, and visitors reach neither a route of it nor a port of the job's own image.
    /// </summary>
    private static bool IsDatabaseOf(ComposeService job, ComposeService other) =>
        other is { Mode.IsJob: false, Build: null, Routes.Count: 0, DependsOn.Count: 0 }
        && (other.Ports.Count == 0 || other.Image != job.Image)
        && Volumes(other).Any() && !Volumes(other).Intersect(Volumes(job), StringComparer.Ordinal).Any();

    private static IEnumerable<string> Volumes(ComposeService service) =>
        service.Container.Mounts.Where(DataServices.IsWritable).Select(mount => mount.Source!);
}
