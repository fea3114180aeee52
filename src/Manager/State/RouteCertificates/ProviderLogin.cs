using System.Globalization;
using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.State.RouteCertificates;

/// <summary>The secret of <c>--acme-dns-env</c>. No message repeats its content.</summary>
internal sealed class ProviderLogin
{
    internal const int MaxPropagationSeconds = 3_600;

    private const string PropagationVariable = "PROPAGATION_SECONDS", TtlVariable = "RECORD_TTL", ResolversVariable = "DNS_RESOLVERS";

    /// <summary>Many providers refuse a shorter time than a minute.</summary>
    private const int OwnServerTtl = 30, ProviderTtl = 60, MaxTtl = 86_400;

    private ProviderLogin(string? provider, Dictionary<string, string> variables)
    {
        Lexicon = variables.Where(variable => IsLexicons(variable.Key)).ToDictionary(StringComparer.Ordinal);
        Server = UpdateServer.Read(provider, variables);
        Propagation = ReadNumber(PropagationVariable, MaxPropagationSeconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        Ttl = ReadNumber(TtlVariable, MaxTtl) ?? (Server is null ? ProviderTtl : OwnServerTtl);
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

    /// <summary>Empty: the host's.</summary>
    internal IReadOnlyList<IPEndPoint> Resolvers { get; }

    /// <exception cref="InvalidDataException">A line is invalid, or the provider needs one that is missing.</exception>
    internal static ProviderLogin Read(string? provider, byte[]? secret) => new(provider, VariableLines.Read(
        InputFile.Text(secret ?? []), FindMistake,
        (line, problem) => new InvalidDataException($"line {line} of the secret with the DNS provider's login {problem}")));

    /// <exception cref="InvalidDataException">The text is no address.</exception>
    internal static IPEndPoint ReadServer(string variable, string text)
    {
        if (!IPEndPoint.TryParse(text, out var server))
            throw new InvalidDataException($"{variable} must be an IP address, such as 192.0.2.53 or 192.0.2.53:5353");
        return server.Port == 0 ? new(server.Address, 53) : server;
    }

    /// <summary>lexicon runs as root, and other variables could make Python run any code.</summary>
    private static string? FindMistake(string name) =>
        name is PropagationVariable or TtlVariable or ResolversVariable || IsLexicons(name) || UpdateServer.Variables.Contains(name)
            ? null
            : "sets a variable that is not accepted: use lexicon's, such as LEXICON_CLOUDFLARE_AUTH_TOKEN, or "
            + string.Join(", ", [.. UpdateServer.Variables, PropagationVariable, TtlVariable, ResolversVariable]);

    private static bool IsLexicons(string name) =>
        name.StartsWith("LEXICON_", StringComparison.Ordinal) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
}
