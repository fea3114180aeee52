using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Cli.Compose;

/// <summary>One item of a service's <c>x-orch.routes</c>. It names secrets by their keys in the file.</summary>
/// <param name="Locations">The locations of its options, by their keys.</param>
internal sealed record ComposeRoute(HttpRoute Route, SourceLocation At, IReadOnlyDictionary<string, SourceLocation> Locations)
{
    internal SourceLocation LocationOf(string option) => Locations.GetValueOrDefault(option, At);

    /// <summary>The options that name a secret.</summary>
    internal IEnumerable<(string Option, string Secret)> Secrets => new (string Option, string? Secret)[]
    {
        ("certificate", Route.Certificate), ("key", Route.Key), ("basic_auth", Route.BasicAuth?.Secret),
    }.Where(use => use.Secret is not null).Select(use => (use.Option, use.Secret!));

    /// <summary>The route with other names for its secrets.</summary>
    internal static HttpRoute RenameSecrets(HttpRoute route, Func<string, string> rename) => route with
    {
        Certificate = route.Certificate is { } certificate ? rename(certificate) : null,
        Key = route.Key is { } key ? rename(key) : null,
        BasicAuth = route.BasicAuth is { Secret: { } users } auth ? auth with { Secret = rename(users) } : route.BasicAuth,
    };
}
