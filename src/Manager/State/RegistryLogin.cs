using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State;

/// <summary>
/// The credentials for a service's image. They are stored apart from the service, so that no response, event or log text can contain them.
/// Their <see cref="RegistryAuth.ServerAddress"/> names the only registry that gets them.
/// </summary>
/// <param name="Id">Changes with the credentials: a node that was sent this id has them.</param>
public sealed record RegistryLogin(ServiceId ServiceId, string Id, RegistryAuth Credentials)
{
    /// <summary>The login of the spec before the present one, for its tasks and for a rollback. It has no previous login itself.</summary>
    public RegistryLogin? Previous { get; init; }

    internal static string ImageOf(TaskSpec spec) => spec.ContainerSpec?.Image ?? "";

    internal static string? RepositoryOf(TaskSpec spec) =>
        ImageReference.TryParse(ImageOf(spec), out var name, out _) ? name!.Repository : null;

    /// <summary>The newest login in the service's history for the repository of the spec's image, or else for its registry.</summary>
    internal static RegistryLogin? FromHistory(ClusterState state, ServiceId service, TaskSpec spec)
    {
        var fitting = (state.ServiceHistories.GetValueOrDefault(service)?.Revisions ?? []).Where(r => r.Login?.IsFor(ImageOf(spec)) == true)
            .ToList();
        return (fitting.FindLast(r => RepositoryOf(r.Spec.TaskTemplate) == RepositoryOf(spec)) ?? fitting.LastOrDefault()) is { } revision
            ? new(service, FormattableString.Invariant($"{service}@v{revision.Stamp.Number}"), revision.Login!)
            : null;
    }

    /// <summary>This login alone. Releases before 0.11.0 stored some without a registry: they belong to the service's image.</summary>
    internal RegistryLogin Current(Service service) => new(
        ServiceId, Id,
        string.IsNullOrEmpty(Credentials.ServerAddress) ? Credentials.BoundTo(ImageOf(service.Spec.TaskTemplate)) : Credentials);

    /// <summary>Returns the service's newest login for the registry of the spec's image, or null if no login fits.</summary>
    internal RegistryLogin? For(Service service, TaskSpec spec) =>
        Current(service) is var current && current.Credentials.IsFor(ImageOf(spec)) ? current : PreviousFor(spec);

    /// <summary>The previous login, if it is for the registry of a spec's image.</summary>
    internal RegistryLogin? PreviousFor(TaskSpec spec) => Previous?.Credentials.IsFor(ImageOf(spec)) == true ? Previous : null;
}
