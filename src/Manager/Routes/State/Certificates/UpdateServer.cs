using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>A name server that takes updates (RFC 2136), and the key that signs them (RFC 8945).</summary>
/// <param name="Algorithm">As in <c>hmac-sha256</c>.</param>
internal sealed record UpdateServer(IPEndPoint Address, string KeyName, string Algorithm, HashAlgorithmName Hash, byte[] Secret)
{
    private const string ServerVariable = "RFC2136_NAMESERVER", KeyVariable = "RFC2136_TSIG_KEY", SecretVariable = "RFC2136_TSIG_SECRET";
    private const string AlgorithmVariable = "RFC2136_TSIG_ALGORITHM";

    /// <summary>lego and Traefik have the same names.</summary>
    internal static IReadOnlyList<string> Variables { get; } = [ServerVariable, KeyVariable, SecretVariable, AlgorithmVariable];

    /// <summary>Null for a provider of lexicon. The login of its provider ddns is served without lexicon where it can be.</summary>
    /// <exception cref="InvalidDataException">A variable is missing or invalid.</exception>
    internal static UpdateServer? Read(string? provider, IReadOnlyDictionary<string, string> variables)
    {
        if (provider == "ddns" && Find("LEXICON_DDNS_AUTH_TOKEN").Split(':') is [var algorithm, var name, var secret]
            && FindHash(algorithm) is not null && IPEndPoint.TryParse(Find("LEXICON_DDNS_DDNS_SERVER"), out _))
            return Create(Find("LEXICON_DDNS_DDNS_SERVER"), name, algorithm, secret);
        var chosen = variables.GetValueOrDefault(AlgorithmVariable, "hmac-sha256");
        return provider == AcmeConfig.Rfc2136 ? Create(Find(ServerVariable), Find(KeyVariable), chosen, Find(SecretVariable)) : null;

        string Find(string variable) => variables.GetValueOrDefault(variable, "");
    }

    /// <summary>Without its key.</summary>
    public override string ToString() => Address.ToString();

    private static UpdateServer Create(string address, string keyName, string algorithm, string secret)
    {
        var (server, name) = (ProviderLogin.ReadServer(ServerVariable, address), Normalize(keyName));
        if (name.Length > 253 || !name.Split('.').All(label => label.Length is > 0 and < 64 && label.All(c => c is > ' ' and <= '~')))
            throw new InvalidDataException($"{KeyVariable} must be the name of the server's key");
        if (secret.Length == 0 || !Base64.IsValid(secret))
            throw new InvalidDataException($"{SecretVariable} must be the key's secret, in base64");
        var hash = FindHash(algorithm)
            ?? throw new InvalidDataException($"{AlgorithmVariable} must be hmac-sha1, hmac-sha256, hmac-sha384 or hmac-sha512");
        return new(server, name, Normalize(algorithm), hash, Convert.FromBase64String(secret));
    }

    private static string Normalize(string name) => name.TrimEnd('.').ToLowerInvariant();

    private static HashAlgorithmName? FindHash(string algorithm) => Normalize(algorithm) switch
    {
        "hmac-sha1" => HashAlgorithmName.SHA1,
        "hmac-sha256" => HashAlgorithmName.SHA256,
        "hmac-sha384" => HashAlgorithmName.SHA384,
        "hmac-sha512" => HashAlgorithmName.SHA512,
        _ => null,
    };
}
