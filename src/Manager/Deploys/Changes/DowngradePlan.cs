using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Finds the services that a rollback would give an earlier image on their data.</summary>
internal sealed class DowngradePlan(ClusterState before, ClusterState after)
{
    /// <summary>The application's earlier image is the purpose of a rollback, so it needs no consent.</summary>
    internal IEnumerable<ClusterProblem> ListLosses() =>
        List().Where(found => found is { HasData: true, IsApplication: false }).Select(found => found.Problem);

    internal IEnumerable<string> ListNotices() => List().Select(Describe).OfType<string>();

    /// <summary>A program may write only when it stops, so a volume without data is still named. A database can have a build too.</summary>
    private static string? Describe(Downgrade found) => found switch
    {
        { HasData: false, IsApplication: false } => $"WARNING: service {found.Problem.Subject} gets an earlier image; "
            + $"it has written nothing in {found.Problem.Argument("data")} so far",
        { HasData: true, IsApplication: true } => $"WARNING: service {found.Problem.Subject} gets an earlier image on "
            + $"{found.Problem.Argument("data")}. If the newer image has upgraded those files, deploy it again, or restore a backup",
        _ => null,
    };

    private static string ImageOf(Service service) => ImageNames.For(service.Spec.TaskTemplate);

    private IEnumerable<Downgrade> List()
    {
        foreach (var (_, old, service) in after.Services.ChangesSince(before.Services))
        {
            if (old is null || service is not { PendingDelete: false })
                continue;
            var replacesServingImage = ImageOf(old) != ImageOf(service) && IsServing(old);
            if (!replacesServingImage)
                continue;
            var records = StoredMounts.Read(before, StackNames.FromLabels(old.Spec.Labels) ?? "");
            var unwritten = records.Where(record => record.IsWritten == false).Select(record => record.Volume ?? record.NodePath).ToList();
            var common = WrittenData.BySpec(service).Intersect(WrittenData.BySpec(old), StringComparer.Ordinal);
            if (common.MinBy(unwritten.Contains) is not { } data)
                continue;
            var problem = ProblemTypes.DatabaseDowngraded.On(
                ProblemSubject.For(service), ("image", ImageNames.Shorten(ImageOf(service))), ("data", WrittenData.Describe(data)));
            yield return new(problem, HasData: !unwritten.Contains(data), RunsApplication(old));
        }
    }

    private bool IsServing(Service service) => !service.Spec.Mode.IsJob
        && before.Tasks.OfService(service.Id).Any(task => task.IsServing && ReferenceEquals(task.Spec, service.Spec.TaskTemplate));

    private bool RunsApplication(Service service)
    {
        var same = before.ServiceIndex.InStack(StackNames.FromLabels(service.Spec.Labels) ?? "")
            .Where(other => ImageOf(other) == ImageOf(service)).ToDictionary(other => other.Spec.Name, StringComparer.Ordinal);
        return DataServices.IsOneApplication(same.Values.Select(other => other.Spec), spec => WrittenData.BySpec(same[spec.Name]));
    }

    private sealed record Downgrade(ClusterProblem Problem, bool HasData, bool IsApplication);
}
