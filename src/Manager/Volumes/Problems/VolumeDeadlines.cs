using Orchestrator.Manager.Deploys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Volumes.Problems;

/// <summary>Follows the progress of the volumes' moves, restores and promotions.</summary>
internal sealed class VolumeDeadlines
{
    /// <summary>A download without progress is a problem after this time. Its node ends it some minutes later.</summary>
    private static readonly TimeSpan DownloadStall = LongWaits.FromSeconds(60);

    private readonly Dictionary<string, ProgressMark> marks = new(StringComparer.Ordinal);

    /// <summary>The volumes that had an operation when they were last seen. Those that are gone are forgotten.</summary>
    internal List<string> ListOpen(ClusterState state)
    {
        foreach (var name in marks.Keys.Where(name => !state.Volumes.ContainsKey(name)).ToList())
            marks.Remove(name);
        return [.. marks.Keys];
    }

    /// <summary>Null if nothing is under way for the volume.</summary>
    internal ClusterOperation? Observe(OwnedVolume volume, DateTimeOffset now)
    {
        if (ClusterOperation.KindFor(volume) is not { } kind)
        {
            marks.Remove(volume.Name);
            return null;
        }

        var (move, restore) = (volume.Move, volume.Restore);
        var stage = string.Join(
            ' ', volume.Epoch, move?.Target, move?.IsStopping, move?.IsFinal, restore?.Id, restore?.IsDownloaded, volume.Reset is null);
        var count = (volume.Status.Move?.CopiedBytes ?? 0) + (volume.Status.Download?.Steps ?? 0);
        var mark = ProgressMark.Next(marks.GetValueOrDefault(volume.Name), stage, count, now);
        marks[volume.Name] = mark;
        var deadline = mark.At + ProgressDeadline.For(volume);
        return new(kind, volume.Name) { Deadline = deadline, IsStalled = now >= deadline };
    }

    /// <summary>The volume's problems, with that of its operation if no other explains the wait.</summary>
    internal List<ClusterProblem> ListProblems(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var problems = VolumeProblems.List(state, volume, now);
        var isExplained = problems.Exists(problem => problem is { Severity: ProblemSeverity.Critical, IsPast: false });
        if (Observe(volume, now) is not { } operation || isExplained)
            return problems;
        var since = marks[volume.Name].At;
        if (volume is { IsRestoring: true, Status.Download: not null } && now - since >= DownloadStall)
        {
            problems.Add(ProblemTypes.VolumeRestoreStalled.On(VolumeReasons.Subject(volume), ("since", since)));
        }
        else if (operation.IsStalled && volume.IsUsed)
        {
            problems.Add(ProblemTypes.VolumeStalled.On(
                VolumeReasons.Subject(volume), ("operation", operation.Kind.ToString().ToLowerInvariant()), ("since", since),
                ("node", VolumeReasons.Hostname(state, volume.Primary))));
        }

        return problems;
    }
}
