using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>Finds what the reference in an audited call means.</summary>
/// <param name="cluster">Returns null while no manager runs here.</param>
/// <param name="findLocal">Returns one of this host's containers; null if the reference means none.</param>
public sealed class AuditSubjects(Func<ICluster?> cluster, Func<string, CallSubject?> findLocal)
{
    /// <summary>A longer reference is no name, and a record would have to keep it whole.</summary>
    private const int MaxNameLength = 255;

    /// <inheritdoc cref="CallAudit.FindSubject"/>
    public CallSubject? Find(string kind, string reference)
    {
        var local = kind == "containers" ? findLocal(reference) : null;
        if (cluster()?.Current is not { } state)
            return local;

        // A task's container need not have its service's labels.
        return local is null ? Find(state, kind, reference) : local with { Stack = FindTask(state, local.Name)?.Stack ?? local.Stack };
    }

    /// <summary>A mistyped name is no refusal, and neither is a client's search for the kind of a name that the deployer sees.</summary>
    public bool IsHidden(UserSpec deployer, string reference) => reference.Length > 0 && cluster()?.Current is { } state
        && (Has(state, reference) || findLocal(reference) is not null)
        && !Has(DeployerView.BuildWithViewed(state, deployer), reference);

    private static bool Has(ClusterState state, string reference) =>
        state.ServiceIndex.Named(reference) is not null || ClusterLookup.ServicesWithIdPrefix(state, reference).Any()
        || FindTask(state, reference) is not null || state.Volumes.ContainsKey(reference)
        || state.SecretNamed(reference) is not null || state.Secrets.ContainsKey(reference)
        || state.ConfigNamed(reference) is not null || state.Configs.ContainsKey(reference)
        || state.Networks.Values.Any(network => network.Name == reference || network.Id.Value == reference);

    private static CallSubject? Find(ClusterState state, string kind, string reference) => kind switch
    {
        "containers" => FindTask(state, reference) ?? Describe(state.ServiceIndex.Named(reference)),
        "services" => Describe(state.ServiceIndex.Named(reference) ?? state.Services.GetValueOrDefault(new(reference))),
        "secrets" => Describe(state.SecretNamed(reference) ?? state.Secrets.GetValueOrDefault(reference)),
        "configs" => Describe(state.ConfigNamed(reference) ?? state.Configs.GetValueOrDefault(reference)),
        "networks" when (state.NetworkNamed(reference) ?? state.Networks.GetValueOrDefault(new(reference))) is { } network =>
            new(network.Name, StackNames.FromLabels(network.Labels)),
        "nodes" when state.Nodes.GetValueOrDefault(new(reference))?.Description?.Hostname is { } hostname => new(hostname, null),
        _ when reference.Length > MaxNameLength => null,
        "stacks" => new(reference, reference),
        "volumes" or "images" or "build" => new(reference, StackNames.FromName(state, reference)),
        _ => null,
    };

    private static CallSubject? Describe(StoredPayload? payload) =>
        payload is null ? null : new(payload.Content.Name, StackNames.FromLabels(payload.Content.Labels));

    private static CallSubject? Describe(Service? service) =>
        service is null ? null : new(service.Spec.Name, StackNames.FromLabels(service.Spec.Labels));

    private static CallSubject? FindTask(ClusterState state, string reference)
    {
        try
        {
            return TaskContainers.TryFind(state, reference, TaskNaming.Any) is { } task
                ? new(TaskText.Name(task), Describe(state.Services.GetValueOrDefault(task.ServiceId))?.Stack)
                : null;
        }
        catch (ApiException)
        {
            return new(reference, null); // several tasks match, or one without a container
        }
    }
}
