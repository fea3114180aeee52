namespace Orchestrator.Tests.Histories.Model;

/// <summary>The sources under whose names the data of each target may be.</summary>
internal sealed class DataSources
{
    private readonly List<(Project Version, ProjectMount Mount)> present = [];

    /// <summary>The target has data, and the mount may mean other data.</summary>
    internal bool HasMoved(Project version, ProjectMount mount) =>
        present.Exists(known => known.Mount.Target == mount.Target && !Means(version, mount, known));

    internal void Add(Project version, ProjectMount mount) => present.Add((version, mount));

    /// <summary>A deploy that has not delivered a mount leaves open which of the two names its data has.</summary>
    internal void RecordDeploy(Project project, IReadOnlyList<ProjectMount> delivered)
    {
        foreach (var mount in project.Mounts.Values)
        {
            var meant = present.FindAll(known => known.Mount.Target == mount.Target && Means(project, mount, known));
            if (delivered.Contains(mount))
                present.RemoveAll(meant.Contains);
            if (meant.Count > 0)
                Add(project, mount);
        }
    }

    /// <summary>A rollback gives the data the name that it has in the version.</summary>
    internal void RecordRollback(Project version)
    {
        foreach (var mount in version.Mounts.Values.Where(mount => present.Exists(known => known.Mount.Target == mount.Target)))
            Add(version, mount);
    }

    internal static bool Means(Project version, ProjectMount mount, (Project Version, ProjectMount Mount) known)
    {
        var knownText = known.Version.SourceText(known.Mount);
        if (mount.MovedFrom == knownText)
            return true;
        var asksForOtherData = mount.MovedFrom is not null && mount.MovedFrom != known.Mount.MovedFrom;
        if (asksForOtherData)
            return false;
        if ((mount.Kind, mount.Source, mount.Follows) != (known.Mount.Kind, known.Mount.Source, known.Mount.Follows))
            return false;
        var mayMoveFile = version.HasGit || version.CheckoutNumber == known.Version.CheckoutNumber;
        return mayMoveFile || version.SourceText(mount) == knownText;
    }
}
