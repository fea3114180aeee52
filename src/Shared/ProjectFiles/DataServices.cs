using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>Tells the services that keep an application's data from the application itself, whose code a deploy releases.</summary>
public static class DataServices
{
    /// <summary>Before a task has run, only this can be known about a service's data.</summary>
    public static bool MayWrite(IEnumerable<Mount> mounts) => mounts.Any(IsWritable);

    public static bool IsWritable(Mount mount) => mount is { ReadOnly: false, Source.Length: > 0, Type: not "tmpfs" };

    /// <summary>By the stack file's own words: it builds the service, or routes to it.</summary>
    public static bool IsApplication(ServiceSpec spec) =>
        spec.Labels.ContainsKey(StackSpec.BuildLabel) || RouteLabels.Effective(spec, null).Routes.Count > 0;

    /// <summary>Whether these services' common image is the application's. Jobs often run a database's image for its tools.</summary>
    /// <param name="listWritten">The names of the data that a service writes. An anonymous volume may have an empty one.</param>
    public static bool IsOneApplication(IEnumerable<ServiceSpec> specs, Func<ServiceSpec, IEnumerable<string>> listWritten)
    {
        var servers = specs.Where(spec => !spec.Mode.IsJob).ToList();

        // A database lets no second program write its files.
        var hasTwoWriters = servers.SelectMany(spec => listWritten(spec).Distinct(StringComparer.Ordinal))
            .CountBy(data => data, StringComparer.Ordinal).Any(writers => writers is { Key: not "", Value: > 1 });
        return hasTwoWriters || servers.Exists(IsApplication);
    }
}
