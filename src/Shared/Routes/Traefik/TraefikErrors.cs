using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Translates the middleware <c>errors</c>, and finds the services that it names.</summary>
public static class TraefikErrors
{
    private const string Rewrites = "errors.statusrewrites.";
    private const int MaxRanges = 32;

    /// <summary>The names by which the middleware may mean the service, each with its port.</summary>
    public static IEnumerable<(string Name, int? Port)> ListServices(ServiceSpec spec) =>
        from service in TraefikLabels.AreUsedBy(spec) ? TraefikLabels.Read(spec).Sections("services") : []
        select (service.Name + ErrorServiceConfig.NameSuffix, ParseNumber(service.Find("loadbalancer.server.port")?.Value));

    /// <summary>Null if the middleware lacks an option, or has an invalid one.</summary>
    internal static ErrorServiceConfig? Read(TraefikSection middleware)
    {
        var covered = (middleware.Find("errors.status")?.Items ?? []).Select(text => ParseRange(text, null));
        var rewritten = middleware.Labels.Where(label => label.Name.StartsWith(Rewrites, StringComparison.Ordinal))
            .Select(label => ParseRange(label.Name[Rewrites.Length..], ParseNumber(label.Value) ?? 0));
        List<StatusRange?> ranges = [.. covered, .. rewritten];
        var name = TraefikMiddlewares.LocalName(middleware.Find("errors.service")?.Value ?? "");
        var query = "/" + middleware.Find("errors.query")?.Value.TrimStart('/');
        var isValid = ranges.Count is > 0 and <= MaxRanges && !ranges.Contains(null) && name.Length > 0
            && !name.Contains('@', StringComparison.Ordinal) && !query.AsSpan().ContainsAnyExceptInRange('!', '~');
        return isValid ? new() { Service = name + ErrorServiceConfig.NameSuffix, Query = query, Statuses = ranges! } : null;
    }

    /// <summary>A replacement needs a body.</summary>
    private static StatusRange? ParseRange(string text, int? replacement) =>
        (ParseNumber(text.Split('-', 2)[0]), ParseNumber(text.Split('-', 2)[^1])) is ({ } from and >= 200, { } to and < 600)
        && replacement is null or (>= 200 and < 600 and not (204 or 205 or 304))
            ? new(from, to, replacement)
            : null;

    private static int? ParseNumber(string? text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? number : null;
}
