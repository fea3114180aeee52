using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Changes;

/// <summary>Names the files that a rollback leaves at the newer version, because it gives a migration its spec and runs none.</summary>
public static class SkippedMigration
{
    /// <summary>Null if the migration can write no volume and no path of a node.</summary>
    public static string? Describe(ServiceSpec migration)
    {
        // No other service reads a volume that only the image declares.
        var volumes = DataVolumes.MountedBy(migration.TaskTemplate)
            .Where(one => DataServices.IsWritable(one) && !PathMounts.IsAnonymous(one)).Select(one => $"volume {one.Source}");
        var written = volumes.Concat(NodePaths.Written(migration.TaskTemplate)).Distinct(StringComparer.Ordinal).ToList();
        if (written.Count == 0)
            return null;
        var command = $"orch service {(migration.Mode.IsJob ? "run" : "restart")} {ShellQuoting.Quote(migration.Name)}";
        return $"WARNING: a rollback does not run {migration.Name}, so the files that it has written stay in "
            + $"{string.Join(" and ", written)}. To run it with this version: {command}";
    }
}
