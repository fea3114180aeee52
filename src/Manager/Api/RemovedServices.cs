using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Finds the services that a deploy or a rollback has removed, for as long as their stack remembers them. The nodes keep their logs.
/// A search passes over the histories of the caller's stacks.
/// </summary>
internal static class RemovedServices
{
    /// <summary>Finds the last removed service with this id or name, or returns null.</summary>
    internal static Service? Find(ClusterState state, ApiRequest request, string reference) => state.StackHistories.Keys
        .Where(stack => request.Deployer?.Sees(stack) != false).SelectMany(stack => List(state, stack))
        .LastOrDefault(service => (service.Id.Value == reference || service.Spec.Name == reference)
            && state.Services.GetValueOrDefault(service.Id) is not { PendingDelete: false });

    /// <summary>A service that failed before the migration is in no version, so only its deploy names it.</summary>
    private static IEnumerable<Service> List(ClusterState state, string stack)
    {
        var (history, deploy) = (state.StackHistories[stack], state.Deploys.GetValueOrDefault(stack));
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = stack };
        var ofDeploys =
            from status in deploy?.Earlier.Reverse().Append(deploy.Status) ?? []
            from member in status.Steps.Where(step => step is { IsEarly: true, StartedAt: not null }).SelectMany(step => step.Services)
            select new Service { Id = member.Id, Spec = new() { Name = member.Name, Labels = labels }, PendingDelete = true };
        var ofVersions =
            from item in history.Base.Concat(history.Revisions.SelectMany(revision => revision.Changes))
            where item.Service is not null
            select new Service { Id = new(item.Id), Spec = item.Service!.Spec, PendingDelete = true };
        return ofDeploys.Concat(ofVersions);
    }
}
