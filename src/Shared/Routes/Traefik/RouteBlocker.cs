namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The reason why a router is not served.</summary>
/// <param name="Key">The label that causes it.</param>
internal sealed record RouteBlocker(string Key, string Reason)
{
    /// <summary>It is a missing middleware with a name such as <c>https-redirect</c>.</summary>
    internal bool IsMissingRedirect { get; init; }
}
