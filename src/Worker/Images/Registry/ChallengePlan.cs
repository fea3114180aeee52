using System.Collections.Immutable;
using System.Net.Http.Headers;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>The authentication that a registry asks for (the token authentication of distribution-spec, RFC 6750 and RFC 7617).</summary>
/// <param name="Realm">The address of the token service; null: the registry takes the name and password themselves.</param>
/// <param name="Service">The service that the token is for.</param>
/// <param name="Scope">The scope that the registry requires.</param>
internal sealed record Challenge(Uri? Realm, string? Service, string? Scope);

/// <summary>Reads <c>WWW-Authenticate</c>.</summary>
internal static class ChallengePlan
{
    /// <summary>Returns a supported challenge, preferably for a token; null if the registry offers no supported way to log in.</summary>
    internal static Challenge? Parse(IEnumerable<AuthenticationHeaderValue> offered)
    {
        var all = offered.ToList();
        foreach (var bearer in all.Where(o => o.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)))
        {
            var parameters = Parameters(bearer.Parameter ?? "");
            if (Uri.TryCreate(parameters.GetValueOrDefault("realm"), UriKind.Absolute, out var realm) && realm.Scheme is "https" or "http")
                return new(realm, parameters.GetValueOrDefault("service"), parameters.GetValueOrDefault("scope"));
        }
        return all.Exists(o => o.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)) ? new(null, null, null) : null;
    }

    /// <summary>Returns the address that gives a token for the scopes.</summary>
    internal static Uri TokenAddress(Challenge challenge, ImmutableArray<string> scopes, string? account)
    {
        var query = new List<string>();
        if (challenge.Service is { Length: > 0 } service)
            query.Add($"service={Uri.EscapeDataString(service)}");
        query.AddRange(scopes.Select(s => $"scope={Uri.EscapeDataString(s)}"));
        if (account is not null)
            query.Add($"account={Uri.EscapeDataString(account)}");
        var realm = challenge.Realm!;
        return new UriBuilder(realm)
        {
            Query = string.Join('&', [.. realm.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries), .. query]),
        }.Uri;
    }

    /// <summary><c>name="value"</c> pairs, divided by commas that are not within quotes.</summary>
    private static Dictionary<string, string> Parameters(string text)
    {
        var found = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        for (var at = 0; at < text.Length;)
        {
            var equals = text.IndexOf('=', at);
            if (equals < 0)
                break;
            var name = text[at..equals].Trim(' ', ',');
            var quoted = equals + 1 < text.Length && text[equals + 1] == '"';
            var start = quoted ? equals + 2 : equals + 1;
            var end = text.IndexOf(quoted ? '"' : ',', start);
            if (end < 0)
                end = text.Length;
            found[name] = text[start..end].Trim();
            at = end + 1;
        }
        return found;
    }
}
