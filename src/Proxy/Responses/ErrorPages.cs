using System.Globalization;

namespace Orchestrator.Proxy.Responses;

/// <summary>The words of an error page. They show no reason: that is in the access log.</summary>
internal sealed record PageText(string Title, string Message);

/// <summary>The pages that a browser gets in place of a task's response.</summary>
internal static class ErrorPages
{
    private const string TryAgain = "Please try again in a few moments.";

    private const string DefaultPage = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>{title}</title>
        <style>body { font: 1.1rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 20vh auto 0; padding: 0 1.5rem }</style>
        <h1>{title}</h1>
        <p>{message}</p>
        <p><small>Error {status}</small></p>
        </html>

        """;

    internal static PageText Maintenance { get; } = new("Down for maintenance", "We are working on this site. Please come back soon.");

    /// <summary>Null for a status without a page.</summary>
    internal static PageText? Find(int status) => status switch
    {
        502 => new("This site is not responding", TryAgain),
        503 => new("This site is unavailable", TryAgain),
        504 => new("This site took too long to respond", TryAgain),
        _ => null,
    };

    /// <param name="own">The route's page, if it has one.</param>
    internal static string Render(string? own, int status, PageText text) => (own ?? DefaultPage)
        .Replace("{status}", status.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
        .Replace("{title}", text.Title, StringComparison.Ordinal)
        .Replace("{message}", text.Message, StringComparison.Ordinal);
}
