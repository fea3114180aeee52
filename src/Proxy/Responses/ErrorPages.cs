namespace Orchestrator.Proxy.Responses;

/// <summary>The pages that a browser gets in place of a task's response. They show no reason: that is in the access log.</summary>
internal static class ErrorPages
{
    internal static string Maintenance { get; } = Page(503, "Down for maintenance", "We are working on this site. Please come back soon.");

    private static readonly string BadGateway = Page(502, "This site is not responding", "Please try again in a few moments.");
    private static readonly string Unavailable = Page(503, "This site is unavailable", "Please try again in a few moments.");
    private static readonly string GatewayTimeout = Page(504, "This site took too long to respond", "Please try again in a few moments.");

    /// <summary>Null for a status without a page.</summary>
    internal static string? Find(int status) => status switch { 502 => BadGateway, 503 => Unavailable, 504 => GatewayTimeout, _ => null };

    private static string Page(int status, string title, string text) => FormattableString.Invariant($$"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>{{title}}</title>
        <style>body { font: 1.1rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 20vh auto 0; padding: 0 1.5rem }</style>
        <h1>{{title}}</h1>
        <p>{{text}}</p>
        <p><small>Error {{status}}</small></p>
        </html>

        """);
}
