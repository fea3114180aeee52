using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>The secret of <c>--acme-dns-env</c>. No message repeats its content.</summary>
internal sealed class ProviderLogin
{
    internal const int MaxPropagationSeconds = 3_600;

    private const string PropagationVariable = "PROPAGATION_SECONDS", TtlVariable = "RECORD_TTL", ResolversVariable = "DNS_RESOLVERS";

    private const string UrlVariable = "API_URL";

    private const int OwnServerTtl = 30, MaxTtl = 86_400, MinHiddenLength = 4;

    private readonly string? provider;

    private ProviderLogin(string? provider, Dictionary<string, string> variables)
    {
        this.provider = provider;
        Lexicon = variables.Where(variable => IsLexicons(variable.Key)).ToDictionary(StringComparer.Ordinal);
        Server = UpdateServer.Read(provider, variables);
        Propagation = ReadNumber(PropagationVariable, MaxPropagationSeconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        Ttl = ReadNumber(TtlVariable, MaxTtl) ?? (Server is null ? FindMinTtl(provider) : OwnServerTtl);
        ApiUrl = variables.GetValueOrDefault(UrlVariable);
        if (ApiUrl is not null && !(Uri.TryCreate(ApiUrl, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps))
            throw new InvalidDataException($"{UrlVariable} must be a URL with https://");
        var resolvers = RouteOptions.Split(variables.GetValueOrDefault(ResolversVariable, ""));
        Resolvers = [.. resolvers.Select(one => ReadServer(ResolversVariable, one))];

        int? ReadNumber(string name, int max) => variables.GetValueOrDefault(name) switch
        {
            null => null,
            var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= max => number,
            _ => throw new InvalidDataException($"{name} must be a number from 0 to {max}"),
        };
    }

    internal IReadOnlyDictionary<string, string> Lexicon { get; }

    /// <summary>Null for a provider of lexicon.</summary>
    internal UpdateServer? Server { get; }

    /// <summary>The least time that the name servers get to serve a new record.</summary>
    internal TimeSpan? Propagation { get; }

    /// <summary>That of address records, in seconds.</summary>
    internal int Ttl { get; }

    /// <summary>Null: the provider's own.</summary>
    internal string? ApiUrl { get; }

    /// <summary>Whether the zones are private ones of Route 53; null if the secret does not say.</summary>
    internal bool? IsPrivateZone => FindOption("PRIVATE_ZONE") is { } text ? text.ToUpperInvariant() is "TRUE" or "YES" : null;

    /// <summary>Empty: the host's.</summary>
    internal IReadOnlyList<IPEndPoint> Resolvers { get; }

    /// <exception cref="InvalidDataException">A line is invalid, or the provider needs one that is missing.</exception>
    internal static ProviderLogin Read(string? provider, byte[]? secret) => new(provider, VariableLines.Read(
        StoredText.Decode(secret ?? []), FindMistake,
        (line, problem) => new InvalidDataException($"line {line} of the secret with the DNS provider's login {problem}")));

    /// <exception cref="InvalidDataException">The text is no address.</exception>
    internal static IPEndPoint ReadServer(string variable, string text)
    {
        if (!IPEndPoint.TryParse(text, out var server))
            throw new InvalidDataException($"{variable} must be an IP address, such as 192.0.2.53 or 192.0.2.53:5353");
        return server.Port == 0 ? new(server.Address, 53) : server;
    }

    /// <summary>An option of the provider, such as <c>AUTH_TOKEN</c>. lexicon also takes its variable without <c>AUTH_</c>.</summary>
    internal string? FindOption(string option) => new[] { option, option.Replace("AUTH_", "", StringComparison.Ordinal) }
        .Select(name => Lexicon.GetValueOrDefault($"LEXICON_{provider?.ToUpperInvariant()}_{name}"))
        .FirstOrDefault(value => !string.IsNullOrEmpty(value));

    /// <summary>An error may repeat the URL of a request, and some providers have their token in it.</summary>
    internal string Redact(string text) => Lexicon.Values.Where(value => value.Length >= MinHiddenLength)
        .SelectMany(value => new[] { value, Uri.EscapeDataString(value) })
        .Aggregate(text, (rest, value) => rest.Replace(value, "***", StringComparison.Ordinal));

    /// <summary>The providers refuse a shorter time. Most numbers are those that lego enforces.</summary>
    private static int FindMinTtl(string? provider) => provider switch
    {
        "desec" => 3_600,
        "arvancloud" or "godaddy" or "porkbun" => 600,
        "gandi" or "ionos" or "linode" or "linode4" or "luadns" or "namecom" or "wedos" => 300,
        _ => 60,
    };

    /// <summary>lexicon runs as root, and other variables could make Python run any code.</summary>
    private static string? FindMistake(string name) =>
        name is PropagationVariable or TtlVariable or ResolversVariable or UrlVariable
        || IsLexicons(name) || UpdateServer.Variables.Contains(name)
            ? null
            : "sets a variable that is not accepted: use lexicon's, such as LEXICON_CLOUDFLARE_AUTH_TOKEN, or "
            + string.Join(", ", [.. UpdateServer.Variables, PropagationVariable, TtlVariable, ResolversVariable, UrlVariable]);

    private static bool IsLexicons(string name) =>
        name.StartsWith("LEXICON_", StringComparison.Ordinal) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
}
