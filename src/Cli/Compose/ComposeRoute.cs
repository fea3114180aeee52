using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Compose;

/// <summary>One item of a service's <c>x-orch.routes</c>. It names secrets by their keys in the file.</summary>
/// <param name="Locations">The locations of its options, by their keys.</param>
internal sealed record ComposeRoute(HttpRoute Route, SourceLocation At, IReadOnlyDictionary<string, SourceLocation> Locations)
{
    internal SourceLocation LocationOf(string option) => Locations.GetValueOrDefault(option, At);

    internal static HttpRoute RenamePage(HttpRoute route, Func<string, string> rename) =>
        route.ErrorPage is { } page ? route with { ErrorPage = rename(page) } : route;

    /// <summary>The route with other names for its secrets.</summary>
    internal static HttpRoute RenameSecrets(HttpRoute route, Func<string, string> rename) =>
        RouteText.Options(route).Where(option => RouteKeys.Table.Find(option.Key) is { NamesSecret: true })
            .Aggregate(route, (renamed, option) => RouteKeys.Table.Set(renamed, option.Key, rename(option.Value))!);
}
