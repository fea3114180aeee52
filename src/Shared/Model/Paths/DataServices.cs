using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Shared.Model.Paths;

/// <summary>Tells the services that keep an application's data from the application itself, whose code a deploy releases.</summary>
public static class DataServices
{
    /// <summary>Before a task has run, only this can be known about a service's data.</summary>
    public static bool MayWrite(IEnumerable<Mount> mounts) => mounts.Any(IsWritable);

    public static bool IsWritable(Mount mount) => mount is { ReadOnly: false, Source.Length: > 0, Type: not "tmpfs" };

    /// <summary>By the stack file's own words: it builds the service, or routes to it.</summary>
    public static bool IsApplication(ServiceSpec spec) =>
        spec.Labels.ContainsKey(StackSpec.BuildLabel) || RouteLabels.Effective(spec, null).Routes.Count > 0;
}
