using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>
/// A manager of a released version sends neither a plan nor a list of operations. The client then runs the managers' own rules on the
/// objects that it can read.
/// </summary>
internal static class ReleasedManagers
{
    /// <summary>The preview with its plan.</summary>
    internal static async Task<StackPreview> CompleteAsync(EngineClient client, StackPreview preview, CancellationToken stop)
    {
        if (preview.Plan is not null)
            return preview;
        var names = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var network in await client.GetAsync<IReadOnlyList<Network>>("/networks", stop))
            names[network.Id.Value] = network.Name;
        foreach (var change in preview.Changes.Where(change => change.Kind == "network"))
            names[change.Id] = change.Name;
        var diff = new ServiceDiff(names.GetValueOrDefault);
        var changes = preview.Changes.Where(change => change.Action != StackAction.Unchanged).Select(change =>
            new PlannedChange(change.Kind, change.Name, change.Action)
            {
                Settings = Find(preview.Before, change) is { } old && Find(preview.After, change) is { } spec
                    ? diff.Between(old, spec)
                    : [],
            });
        return preview with { Plan = new() { Changes = [.. changes] } };
    }

    internal static List<ClusterOperation> ListOperations(
        IEnumerable<StackSummary> stacks, IEnumerable<Service> services, IEnumerable<OwnedVolume> volumes) =>
    [
        .. from stack in stacks
           where stack.DeployState is { } state && !new DeployStatus { State = state }.HasEnded
           select new ClusterOperation(OperationKind.Deploy, stack.Name),
        .. from service in services
           where service.UpdateStatus is { IsInProgress: true }
           select new ClusterOperation(OperationKind.Update, service.Spec.Name),
        .. from volume in volumes
           let kind = ClusterOperation.KindFor(volume)
           where kind is not null
           select new ClusterOperation(kind.Value, volume.Name),
    ];

    /// <summary>Releases before 0.12.0 list no problems.</summary>
    internal static List<ClusterProblem> ListProblems(Node node) =>
    [
        .. node.Status.Conditions.Select(condition => ProblemTypes.FindCondition(condition.Type)
            .On(ProblemSubject.For(node), ("part", condition.Subject), ("error", condition.Message))),
    ];

    private static ServiceSpec? Find(StackSpec? stack, StackChange change) =>
        change.Kind == "service" ? stack?.Services.FirstOrDefault(service => service.Name == change.Name) : null;
}
