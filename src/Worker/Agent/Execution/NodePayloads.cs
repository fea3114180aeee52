using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// The secrets, configs and registry credentials that the manager has sent to this node, by ID. They are kept in memory only.
/// </summary>
internal sealed record NodePayloads(
    ImmutableDictionary<string, AssignedPayload> Secrets, ImmutableDictionary<string, AssignedPayload> Configs)
{
    public ImmutableDictionary<string, AssignedLogin> Logins { get; init; } = ImmutableDictionary.Create<string, AssignedLogin>(
        StringComparer.Ordinal);

    internal static NodePayloads None { get; } = new(
        ImmutableDictionary.Create<string, AssignedPayload>(StringComparer.Ordinal), ImmutableDictionary.Create<string, AssignedPayload>(
            StringComparer.Ordinal));

    internal NodePayloads After(Assignments assignments) =>
        new NodePayloads(Secrets.RemoveRange(assignments.RemovedPayloads), Configs.RemoveRange(assignments.RemovedPayloads))
        {
            Logins = Logins.RemoveRange(assignments.RemovedPayloads).SetItems(assignments.Logins.Select(l => KeyValuePair.Create(l.Id, l))),
        }.With(assignments.Secrets, assignments.Configs);

    internal NodePayloads With(IEnumerable<AssignedPayload> secrets, IEnumerable<AssignedPayload> configs) => this with
    {
        Secrets = Secrets.SetItems(secrets.Select(secret => KeyValuePair.Create(secret.Id, secret))),
        Configs = Configs.SetItems(configs.Select(config => KeyValuePair.Create(config.Id, config))),
    };

    /// <summary>The credentials of the task's service for the task's own image, which may be an older one.</summary>
    internal RegistryAuth LoginOf(ServiceTask task)
    {
        var image = task.Spec.ContainerSpec?.Image ?? "";
        var repository = ImageReference.TryParse(image, out var name, out _) ? name!.Repository : null;
        var logins = Logins.Values.Where(l => l.ServiceId == task.ServiceId && l.Credentials.IsFor(image)).ToList();
        return (logins.Find(l => l.Repository == repository) ?? logins.Find(l => l.Repository is null))?.Credentials
            ?? RegistryAuth.Anonymous;
    }
}
