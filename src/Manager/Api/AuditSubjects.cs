using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>Finds what the reference in an audited call means.</summary>
/// <param name="cluster">Returns null while no manager runs here.</param>
/// <param name="nameLocal">Returns the name of one of this host's containers; null if the reference means none.</param>
public sealed class AuditSubjects(Func<ICluster?> cluster, Func<string, string?> nameLocal)
{
    /// <inheritdoc cref="CallAudit.NameContainer"/>
    public string? NameContainer(string reference) =>
        nameLocal(reference) ?? (cluster()?.Current is { } state ? NameTask(state, reference) : null);

    /// <summary>A mistyped name is no refusal, and neither is a client's search for the kind of one of the deployer's own names.</summary>
    public bool IsHidden(UserSpec deployer, string reference) => reference.Length > 0 && cluster()?.Current is { } state
        && (Has(state, reference) || nameLocal(reference) is not null) && !Has(DeployerView.Build(state, deployer), reference);

    private static bool Has(ClusterState state, string reference) =>
        state.ServiceIndex.Named(reference) is not null || ClusterLookup.ServicesWithIdPrefix(state, reference).Any()
        || NameTask(state, reference) is not null || state.Volumes.ContainsKey(reference)
        || state.SecretNamed(reference) is not null || state.Secrets.ContainsKey(reference)
        || state.ConfigNamed(reference) is not null || state.Configs.ContainsKey(reference)
        || state.Networks.Values.Any(network => network.Name == reference || network.Id.Value == reference);

    private static string? NameTask(ClusterState state, string reference)
    {
        try
        {
            return TaskContainers.TryFind(state, reference, TaskNaming.Any) is { } task ? TaskText.Name(task) : null;
        }
        catch (ApiException)
        {
            return reference; // several tasks match, or one without a container
        }
    }
}
